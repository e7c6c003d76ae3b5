package io.borough.examples;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.error.HandlerException;
import io.borough.junit5.BoroughCluster;
import io.borough.junit5.BoroughTest;
import io.borough.junit5.Deploy;
import io.borough.junit5.TestClock;
import io.borough.options.ActorOptions;
import io.borough.options.TaskOptions;
import io.borough.testing.NodeTest;
import io.borough.workflows.Flow;
import io.borough.workflows.Signal;
import io.borough.workflows.Step;
import io.borough.workflows.Workflow;
import io.borough.workflows.WorkflowActor;
import io.borough.workflows.WorkflowDeclaration;
import io.borough.workflows.WorkflowState;
import io.borough.workflows.Workflows;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Runs the party of docs/guide/workflows.md. */
@NodeTest
@BoroughTest(nodes = 1, strict = true, callSeconds = 60)
class WorkflowRecipeTest {
  private static final Map<String, String> BOOKED = new ConcurrentHashMap<>(); // by the ids of the tasks

  /** The input of a party. */
  public record Plan(String hall, String band) {}

  /** The tasks of a party. */
  public interface Agency {
    String book(String what);

    void release(String booking);
  }

  /** Books everything but the band "busy". */
  private record FakeAgency(String taskId) implements Agency {
    @Override
    public String book(String what) {
      if (what.equals("busy")) {
        throw new HandlerException(409, "TAKEN", "the band plays elsewhere");
      }
      BOOKED.put(taskId, what);
      return taskId;
    }

    @Override
    public void release(String booking) {
      BOOKED.remove(booking);
    }
  }

  // snippet: workflow-party
  public interface Party extends Workflow<Plan, String> {
    Future<Void> confirm(int guests);
  }

  public static final class PartyActor extends WorkflowActor<Plan, String> implements Party {
    static final Signal<Integer> GUESTS = Signal.of("guests", Integer.class);

    public PartyActor() {
      super(WorkflowDeclaration.of(Plan.class, String.class, PartyActor::run).signals(GUESTS));
    }

    static String run(Flow flow, Plan plan) {
      Step<String> hall = book(flow, "hall", plan.hall());
      Step<String> band = book(flow, "band", plan.band());
      hall.await(); // both tasks are under way
      try {
        band.await();
      } catch (HandlerException refusal) {
        book(flow, "music", "jukebox").await();
      }
      int guests = flow.signal(GUESTS, Duration.ofDays(2)).await()
          .orElseThrow(() -> new HandlerException(408, "UNCONFIRMED", "nobody has confirmed the party"));
      return guests + " guests in the " + plan.hall();
    }

    static Step<String> book(Flow flow, String step, String what) {
      return flow.callBlockingTask(step, Agency.class, agency -> agency.book(what)).undo(Agency::release);
    }

    @Override
    public Future<Void> confirm(int guests) {
      return deliver(GUESTS, guests);
    }
  }
  // end

  @Deploy
  static Future<?> deploy(Borough node) {
    // snippet: workflow-deploy
    node.tasks(Agency.class, task -> new FakeAgency(task.id()), new TaskOptions());
    return node.deployService("party/*", Party.class, PartyActor::new, new ActorOptions());
    // end
  }

  @BeforeEach
  void forgetBookings() {
    BOOKED.clear();
  }

  @Test
  void aConfirmedPartyKeepsItsBookingsAndAJukeboxReplacesABusyBand(Borough borough) {
    List<WorkflowState> seen = new CopyOnWriteArrayList<>();
    Consumer<WorkflowState> show = seen::add;

    // snippet: workflow-start
    Party party = borough.service(Party.class, "party/17");
    party.start(new Plan("barn", "busy")).await();
    party.watch().onSuccess(statuses -> statuses.handler(status -> show.accept(status.state())));
    party.confirm(40).await();
    String summary = Workflows.result(borough, Party.class, "party/17").await();
    // end

    Awaitility.await().atMost(Duration.ofMinutes(1)).until(() -> seen.contains(WorkflowState.SUCCEEDED));
    assertThat(summary).isEqualTo("40 guests in the barn").isEqualTo(party.status().await().result());
    assertThat(BOOKED.values()).containsExactlyInAnyOrder("barn", "jukebox");
  }

  @Test
  void anUnconfirmedPartyReleasesItsBookings(Borough borough, BoroughCluster cluster, TestClock clock) {
    Party party = borough.service(Party.class, "party/18");
    party.start(new Plan("barn", "trio")).await();
    cluster.awaitDrained(); // the tasks have ended, and the run waits for its signal
    assertThat(BOOKED).hasSize(2);

    clock.advance(Duration.ofDays(2));
    cluster.awaitDrained();

    assertThat(party.status().await().failure().reason()).isEqualTo("UNCONFIRMED");
    assertThat(BOOKED).isEmpty();
  }
}
