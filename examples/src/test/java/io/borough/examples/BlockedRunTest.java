package io.borough.examples;

import static io.borough.testing.Futures.await;
import static io.borough.testing.Futures.failure;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.Task;
import io.borough.error.HandlerException;
import io.borough.options.ActorOptions;
import io.borough.options.SecurityOptions;
import io.borough.options.TaskOptions;
import io.borough.testing.ProcessTest;
import io.borough.verticles.access.AccessRole;
import io.borough.verticles.access.Grant;
import io.borough.verticles.access.Tokens;
import io.borough.verticles.cli.InProcessCommand;
import io.borough.verticles.console.ConsoleUser;
import io.borough.verticles.console.PageAudit;
import io.borough.verticles.gateway.RawHttp;
import io.borough.verticles.kit.LocalCluster;
import io.borough.verticles.kit.browser.Browser;
import io.borough.verticles.kit.browser.NeedsBrowser;
import io.borough.workflows.Flow;
import io.borough.workflows.OrderReport;
import io.borough.workflows.Workflow;
import io.borough.workflows.WorkflowActor;
import io.borough.workflows.WorkflowDeclaration;
import io.borough.workflows.WorkflowState;
import io.borough.workflows.WorkflowStatus;
import io.borough.workflows.Workflows;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import io.vertx.core.streams.ReadStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.Keys;

/** An operator finds, reads and repairs the runs of real workflows: by the command, HTTP, Java and the console. */
@ProcessTest
@NeedsBrowser
class BlockedRunTest {
  private static final String TROUBLE = "<b>no\u001b[2J answer";
  private static final long TICKET = 9_007_199_254_740_993L;
  private static final Exception DOWN = new IOException("the mail server is down");
  private static final Exception FULL = new HandlerException(422, "MAILBOX_FULL", "no room", JsonObject.of("free", 0));
  private static final Map<String, Exception> MAIL_FAULTS = new ConcurrentHashMap<>(); // by partition
  private static final Map<String, Set<String>> MAIL_IDS = new ConcurrentHashMap<>(); // of each partition's tasks

  private static Vertx vertx;
  private static LocalCluster cluster;
  private static Borough node;
  private static int port;
  private static String admin;
  private static String writer;
  private static String stranger;
  private static String deployment;

  /** What a payment returns. */
  public record Paid(String receipt, Long cents) {}

  /** The tasks of an order. */
  public interface Shop {
    Future<Long> reserve();

    Future<Void> release();

    Future<Paid> charge();
  }

  /** An order, whose payment is always uncertain and whose undo is always refused. */
  public interface Order extends Workflow<String, Paid> {}

  private static final class BrokenShop implements Shop {
    @Override
    public Future<Long> reserve() {
      return Future.succeededFuture(9_007_199_254_740_993L); // JavaScript would round it
    }

    @Override
    public Future<Void> release() {
      return Future.failedFuture(new HandlerException(409, "CLOSED", TROUBLE));
    }

    @Override
    public Future<Paid> charge() {
      return Future.failedFuture(TROUBLE);
    }
  }

  private static final class OrderActor extends WorkflowActor<String, Paid> implements Order {
    OrderActor() {
      super(WorkflowDeclaration.named(String.class, Paid.class, OrderActor::run));
    }

    static Paid run(Flow flow, String item) {
      flow.callTask("<i>reserve", Shop.class, Shop::reserve).undo(shop -> shop.release()).await();
      Paid paid = flow.callTask("pay", Shop.class, Shop::charge).await();
      flow.sleep("cool-off", Duration.ofDays(1)).await();
      return paid;
    }
  }

  /** Both tasks return a ticket. Only {@code insist} has more than one attempt. */
  public interface Mail {
    Future<Long> send();

    Future<Long> insist();
  }

  /** Sends one mail by the task that its input names. */
  public interface Welcome extends Workflow<String, Long> {}

  private record MailServer(Task task) implements Mail {
    @Override
    public Future<Long> send() {
      MAIL_IDS.computeIfAbsent(task.partition(), first -> ConcurrentHashMap.newKeySet()).add(task.id());
      Exception fault = MAIL_FAULTS.get(task.partition());
      return fault == null ? Future.succeededFuture(TICKET) : Future.failedFuture(fault);
    }

    @Override
    public Future<Long> insist() {
      return Future.failedFuture(TROUBLE);
    }
  }

  private static final class WelcomeActor extends WorkflowActor<String, Long> implements Welcome {
    WelcomeActor() {
      super(WorkflowDeclaration.named(String.class, Long.class, WelcomeActor::run));
    }

    static Long run(Flow flow, String how) {
      return how.equals("send") ? flow.callTask("mail", Mail.class, Mail::send).await()
          : how.equals("insist") ? flow.callTask("mail", Mail.class, Mail::insist).await() : null;
    }

    @Override
    public Future<ReadStream<WorkflowStatus<Long>>> watch() {
      boolean isStranger = state().principal() != null && state().principal().name().equals("stranger");
      return isStranger ? Future.failedFuture(new HandlerException(403, "NOT_YOURS", "another's run")) : super.watch();
    }
  }

  @BeforeAll
  static void start(@TempDir Path folder) throws IOException {
    Path tokens = folder.resolve("tokens");
    admin = addToken(tokens, "admin", EnumSet.of(AccessRole.OPERATOR, AccessRole.WRITER, AccessRole.CALLER));
    stranger = addToken(tokens, "stranger", EnumSet.of(AccessRole.CALLER));
    writer = addToken(tokens, "writer", EnumSet.of(AccessRole.WRITER));
    vertx = Vertx.vertx();
    cluster = new LocalCluster(folder).withShards(1).withRequestTimeoutMs(60_000);
    node = cluster.add(vertx,
        cluster.options(0).setHttpPort(0).setSecurity(new SecurityOptions().setTokensPath(tokens.toString())));
    node.tasks(Shop.class, task -> new BrokenShop(), new TaskOptions().setMaxAttempts(1));
    node.tasks(Mail.class, MailServer::new, new TaskOptions(), Map.of("send", new TaskOptions().setMaxAttempts(1)));
    await(node.deployService("welcome*", Welcome.class, WelcomeActor::new, new ActorOptions()));
    await(node.deployService("order/*", Order.class, OrderActor::new, new ActorOptions()));
    await(node.deployService("page/*", Order.class, OrderActor::new, new ActorOptions()));
    deployment = await(node.deployService("retired/*", Order.class, OrderActor::new, new ActorOptions()));
    port = await(node.ring()).nodes().get(0).httpPort();
  }

  @AfterAll
  static void stop() {
    cluster.close();
    await(vertx.close());
  }

  private static String addToken(Path file, String name, EnumSet<AccessRole> roles) throws IOException {
    String token = Tokens.create();
    Tokens.append(file, Tokens.line(token, new Grant(name, roles, List.of())));
    return token;
  }

  private static void startBlocked(String partition) {
    await(node.service(Order.class, partition).start("tea"));
    awaitState(partition, WorkflowState.BLOCKED);
  }

  private static void awaitState(String partition, WorkflowState state) {
    Awaitility.await().atMost(Duration.ofMinutes(1)).pollDelay(Duration.ZERO)
        .until(() -> stored(partition).getString("state").equals(state.name()));
  }

  private static JsonObject stored(String partition) {
    return await(node.partition(partition).get(Buffer.buffer(":run"))).toJsonObject();
  }

  /** Leaves runs blocked or failed by a fault that is over. */
  private static void startDuring(Exception fault, List<String> partitions) {
    partitions.forEach(partition -> MAIL_FAULTS.put(partition, fault));
    await(Future.all(partitions.stream().map(name -> node.service(Welcome.class, name).start("send")).toList()));
    partitions.forEach(name -> awaitState(name, fault == DOWN ? WorkflowState.BLOCKED : WorkflowState.FAILED));
    partitions.forEach(MAIL_FAULTS::remove);
  }

  private static List<String> numbered(String prefix, int count) {
    return IntStream.range(0, count).mapToObj(number -> prefix + number).toList();
  }

  private static void assertMailed(String partition, int taskIds) {
    assertThat(await(Workflows.result(node, Welcome.class, partition))).isEqualTo(TICKET);
    assertThat(MAIL_IDS.get(partition)).hasSize(taskIds);
  }

  private static String reasonOf(Future<Void> order) {
    return ((HandlerException) failure(order)).reason();
  }

  private static RawHttp.Answer askPatiently(String method, String path) {
    return ask(method, path + (path.contains("?") ? "&" : "?") + "timeoutMs=60000", "");
  }

  private static List<JsonObject> pages(String method, String path) {
    List<JsonObject> pages = new ArrayList<>();
    String next = null;
    do {
      RawHttp.Answer page = askPatiently(method, path + (next == null ? "" : "&after=" + next));
      assertThat(page.status()).as(page.text()).isEqualTo(200);
      pages.add(new JsonObject(page.text()));
      next = new JsonObject(page.text()).getString("next");
    } while (next != null);
    return pages;
  }

  private static <T> List<T> items(List<JsonObject> pages, String field, Class<T> type) {
    return pages.stream().flatMap(page -> page.getJsonArray(field).stream()).map(type::cast).toList();
  }

  /** The variables of a settlement must not turn a command that reads into one that writes. */
  private static InProcessCommand borough(String line) {
    return InProcessCommand.run(Map.of("BOROUGH_URL", "http://127.0.0.1:" + port, "BOROUGH_TOKEN", admin,
        "BOROUGH_TIMEOUT_MS", "60000", "BOROUGH_SETTLE", "pay", "BOROUGH_RESULT", "null", "BOROUGH_TERMINATE", "true"),
        List.of(line.replace("'", "").split(" ")));
  }

  private static String out(String line) {
    InProcessCommand run = borough(line);
    assertThat(run.exitCode()).as(run.err()).isZero();
    assertThat(run.err()).doesNotContain("pattern");
    return run.out();
  }

  private static void assertFails(String line, int exitCode, String text) {
    InProcessCommand run = borough(line);
    assertThat(run.err()).contains(text);
    assertThat(run.exitCode()).as(run.err()).isEqualTo(exitCode);
  }

  private static RawHttp.Answer ask(String method, String path, String body) {
    try (RawHttp http = new RawHttp(port)) {
      return http.request(method, path, Buffer.buffer(body).getBytes(), "Authorization: Bearer " + admin).read();
    }
  }

  @Test
  void theCommandsOfTheManualFindAndSettleARun() throws IOException {
    List<String> manual = Files.readAllLines(Path.of("../docs/operating/monitoring.md")).stream()
        .filter(line -> line.startsWith("$ borough steps")).map(line -> line.substring("$ borough ".length())).toList();
    startBlocked("order/17");
    await(node.partition("order/plain").put(Buffer.buffer(":run"), Buffer.buffer("{\"state\":\"BLOCKED\"}")));

    assertThat(out(manual.get(0))).isEqualTo("order/17\tUNCERTAIN_STEP\tpay\n");
    assertThat(out(manual.get(1))).contains("state: BLOCKED", "version: 1", "blocked by: UNCERTAIN_STEP at pay")
        .contains("<b>no", "9007199254740993").doesNotContain("\u001b");
    assertThat(new JsonObject(out("steps order/17 -o json")).getJsonArray("steps").getJsonObject(1).getMap())
        .containsEntry("number", 2).containsEntry("state", "UNCERTAIN");
    assertFails("steps order/plain", 1, "order/plain has no run");
    assertFails("steps order/*", 1, "a pattern needs --state");
    assertFails("steps order/17 --settle pay", 2, "either --result or --failure");
    assertFails("steps order/17 --settle pya --result 1", 1, "its open steps are [\"pay\"]");
    assertFails("steps order/17 --settle pay --result {", 2, "INVALID_ARGUMENT");
    for (String ambiguous : List.of("{\"result\":{},\"result\":null}",
        "{\"failure\":{\"status\":402.5,\"reason\":\"NO\"}}", "{\"failure\":{\"status\":402,\"reason\":7}}")) {
      assertThat(ask("POST", "/partitions/order%2F17/steps/2/settle", ambiguous).status()).as(ambiguous).isEqualTo(400);
    }
    assertFails("steps order/17 --settle pay --result [1]", 2, "cannot have this result");
    assertThat(out(manual.get(1))).contains("state: BLOCKED", "refused settlement: INVALID_SETTLEMENT at pay");
    assertThat(ask("POST", "/partitions/order%2F17/steps/2/settle?revision=1", "{\"result\":null}").status())
        .isEqualTo(412);

    assertThat(out(manual.get(2))).contains("state: RUNNING", "SUCCEEDED (settled)").doesNotContain("refused");
    assertThat(out(manual.get(2))).as("a repetition").contains("state: RUNNING");
    assertFails("steps order/17 --settle pay --result {}", 2, "has already ended as SUCCEEDED");
    assertThat(out("steps order/17 --settle cool-off --result null")).contains("state: SUCCEEDED");
    assertThat(await(node.service(Order.class, "order/17").status()).result()).isEqualTo(new Paid("r-81", null));

    startBlocked("order/18");
    out("steps order/18 --settle pay --failure 402:DECLINED");
    awaitState("order/18", WorkflowState.BLOCKED);
    await(node.partition("order/plain").drop());
    await(node.view("runs", 1, "order/*", Workflows.byState()).awaitCurrent(Duration.ofMinutes(1)));
    assertThat(ask("GET", "/views/runs/rows?prefix=BLOCKED&encoding=utf8&timeoutMs=60000", "").text())
        .contains("order/18", "UNDO_REFUSED").doesNotContain("order/17");
    assertFails("steps order/18 --settle <i>reserve#undo --failure 409:NO", 2, "an undo cannot be settled as refused");
    assertThat(out("steps order/18 --settle <i>reserve#undo --result null"))
        .contains("state: FAILED", "failure: DECLINED");
  }

  @Test
  void theCommandsOfTheRepairPageEndEveryRun() throws IOException {
    startDuring(DOWN, List.of("welcome/ada", "welcome/bob", "welcome/test"));
    startDuring(FULL, List.of("welcome/eve"));
    String page = Files.readString(Pages.DOCS.resolve("operating/repair.md"));

    RepairRecipeTest.COMMAND.matcher(page.substring(page.indexOf("## Blocked runs"))).results().forEach(command -> {
      String printed = out(command.group(1)).replace('\t', ' ');
      if (!command.group(2).isEmpty()) {
        assertThat(printed.lines()).hasSameElementsAs(command.group(2).replaceAll(" +", " ").lines().toList());
      }
    });

    assertMailed("welcome/ada", 1);
    assertMailed("welcome/bob", 1);
    assertMailed("welcome/eve", 2);
    InProcessCommand refused = borough("steps welcome/* --state FAILED --restart");
    assertThat(refused.out()).startsWith("welcome/test\tNOT_RESTARTABLE\t").hasLineCount(1);
    assertThat(refused.exitCode()).isEqualTo(1);
    assertFails("steps welcome/ada --retry", 2, "RUN_ENDED");
    assertFails("steps welcome/ada --restart", 2, "NOT_RESTARTABLE");
    assertFails("steps welcome/* --retry", 1, "a pattern needs --state");
    assertFails("steps welcome/ada --retry --terminate", 2, "only one of");
    assertFails("steps welcome/* --state FAILED --retry", 2, "--state BLOCKED --retry");
    assertFails("steps welcome/* --state BLOCKED --terminate", 2, "takes one run");
  }

  @Test
  void theCommandShowsTheFailedAttemptsOfAnOpenStep() {
    await(node.service(Welcome.class, "welcome-slow").start("insist"));

    Awaitility.await().atMost(Duration.ofMinutes(1)).untilAsserted(() -> assertThat(out("steps welcome-slow"))
        .contains("LAST FAILURE").containsPattern("\nmail +[1-9].*<b>no").doesNotContain("\u001b"));
    assertThat(new JsonObject(out("steps welcome-slow -o json")).getJsonArray("steps").getJsonObject(0).fieldNames())
        .contains("failures", "lastFailure", "next");
    assertThat(out("steps welcome-slow --terminate")).contains("failure: TERMINATED").doesNotContain("LAST FAILURE");
  }

  @Test
  void javaOrdersOneRunOrAllOfAPatternAndReportsRefusals() {
    List<String> blocked = numbered("welcome-java/", 20);
    startDuring(DOWN, blocked);
    startDuring(FULL, List.of("welcome-java/full", "welcome-java/fuller"));
    await(node.partition("welcome-java/plain").put(Buffer.buffer(":run"), Buffer.buffer("no run")));

    assertThat(reasonOf(Workflows.restart(node, blocked.get(0)))).isEqualTo("NOT_RESTARTABLE");
    await(Workflows.terminate(node, blocked.get(0)));
    assertThat(reasonOf(Workflows.retry(node, blocked.get(0)))).isEqualTo("RUN_ENDED");
    await(Workflows.terminate(node, blocked.get(0)));
    await(Workflows.retry(node, blocked.get(1)));
    assertThat(await(Workflows.retryAll(node, "welcome-java/*"))).isEqualTo(new OrderReport(18, 0, Map.of()));
    blocked.subList(1, 20).forEach(name -> assertMailed(name, 1));

    assertThat(reasonOf(Workflows.terminate(node, "welcome-java/full"))).isEqualTo("RUN_ENDED");
    await(Workflows.restart(node, "welcome-java/full"));
    OrderReport restarted = await(Workflows.restartAll(node, "welcome-java/*"));
    assertThat(List.of(restarted.done(), restarted.refused())).containsExactly(1L, 1L);
    assertThat(restarted.causes().get(blocked.get(0)).reason()).isEqualTo("NOT_RESTARTABLE");
    assertMailed("welcome-java/full", 2);
    assertMailed("welcome-java/fuller", 2);
    assertThat(reasonOf(Workflows.retry(node, "welcome-java/plain"))).isEqualTo("NO_RUN");
    for (String pattern : List.of("", "welcome-java/1", "*/*")) {
      assertThat(failure(Workflows.restartAll(node, pattern))).hasMessageContaining("a prefix followed by *");
    }
  }

  @Test
  void ordersThatComeTogetherByHttpGetTheirOwnRefusals() {
    startDuring(DOWN, List.of("welcome-race/ada"));
    await(Workflows.terminate(node, "welcome-race/ada"));
    for (int round = 0; round < 10; round++) {
      try (RawHttp restart = new RawHttp(port); RawHttp retry = new RawHttp(port)) {
        restart.request("POST", "/partitions/welcome-race%2Fada/run/restart", new byte[0],
            "Authorization: Bearer " + admin);
        retry.request("POST", "/partitions/welcome-race%2Fada/run/retry", new byte[0],
            "Authorization: Bearer " + admin);

        assertThat(List.of(restart.read().code(), retry.read().code())).containsExactly("NOT_RESTARTABLE", "RUN_ENDED");
      }
    }
  }

  @Test
  void thePagesOfAPatternHaveEachRunOnce() {
    List<String> blocked = numbered("welcome-http/", 20);
    startDuring(DOWN, blocked);
    startDuring(FULL, List.of("welcome-http/full"));
    await(node.partition("welcome-http/plain").put(Buffer.buffer(":run"), Buffer.buffer("no run")));

    List<JsonObject> listed = pages("GET", "/runs?pattern=welcome-http/*&state=BLOCKED&limit=7");
    assertThat(listed).allMatch(page -> page.getJsonArray("runs").size() <= 7);
    assertThat(items(listed, "runs", JsonObject.class)).allMatch(run -> run.containsKey("blockedBy"))
        .map(run -> run.getString("partition")).containsExactlyInAnyOrderElementsOf(blocked);
    assertThat(items(pages("GET", "/runs?pattern=welcome-http/*"), "runs", JsonObject.class)).hasSize(21);
    assertThat(items(pages("POST", "/runs/retry?pattern=welcome-http/*&limit=17"), "done", String.class))
        .containsExactlyInAnyOrderElementsOf(blocked);
    blocked.forEach(name -> assertMailed(name, 1));

    for (String query : List.of("", "?pattern=w", "?pattern=*/*", "?pattern=w*&state=stuck", "?pattern=w*&after=w",
        "?pattern=w*&limit=0")) {
      assertThat(askPatiently("GET", "/runs" + query).code()).as(query).isEqualTo("INVALID_ARGUMENT");
      assertThat(askPatiently("POST", "/runs/restart" + query).code()).as(query).isEqualTo("INVALID_ARGUMENT");
    }
  }

  @Test
  void aRepeatedRestartWithTheRunsIdBeginsOneRound() {
    startDuring(FULL, List.of("welcome-twice"));
    MAIL_FAULTS.put("welcome-twice", FULL);
    String restart = "/partitions/welcome-twice/run/restart?id=" + stored("welcome-twice").getString("id");

    assertThat(askPatiently("POST", restart).status()).isEqualTo(204);
    awaitState("welcome-twice", WorkflowState.FAILED);
    assertThat(askPatiently("POST", restart).code()).isEqualTo("OTHER_RUN");
    assertThat(askPatiently("POST", restart + "x").code()).isEqualTo("INVALID_ARGUMENT");
    assertThat(out("steps welcome-twice")).contains("round: 2");
  }

  @Test
  void oneRequestAwaitsAResultForItsPrincipal() {
    String result = "/partitions/welcome-awaited/run/result";
    assertThat(askPatiently("GET", result).code()).isEqualTo("NO_RUN");
    startDuring(DOWN, List.of("welcome-awaited"));

    try (RawHttp waiting = new RawHttp(port)) {
      waiting.request("GET", result + "?timeoutMs=120000", null, "Authorization: Bearer " + admin);
      RawHttp.Answer open = Awaitility.await().atMost(Duration.ofMinutes(1))
          .until(() -> ask("GET", result + "?timeoutMs=200", ""), answer -> answer.status() == 202);
      assertThat(new JsonObject(open.text()).getString("id")).isEqualTo(stored("welcome-awaited").getString("id"));
      out("steps welcome-awaited --retry");
      assertThat(waiting.read().text()).isEqualTo("[" + TICKET + "]");
    }
    assertThat(askPatiently("GET", result + "?id=" + "0".repeat(32)).code()).isEqualTo("NO_RUN");
    assertThat(RawHttp.ask(port, "GET", result + "?timeoutMs=60000", "Authorization: Bearer " + stranger).code())
        .isEqualTo("NOT_YOURS");

    startDuring(FULL, List.of("welcome-failed"));
    RawHttp.Answer failed = askPatiently("GET", "/partitions/welcome-failed/run/result");
    assertThat(failed.status()).isEqualTo(422);
    assertThat(new JsonObject(failed.text())).isEqualTo(((HandlerException) FULL).toJson());
    await(node.service(Welcome.class, "welcome-empty").start("nothing"));
    assertThat(askPatiently("GET", "/partitions/welcome-empty/run/result").status()).isEqualTo(204);
  }

  @Test
  void anOrderWaitsForTheActor() {
    String deployed = await(node.deployService("absent/*", Welcome.class, WelcomeActor::new, new ActorOptions()));
    startDuring(DOWN, List.of("absent/1"));
    await(vertx.undeploy(deployed));

    Awaitility.await().atMost(Duration.ofMinutes(1)).untilAsserted(() ->
        assertThat(ask("POST", "/runs/retry?pattern=absent/*&timeoutMs=500", "").text())
            .contains("\"done\":[]", "TIMEOUT", "the order is stored"));
    await(node.deployService("absent/*", Welcome.class, WelcomeActor::new, new ActorOptions()));
    assertMailed("absent/1", 1);
  }

  @Test
  void aSettlementWaitsForTheActor() {
    startBlocked("retired/1");
    await(vertx.undeploy(deployment));
    String settle = "/partitions/retired%2F1/steps/2/settle?timeoutMs=500";

    Awaitility.await().atMost(Duration.ofMinutes(1)).untilAsserted(() -> {
      RawHttp.Answer answer = ask("POST", settle, "{\"result\":{}}");
      assertThat(answer.text()).contains("the settlement is stored");
      assertThat(answer.status()).isEqualTo(504);
    });
    await(node.deployService("retired/*", Order.class, OrderActor::new, new ActorOptions()));
    awaitState("retired/1", WorkflowState.RUNNING);
  }

  @Test
  void theConsoleShowsAndSettlesARun() {
    startBlocked("page/1");
    try (Browser browser = Browser.start()) {
      ConsoleUser user = new ConsoleUser(browser);
      signIn(browser, writer);
      user.visit("partitions/page%2Fnone/steps");
      assertThat(browser.texts(".empty")).singleElement().asString().contains("has no run");
      user.visit("partitions/page%2F1");
      browser.click(".tabs [href$=steps]");
      browser.awaitTexts("tbody th", List.of("2. pay", "1. <i>reserve"));
      assertThat(browser.texts("[data-label=Action] [aria-disabled]")).containsExactly("Settle");

      signIn(browser, admin);
      user.visit("partitions/page%2F1/steps");
      assertThat(browser.texts(".notice")).singleElement().asString().contains("UNCERTAIN_STEP at pay", "<b>no\\");
      assertThat(browser.texts("[data-label=State] .hint")).contains("9007199254740993");
      assertThat(PageAudit.flaws(browser, user, "steps")).isEmpty();
      browser.click("[data-label=Action] button");
      browser.type("#result", "[1]");
      browser.type("#confirmation", "pay", Keys.ENTER);
      user.awaitTrue("document.querySelector('dialog .notice')?.textContent.includes('cannot have this result')");
      browser.screenshot("console-settle");
      browser.type("#result", "{\"cents\": 9007199254740993}");
      user.confirm("pay");
      browser.awaitTexts("tbody th", List.of("3. cool-off", "1. <i>reserve", "2. pay"));
      browser.click("[data-label=Action] button");
      user.confirm("cool-off");
      browser.awaitText(".facts .badge", "succeeded");
      assertThat(await(node.service(Order.class, "page/1").status()).result().cents())
          .isEqualTo(9_007_199_254_740_993L);
      assertThat(user.takeScriptErrors()).isEmpty();
    }
  }

  private static void signIn(Browser browser, String token) {
    browser.open("about:blank");
    browser.open("http://127.0.0.1:" + port + "/console/");
    browser.type("#token", token, Keys.ENTER);
    browser.awaitText("h1", "Cluster");
  }
}
