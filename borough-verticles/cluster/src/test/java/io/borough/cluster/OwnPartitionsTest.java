package io.borough.cluster;

import static io.borough.testing.Futures.await;
import static io.borough.testing.Futures.failureCode;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.Change;
import io.borough.ChangeOptions;
import io.borough.ChangeStream;
import io.borough.Cron;
import io.borough.PartitionActor;
import io.borough.Payload;
import io.borough.ScanOptions;
import io.borough.Turn;
import io.borough.View;
import io.borough.ViewRow;
import io.borough.error.ErrorCode;
import io.borough.junit5.BoroughCluster;
import io.borough.junit5.BoroughTest;
import io.borough.junit5.Deploy;
import io.borough.options.ActorOptions;
import io.borough.options.TaskOptions;
import io.borough.testing.FunctionHandler;
import io.borough.testing.Futures;
import io.borough.testing.NodeTest;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.shareddata.AsyncMap;
import java.time.Duration;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** An application whose patterns are {@code *}, beside shared data, a schedule, views and schemas. */
@NodeTest
@BoroughTest(callSeconds = 60)
class OwnPartitionsTest {
  private static final String MAP = ".shared/default/map/prices";
  private static final List<String> APPLICATION = List.of("cart/1", ".config", ".shared/notes", ".schedule/mine");
  private static final Buffer KEY = Buffer.buffer("key");
  private static final Buffer VERSION = Buffer.buffer(":/version");

  private Borough borough;
  private BoroughSharedData shared;
  private AsyncMap<String, Integer> map;

  private static final class Anything extends PartitionActor {
    @Override
    public Future<Payload> turn(Turn turn) {
      turn.put(KEY, KEY);
      return Future.succeededFuture(Payload.of("actor"));
    }
  }

  @Deploy
  static Future<?> deploy(Borough node) {
    node.schedule("nightly", Cron.parse("0 3 * * *", ZoneOffset.UTC), new TaskOptions(),
        task -> Future.succeededFuture());
    node.turns(".shared/inspected/*", turn -> Future.succeededFuture(Payload.of("on purpose")));
    return Future.all(FunctionHandler.deploy(node, request -> Future.succeededFuture(Payload.of("handler"))),
        node.deployActor("*", Anything::new, new ActorOptions().setVersion(1)));
  }

  @BeforeEach
  void useEveryKind(Borough client, BoroughCluster cluster) {
    borough = client;
    shared = BoroughSharedData.create(cluster.node(0).vertx(), borough);
    map = await(shared.getAsyncMap("prices"));
    await(map.clear());
    await(map.put("tea", 3));
    await(await(shared.getAsyncMap("long".repeat(100))).put("tea", 3));
    await(await(shared.getCounter("visits")).incrementAndGet());
    await(shared.getLock("door"));
    APPLICATION.forEach(name -> await(borough.request(name, Payload.of(""))));
  }

  @AfterEach
  void close() {
    await(shared.close());
  }

  @Test
  void aSweepOfEverythingLeavesASharedMapUnchanged() {
    assertThat(await(borough.admin().migrate("*")).hasReached(1)).isTrue();
    assertThat(await(borough.admin().migrate(".shared/*")).visited()).isEqualTo(1);

    assertThat(await(borough.partition(MAP).get(VERSION))).isNull();
    assertThat(await(map.size())).isEqualTo(1);
    assertThat(await(map.entries())).isEqualTo(Map.of("tea", 3));
  }

  @Test
  void aMapIntoWhichASweepHasWrittenHasOnlyItsEntries() {
    await(borough.partition(MAP).batch().put(VERSION, Buffer.buffer("{\"boroughVersion\":1}")).put(KEY, KEY).write());

    assertThat(await(map.size())).isEqualTo(1);
    assertThat(await(map.keys())).containsExactly("tea");
    assertThat(await(map.values())).containsExactly(3);
    assertThat(await(map.entries())).isEqualTo(Map.of("tea", 3));
  }

  @Test
  void onlyAPatternThatNamesThemTakesTheirRequests() {
    assertThat(List.of(MAP, ".shared/default/members", ".shared/a/singleton/b", ".view/", ".view/all", ".schema/"))
        .allSatisfy(name ->
            assertThat(failureCode(borough.request(name, Payload.of("")))).isEqualTo(ErrorCode.NO_HANDLER));

    assertThat(await(borough.request(".shared/inspected/map/a", Payload.of(""))).body(String.class))
        .isEqualTo("on purpose");
  }

  @Test
  void aViewOfEverythingHasOnlyTheApplicationsPartitions(BoroughCluster cluster) {
    runSchedule(cluster);
    View view = cluster.node(0).borough().view("all", 1, "*",
        (partition, entry) -> List.of(ViewRow.of(Buffer.buffer(partition), "")));
    await(view.awaitCurrent(Futures.PATIENCE));

    assertThat(await(view.list(new ScanOptions())).rows().stream().map(row -> row.key().toString()).distinct())
        .containsExactlyInAnyOrderElementsOf(APPLICATION);
  }

  @Test
  void aFeedOfEverythingHasTheApplicationsPartitionsAndSharedData(BoroughCluster cluster) {
    runSchedule(cluster);

    assertThat(followed("")).contains(MAP).filteredOn(name -> !name.startsWith(".shared/default/"))
        .containsExactlyInAnyOrderElementsOf(APPLICATION);
    assertThat(followed(".")).containsExactlyInAnyOrder(".config", ".shared/notes", ".schedule/mine");
    assertThat(followed(".shared/")).contains(MAP);
    assertThat(followed(".schedule/")).contains(".schedule/nightly");
  }

  // A script that exports every listed partition must not lose shared data.
  @Test
  void aListHasSharedDataOnlyWhenItsPrefixIsEmptyOrNamesThem() {
    assertThat(await(borough.partitions("").collect(Collectors.toList()))).contains(MAP);
    assertThat(await(borough.partitions(".").collect(Collectors.toList())))
        .filteredOn(name -> name.startsWith(".shared/")).containsExactly(".shared/notes");
    assertThat(await(borough.partitions(".shared/").collect(Collectors.toList()))).contains(MAP);
  }

  private void runSchedule(BoroughCluster cluster) {
    cluster.clock().advance(Duration.ofDays(1));
    assertThat(await(borough.partition(".schedule/nightly").list(new ScanOptions()))).isNotEmpty();
  }

  /** Returns the partitions of a feed's snapshot, and of the writes that follow it. */
  private Set<String> followed(String prefix) {
    Set<String> partitions = ConcurrentHashMap.newKeySet();
    Promise<Void> scanned = Promise.promise();
    ChangeStream feed = borough.changes(prefix, new ChangeOptions().setSnapshot(true).setProgress(true));
    feed.exceptionHandler(scanned::tryFail).handler(change -> {
      if (!change.isMark()) {
        partitions.add(change.partition());
      } else if (change.kind() == Change.Kind.SNAPSHOT_END) {
        scanned.tryComplete();
      }
    });
    await(scanned.future());
    if (MAP.startsWith(prefix)) {
      long revision = await(borough.partition(MAP).put(KEY, KEY));
      Awaitility.await().atMost(Futures.PATIENCE).until(() -> feed.cursor().includes(MAP, revision));
    }
    feed.close();
    return partitions;
  }
}
