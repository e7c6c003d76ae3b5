package io.borough.verticles.simulation.workload.migration;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.KeyRange;
import io.borough.Migration;
import io.borough.Page;
import io.borough.ServiceActor;
import io.borough.Shared;
import io.borough.Table;
import io.borough.Turn;
import io.borough.error.ErrorCode;
import io.borough.impl.client.sweep.StoredVersion;
import io.borough.info.MigrationReport;
import io.borough.options.ActorOptions;
import io.borough.verticles.simulation.workload.Outcomes;
import io.borough.verticles.simulation.workload.Users;
import io.borough.verticles.simulation.workload.Workload;
import io.borough.verticles.simulation.workload.feed.FeedWrites;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.LongStream;

/**
 * Version after version of an actor is rolled over the nodes, by restarts and by new deployments. Each row holds the
 * version of its form. No turn or read meets a row of another version, and each row takes each migration once. A
 * partition stores its version from its first put until a turn clears all its keys.
 */
public final class Migrations implements Workload {

  private static final String PATTERN = "aging/*";
  private static final int PARTITIONS = 4;
  private static final int FILLING = 6; // rows of one partition, whose migration thus takes several steps
  private static final int LAST_VERSION = 4;
  private static final Buffer KEY = Buffer.buffer("key");

  private final Outcomes outcomes = new Outcomes();
  private final Map<Borough, Deployment> deployments = new IdentityHashMap<>();
  private int version = 1; // that a node deploys now
  private Users users;

  /** What a turn writes beside its tables. */
  public enum Write {
    PUT(turn -> turn.put(KEY, KEY)),
    PUT_EXPIRING(turn -> turn.put(KEY, KEY, FeedWrites.LONG_LIFE)),
    DELETE(turn -> turn.delete(KEY)),
    DELETE_VERSION(turn -> turn.delete(StoredVersion.KEY)),
    CLEAR_BELOW(turn -> turn.clear(KeyRange.all().lte(KEY))),
    CLEAR_ABOVE(turn -> turn.clear(KeyRange.all().gte(StoredVersion.KEY))),
    CLEAR_BESIDE(turn -> turn.clear(KeyRange.all().gt(StoredVersion.KEY))),
    CLEAR_ALL(turn -> turn.clear(KeyRange.all()));

    private final Consumer<Turn> write;

    Write(Consumer<Turn> write) {
      this.write = write;
    }
  }

  private record Deployment(Vertx vertx, int version, Future<String> id) {}

  /** The service. */
  public interface Rows {

    /** Adds the rows of a range of ids, and returns the actor's version. */
    Future<Integer> add(long from, long to);

    /** Makes some writes, and returns the actor's version. */
    Future<Integer> write(List<Write> writes);

    @Shared
    Future<Page<Long, Integer>> page(String cursor);
  }

  private final class Actor extends ServiceActor implements Rows {

    private final Table<Long, Integer> rows = declareTable("rows", Long.class, Integer.class);
    private final int version;

    Actor(int version) {
      this.version = version;
    }

    @Override
    protected Future<Boolean> migrateState(Migration migration) {
      MigrationSteps.useFewRows(migration, FILLING);
      return Vertx.currentContext().owner().timer(1 + users.random().nextInt(40)) // so that reads come in between
          .compose(later -> migration.forEachRow(rows, (id, form) -> rows.put(id, form + 1)));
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
      return rows.page(cursor, 1_000).andThen(page -> {
        if (page.succeeded() && page.result().values().stream().anyMatch(form -> form != version)) {
          users.cluster().world().fail(new AssertionError("version " + version + " reads " + page.result().values()));
        }
      });
    }

    @Override
    public Future<Integer> write(List<Write> writes) {
      writes.forEach(each -> each.write.accept(turn()));
      return Future.succeededFuture(version);
    }
  }

  @Override
  public void prepare(Users users) {
    this.users = users;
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
    users.repeat("row", 500, (node, id) -> outcomes.note(id, rows(node, id).add(id, id + 1))
        .map(served -> "by version " + served), ErrorCode.NO_HANDLER);
    users.repeat("read", 500, (node, id) -> rows(node, id).page(null).mapEmpty(), ErrorCode.NO_HANDLER);
    users.repeat("stamp", 1_500, (node, id) -> stamp(node, "aging/stamp-" + id, false, 3), ErrorCode.NO_HANDLER);
    users.repeat("roll", 500, (node, id) -> {
      if (version < LAST_VERSION && users.cluster().running().stream().allMatch(each -> isCurrent(each.borough()))) {
        version++;
      }
      return roll(node);
    });
  }

  /** Makes some turns of random writes in a new partition, and reads its stored version after each. */
  private Future<Void> stamp(Borough node, String partition, boolean had, int turns) {
    List<Write> writes = users.random().ints(1 + users.random().nextInt(2), 0, Write.values().length)
        .mapToObj(number -> Write.values()[number]).toList();
    int cleared = writes.lastIndexOf(Write.CLEAR_ALL);
    boolean has = had && cleared < 0
        || Math.max(writes.lastIndexOf(Write.PUT), writes.lastIndexOf(Write.PUT_EXPIRING)) > cleared;
    return node.service(Rows.class, partition).write(writes).compose(served -> node.partition(partition)
        .get(StoredVersion.KEY).map(StoredVersion::of).compose(stored -> {
          assertThat(stored).as("the version of %s after %s", partition, writes)
              .isEqualTo(has ? new StoredVersion(served, null) : null);
          return turns == 1 ? Future.succeededFuture() : stamp(node, partition, has, turns - 1);
        }));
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

  /** Completes the roll: a leader does not hand its shard to a preferred leader that has older actors. */
  @Override
  public void finish(Users users) {
    users.cluster().running().forEach(node -> users.cluster().await(node.call(this::roll)));
  }

  @Override
  public String verify(Users users) {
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
