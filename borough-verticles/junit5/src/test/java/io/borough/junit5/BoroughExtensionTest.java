package io.borough.junit5;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.borough.Borough;
import io.borough.Payload;
import io.borough.options.BoroughOptions;
import io.borough.options.RequestOptions;
import io.borough.options.Transport;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.Disabled;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;

/** Runs sample classes, some of which fail, and looks at what JUnit reports. */
@NodeTest
class BoroughExtensionTest {
  private static final Buffer KEY = Buffer.buffer("key");
  private static final List<BoroughCluster> SEEN = new CopyOnWriteArrayList<>();

  @BoroughTest(perTest = true)
  static class OwnClusters {
    OwnClusters(BoroughCluster cluster) {
      SEEN.add(cluster);
    }

    @Test
    void test(BoroughCluster cluster) {
      assertThat(cluster).isSameAs(SEEN.get(SEEN.size() - 1));
    }

    @Test
    @Disabled("its constructor has started a cluster all the same")
    void skipped() {}
  }

  @BoroughTest(strict = true)
  @TestMethodOrder(MethodOrderer.MethodName.class)
  static class Shared {
    @Configure
    static void configure(BoroughOptions options) {
      options.setMaxValueBytes(8).setRequestTimeoutMs(60_000).setHttpPort(0);
    }

    @Test
    void firstFailsAfterAFault(Borough borough, BoroughCluster cluster) {
      SEEN.add(cluster);
      borough.partition("p").put(KEY, KEY).await();
      cluster.node(0).pause().crash();
      throw new AssertionError("planted");
    }

    @Test
    void secondLeavesAFinding(Borough borough) {
      borough.turns("random", turn -> Future.succeededFuture(Payload.of(UUID.randomUUID().toString())));
      borough.request("random", Payload.of(null), new RequestOptions().setTimeoutMs(60_000)).await();
    }

    @Nested
    class Inner {
      @Test
      void hasTheDataAndTheOptions(Borough borough, BoroughCluster cluster) {
        SEEN.add(cluster);
        assertThat(borough.partition("p").get(KEY).await()).isEqualTo(KEY);
        assertThatThrownBy(() -> borough.partition("p").put(KEY, Buffer.buffer(new byte[9])).await())
            .hasMessageContaining("at most 8");
        assertThat(cluster.node(0).httpPort()).isPositive();
      }
    }
  }

  static class Malformed {
    @Test
    @BoroughTest(nodes = 0)
    void withoutNodes(Borough borough) {}

    @Test
    @BoroughTest(callSeconds = 0)
    void withoutTime(Borough borough) {}

    @Nested
    @BoroughTest
    class NotStatic {
      @Deploy
      void deploy(Borough node) {}

      @Test
      void test(Borough borough) {}
    }
  }

  @BoroughTest
  static class FixedOption {
    @Configure
    static void configure(BoroughOptions options) {
      options.setTransport(Transport.BUS);
    }

    @Test
    void test(Borough borough) {}
  }

  @BoroughTest
  static class FailingDeployment {
    @Deploy
    static Future<?> deploy(Borough node) {
      return Future.failedFuture(new IllegalStateException("no such service"));
    }

    @Test
    void test(Borough borough) {}
  }

  /** Returns the messages of the failures. */
  private static List<String> run(int tests, Class<?>... samples) {
    SEEN.clear();
    SummaryGeneratingListener listener = new SummaryGeneratingListener();
    LauncherFactory.create().execute(LauncherDiscoveryRequestBuilder.request()
        .selectors(Stream.of(samples).map(DiscoverySelectors::selectClass).toList())
        .configurationParameter(BoroughExtension.SEED, "17").build(), listener);
    assertThat(listener.getSummary().getTestsStartedCount()).isEqualTo(tests);
    return listener.getSummary().getFailures().stream().map(failure -> failure.getException().getMessage()).toList();
  }

  @Test
  void eachTestMayHaveItsOwnCluster() {
    assertThat(run(1, OwnClusters.class)).isEmpty();
    assertThat(SEEN).hasSize(2).doesNotHaveDuplicates().allSatisfy(ended -> assertThat(ended.folder()).doesNotExist());
  }

  @Test
  void aFailurePrintsTheSeedAndTheFaultsWhichAreUndoneForTheNextTest() {
    PrintStream before = System.err;
    ByteArrayOutputStream printed = new ByteArrayOutputStream();
    System.setErr(new PrintStream(printed, true, StandardCharsets.UTF_8));
    try {
      assertThat(run(3, Shared.class)).satisfiesExactly(first -> assertThat(first).isEqualTo("planted"),
          second -> assertThat(second).contains("The strict mode has found", "The turn of random has a side effect"));
    } finally {
      System.setErr(before);
    }
    assertThat(printed.toString(StandardCharsets.UTF_8))
        .containsSubsequence("firstFailsAfterAFault", "-Dborough.test.seed=17", "pause node 0", "crash node 0");
    assertThat(SEEN).containsExactly(SEEN.get(0), SEEN.get(0));
    assertThat(SEEN.get(0).folder()).doesNotExist();
  }

  @Test
  void aMistakeInTheSetUpIsNamed() {
    assertThat(String.join("\n", run(5, Malformed.class, FixedOption.class, FailingDeployment.class))).contains(
        "nodes is 0", "callSeconds is 0", "deploy must be static", "sets the option transport itself",
        "no such service");
  }
}
