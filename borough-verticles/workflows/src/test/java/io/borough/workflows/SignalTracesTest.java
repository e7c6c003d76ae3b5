package io.borough.workflows;

import static io.borough.workflows.RunInMemory.NOTE;
import static io.borough.workflows.RunInMemory.OTHER;
import static io.borough.workflows.WorkflowState.CANCELLED;
import static io.borough.workflows.WorkflowState.FAILED;
import static io.borough.workflows.WorkflowState.SUCCEEDED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.borough.Borough;
import io.borough.Partition;
import io.borough.error.HandlerException;
import io.borough.junit5.BoroughTest;
import io.borough.junit5.Deploy;
import io.borough.junit5.TestClock;
import io.borough.options.ActorOptions;
import io.borough.testing.Futures;
import io.borough.testing.InferredRow;
import io.borough.testing.NodeTest;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Logger;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An accepted signal is read or leaves a trace, and a refused one reports no end that is not stored. */
@NodeTest
@BoroughTest(strict = true, callSeconds = 60)
class SignalTracesTest {
  private static final Signal<String> GO = Signal.of("go", String.class);
  private static final Duration HOUR = Duration.ofHours(1);
  private static final Logger LOG = Logger.getLogger(UnreadSignalLog.class.getName());

  private final List<String> lines = new CopyOnWriteArrayList<>(); // of the log
  private Borough borough;
  private TestClock clock;
  private String name;
  private String partition;
  private Errand errand;

  enum Plan { LEAVES_A_WAIT, READS_LATE, FAILS, AWAITS_BOTH, RACES, CONTINUES, SLEEPS }

  interface Errand extends Workflow<Plan, String> {
    Future<Void> note();

    Future<Void> other();

    Future<Void> go();

    Future<Void> goAndNote();

    Future<Void> goAndCancel();

    void noteWithoutAwait();

    boolean tryToNote();
  }

  static final class ErrandActor extends WorkflowActor<Plan, String> implements Errand {
    ErrandActor() {
      super(WorkflowDeclaration.named(Plan.class, String.class, ErrandActor::run).signals(NOTE, OTHER, GO));
    }

    @Override
    public Future<Void> start(Plan given) {
      return input() == null && turn().partition().startsWith("of/")
          ? InferredRow.IDS_BY_ARGUMENTS.start(this, turn(), given) : super.start(given);
    }

    static String run(Flow flow, Plan plan) {
      if (plan == Plan.SLEEPS) {
        flow.sleep("rest", HOUR).await();
        return "rested";
      }
      Step<String> note = flow.signal(NOTE);
      Step<String> go = flow.signal(GO);
      switch (plan) {
        case AWAITS_BOTH -> flow.awaitAll(note, go);
        case RACES -> flow.first("race", note, go);
        default -> go.await();
      }
      return switch (plan) {
        case READS_LATE -> note.await();
        case FAILS -> throw new HandlerException(409, "NO", "the method fails");
        case CONTINUES -> flow.continueWith(Plan.SLEEPS);
        default -> "done";
      };
    }

    @Override
    public Future<Void> note() {
      return deliver(NOTE, "note");
    }

    @Override
    public Future<Void> other() {
      return deliver(OTHER, "other");
    }

    @Override
    public Future<Void> go() {
      return deliver(GO, "go");
    }

    @Override
    public Future<Void> goAndNote() {
      return go().compose(gone -> note());
    }

    @Override
    public Future<Void> goAndCancel() {
      return go().compose(gone -> cancel());
    }

    @Override
    public void noteWithoutAwait() {
      note();
    }

    @Override
    public boolean tryToNote() {
      return note().map(true).otherwise(false).await();
    }
  }

  @Deploy
  static Future<?> deploy(Borough node) {
    return Future.all(node.deployService("named/*", Errand.class, ErrandActor::new, new ActorOptions()),
        node.deployService("of/*", Errand.class, ErrandActor::new, new ActorOptions()));
  }

  @BeforeEach
  void connect(Borough node, TestClock testClock, TestInfo test) {
    borough = node;
    clock = testClock;
    name = test.getTestMethod().orElseThrow().getName();
    LOG.setFilter(line -> lines.add(line.getMessage()));
  }

  @AfterEach
  void leaveTheLog() {
    LOG.setFilter(null);
  }

  private void start(String rules, Plan plan) {
    partition = rules + "/" + name + "-" + plan;
    errand = borough.service(Errand.class, partition);
    errand.start(plan).await();
  }

  @Test
  void aRefusedSignalFailsItsCallUnlessTheMethodHandlesIt() {
    Errand unstarted = borough.service(Errand.class, "named/" + name);

    assertThatThrownBy(unstarted::noteWithoutAwait).isInstanceOfSatisfying(HandlerException.class,
        refusal -> assertThat(refusal.reason()).isEqualTo("NO_RUN"));
    assertThat(unstarted.tryToNote()).isFalse();
  }

  /** Leaves one signal with a wait, and two in the inbox. */
  private void startAndSignal(String rules, Plan plan) {
    start(rules, plan);
    errand.note().await();
    errand.other().await();
    errand.other().await();
  }

  private Map<String, Long> unread() {
    return Workflows.unreadSignals(borough, partition).await();
  }

  private void assertAllUnreadAt(WorkflowState end) {
    assertThat(errand.status().await().state()).isEqualTo(end);
    assertThat(unread()).containsExactly(Map.entry("note", 1L), Map.entry("other", 2L));
  }

  @ParameterizedTest
  @ValueSource(strings = {"named", "of"})
  void aRunThatSucceedsNamesTheSignalOfALeftWaitAndThoseThatStillWait(String rules) {
    name += "\nforged";
    startAndSignal(rules, Plan.LEAVES_A_WAIT);
    assertThat(unread()).as("of an open run").isEmpty();
    errand.go().await();

    assertAllUnreadAt(SUCCEEDED);
    assertThat(errand.status().await().result()).isEqualTo("done");
    assertThat(lines).containsExactly("The run of " + partition.replace('\n', '?')
        + " has ended as SUCCEEDED with unread signals: {note=1, other=2}");
  }

  @ParameterizedTest
  @ValueSource(strings = {"named", "of"})
  void aFailedRunNamesItsUnreadSignalsOnceAlsoAfterARefusedOrderAndARestart(String rules) {
    startAndSignal(rules, Plan.FAILS);
    errand.go().await();
    assertAllUnreadAt(FAILED);

    assertThat(Futures.failure(Workflows.terminate(borough, partition))).hasMessageContaining("has ended as FAILED");
    assertAllUnreadAt(FAILED);
    Workflows.restart(borough, partition).await();
    assertAllUnreadAt(WorkflowState.RUNNING);
  }

  @ParameterizedTest
  @ValueSource(strings = {"named", "of"})
  void aCancelledOrTerminatedRunNamesTheSignalsThatItsMethodHadNotReached(String rules) {
    startAndSignal(rules, Plan.AWAITS_BOTH);
    errand.cancel().await();
    assertAllUnreadAt(CANCELLED);

    startAndSignal(rules, Plan.READS_LATE);
    Workflows.terminate(borough, partition).await();
    assertAllUnreadAt(FAILED);
  }

  @ParameterizedTest
  @ValueSource(strings = {"named", "of"})
  void aSignalIsReadByALateAwaitByAwaitAllAndByWinningARace(String rules) {
    for (Plan plan : List.of(Plan.READS_LATE, Plan.AWAITS_BOTH, Plan.RACES)) {
      start(rules, plan);
      errand.note().await();
      if (plan != Plan.RACES) {
        errand.go().await();
      }

      assertThat(errand.status().await().state()).isEqualTo(SUCCEEDED);
      assertThat(unread()).as("of %s", plan).isEmpty();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"named", "of"})
  void aRoundNamesOnlyWhatItDropsAndTheLastOneAddsWhatWasPassedOn(String rules) {
    startAndSignal(rules, Plan.CONTINUES);
    errand.go().await();
    assertThat(unread()).isEqualTo(rules.equals("of") ? Map.of("note", 1L) : Map.of());
    assertThat(lines).isEqualTo(rules.equals("named") ? List.of()
        : List.of("The run of " + partition + " has ended a round with unread signals: {note=1}"));

    clock.advance(HOUR);
    Workflows.result(borough, errand).await();
    assertAllUnreadAt(SUCCEEDED);
  }

  @Test
  void aPartitionWithoutARunHasNoUnreadSignals() {
    assertThat(Futures.failure(Workflows.unreadSignals(borough, "named/none"))).hasMessageContaining("has no run");
  }

  @ParameterizedTest
  @ValueSource(strings = {"named", "of"})
  void aSignalThatIsRefusedAfterAnOverdueSleepWithoutTimersLetsTheRunEnd(String rules) {
    start(rules, Plan.SLEEPS);
    Partition stored = borough.partition(partition);
    stored.timers(null, 10).await().forEach(timer -> stored.cancelTimer(timer.id()).await());
    clock.advance(HOUR.multipliedBy(2));

    Throwable refusal = Futures.failure(errand.note());

    Awaitility.await().atMost(Duration.ofSeconds(30)).until(() -> errand.status().await().state() == SUCCEEDED);
    assertReportsNoEnd(refusal);
    assertThat(stored.get(Buffer.buffer(":signal.note/0001")).await()).isNull();
    assertThat(Futures.failure(errand.note())).hasMessageContaining("has ended as SUCCEEDED");
  }

  @Test
  void aRefusalDoesNotReportTheEndThatAnEarlierPartOfItsCallWouldCause() {
    start("named", Plan.RACES);

    assertReportsNoEnd(Futures.failure(errand.goAndNote()));
    assertReportsNoEnd(Futures.failure(errand.goAndCancel()));
    assertThat(errand.status().await().state()).isEqualTo(WorkflowState.RUNNING);
  }

  private static void assertReportsNoEnd(Throwable refusal) {
    assertThat(((HandlerException) refusal).reason()).isEqualTo("RUN_ENDED");
    assertThat(refusal).hasMessageContaining("comes too late").hasMessageNotContaining("has ended");
  }

  @Test
  void theLogOmitsTheLinesBeyondItsRateAndCountsThem() {
    UnreadSignalLog log = new UnreadSignalLog();
    Instant now = Instant.parse("2030-01-01T00:00:00Z");
    for (int i = 0; i < UnreadSignalLog.LINES_PER_PERIOD; i++) {
      assertThat(log.lineOf("line", now)).isEqualTo("line");
    }

    assertThat(log.lineOf("line", now)).isNull();
    assertThat(log.lineOf("line", now.plus(UnreadSignalLog.PERIOD))).isEqualTo("line (1 such lines were omitted)");
  }
}
