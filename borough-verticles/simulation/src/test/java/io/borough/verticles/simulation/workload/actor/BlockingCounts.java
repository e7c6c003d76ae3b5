package io.borough.verticles.simulation.workload.actor;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.ServiceActor;
import io.borough.Shared;
import io.borough.Table;
import io.borough.error.ErrorCode;
import io.borough.options.ActorOptions;
import io.borough.options.RequestOptions;
import io.borough.verticles.simulation.workload.Users;
import io.borough.verticles.simulation.workload.Workload;
import io.borough.verticles.simulation.workload.actor.Counts.Tally;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Counters in blocking code await the reads of a table and call another service, while their nodes redeploy them. Their
 * calls pass the checks of {@link Increments}. A turn that awaits past its timeout has no effect.
 */
public final class BlockingCounts implements Workload {

  private static final int TURN_MS = 1_000;
  private static final String LAST = "last";

  private final Increments increments = new Increments();
  private final Map<Borough, Deployment> deployments = new HashMap<>(); // never iterated
  private final Set<Long> late = new TreeSet<>();
  private int redeployments;

  private record Deployment(Vertx vertx, Future<String> id) {}

  /** What an increment awaits between its read and its last write. */
  public enum Wait {
    NOTHING, AN_EXPIRED_AWAIT, PAST_THE_TIMEOUT, FOR_EVER
  }

  /** The service. */
  public interface Counter {

    /** Returns the tally that the increment has replaced. */
    Tally increment(long id, Wait wait);

    @Shared
    Tally get();

    /** Returns the ids of all increments, in their order. */
    @Shared
    List<Long> increments();
  }

  /** The service that a counter calls. */
  public interface Namer {

    String nameOf(long id);
  }

  private static final class CounterActor extends ServiceActor implements Counter {

    private final Table<String, Tally> tallies = declareTable("tallies", String.class, Tally.class);
    private final Table<Integer, Long> ids = declareTable("ids", Integer.class, Long.class);

    @Override
    public Tally increment(long id, Wait wait) {
      Tally before = get();
      ids.put(before.count(), id);
      String name = turn().service(Namer.class, "namer/" + id % 2, new RequestOptions()).nameOf(id);
      switch (wait) {
        case NOTHING -> { }
        case AN_EXPIRED_AWAIT -> awaitInVain();
        case PAST_THE_TIMEOUT -> Vertx.currentContext().owner().timer(TURN_MS + 1 + id % 500).await();
        case FOR_EVER -> Promise.promise().future().await();
      }
      tallies.put(LAST, new Tally(before.count() + 1, name));
      return before;
    }

    private static void awaitInVain() {
      try {
        Vertx.currentContext().owner().timer(300).await(50, TimeUnit.MILLISECONDS);
      } catch (TimeoutException expected) {
        // the turn goes on, and so must the other partitions
      }
    }

    @Override
    public Tally get() {
      Tally last = tallies.get(LAST).await();
      return last == null ? new Tally(0, null) : last;
    }

    @Override
    public List<Long> increments() {
      return ids.page(null, 1_000).await().values();
    }
  }

  private static final class NamerActor extends ServiceActor implements Namer {

    @Override
    public String nameOf(long id) {
      return Long.toString(id);
    }
  }

  @Override
  public Future<?> deploy(Borough node, Vertx vertx) {
    return Future.all(node.deployService("namer/*", Namer.class, NamerActor::new),
        deployAfter(Future.succeededFuture(), node, vertx));
  }

  private Future<String> deployAfter(Future<?> undeployed, Borough node, Vertx vertx) {
    Future<String> id = undeployed.compose(gone -> node.deployService("blocking/*", Counter.class, CounterActor::new,
        new ActorOptions().setIdleMs(300).setTurnTimeoutMs(TURN_MS)));
    deployments.put(node, new Deployment(vertx, id));
    return id;
  }

  @Override
  public void start(Users users) {
    users.repeat("blocking increment", 120, (node, id) -> {
      String name = "blocking/" + increments.choose(users);
      Wait wait = switch (users.random().nextInt(40)) {
        case 0 -> Wait.PAST_THE_TIMEOUT;
        case 1 -> Wait.FOR_EVER;
        case 2, 3, 4, 5 -> Wait.AN_EXPIRED_AWAIT;
        default -> Wait.NOTHING;
      };
      if (wait == Wait.PAST_THE_TIMEOUT || wait == Wait.FOR_EVER) {
        late.add(id);
      }
      return increments.increment(name, id,
          () -> node.call(Counter.class, name, users.deadline(), counter -> counter.increment(id, wait)));
    }, ErrorCode.NO_HANDLER, ErrorCode.TURN_FAILED); // a turn fails with its timeout, or with what it awaits
    users.repeat("blocking count", 100, (node, id) -> {
      String name = "blocking/" + increments.choose(users);
      return increments.read(name, () -> node.call(Counter.class, name, Counter::get));
    }, ErrorCode.NO_HANDLER, ErrorCode.TURN_FAILED); // a turn fails with its timeout, or with what it awaits
    users.repeat("redeployment", 2_000, (node, id) -> redeploy(node));
  }

  private Future<Void> redeploy(Borough node) {
    Deployment present = deployments.get(node); // null on a client
    if (present == null || !present.id().succeeded()) {
      return Future.succeededFuture();
    }
    return deployAfter(present.vertx().undeploy(present.id().result()), node, present.vertx())
        .onSuccess(id -> redeployments++).mapEmpty();
  }

  @Override
  public String verify(Users users) {
    return increments.verify(name -> {
      List<Long> ids = users.await(node -> node.call(Counter.class, name, Counter::increments));
      assertThat(ids).as("increments of %s that have outlasted their turns", name).noneMatch(late::contains);
      return ids;
    }) + ", " + late.size() + " late ones, and " + redeployments + " redeployments";
  }
}
