package io.borough.verticles.release;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.options.BoroughOptions;
import io.borough.testing.Futures;
import io.borough.testing.LongTest;
import io.borough.testing.ProcessTest;
import io.borough.verticles.kit.ForkedCluster;
import io.borough.verticles.kit.ForkedNode;
import io.borough.verticles.kit.PreviousBuild;
import io.borough.workflows.WorkflowStatus;
import io.borough.workflows.Workflows;
import java.io.File;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A node goes back to release 13.0, whose application declares its workflow by {@code of}, and returns. */
@ProcessTest
@LongTest
class NamedRunsOnReleaseTest {
  private static final String AWAITING = "RUNNING next";

  private Borough client;

  @Test
  @Timeout(value = 20, unit = TimeUnit.MINUTES)
  void namedRunsPayOnceAndAreStillNamedAfterTheRelease(@TempDir Path folder) throws URISyntaxException {
    String release = PreviousBuild.LEVEL_13.classPath() + File.pathSeparator
        + Path.of(Payroll.class.getProtectionDomain().getCodeSource().getLocation().toURI());
    String[] former = actors(Payroll.Former.class, Payroll.Former.class);
    String[] named = actors(Payroll.Named.class, Payroll.NamedVersion.class);
    try (ForkedCluster cluster = new ForkedCluster(folder, "--redundancy=0").onSockets()) {
      ForkedNode node = cluster.makeWithWeight(100).running(release).withMain(Payroll.Node.class);
      ForkedNode laggard = cluster.make().running(release); // has no replica, and keeps the level from rising
      cluster.start(List.of(node, laggard));
      assertThat(laggard.stop()).isZero();
      client = cluster.client(new BoroughOptions().setRequestTimeoutMs(60_000));
      relaunch(node, release, former);
      Payroll older = start("pay/older", AWAITING, "old", "pam");

      relaunch(node, null, named);
      Payroll repeating = start("pay/repeating", AWAITING, "ann", "bob", "ann");
      Payroll hashed = start("pay/hashed", AWAITING, "room#7", "cat");
      Payroll cancelled = start("pay/cancelled", AWAITING, "dan", "eve");
      Payroll versioned = start("version/1", AWAITING, "fay", "room#8");
      Payroll uncertain = start("pay/uncertain", "BLOCKED UNCERTAIN_STEP", Payroll.UNANSWERED);

      relaunch(node, release, former);
      next(repeating, AWAITING + "#2");
      next(hashed, "BLOCKED CHANGED_CODE");
      next(versioned, "BLOCKED UNKNOWN_VERSION");
      await(cancelled.cancel());
      awaitState(cancelled, "CANCELLED");
      await(Workflows.retry(client, "pay/uncertain"));
      Awaitility.await().atMost(Futures.PATIENCE)
          .until(() -> attempts(node).filter(line -> line.startsWith("+" + Payroll.UNANSWERED)).count() == 2);
      awaitState(uncertain, "BLOCKED UNCERTAIN_STEP");

      relaunch(node, null, named);
      next(repeating, "BLOCKED FAULTY_CODE");
      await(repeating.cancel());
      awaitState(repeating, "CANCELLED");
      next(older, AWAITING + "#2");
      List.of(older, hashed, versioned).forEach(run -> next(run, "SUCCEEDED"));

      assertThat(attempts(node).distinct().map(line -> line.split(" ")[0])).as("one transfer for each id")
          .containsExactlyInAnyOrder("+old", "+pam", "+ann", "+bob", "-bob", "-ann", "+room#7", "+cat", "+dan", "-dan",
              "+fay", "+room#8", "+" + Payroll.UNANSWERED);
    }
  }

  private static String[] actors(Class<? extends Payroll> plain, Class<? extends Payroll> versioned) {
    return new String[] {"--actor=pay/*=" + plain.getName(), "--actor=version/*=" + versioned.getName()};
  }

  private static void relaunch(ForkedNode node, String classPath, String... actors) {
    assertThat(node.stop()).isZero();
    node.running(classPath).launch(actors).awaitReady();
  }

  private static Stream<String> attempts(ForkedNode node) {
    return node.errors().lines().filter(line -> line.startsWith(Payroll.TRANSFER))
        .map(line -> line.substring(Payroll.TRANSFER.length()));
  }

  private Payroll start(String partition, String expected, String... persons) {
    Payroll run = client.service(Payroll.class, partition);
    await(run.start(new Payroll.Staff(List.of(persons))));
    awaitState(run, expected);
    return run;
  }

  private static void next(Payroll run, String expected) {
    await(run.next());
    awaitState(run, expected);
  }

  /** Takes a state, followed by the reason that blocks the run or else by the names of its open steps. */
  private static void awaitState(Payroll run, String expected) {
    Awaitility.await().atMost(Futures.PATIENCE).untilAsserted(() -> {
      WorkflowStatus<Void> status = await(run.status());
      String details = status.blockedBy() != null ? status.blockedBy().reason()
          : String.join(" ", status.open().stream().map(WorkflowStatus.OpenStep::name).toList());
      assertThat((status.state() + " " + details).strip()).as("%s", status).isEqualTo(expected);
    });
  }
}
