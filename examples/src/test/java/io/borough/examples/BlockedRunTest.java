package io.borough.examples;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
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
import io.borough.workflows.Workflow;
import io.borough.workflows.WorkflowActor;
import io.borough.workflows.WorkflowDeclaration;
import io.borough.workflows.WorkflowState;
import io.borough.workflows.Workflows;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.Keys;

/** An operator finds, reads and settles the runs of a real workflow, by the command and in the console. */
@ProcessTest
@NeedsBrowser
class BlockedRunTest {
  private static final String TROUBLE = "<b>no\u001b[2J answer";

  private static Vertx vertx;
  private static LocalCluster cluster;
  private static Borough node;
  private static int port;
  private static String admin;
  private static String writer;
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
      super(WorkflowDeclaration.of(String.class, Paid.class, OrderActor::run));
    }

    static Paid run(Flow flow, String item) {
      flow.task("<i>reserve", Shop.class, Shop::reserve).undo(shop -> shop.release()).await();
      Paid paid = flow.task("pay", Shop.class, Shop::charge).await();
      flow.sleep("cool-off", Duration.ofDays(1)).await();
      return paid;
    }
  }

  @BeforeAll
  static void start(@TempDir Path folder) throws IOException {
    Path tokens = folder.resolve("tokens");
    admin = addToken(tokens, "admin", EnumSet.of(AccessRole.OPERATOR, AccessRole.WRITER));
    writer = addToken(tokens, "writer", EnumSet.of(AccessRole.WRITER));
    vertx = Vertx.vertx();
    cluster = new LocalCluster(folder).withShards(1).withRequestTimeoutMs(60_000);
    node = cluster.add(vertx,
        cluster.options(0).setHttpPort(0).setSecurity(new SecurityOptions().setTokensPath(tokens.toString())));
    node.tasks(Shop.class, task -> new BrokenShop(), new TaskOptions().setMaxAttempts(1));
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
    Awaitility.await().atMost(Duration.ofMinutes(1))
        .until(() -> await(node.service(Order.class, partition).status()).state() == state);
  }

  /** The variables of a settlement must not turn a command that reads into one that writes. */
  private static InProcessCommand borough(String line) {
    return InProcessCommand.run(Map.of("BOROUGH_URL", "http://127.0.0.1:" + port, "BOROUGH_TOKEN", admin,
        "BOROUGH_TIMEOUT_MS", "60000", "BOROUGH_SETTLE", "pay", "BOROUGH_RESULT", "null"),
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
