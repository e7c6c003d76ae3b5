package io.borough.examples;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.borough.Borough;
import io.borough.error.HandlerException;
import io.borough.junit5.BoroughCluster;
import io.borough.junit5.BoroughTest;
import io.borough.junit5.Deploy;
import io.borough.junit5.TestClock;
import io.borough.options.TaskOptions;
import io.borough.testing.NodeTest;
import io.borough.testing.SmokeTest;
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
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Runs the code of docs/guide/workflows.md and docs/guide/composing-workflows.md. */
@NodeTest
@BoroughTest(nodes = 1, strict = true, callSeconds = 60)
class WorkflowRecipeTest {
  private static final Map<String, String> BOOKED = new ConcurrentHashMap<>(); // by the ids of the tasks
  private static final List<String> REFUNDED = new CopyOnWriteArrayList<>();
  private static final Signal<String> NOTICE = Signal.of("notice", String.class);
  private static final Signal<String> REPLY = Signal.of("reply", String.class);

  /** The input of a party. */
  public record Plan(String hall, String band) {}

  /** The tasks of a party. */
  public interface Agency {
    String book(String what);

    void hire(String band, String reference);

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
    public void hire(String band, String reference) {
      if (band.equals("unreachable")) {
        throw new IllegalStateException("the agency does not answer");
      }
      BOOKED.put(reference, band);
    }

    @Override
    public void release(String booking) {
      BOOKED.remove(booking);
    }
  }

  // snippet: workflow-party
  public interface Party extends Workflow<Plan, String> {
    void confirm(int guests);
  }

  public static final class PartyActor extends WorkflowActor<Plan, String> implements Party {
    static final Signal<Integer> GUESTS = Signal.of("guests", Integer.class);

    public PartyActor() {
      super(WorkflowDeclaration.named(Plan.class, String.class, PartyActor::run).signals(GUESTS));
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
    public void confirm(int guests) {
      deliver(GUESTS, guests).await();
    }
  }
  // end

  // snippet: workflow-replies
  static String quote(Flow flow, List<String> suppliers) {
    for (String supplier : suppliers) {
      try {
        flow.callBlockingTask("ask-" + supplier, Agency.class, agency -> agency.book(supplier)).await();
      } catch (HandlerException refusal) {
        continue;
      }
      Optional<String> reply = flow.signal(REPLY, Duration.ofDays(1)).await();
      if (reply.isPresent()) {
        return reply.get();
      }
    }
    return "no reply";
  }
  // end

  sealed interface Charge {
    record Paid(String receipt) implements Charge {}

    record Declined() implements Charge {}
  }

  interface Bank {
    Charge charge(long cents);

    void refund(String receipt);
  }

  /** Declines more than 100 cents. */
  private static final class FakeBank implements Bank {
    @Override
    public Charge charge(long cents) {
      return cents > 100 ? new Charge.Declined() : new Charge.Paid("receipt " + cents);
    }

    @Override
    public void refund(String receipt) {
      REFUNDED.add(receipt);
    }
  }

  // snippet: workflow-undo-if
  static Charge pay(Flow flow, long cents) {
    return flow.callBlockingTask("pay", Bank.class, bank -> bank.charge(cents)).undo((bank, charge) -> {
      if (charge instanceof Charge.Paid paid) {
        bank.refund(paid.receipt());
      }
    }).await();
  }
  // end

  interface Sale extends Workflow<Long, String> {}

  static final class SaleActor extends WorkflowActor<Long, String> implements Sale {
    SaleActor() {
      super(WorkflowDeclaration.named(Long.class, String.class, (flow, cents) -> {
        pay(flow, cents);
        throw new HandlerException(409, "SOLD_OUT", "nothing is left");
      }));
    }
  }

  @Test
  void aPaidChargeIsRefundedAndADeclinedOneIsNot(Borough borough) {
    for (long cents : new long[] {500, 70}) {
      Sale sale = borough.service(Sale.class, "sale/" + cents);
      assertThatThrownBy(() -> sale.start(cents).compose(_ -> Workflows.result(borough, sale)).await())
          .hasMessageContaining("nothing is left");
    }

    assertThat(REFUNDED).containsExactly("receipt 70");
  }

  // snippet: workflow-give-up
  static String entertain(Flow flow, String band) {
    String reference = flow.id();
    try {
      flow.runBlockingTask("hire", Agency.class, agency -> agency.hire(band, reference))
          .giveUpAfter(Duration.ofMinutes(5)).undo(agency -> agency.release(reference)).await();
      return band;
    } catch (HandlerException refusal) { // the agency has refused, or the reason is Step.GAVE_UP
      return "jukebox";
    }
  }
  // end

  // snippet: workflow-children
  static Integer tour(Flow flow, Tour tour) {
    List<Step<String>> concerts = new ArrayList<>();
    for (String band : tour.bands()) {
      concerts.add(flow.child("concert-" + band, Concert.class, "concert/" + flow.id() + "-" + band, band));
      if (concerts.size() % 50 == 0) {
        flow.awaitAll(concerts); // a run has at most 100 open steps
      }
    }
    return (int) concerts.stream().map(Step::await).filter(music -> !music.equals("jukebox")).count();
  }
  // end

  // snippet: workflow-all
  static String outing(Flow flow, Plan plan) {
    Step<String> hall = PartyActor.book(flow, "hall", plan.hall());
    Step<String> band = PartyActor.book(flow, "band", plan.band());
    try {
      flow.awaitAll(hall, band);
      return "a concert";
    } catch (HandlerException refusal) {
      PartyActor.book(flow, "park", "park").await();
      return "a picnic";
    }
  }
  // end

  // snippet: workflow-rounds
  static Integer rent(Flow flow, Integer month) {
    flow.callBlockingTask("book", Agency.class, agency -> agency.book("month " + month)).await();
    Step<String> notice = flow.signal(NOTICE);
    if (flow.first("notice-or-month", notice, flow.sleep("month", Duration.ofDays(30))) == notice) {
      return month;
    }
    return flow.continueWith(month + 1);
  }
  // end

  record Tour(List<String> bands) {}

  interface Concert extends Workflow<String, String> {}

  static final class ConcertActor extends WorkflowActor<String, String> implements Concert {
    ConcertActor() {
      super(WorkflowDeclaration.named(String.class, String.class, WorkflowRecipeTest::entertain));
    }
  }

  interface Touring extends Workflow<Tour, Integer> {}

  static final class TouringActor extends WorkflowActor<Tour, Integer> implements Touring {
    TouringActor() {
      super(WorkflowDeclaration.named(Tour.class, Integer.class, WorkflowRecipeTest::tour));
    }
  }

  interface Outing extends Workflow<Plan, String> {}

  static final class OutingActor extends WorkflowActor<Plan, String> implements Outing {
    OutingActor() {
      super(WorkflowDeclaration.named(Plan.class, String.class, WorkflowRecipeTest::outing));
    }
  }

  interface Rent extends Workflow<Integer, Integer> {
    void quit();
  }

  static final class RentActor extends WorkflowActor<Integer, Integer> implements Rent {
    RentActor() {
      super(WorkflowDeclaration.named(Integer.class, Integer.class, WorkflowRecipeTest::rent).signals(NOTICE));
    }

    @Override
    public void quit() {
      deliver(NOTICE, "now").await();
    }
  }

  interface Quote extends Workflow<Tour, String> {
    void reply(String offer);
  }

  static final class QuoteActor extends WorkflowActor<Tour, String> implements Quote {
    QuoteActor() {
      super(WorkflowDeclaration.named(Tour.class, String.class, (flow, tour) -> quote(flow, tour.bands()))
          .signals(REPLY));
    }

    @Override
    public void reply(String offer) {
      deliver(REPLY, offer).await();
    }
  }

  @Deploy
  static Future<?> deploy(Borough node) {
    node.tasks(Bank.class, _ -> new FakeBank(), new TaskOptions());
    return Future.all(List.of(deployParties(node),
        node.deployService("sale/*", Sale.class, SaleActor::new),
        node.deployService("concert/*", Concert.class, ConcertActor::new),
        node.deployService("tour/*", Touring.class, TouringActor::new),
        node.deployService("outing/*", Outing.class, OutingActor::new),
        node.deployService("quote/*", Quote.class, QuoteActor::new),
        node.deployService("rent/*", Rent.class, RentActor::new)));
  }

  private static Future<?> deployParties(Borough node) {
    // snippet: workflow-deploy
    node.tasks(Agency.class, task -> new FakeAgency(task.id()), new TaskOptions());
    return node.deployService("party/*", Party.class, PartyActor::new);
    // end
  }

  @BeforeEach
  void forgetBookings() {
    BOOKED.clear();
  }

  @Test
  @SmokeTest
  void aConfirmedPartyKeepsItsBookingsAndAJukeboxReplacesABusyBand(Borough borough) {
    List<WorkflowState> seen = new CopyOnWriteArrayList<>();
    Consumer<WorkflowState> show = seen::add;

    // snippet: workflow-start
    Party party = borough.service(Party.class, "party/17");
    party.start(new Plan("barn", "busy")).await();
    party.watch().onSuccess(statuses -> statuses.handler(status -> show.accept(status.state())));
    party.confirm(40);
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

  @Test
  @SmokeTest
  void theSecondSuppliersReplyIsReadWhenAskingTheFirstHasFailed(Borough borough, BoroughCluster cluster) {
    Quote quote = borough.service(Quote.class, "quote/1");
    quote.start(new Tour(List.of("busy", "trio"))).await();
    cluster.awaitDrained();
    quote.reply("300 euros");

    assertThat(Workflows.result(borough, quote).await()).isEqualTo("300 euros");
    assertThat(Workflows.unreadSignals(borough, "quote/1").await()).isEmpty();
  }

  @Test
  @SmokeTest
  void aJukeboxPlaysWhenTheAgencyDoesNotAnswer(Borough borough, TestClock clock) {
    Concert concert = borough.service(Concert.class, "concert/1");
    concert.start("unreachable").await();
    clock.advance(Duration.ofMinutes(5));
    assertThat(Workflows.result(borough, concert).await()).isEqualTo("jukebox");
  }

  @Test
  @SmokeTest
  void aTourCountsTheConcertsThatHaveTheirBand(Borough borough) {
    Touring tour = borough.service(Touring.class, "tour/short");
    tour.start(new Tour(List.of("trio", "jukebox", "choir"))).await();
    assertThat(Workflows.result(borough, tour).await()).isEqualTo(2);
  }

  @Test
  void aTourHasMoreConcertsThanARunHasOpenSteps(Borough borough) {
    List<String> bands = IntStream.range(0, 101).mapToObj(i -> "band " + i).toList();
    Touring tour = borough.service(Touring.class, "tour/1");
    tour.start(new Tour(bands)).await();
    assertThat(Workflows.result(borough, tour).await()).isEqualTo(101);
    assertThat(BOOKED.values()).containsExactlyInAnyOrderElementsOf(bands);
  }

  @Test
  @SmokeTest
  void twoRefusalsMakeOnePicnic(Borough borough) {
    Outing outing = borough.service(Outing.class, "outing/1");
    outing.start(new Plan("busy", "busy")).await();
    assertThat(Workflows.result(borough, outing).await()).isEqualTo("a picnic");
    assertThat(BOOKED.values()).containsExactly("park");
  }

  @Test
  @SmokeTest
  void aRentContinuesUntilItsNotice(Borough borough, BoroughCluster cluster, TestClock clock) {
    Rent rent = borough.service(Rent.class, "rent/1");
    rent.start(1).await();
    cluster.awaitDrained();
    clock.advance(Duration.ofDays(30));
    rent.quit();
    assertThat(Workflows.result(borough, rent).await()).isEqualTo(2);
    assertThat(BOOKED.values()).containsExactlyInAnyOrder("month 1", "month 2");
  }
}
