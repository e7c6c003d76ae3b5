package io.borough.examples;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.ServiceActor;
import io.borough.error.HandlerException;
import io.borough.options.ActorOptions;
import io.borough.options.TaskOptions;
import io.borough.testing.ProcessTest;
import io.borough.verticles.cli.InProcessCommand;
import io.borough.verticles.console.ConsoleUser;
import io.borough.verticles.console.PageAudit;
import io.borough.verticles.kit.HttpApi;
import io.borough.verticles.kit.LocalCluster;
import io.borough.verticles.kit.browser.Browser;
import io.borough.verticles.kit.browser.NeedsBrowser;
import io.borough.workflows.Flow;
import io.borough.workflows.Signal;
import io.borough.workflows.Workflow;
import io.borough.workflows.WorkflowActor;
import io.borough.workflows.WorkflowDeclaration;
import io.borough.workflows.WorkflowState;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.Keys;

/** An operator learns of blocked runs, and lists, reads, repairs, cancels and terminates runs in the console. */
@ProcessTest
@NeedsBrowser
class RunsPageTest {
  private static final String LISTED = "#runs tbody th > a";

  @AutoClose
  private static Browser browser;
  private static ConsoleUser user;
  private static Vertx vertx;
  private static LocalCluster cluster;
  private static Borough node;
  private static String url;
  private static HttpApi api;
  private static volatile RuntimeException mailFailure; // null while the mail server works

  /** Tasks with one attempt. */
  public interface Mail {
    Future<Void> send();
  }

  /** Tasks that fail for ever. */
  public interface Bank {
    Future<Void> charge();

    Future<Void> refund();
  }

  /** A service that fails for ever. */
  public interface Stock {
    Future<Void> reserve();
  }

  /** The steps of an order. */
  public enum Plan { MAIL, COMMITTED_MAIL, PARENT, CHILD, COMMITTED_REST }

  /** The workflow. */
  public interface Order extends Workflow<Plan, String> {
    Future<Void> remind();
  }

  private static final class DeadBank implements Bank {
    @Override
    public Future<Void> charge() {
      return Future.failedFuture("<b>the bank is down");
    }

    @Override
    public Future<Void> refund() {
      return charge();
    }
  }

  private static final class StockActor extends ServiceActor implements Stock {
    @Override
    public Future<Void> reserve() {
      return Future.failedFuture("the stock has a bug");
    }
  }

  private static final class OrderActor extends WorkflowActor<Plan, String> implements Order {
    private static final Signal<String> REMINDER = Signal.of("reminder", String.class);

    OrderActor() {
      super(WorkflowDeclaration.named(Plan.class, String.class, OrderActor::run).signals(REMINDER));
    }

    @Override
    public Future<Void> remind() {
      return deliver(REMINDER, "hurry");
    }

    static String run(Flow flow, Plan plan) {
      switch (plan) {
        case PARENT -> compose(flow);
        case CHILD -> flow.sleep("rest", Duration.ofDays(1)).await();
        case COMMITTED_REST -> {
          flow.commit("shipped");
          flow.sleep("rest", Duration.ofDays(1)).await();
        }
        default -> {
          if (plan == Plan.COMMITTED_MAIL) {
            flow.commit("shipped");
          }
          flow.callTask("thank", Mail.class, Mail::send).await();
        }
      }
      return "done";
    }

    static void compose(Flow flow) {
      flow.first("race", flow.sleep("soon", Duration.ofMillis(1)), flow.sleep("late", Duration.ofDays(1)));
      try {
        flow.callTask("deposit", Bank.class, Bank::charge).giveUpAfter(Duration.ofMillis(1))
            .undo(bank -> bank.refund()).await();
      } catch (HandlerException gaveUp) {
        flow.first("any", flow.callTask("pay", Bank.class, Bank::charge).giveUpAfter(Duration.ofDays(1)),
            flow.call("reserve", Stock.class, "stock/tea", Stock::reserve),
            flow.child("leg", Order.class, "trip/leg", Plan.CHILD));
      }
    }
  }

  @BeforeAll
  static void start(@TempDir Path folder) {
    vertx = Vertx.vertx();
    cluster = new LocalCluster(folder).withShards(1).withRequestTimeoutMs(60_000);
    node = cluster.add(vertx, cluster.options(0).setHttpPort(0));
    Mail mail = () -> mailFailure == null ? Future.succeededFuture() : Future.failedFuture(mailFailure);
    node.tasks(Mail.class, task -> mail, new TaskOptions().setMaxAttempts(1));
    node.tasks(Bank.class, task -> new DeadBank(), new TaskOptions());
    await(node.deployService("stock/*", Stock.class, StockActor::new, new ActorOptions()));
    for (String pattern : List.of("order/*", "refund/*", "trip/*")) {
      await(node.deployService(pattern, Order.class, OrderActor::new, new ActorOptions()));
    }
    await(node.deployActor("stay/*", OrderActor::new, new ActorOptions())); // its class alone says what it is
    url = "http://127.0.0.1:" + await(node.ring()).nodes().get(0).httpPort();
    api = new HttpApi(url);
    browser = Browser.start();
    user = new ConsoleUser(browser);
    browser.open(url + "/console/");
    browser.awaitText("h1", "Cluster");
  }

  @AfterEach
  void noScriptHasFailed() {
    assertThat(user.takeScriptErrors()).isEmpty();
  }

  @AfterAll
  static void stop() {
    cluster.close();
    await(vertx.close());
  }

  private static void startRuns(Plan plan, List<String> partitions) {
    await(Future.all(partitions.stream().map(each -> node.service(Order.class, each).start(plan)).toList()));
  }

  private static void eventually(ThrowingRunnable assertion) {
    Awaitility.await().pollInSameThread().atMost(Duration.ofMinutes(1)).untilAsserted(assertion);
  }

  private static void awaitState(WorkflowState state, List<String> partitions) {
    eventually(() -> assertThat(partitions)
        .allMatch(each -> await(node.service(Order.class, each).status()).state() == state));
  }

  private static void awaitBlocked(int count) {
    eventually(() ->
        assertThat(api.send("GET", "/metrics", null).body()).contains("borough_runs_blocked " + count + ".0"));
  }

  @Test
  void blockedRunsAreReportedListedAndRetried() {
    mailFailure = new IllegalStateException("<b>the mail server is down");
    List<String> orders = IntStream.range(0, 53).mapToObj(number -> "order/" + number).toList();
    startRuns(Plan.MAIL, orders);
    awaitBlocked(53);
    user.visit("");
    browser.awaitText("#attention", "53 runs of workflows are blocked");
    browser.awaitText("#attention", "53 timers keep failing");
    browser.screenshot("console-runs-attention");

    browser.click("#attention [href*=BLOCKED]");
    browser.awaitText("#runs .search", "50 runs on this page");
    List<String> listed = new ArrayList<>(browser.texts(LISTED));
    browser.click("[rel=next]");
    browser.awaitText("#runs .search", "3 runs on this page");
    listed.addAll(browser.texts(LISTED));
    assertThat(listed).containsExactlyInAnyOrderElementsOf(orders);
    assertThat(browser.texts("[data-label=State]").get(0)).contains("UNCERTAIN_STEP at thank", "<b>the mail server");
    assertThat(PageAudit.flaws(browser, user, "runs")).isEmpty();

    mailFailure = null;
    browser.click("[data-label=Action] button");
    browser.awaitTexts(LISTED, listed.subList(51, 53));
    awaitBlocked(52);
    browser.click("#order-all");
    user.confirm("order/*");
    browser.awaitText("#report", "Retried 52 runs.");
    awaitState(WorkflowState.SUCCEEDED, orders);
    awaitBlocked(0);
    eventually(() -> assertThat(api.send("GET", "/status", null).body()).contains("attention")
        .doesNotContain("BLOCKED_RUN", "STUCK_TIMER"));
  }

  @Test
  void unreadSignalsShowOverHttpInTheCommandAndOnThePage() {
    Order order = node.service(Order.class, "trip/unread");
    await(order.start(Plan.CHILD).compose(started -> order.remind()).compose(first -> order.remind())
        .compose(second -> order.cancel()));

    assertThat(api.send("GET", "/runs?pattern=trip/unread*", null).body())
        .contains("\"unreadSignals\":{\"reminder\":2}");
    assertThat(InProcessCommand.run(Map.of("BOROUGH_URL", url), List.of("steps", "trip/unread")).out())
        .contains("unread signals: reminder (2)");
    user.visit("partitions/trip%2Funread/steps");
    browser.awaitText("main", "Unread signals reminder (2)");
  }

  @Test
  void failedRunsAreRestartedAndRefusalsShow() {
    mailFailure = new HandlerException(422, "NO_MAILBOX", "the address is unknown");
    List<String> refunds = List.of("refund/<i>1", "refund/2");
    startRuns(Plan.MAIL, refunds);
    startRuns(Plan.COMMITTED_MAIL, List.of("refund/shipped"));
    awaitState(WorkflowState.FAILED, refunds);
    awaitState(WorkflowState.FAILED, List.of("refund/shipped"));
    mailFailure = null;

    user.visit("runs");
    browser.type("#pattern", "re*fund", Keys.ENTER);
    browser.awaitText("#runs .notice", "INVALID_ARGUMENT");
    browser.type("#pattern", "refund/", Keys.ENTER);
    browser.awaitText("#runs .search", "3 runs");
    browser.click(".choices [href$=BLOCKED]");
    browser.awaitText(".empty", "refund/* has no blocked runs.");
    browser.click(".choices [href$=FAILED]");
    browser.click("[aria-label='Restart refund/<i>1']");
    browser.click("dialog .solid");
    browser.awaitText("#runs .search", "2 runs");
    browser.click("#order-all");
    user.confirm("refund/*");
    browser.awaitText("#report", "Restarted 1 run. 1 run has refused");
    browser.awaitText("#report", "refund/shipped NOT_RESTARTABLE");
    browser.awaitTexts(LISTED, List.of("refund/shipped"));
    browser.screenshot("console-runs-restarted");
    awaitState(WorkflowState.SUCCEEDED, refunds);
    user.visit("partitions/refund%2F2/steps");
    assertThat(browser.texts(".facts div")).contains("Round\n2");
  }

  @Test
  void aDeployedWorkflowIsChosenByAClickAndItsRunsAreCancelledUnlessTheyRefuse() {
    startRuns(Plan.CHILD, List.of("stay/<i>1", "stay/2"));
    startRuns(Plan.COMMITTED_REST, List.of("stay/shipped"));
    user.visit("runs");
    browser.awaitTexts("#workflows a", List.of("order/*", "refund/*", "stay/*", "trip/*"));
    browser.click("#workflows [href*=stay]");
    browser.awaitText("#runs .search", "3 runs");
    assertThat(PageAudit.flaws(browser, user, "workflows")).isEmpty();

    browser.click("[aria-label='Cancel stay/shipped']");
    browser.type("#confirmation", "stay/shipped", Keys.ENTER);
    browser.awaitText("dialog [role=alert]", "RUN_COMMITTED");
    browser.screenshot("console-run-cancel-refused");
    browser.click("dialog [type=button]");

    browser.click("[aria-label='Cancel stay/<i>1']");
    user.confirm("stay/<i>1");
    awaitState(WorkflowState.CANCELLED, List.of("stay/<i>1"));
    browser.awaitText("[data-label=State]", "cancelled");
    awaitState(WorkflowState.RUNNING, List.of("stay/2", "stay/shipped"));

    user.visit("partitions/stay%2F2/steps");
    browser.click("[aria-label='Cancel stay/2']");
    user.confirm("stay/2");
    browser.awaitText(".facts", "cancelled");
    assertThat(browser.texts("main button")).doesNotContain("Cancel");
    awaitState(WorkflowState.CANCELLED, List.of("stay/2"));
  }

  @Test
  void aRunShowsItsAttemptsAndItsFamilyAndIsTerminated() {
    startRuns(Plan.PARENT, List.of("trip/1"));
    eventually(() -> {
      user.visit("partitions/trip%2F1/steps");
      assertThat(browser.texts("[data-label=Attempts]")).filteredOn(text -> text.contains("failed attempt")).hasSize(3);
    });
    assertThat(browser.texts("main").get(0)).contains("Last failure: <b>the bank is down", "the stock has a bug",
        "gave up", "gives up at", "detached", "won by soon", "first of pay, reserve, leg");
    assertThat(PageAudit.flaws(browser, user, "run")).isEmpty();

    eventually(() -> assertThat(api.send("GET", "/runs?pattern=trip/*", null).body()).contains("trip/leg"));
    browser.click("[data-label=Kind] a");
    browser.awaitText("h1", "trip/leg");
    browser.click(".facts a");
    browser.click("[aria-label='Terminate trip/1']");
    browser.screenshot("console-run-terminate");
    user.confirm("trip/1");
    browser.awaitText(".notice", "TERMINATED");
    assertThat(browser.texts("main button")).doesNotContain("Retry", "Restart", "Terminate");
    awaitState(WorkflowState.CANCELLED, List.of("trip/leg"));
  }
}
