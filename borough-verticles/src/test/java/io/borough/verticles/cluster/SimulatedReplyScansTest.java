package io.borough.verticles.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.Page.Row;
import io.borough.ScanOptions;
import io.borough.ServiceActor;
import io.borough.Shared;
import io.borough.Subscribers;
import io.borough.Table;
import io.borough.error.HandlerException;
import io.borough.error.UnavailableException;
import io.borough.impl.topology.PartitionHash;
import io.borough.options.ActorOptions;
import io.borough.options.RequestOptions;
import io.borough.testing.NodeTest;
import io.borough.verticles.simulation.Scenario;
import io.borough.verticles.simulation.cluster.SimulatedCluster;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.streams.ReadStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A service returns scans of a table of many pages and windows. Each node has room for one open scan. */
@NodeTest
class SimulatedReplyScansTest {
  private static final int ROWS = 200;
  private static final String OLD = "o".repeat(4_000);
  /** Moves to the new shard in a split. */
  private static final String SHELF = IntStream.iterate(0, i -> i + 1).mapToObj(i -> "shelf/" + i)
      .filter(name -> PartitionHash.of(name) < 0).findFirst().orElseThrow();

  @RegisterExtension
  private final Scenario scenario = new Scenario();

  private final List<Row<Long, String>> read = new ArrayList<>();
  private SimulatedCluster cluster;
  private Borough client;
  private Shelf shelf;

  interface Shelf {
    Future<Void> fill(String text);

    @Shared
    Future<ReadStream<Row<Long, String>>> all();

    @Shared
    ReadStream<Row<Long, String>> back(long from, long before);

    /** Replaces the first row by a last one, and returns the rows that it then deletes. */
    Future<ReadStream<Row<Long, String>>> drain();

    Future<ReadStream<Row<Long, String>>> end(String how);
  }

  private static final class ShelfActor extends ServiceActor implements Shelf {
    private final Table<Long, String> rows = declareTable("rows", Long.class, String.class);

    @Override
    public Future<Void> fill(String text) {
      LongStream.range(0, ROWS).forEach(key -> rows.put(key, text));
      return Future.succeededFuture();
    }

    @Override
    public Future<ReadStream<Row<Long, String>>> all() {
      return Future.succeededFuture(rows.scan());
    }

    @Override
    public ReadStream<Row<Long, String>> back(long from, long before) {
      return rows.from(from).before(before).reversed().scan();
    }

    @Override
    public Future<ReadStream<Row<Long, String>>> drain() {
      rows.delete(0L);
      rows.update((long) ROWS, absent -> OLD);
      ReadStream<Row<Long, String>> scan = rows.scan();
      rows.clear();
      return Future.succeededFuture(scan);
    }

    @Override
    public Future<ReadStream<Row<Long, String>>> end(String how) {
      ReadStream<Row<Long, String>> scan = rows.scan();
      switch (how) {
        case "aborted" -> turn().abort(new HandlerException(409, "NO", "aborted"));
        case "late" -> {
          return Vertx.currentContext().owner().timer(3_000).map(scan);
        }
        case "message" -> {
          turn().send(Shelf.class, turn().partition(), self -> self.end("well"));
          return Future.succeededFuture();
        }
        case "subscribed" -> {
          scan.handler(first -> scan.pause());
          return Future.succeededFuture(new Subscribers<Row<Long, String>>().add());
        }
        default -> { }
      }
      return Future.succeededFuture(scan);
    }
  }

  private void start(int nodes) {
    cluster = scenario.cluster().options(options -> {
      options.setShards(1).setRedundancy(2).getStorage().setMaxOpenScans(1).setScanPageBytes(32 << 10)
          .setScanIdleMs(30_000);
      options.getStream().setMaxFrameBytes(16 << 10).setWindowBytes(64 << 10);
    }).onStart(node -> node.borough().deployService("shelf/*", Shelf.class, ShelfActor::new, new ActorOptions()))
        .start(nodes);
    client = scenario.borough(cluster.addClient());
    cluster.awaitSettled();
    shelf = client.service(Shelf.class, SHELF);
    scenario.await(shelf.fill(OLD));
  }

  /** Lets a stream flow into {@link #read}, and returns its failure or null. */
  private Throwable read(ReadStream<Row<Long, String>> rows) {
    read.clear();
    Promise<Throwable> ended = Promise.promise();
    rows.exceptionHandler(ended::complete).endHandler(end -> ended.complete()).handler(read::add).resume();
    return scenario.await(ended.future());
  }

  private void assertRead(long from, long before) {
    assertThat(read).map(Row::key).isEqualTo(LongStream.range(from, before).boxed().toList());
    assertThat(read.stream().allMatch(row -> row.value().equals(OLD))).as("the values are the old ones").isTrue();
  }

  private boolean isScanOpen() {
    cluster.runFor(Duration.ofMillis(500));
    return scenario.await(client.partition(SHELF).list(new ScanOptions().setLimit(1)).map(false)
        .otherwise(refusal -> assertThat(refusal).hasMessageContaining("scans are open") != null));
  }

  @Test
  void aScanShowsTheTableAsItsCallSawItAndWaitsForItsReaderWhileTurnsGoOn() {
    start(1);
    Future<ReadStream<Row<Long, String>>> scan = shelf.all();
    scenario.await(shelf.fill("new"));
    cluster.runFor(Duration.ofSeconds(12));
    boolean waited = isScanOpen();
    assertThat(read(scenario.await(scan))).isNull();
    assertRead(0, ROWS);
    assertThat(waited).isTrue();
    assertThat(isScanOpen()).isFalse();

    assertThat(read(scenario.await(client.call(Shelf.class, SHELF, each -> each.back(3, 6))))).isNull();
    assertThat(read).containsExactly(new Row<>(5L, "new"), new Row<>(4L, "new"), new Row<>(3L, "new"));
    assertThat(read(scenario.await(client.call(Shelf.class, SHELF, each -> each.back(6, 3))))).isNull();
    assertThat(read).isEmpty();
  }

  @Test
  void theScanOfAWritingTurnHasTheWritesBeforeItAndNoneAfterIt() {
    start(1);
    assertThat(read(scenario.await(shelf.drain()))).isNull();
    assertRead(1, ROWS + 1);
    assertThat(read(scenario.await(shelf.all()))).isNull();
    assertThat(read).isEmpty();
  }

  @Test
  void aScanThatNobodyReadsIsClosed() {
    start(1);
    ReadStream<Row<Long, String>> scan = scenario.await(shelf.all());
    assertThat(isScanOpen()).isTrue();
    assertThat(scenario.await(shelf.drain().map("").otherwise(Throwable::getMessage))).contains("scans are open");
    assertThat(read(scan)).as("the failed turn has ended the actor").isInstanceOf(UnavailableException.class);

    ReadStream<Row<Long, String>> left = scenario.await(shelf.all());
    assertThat(isScanOpen()).isTrue();
    left.handler(first -> left.handler(null).resume());
    assertThat(isScanOpen()).isFalse();

    scenario.await(client.run(Shelf.class, SHELF, Shelf::all));
    assertThat(isScanOpen()).as("after a call whose result is discarded").isFalse();

    for (String how : List.of("aborted", "late", "message", "subscribed")) {
      scenario.await(client.service(Shelf.class, SHELF, new RequestOptions().setTimeoutMs(2_000)).end(how)
          .otherwiseEmpty());
      cluster.runFor(Duration.ofSeconds(2));
      assertThat(isScanOpen()).as(how).isFalse();
    }

    scenario.await(client.partition(SHELF).put(Buffer.buffer("k"), Buffer.buffer())); // the next read runs twice
    assertThat(read(scenario.await(shelf.all()))).isNull();
    assertRead(0, ROWS);
  }

  @ParameterizedTest
  @ValueSource(strings = {"crash", "split", "pause", "erasure"})
  void aBrokenScanFailsAfterAPrefixOfItsRows(String fault) {
    start(fault.equals("crash") ? 3 : 1);
    ReadStream<Row<Long, String>> scan = scenario.await(shelf.all());
    assertThat(isScanOpen()).isTrue();
    switch (fault) {
      case "crash" -> cluster.leaderOf(SHELF).crash();
      case "split" -> cluster.await(cluster.split(cluster.shardOf(SHELF)));
      case "erasure" -> scenario.await(client.admin().erase(SHELF));
      default -> cluster.runFor(Duration.ofSeconds(35));
    }
    assertThat(read(scan)).isInstanceOf(UnavailableException.class);
    assertRead(0, read.size());
    assertThat(isScanOpen()).isFalse();
  }
}
