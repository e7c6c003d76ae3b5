package io.borough.verticles.simulation.workload.actor;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.Deactivation;
import io.borough.Payload;
import io.borough.error.ErrorCode;
import io.borough.impl.message.MembershipMessages.LeaderHint;
import io.borough.options.ActorOptions;
import io.borough.verticles.simulation.cluster.SimulatedNode;
import io.borough.verticles.simulation.workload.Users;
import io.borough.verticles.simulation.workload.Workload;
import io.borough.verticles.simulation.workload.actor.WatchedActors.Actor;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/**
 * Each partition is read once, and then its actor stays idle. It ends as {@code LEADERSHIP_LOST} soon after its node
 * has learnt of another leader, another term or a split that takes the partition away, and not before.
 */
public final class Sleepers implements Workload {
  private static final long SENT_ONCE_MS = 7; // a slower request may have been repeated, and a copy keeps the actor
  private static final long POLL_MS = 100;
  private static final long MAX_STALE_POLLS = 2;

  private final List<Sleeper> sleepers = new ArrayList<>();
  private Users users;
  private WatchedActors actors;
  private int ended;

  /** An actor with the leadership in which it has answered. */
  private final class Sleeper {
    private final Actor actor;
    private final String partition;
    private final SimulatedNode node;
    private final LeaderHint leader;
    private int stalePolls;

    Sleeper(Actor actor, String partition, SimulatedNode node) {
      this.actor = actor;
      this.partition = partition;
      this.node = node;
      this.leader = leaderNow();
    }

    LeaderHint leaderNow() {
      return node.routes().leaderOf(node.routes().ring().shardOf(partition).shard());
    }

    boolean isRunning() {
      return node.borough() == actor.node() && node.isUp();
    }

    void watch() {
      sleepers.add(this);
      actor.whenEnded(why -> {
        if (isRunning() && !(why == Deactivation.IDLE && WatchedActors.lackMemory())) {
          actor.require(why == Deactivation.LEADERSHIP_LOST, "ends as " + why);
          actor.require(leader == null || !leader.equals(leaderNow()), "ends although its node leads on");
          ended++;
        }
      });
    }

    void poll() {
      stalePolls = node.isPaused() || Objects.equals(leader, leaderNow()) ? 0 : stalePolls + 1;
      actor.require(stalePolls <= MAX_STALE_POLLS, "outlives its term or a split");
    }
  }

  @Override
  public void prepare(Users users) {
    this.users = users;
    actors = new WatchedActors(users, "sleeper/", new ActorOptions().setIdleMs(TimeUnit.HOURS.toMillis(1)));
  }

  @Override
  public Future<?> deploy(Borough node, Vertx vertx) {
    return actors.deploy(node, vertx);
  }

  @Override
  public void start(Users users) {
    users.repeat("sleeper", 200, this::read, ErrorCode.TURN_FAILED, ErrorCode.ACTIVATION_FAILED, ErrorCode.NO_HANDLER);
    poll();
  }

  private Future<String> read(Borough caller, long id) {
    Map<String, Sleeper> called = new HashMap<>(); // by their replies
    long sentMs = users.nowMs();
    return actors.ask(caller, "sleeper/" + id, users.deadline().setRead(true), (actor, call) -> {
      // During a split the node's ring may not tell in which shard the actor is.
      users.cluster().running().stream()
          .filter(node -> node.borough() == actor.node() && !node.routes().ring().split().isOpen())
          .forEach(node -> called.put(actor.toString(), new Sleeper(actor, call.partition(), node)));
      return Future.succeededFuture(Payload.of(actor.toString()));
    }).map(Payload::<String>body).onSuccess(actor -> {
      if (called.containsKey(actor) && users.nowMs() - sentMs <= SENT_ONCE_MS) {
        called.get(actor).watch();
      }
    });
  }

  private void poll() {
    sleepers.removeIf(each -> !each.isRunning() || each.actor.end() != null);
    sleepers.forEach(Sleeper::poll);
    users.cluster().world().after(TimeUnit.MILLISECONDS.toNanos(POLL_MS), this::poll);
  }

  @Override
  public String verify(Users users) {
    users.eventually(() -> assertThat(sleepers).allMatch(each -> each.stalePolls == 0));
    return ended + " idle actors have ended with their terms";
  }
}
