package io.borough.verticles.simulation.workload;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.Migration;
import io.borough.Page;
import io.borough.ServiceActor;
import io.borough.Shared;
import io.borough.Table;
import io.borough.error.ErrorCode;
import io.borough.info.MigrationReport;
import io.borough.options.ActorOptions;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;

/**
 * Version after version of an actor is rolled over the nodes, by restarts and by new deployments. Each row holds the
 * version of its form. No actor meets a row of another version, and each row takes each migration once.
 */
final class Migrations implements Workload {

  private static final String PATTERN = "aging/*";
  private static final int PARTITIONS = 4;
  private static final int FILLING = 1_100; // rows of one partition, whose migration thus takes two steps
  private static final int LAST_VERSION = 4;

  private final Outcomes outcomes = new Outcomes();
  private final Map<Borough, Deployment> deployments = new IdentityHashMap<>();
  private int version = 1; // that a node deploys now

  private record Deployment(Vertx vertx, int version, Future<String> id) {}

  /** The service. */
  public interface Rows {

    /** Adds the rows of a range of ids, and returns the actor's version. */
    Future<Integer> add(long from, long to);

    @Shared
    Future<Page<Long, Integer>> page(String cursor);
  }

  private static final class Actor extends ServiceActor implements Rows {

    private final Table<Long, Integer> rows = declareTable("rows", Long.class, Integer.class);
    private final int version;

    Actor(int version) {
      this.version = version;
    }

    @Override
    protected Future<Boolean> migrateState(Migration migration) {
      return migration.forEachRow(rows, (id, form) -> rows.put(id, form + 1));
    }

    @Override
    public Future<Integer> add(long from, long to) {
      LongStream.range(from, to).forEach(id -> rows.put(id, version));
      return rows.page(null, 1).map(first -> {
        assertThat(first.values()).as("the form of the first row").containsOnly(version);
        return version;
      });
    }

    @Override
    public Future<Page<Long, Integer>> page(String cursor) {
      return rows.page(cursor, 1_000);
    }
  }

  @Override
  public Future<?> deploy(Borough node, Vertx vertx) {
    return deployAfter(Future.succeededFuture(), node, vertx);
  }

  private Future<String> deployAfter(Future<?> undeployed, Borough node, Vertx vertx) {
    int next = version;
    Future<String> id = undeployed.transform(gone ->
        node.deployService(PATTERN, Rows.class, () -> new Actor(next), new ActorOptions().setVersion(next)));
    deployments.put(node, new Deployment(vertx, next, id));
    return id.map("version " + next);
  }

  @Override
  public void start(Users users) {
    users.await(node -> rows(node, 0).add(-FILLING, 0));
    users.repeat("row", 200, (node, id) -> outcomes.note(id, rows(node, id).add(id, id + 1))
        .map(served -> "by version " + served), ErrorCode.NO_HANDLER);
    users.repeat("roll", 500, (node, id) -> {
      if (version < LAST_VERSION && users.cluster().running().stream().allMatch(each -> isCurrent(each.borough()))) {
        version++;
      }
      return roll(node);
    });
  }

  private static Rows rows(Borough node, long id) {
    return node.service(Rows.class, "aging/" + id % PARTITIONS);
  }

  private boolean isCurrent(Borough node) {
    Deployment present = deployments.get(node); // null on a client
    return present == null || present.version() == version && !present.id().failed();
  }

  private Future<String> roll(Borough node) {
    Deployment present = deployments.get(node);
    return isCurrent(node) ? Future.succeededFuture()
        : deployAfter(present.id().compose(present.vertx()::undeploy), node, present.vertx());
  }

  @Override
  public String verify(Users users) {
    users.cluster().running().forEach(node -> users.cluster().await(node.call(this::roll)));
    MigrationReport sweep = users.await(node -> node.admin().migrate(PATTERN));
    assertThat(sweep.hasReached(version)).as("%s has reached version %d", sweep, version).isTrue();
    List<Long> found = new ArrayList<>();
    for (long partition : LongStream.range(0, PARTITIONS).toArray()) {
      Page<Long, Integer> page = null;
      do {
        String cursor = page == null ? null : page.cursor();
        page = users.await(node -> rows(node, partition).page(cursor));
        assertThat(page.rows().stream().filter(row -> row.value() != version))
            .as("the rows that do not have version %d", version).isEmpty();
        found.addAll(page.keys());
      } while (page.more());
    }
    assertThat(found.stream().filter(id -> id < 0).count()).as("the rows of the first version").isEqualTo(FILLING);
    outcomes.check("rows", found.subList(FILLING, found.size()));
    return found.size() + " rows of version " + version;
  }
}
