package io.borough.examples.tickets;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.borough.Borough;
import io.borough.junit5.BoroughCluster;
import io.borough.junit5.BoroughTest;
import io.borough.junit5.Configure;
import io.borough.junit5.Deploy;
import io.borough.junit5.TestClock;
import io.borough.options.ActorOptions;
import io.borough.options.BoroughOptions;
import io.borough.options.TaskOptions;
import io.borough.testing.NodeTest;
import io.borough.testing.SmokeTest;
import io.borough.verticles.cli.InProcessCommand;
import io.borough.workflows.Flow;
import io.borough.workflows.ReplayReport;
import io.borough.workflows.Workflow;
import io.borough.workflows.WorkflowActor;
import io.borough.workflows.WorkflowDeclaration;
import io.borough.workflows.Workflows;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the change of a workflow that the guide shows, and the checks that find mistakes before a roll. */
@NodeTest
@BoroughTest(strict = true, callSeconds = 60)
class WorkflowUpgradeTest {
  private static final Set<String> SENT = ConcurrentHashMap.newKeySet();
  private static final WorkflowDeclaration<String, Void> FIRST =
      WorkflowDeclaration.named(String.class, Void.class, WorkflowUpgradeTest::first);

  // snippet: evolve-workflow
  static final WorkflowDeclaration<String, Void> DELIVERY =
      WorkflowDeclaration.named(String.class, Void.class, WorkflowUpgradeTest::deliver).versions(1, 2);

  static Void deliver(Flow flow, String buyer) {
    if (flow.version() >= 2) {
      flow.callTask("confirm", Mail.class, mail -> mail.send(buyer, "thanks")).await();
    }
    flow.sleep("cool-off", Duration.ofHours(1)).await();
    return flow.callTask("send", Mail.class, mail -> mail.send(buyer, "ticket")).await();
  }
  // end

  public interface Delivery extends Workflow<String, Void> {}

  public interface Mail {
    Future<Void> send(String to, String text);
  }

  static final class DeliveryActor extends WorkflowActor<String, Void> implements Delivery {
    DeliveryActor(WorkflowDeclaration<String, Void> declaration) {
      super(declaration);
    }
  }

  private static Void first(Flow flow, String buyer) {
    flow.sleep("cool-off", Duration.ofHours(1)).await();
    return flow.callTask("send", Mail.class, mail -> mail.send(buyer, "ticket")).await();
  }

  /** Its input chooses from where a step's argument or duration comes. */
  private static Void careless(Flow flow, String source) {
    if (source.equals("sleep")) {
      return flow.sleep("wait", Duration.between(Instant.now(), flow.now().plusSeconds(86_400))).await();
    }
    String text = switch (source) {
      case "clock" -> Long.toString(System.currentTimeMillis());
      case "random" -> UUID.randomUUID().toString();
      case "slow" -> source;
      default -> flow.now() + flow.id();
    };
    return flow.callTask("send", Mail.class, mail -> mail.send("nobody", text)).await();
  }

  @Configure
  static void configure(BoroughOptions options) {
    options.setShards(1).setHttpPort(0);
  }

  @Deploy
  static Future<?> deploy(Borough node) {
    return deployWith(node, FIRST);
  }

  private static Future<?> deployWith(Borough node, WorkflowDeclaration<String, Void> delivery) {
    node.tasks(Mail.class, task -> (to, text) -> text.equals("slow") ? Promise.<Void>promise().future()
        : Future.succeededFuture(SENT.add(to + " " + text)).mapEmpty(), new TaskOptions());
    WorkflowDeclaration<String, Void> careless =
        WorkflowDeclaration.named(String.class, Void.class, WorkflowUpgradeTest::careless);
    return Future.all(
        node.deployService("delivery/*", Delivery.class, () -> new DeliveryActor(delivery), new ActorOptions()),
        node.deployService("careless/*", Delivery.class, () -> new DeliveryActor(careless), new ActorOptions()));
  }

  private static String command(BoroughCluster cluster, String... arguments) {
    InProcessCommand result = InProcessCommand.run(Map.of("BOROUGH_TIMEOUT_MS", "60000",
        "BOROUGH_URL", "http://127.0.0.1:" + cluster.node(0).httpPort()), List.of(arguments));
    assertThat(result.exitCode()).as(result.err()).isZero();
    return result.out();
  }

  @Test
  @SmokeTest
  void bothChecksFindAForgottenVersionAndPassTheGuidesChange(Borough borough, BoroughCluster cluster, TestClock clock,
      @TempDir Path folder) {
    borough.service(Delivery.class, "delivery/1").start("ada").await();
    command(cluster, "export", "delivery/1", folder.resolve("open.jsonl").toString());
    WorkflowDeclaration<String, Void> forgetful = WorkflowDeclaration.named(String.class, Void.class, (flow, buyer) -> {
      flow.callTask("confirm", Mail.class, mail -> mail.send(buyer, "thanks")).await();
      return first(flow, buyer);
    });
    assertThatThrownBy(() -> Workflows.assertReplays(forgetful, folder))
        .hasMessageContaining("open.jsonl: CHANGED_CODE: the method does not reach the run's step SLEEP cool-off");
    assertThat(Workflows.check(borough, "delivery/", forgetful).await().causes()).containsOnlyKeys("delivery/1");
    assertThat(Workflows.check(borough, "delivery/*", forgetful).await().causes()).containsOnlyKeys("delivery/1");
    assertThat(Workflows.check(borough, "delivery/", DELIVERY).await()).isEqualTo(new ReplayReport(1, 0, Map.of()));

    cluster.roll(node -> deployWith(node, DELIVERY));
    borough.service(Delivery.class, "delivery/2").start("bob").await();
    assertThat(command(cluster, "pending", "delivery/*")).contains("version-1", "version-2");
    cluster.awaitDrained();
    clock.advance(Duration.ofHours(1));
    cluster.awaitDrained();

    assertThat(SENT).contains("ada ticket", "bob thanks", "bob ticket").doesNotContain("ada thanks");
    command(cluster, "export", "delivery/2", folder.resolve("ended.jsonl").toString());
    Workflows.assertReplays(DELIVERY, folder);
  }

  /** Without its timer, the run would never look for its task by itself. */
  @Test
  void theCommandThatCancelsTheTaskOfAStepBlocksItsRun(Borough borough, BoroughCluster cluster) {
    Delivery run = borough.service(Delivery.class, "careless/slow");
    run.start("slow").await();
    borough.partition("careless/slow").cancelTimer("version-1").await();
    command(cluster, "tasks", "careless/slow", "--cancel", "send");

    Awaitility.await().atMost(Duration.ofMinutes(1)).until(() -> run.status().await().blockedBy() != null);
    assertThat(command(cluster, "steps", "careless/slow")).contains("UNCERTAIN_STEP at send", "WORK_LOST");
    assertThat(command(cluster, "steps", "careless/slow", "--settle", "send", "--result", "null"))
        .contains("state: SUCCEEDED");
  }

  @Test
  void theStrictModeFindsAClockAndARandomNumber(Borough borough, BoroughCluster cluster) {
    for (String source : List.of("clock", "random", "sleep", "flow")) {
      borough.service(Delivery.class, "careless/" + source).start(source).await();
      cluster.awaitDrained();
      assertThat(cluster.takeFindings()).as(source).hasSize(source.equals("flow") ? 0 : 1)
          .allSatisfy(finding -> assertThat(finding).contains("careless/" + source, "use now() and id()"));
    }
  }
}
