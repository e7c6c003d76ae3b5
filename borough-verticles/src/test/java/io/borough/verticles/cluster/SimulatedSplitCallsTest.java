package io.borough.verticles.cluster;

import static io.borough.verticles.cluster.BlobUploadsTest.KEY;
import static io.borough.verticles.cluster.BlobUploadsTest.MIB;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.Cron;
import io.borough.EntryIterator;
import io.borough.Partition;
import io.borough.PartitionActor;
import io.borough.Payload;
import io.borough.Request;
import io.borough.ScanOptions;
import io.borough.Timer;
import io.borough.Turn;
import io.borough.WriteBatch;
import io.borough.impl.topology.PartitionHash;
import io.borough.impl.topology.RingSplit;
import io.borough.impl.topology.ShardId;
import io.borough.info.ExportInfo;
import io.borough.info.ScheduleInfo;
import io.borough.options.ActorOptions;
import io.borough.options.RequestOptions;
import io.borough.testing.BufferSink;
import io.borough.testing.FunctionHandler;
import io.borough.testing.ListStream;
import io.borough.testing.NodeTest;
import io.borough.verticles.kit.ByteSource;
import io.borough.verticles.kit.history.Diary;
import io.borough.verticles.simulation.Scenario;
import io.borough.verticles.simulation.cluster.SimulatedCluster;
import io.borough.verticles.simulation.cluster.SimulatedNode;
import io.borough.verticles.statemachine.ShardStore;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** No call fails when its partition's shard splits under it, and each takes effect once. */
@NodeTest
class SimulatedSplitCallsTest {
  private static final ShardId PARENT = ShardId.of(1);
  private static final long PATIENT_MS = 30_000; // outlasts a lost connection

  @RegisterExtension
  private final Scenario scenario = new Scenario();

  private String slowPartition; // whose next turn waits before it reads
  private Runnable slowTurn; // lets that turn read
  private boolean ending;
  private SimulatedCluster cluster;
  private SimulatedNode caller;
  private Borough client;

  @BeforeEach
  void start() {
    cluster = scenario.cluster().options(options -> options.setShards(1).setRedundancy(2))
        .onStart(node -> FunctionHandler.deploy(node.borough(), SimulatedSplitCallsTest::add))
        .onStart(node -> Future.all(
            node.borough().deployActor("count/*", Counter::new, new ActorOptions().setMaxMessageAttempts(1)),
            node.borough().deployService(Diary.PATTERN, Diary.class, Diary.Keeper::new, new ActorOptions())))
        .start(3);
    caller = cluster.addClient();
    client = scenario.borough(caller);
  }

  /** Adds one, and sends a message to the partition that a request's body names. */
  private final class Counter extends PartitionActor {
    @Override
    public Future<Payload> turn(Turn turn) {
      String receiver = turn.payload().body();
      Promise<Void> ready = Promise.promise();
      if (turn.partition().equals(slowPartition)) {
        Context context = Vertx.currentContext();
        slowPartition = null;
        slowTurn = () -> context.runOnContext(ready::complete);
      } else {
        ready.complete();
      }
      return ready.future().compose(now -> turn.get(KEY))
          .recover(cause -> Future.failedFuture("the application's own failure")).map(stored -> {
            if (!receiver.isEmpty()) {
              turn.send(receiver, Payload.of(""));
            }
            turn.put(KEY, bytesOf(numberOf(stored) + 1));
            return Payload.of(Long.toString(numberOf(stored) + 1));
          });
    }

    @Override
    public Future<Void> timer(Turn turn, Timer timer) {
      return turn.get(KEY).map(stored -> turn.put(KEY, bytesOf(numberOf(stored) + 1))).mapEmpty();
    }
  }

  private static Future<Payload> add(Request request) {
    return request.partition().get(KEY).compose(stored -> request.partition().put(KEY, bytesOf(numberOf(stored) + 1)))
        .map(Payload.of("0"));
  }

  private static long numberOf(Buffer stored) {
    return stored == null ? 0 : stored.getLong(0);
  }

  private static Buffer bytesOf(long number) {
    return Buffer.buffer().appendLong(number);
  }

  /** Returns names of the half that moves, or of the other one. */
  private static Stream<String> names(String prefix, boolean moving) {
    return IntStream.iterate(0, i -> i + 1).mapToObj(i -> prefix + i)
        .filter(name -> PartitionHash.of(name) < 0 == moving);
  }

  private static String moving(String prefix) {
    return names(prefix, true).findFirst().orElseThrow();
  }

  private static Future<Long> ask(Borough node, String partition, String body, long timeoutMs) {
    return node.request(partition, Payload.of(body), new RequestOptions().setTimeoutMs(timeoutMs))
        .map(reply -> Long.valueOf(reply.<String>body()));
  }

  private Future<Long> ask(String partition, String body) {
    return ask(client, partition, body, RequestOptions.DEFAULT_TIMEOUT_MS);
  }

  private long stored(String partition) {
    return numberOf(scenario.await(client.partition(partition).get(KEY)));
  }

  private void split(boolean commits) {
    split(commits, () -> { });
  }

  /** Splits the shard, or has the split abandoned by a follower that stands still once the upper half is refused. */
  private void split(boolean commits, Runnable meanwhile) {
    SimulatedNode follower = cluster.nodes().stream()
        .filter(node -> node != cluster.leaderOf(PARENT) && node != cluster.leaderOf(ShardId.SYSTEM))
        .findFirst().orElseThrow();
    long last = cluster.ring().arcOf(PARENT).last();
    Future<RingSplit> split = cluster.split(PARENT);
    cluster.runUntil("the narrowing", () -> cluster.nodes().stream().map(node -> node.stores().arc(PARENT))
        .anyMatch(arc -> arc != null && Long.compareUnsigned(arc.last(), last) < 0));
    if (!commits) {
      follower.pause();
    }
    meanwhile.run();
    assertThat(cluster.await(split).state())
        .isEqualTo(commits ? RingSplit.State.COMMITTED : RingSplit.State.ABANDONED);
    follower.resume();
  }

  /** Repeats a call, which gets its number from 1, until the test ends. Completes with the number of calls. */
  private Future<Long> repeat(long pauseMs, LongFunction<Future<?>> call) {
    return caller.call(node -> repeat(1, pauseMs, call));
  }

  private Future<Long> repeat(long number, long pauseMs, LongFunction<Future<?>> call) {
    return call.apply(number).compose(done -> ending ? Future.succeededFuture(number)
        : caller.vertx().timer(pauseMs).compose(paused -> repeat(number + 1, pauseMs, call)));
  }

  /** Runs repeated calls before, during and after a split. */
  private void splitUnder(boolean commits, List<Future<Long>> loops) {
    cluster.runFor(Duration.ofMillis(100));
    split(commits);
    cluster.runFor(Duration.ofMillis(500));
    ending = true;
    scenario.await(Future.all(loops));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void writesTransactionsRequestsAndMessagesTakeEffectOnce(boolean commits) {
    Partition written = client.partition(moving("written/"));
    Partition transacted = client.partition(moving("transacted/"));
    List<String> senders = List.of(moving("count/a"), names("count/a", false).findFirst().orElseThrow());
    String receiver = moving("count/b");
    String handled = moving("handled/");
    long[] revision = {0};
    List<Future<Long>> loops = new ArrayList<>();
    loops.add(repeat(1, number ->
        written.compareAndPut(KEY, bytesOf(number), revision[0]).onSuccess(next -> revision[0] = next)));
    loops.add(repeat(1, number -> transacted.transact(transaction ->
        transaction.get(KEY).map(stored -> transaction.put(KEY, bytesOf(numberOf(stored) + 1))))));
    senders.forEach(sender -> loops.add(repeat(20, number -> ask(sender, receiver))));
    loops.add(repeat(1, number -> ask(handled, "")));

    splitUnder(commits, loops);

    assertThat(Stream.of(written.name(), transacted.name(), senders.get(0), senders.get(1), handled).map(this::stored))
        .containsExactlyElementsOf(loops.stream().map(Future::result).toList());
    scenario.until(() -> scenario.await(client.outboxes("", null, 9)).isEmpty());
    assertThat(stored(receiver)).isEqualTo(loops.get(2).result() + loops.get(3).result());
  }

  /** Each of so many calls waits for seconds, unless the first that succeeds wakes it. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aThousandRefusedRequestsContinueTogether(boolean commits) {
    List<Future<Long>> replies = new ArrayList<>();
    split(commits, () -> {
      cluster.nodes().forEach(node -> cluster.logs().slowApply(node.nodeId(), Duration.ofMillis(20)));
      names("count/", true).limit(1_000).forEach(name -> replies.add(ask(name, "")));
    });
    assertThat(replies).noneMatch(Future::isComplete);
    scenario.until(Duration.ofSeconds(1), () -> replies.stream().allMatch(Future::isComplete));
    assertThat(replies).map(Future::result).containsOnly(1L);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aWriteAndATurnWhoseRepliesWereLostBeforeASplitAreNotRepeated(boolean ringIsStale) {
    SimulatedNode patient = cluster.options(options -> options.setRequestTimeoutMs(PATIENT_MS)).addClient();
    Borough node = scenario.borough(patient);
    Partition written = node.partition(moving("written/"));
    String counter = moving("count/");
    long revision = scenario.await(written.put(KEY, bytesOf(1)));
    cluster.nodes().forEach(each -> cluster.network().cut(each, patient));
    Future<Long> write = written.compareAndPut(KEY, bytesOf(2), revision);
    Future<Long> turn = ask(node, counter, "", PATIENT_MS);
    scenario.until(() -> stored(written.name()) == 2 && stored(counter) == 1);

    split(true);
    assertThat(scenario.await(ask(counter, ""))).isEqualTo(2);
    cluster.runUntil("the loss of the connections", () -> patient.messenger().nodes().size() == 1);
    if (!ringIsStale) {
      patient.routes().setRing(cluster.ring());
    }
    assertThat(write.isComplete() || turn.isComplete()).isFalse();
    cluster.network().heal();

    assertThat(scenario.await(write)).isEqualTo(scenario.await(written.getEntry(KEY)).revision());
    assertThat(scenario.await(turn)).isEqualTo(1);
    assertThat(stored(counter)).isEqualTo(2);
  }

  /** A split does not wait for turns, so their next read is refused. One failed attempt would return the message. */
  @Test
  void aReadThatASplitRefusesIsNoFailureOfAMessagesTurn() {
    split(true); // the sender's shard keeps its term in the next split, and so learns how the delivery has ended
    cluster.runFor(Duration.ofSeconds(2)); // for the leaders to be spread
    String receiver = names("count/", false).filter(name -> PartitionHash.of(name) >>> 62 == 1)
        .findFirst().orElseThrow();
    slowPartition = receiver;
    scenario.await(ask(moving("count/"), receiver));
    scenario.until(() -> slowTurn != null);
    split(true, slowTurn);
    scenario.until(() -> stored(receiver) == 1);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void listingsAndCountsHaveEachPartitionOnce(boolean commits) {
    List<String> names = IntStream.range(0, 40).mapToObj(i -> "listed/" + i).toList();
    scenario.await(Future.all(names.stream().map(name ->
        client.partition(name).setTimer("t", scenario.now().plus(Duration.ofDays(1)), Payload.of(""))).toList()));
    splitUnder(commits, List.of(
        repeat(1, number -> client.partitions("listed/").collect(Collectors.toList())
            .map(found -> assertThat(found).containsExactlyInAnyOrderElementsOf(names))),
        repeat(1, number -> client.admin().pending("listed/*")
            .map(found -> assertThat(found.rows().get(0).count()).isEqualTo(names.size())))));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void timersByCronAreListedOnceAndRunOnceForEachTime(boolean commits) {
    List<String> names = IntStream.range(0, 12).mapToObj(i -> "count/" + i).toList();
    Instant time = scenario.now().plusSeconds(70).truncatedTo(ChronoUnit.MINUTES);
    Cron hourly = Cron.parse(time.atZone(ZoneOffset.UTC).getMinute() + " * * * *", "UTC");
    scenario.await(Future.all(names.stream().map(name -> client.partition(name).setCron("t", hourly, null)).toList()));
    cluster.runFor(Duration.between(scenario.now(), time).minusMillis(150)); // they become due during the split

    splitUnder(commits, List.of(repeat(1, number -> client.admin().schedules("", null, 5)
        .compose(first -> client.admin().schedules("", first.get(4).cursor(), 99)
            .map(rest -> assertThat(Stream.concat(first.stream(), rest.stream()).map(ScheduleInfo::partition))
                .containsExactlyInAnyOrderElementsOf(names))))));
    cluster.runFor(Duration.ofSeconds(10));

    assertThat(names).map(this::stored).containsOnly(1L);
    assertThat(scenario.await(client.admin().schedules("", null, 99))).map(ScheduleInfo::next)
        .containsOnly(time.plusSeconds(3_600));
  }

  @Test
  void anImportContinuesInTheChild() {
    Partition source = client.partition("source");
    Buffer large = Buffer.buffer(new byte[MIB / 2]);
    IntStream.range(0, 10).forEach(i -> scenario.await(source.put(bytesOf(i), large))); // more than one batch
    BufferSink exported = new BufferSink();
    scenario.await(source.exportTo(exported));
    ShardStore store = cluster.leaderOf(PARENT).shards().replicas().of(cluster.ring().shard(PARENT).groupId()).store();
    long before = store.revision();
    Partition target = client.partition(moving("imported/"));
    Future<ExportInfo> imported = target.importFrom(new ListStream<>(List.of(Buffer.buffer(exported.text())), null));
    cluster.runUntil("the first batch", () -> store.revision() > before);
    caller.pause();
    split(true);
    assertThat(imported.isComplete()).isFalse();
    caller.resume();
    assertThat(scenario.await(imported).entries()).isEqualTo(10);
    assertThat(scenario.await(BlobUploadsTest.keys(target))).hasSize(10);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void anUploadAScanAnExportAndAFollowedStreamContinue(boolean commits) {
    Partition uploaded = client.partition(moving("blob/"));
    ByteSource source = new ByteSource(caller.vertx(), 2 * MIB, 65_536);
    Future<Long> upload = BlobUploadsTest.begin(scenario, uploaded, source);
    Partition scanned = client.partition(moving("scanned/"));
    WriteBatch batch = scanned.batch();
    IntStream.range(0, 3_000).forEach(i -> batch.put(bytesOf(i), KEY));
    scenario.await(batch.write());
    EntryIterator scan = scanned.iterator(new ScanOptions().setPageSize(1));
    scenario.await(scan.next());
    BufferSink exported = new BufferSink().stalling();
    Future<ExportInfo> export = scanned.exportTo(exported);
    Diary diary = client.service(Diary.class, moving("diary-"));
    List<Long> pages = new ArrayList<>();
    client.follow(0L, diary::after, Diary.Page::number).handler(page -> pages.add(page.number()));
    scenario.await(diary.write("before"));
    scenario.until(() -> pages.size() == 1 && !exported.text().isEmpty());

    split(commits);
    scenario.await(diary.write("after"));
    scenario.until(() -> cluster.nodes().stream().flatMap(node -> node.shards().replicas().all().stream())
        .allMatch(replica -> replica.store().untrimmed() == null)); // the parent has removed what the scans read

    source.holdAt(Long.MAX_VALUE);
    assertThat(scenario.await(upload)).isEqualTo(2 * MIB);
    long length = scenario.await(scenario.await(uploaded.getBlob(KEY)).collect(Collectors.summingLong(Buffer::length)));
    assertThat(length).isEqualTo(2 * MIB);
    assertThat(scenario.await(scan.seek(bytesOf(2_999)).next()).key()).isEqualTo(bytesOf(2_999));
    assertThat(export.isComplete()).isFalse();
    exported.drain();
    assertThat(scenario.await(export).entries()).isEqualTo(3_000);
    scenario.until(() -> pages.size() > 1);
    assertThat(pages).containsExactly(1L, 2L);
  }
}
