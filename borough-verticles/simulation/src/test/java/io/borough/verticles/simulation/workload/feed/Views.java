package io.borough.verticles.simulation.workload.feed;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.KeyRange;
import io.borough.ScanOptions;
import io.borough.View;
import io.borough.ViewFunction;
import io.borough.ViewPage;
import io.borough.WriteBatch;
import io.borough.impl.probe.Probes;
import io.borough.info.ViewInfo;
import io.borough.options.BoroughOptions;
import io.borough.verticles.kit.history.RandomWrites;
import io.borough.verticles.kit.history.Tallies;
import io.borough.verticles.kit.history.ViewWorkload;
import io.borough.verticles.simulation.cluster.SimulatedCluster;
import io.borough.verticles.simulation.cluster.SimulatedNode;
import io.borough.verticles.simulation.workload.Restored;
import io.borough.verticles.simulation.workload.Users;
import io.borough.verticles.simulation.workload.Workload;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

/**
 * The data nodes keep a view of random writes. A list has the write that was awaited before it, and in the end the
 * view is its function over a scan. A view that is current is not built anew after a stop of all nodes. Most runs
 * give the view totals. They equal its rows after each wait, and a scan when nobody writes, also after a restore.
 * Some runs declare new versions again and again, so that builds meet writes, faults and splits.
 */
public final class Views implements Workload {

  private static final String NAME = "view";
  private static final String MARKS = NAME + "/marks"; // no random write removes its entries
  private static final String BUILT = NAME + "/built"; // has the entry at which a build is held
  private static final int BUILT_ENTRIES = 40;
  private static final Buffer ONE_ROW = Buffer.buffer().appendInt(1);
  private static final Buffer NO_ROW = Buffer.buffer().appendInt(0); // a new keeper calls the function for some rows
  private static final Buffer FIRST_KEY = Buffer.buffer("first");
  private static final Buffer LAST_KEY = Buffer.buffer("last");
  private static final int MAX_COMPARISONS = 20; // after one wait

  private RandomWrites writes;
  private boolean hasTotals;
  private boolean hasSmallWindow; // one write of another workload can replace all of it before the view follows again
  private BooleanSupplier hasSplit;
  private int firstKeyCalls; // of the view's function
  private int version = 1;
  private boolean holdsBuild; // whether the function fails for the last entry of BUILT

  @Override
  public void prepare(Users users) {
    hasTotals = users.cluster().world().choices().isOn("the view has totals", 0.7);
  }

  @Override
  public void configure(BoroughOptions options) {
    hasSmallWindow = options.getFeed().getWindowBytes() > 0;
  }

  @Override
  public Future<?> deploy(Borough node, Vertx vertx) {
    return declare(node);
  }

  private Future<?> declare(Borough node) {
    ViewFunction function = (partition, entry) -> {
      if (holdsBuild && partition.equals(BUILT) && entry.key().equals(LAST_KEY)) {
        throw new IllegalStateException("held on purpose");
      }
      firstKeyCalls += entry.key().equals(FIRST_KEY) ? 1 : 0;
      return ViewWorkload.rows(partition, entry);
    };
    return Future.succeededFuture(node.view(NAME, version, NAME + "/*", hasTotals ? Tallies.of(function) : function));
  }

  @Override
  public void startAlone(Users users) {
    SimulatedCluster cluster = users.cluster();
    if (cluster.world().choices().isOn("a stop of all nodes under a view", 0.4)) {
      mark(users, FIRST_KEY);
      cluster.runFor(Duration.ofMillis(200));
      firstKeyCalls = 0;
      users.await(node -> node.partition(NAME + "less").delete(FIRST_KEY)); // a change behind the view's cursor
      users.await(node -> node.partition(MARKS).put(LAST_KEY, ONE_ROW)); // which the view may lack at the stop
      restart(cluster);
      mark(users, Buffer.buffer("second"));
      if (!hasSmallWindow) {
        assertThat(firstKeyCalls).as("the builds of a view after a stop of all nodes").isZero();
      }
      assertThat(users.<List<ViewPage.Row>>await(node -> ViewWorkload.list(node.view(NAME), new ScanOptions())))
          .as("the rows after a stop of all nodes").anyMatch(row -> row.sourceKey().equals(LAST_KEY));
    }
    if (cluster.world().choices().isOn("a stop of all nodes within a build", 0.3)) {
      interruptBuild(users);
    }
  }

  private static void restart(SimulatedCluster cluster) {
    cluster.await(Future.all(cluster.nodes().stream().map(SimulatedNode::stop).toList()));
    cluster.await(Future.all(cluster.nodes().stream().map(SimulatedNode::start).toList()));
    cluster.awaitSettled();
  }

  /** Entries that the build has stored, and others, are deleted before it continues. */
  private void interruptBuild(Users users) {
    users.await(node -> {
      WriteBatch batch = node.partition(BUILT).batch().put(LAST_KEY, ONE_ROW);
      IntStream.range(0, BUILT_ENTRIES).forEach(i -> batch.put(Buffer.buffer().appendInt(i), ONE_ROW));
      return batch.write().compose(revision -> node.view(NAME).awaitCurrent(Duration.ofMinutes(1)));
    });
    holdsBuild = true;
    version++;
    declareEverywhere(users);
    users.eventually(() -> assertThat(users.<ViewInfo>await(node -> node.view(NAME).info()))
        .returns(version, ViewInfo::version).returns(ViewInfo.State.STUCK, ViewInfo::state));
    users.await(node -> node.partition(BUILT).batch().clear(KeyRange.all().lt(LAST_KEY)).write());
    restart(users.cluster());
    holdsBuild = false;
    users.await(node -> node.view(NAME).awaitCurrent(Duration.ofMinutes(1)));
    assertThat(users.<List<ViewPage.Row>>await(node -> ViewWorkload.list(node.view(NAME), new ScanOptions())))
        .filteredOn(row -> row.partition().equals(BUILT)).as("the rows of a continued build")
        .map(ViewPage.Row::sourceKey).containsExactly(LAST_KEY);
    users.await(node -> node.partition(BUILT).drop());
  }

  /** A node that does not run declares the newest version at its start. */
  private void declareEverywhere(Users users) {
    users.cluster().nodes().stream().filter(SimulatedNode::isAlive).forEach(node -> node.call(this::declare));
  }

  private static void mark(Users users, Buffer key) {
    users.await(node -> node.partition(MARKS).put(key, NO_ROW)
        .compose(revision -> node.view(NAME).awaitCurrent(Duration.ofMinutes(1))));
  }

  @Override
  public void start(Users users) {
    writes = new RandomWrites(NAME, users.random());
    int shards = users.cluster().ring().shards().size();
    hasSplit = () -> users.cluster().ring().shards().size() > shards;
    users.eventually(() -> assertThat(users.await(Borough::views)).as("the views").isNotEmpty());
    users.repeat("viewed write", 200, (node, id) -> writes.write(node));
    users.repeat("list", 1_000, this::listOwnWrite);
    if (users.cluster().world().choices().isOn("new versions of the view", 0.5)) {
      users.repeat("new version", 2_500, (node, id) -> {
        version++;
        declareEverywhere(users);
        return Future.succeededFuture(version);
      });
    }
  }

  private Future<?> listOwnWrite(Borough node, long id) {
    View view = node.view(NAME);
    Buffer key = Buffer.buffer("mark " + id);
    Duration limit = Duration.ofSeconds(5);
    return node.partition(MARKS).put(key, ONE_ROW)
        .compose(revision -> id % 2 == 0 ? view.awaitWrite(MARKS, revision, limit) : view.awaitCurrent(limit))
        .compose(current -> ViewWorkload.list(view, new ScanOptions())).compose(rows -> {
          assertThat(rows.stream().filter(row -> row.sourceKey().equals(key))).as("the rows of %s", key).hasSize(1);
          return (hasTotals ? compareTotals(node, MAX_COMPARISONS) : Future.succeededFuture(false))
              .map(compared -> rows.size() + (compared ? " rows and their totals" : " rows"));
        });
  }

  /** Repeats a comparison that a write of the view has disturbed, and returns whether one was undisturbed. */
  private Future<Boolean> compareTotals(Borough node, int attempts) {
    boolean isAfterSplit = hasSplit.getAsBoolean();
    return Tallies.compare(node, NAME).compose(compared -> {
      Probes.reached("a view's totals are compared between writes after a split", compared && isAfterSplit);
      return compared || attempts == 1 ? Future.succeededFuture(compared) : compareTotals(node, attempts - 1);
    });
  }

  @Override
  public String verify(Users users) {
    declareEverywhere(users); // a node may have died with the only declaration of the newest version
    int rows = compareWithScan(users);
    if (hasTotals) { // random writes rarely take the last row of a group
      users.await(writes::scan).keySet().stream().filter(Tallies::isOdd).sorted()
          .forEach(partition -> users.await(node -> node.partition(partition).drop()));
      compareWithScan(users);
    }
    users.eventually(() -> assertThat(users.<ViewInfo>await(node -> node.view(NAME).info()))
        .returns(ViewInfo.State.CURRENT, ViewInfo::state).returns(Duration.ZERO, ViewInfo::lag));
    return rows + " rows of a view";
  }

  @Override
  public void verifyResumed(Restored restored) {
    compareWithScan(restored.users());
  }

  private int compareWithScan(Users users) {
    users.eventually(() -> assertThat(users.await(writes::scan)).matches(RandomWrites::areLasting, "has expired"));
    users.await(node -> node.partition(MARKS).drop());
    users.await(node -> node.partition(BUILT).drop()); // a restore may have gone back into the interrupted build
    users.await(node -> node.view(NAME).awaitCurrent(Duration.ofMinutes(2)));
    List<ViewPage.Row> rows = users.await(node -> ViewWorkload.list(node.view(NAME), new ScanOptions().setLimit(50)));
    ViewWorkload.assertRows("the view", hasTotals ? Tallies.plain(rows) : rows, users.await(writes::scan));
    if (hasTotals) {
      users.awaitTotals(NAME);
    }
    return rows.size();
  }
}
