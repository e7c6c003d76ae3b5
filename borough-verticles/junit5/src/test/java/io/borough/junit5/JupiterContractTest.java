package io.borough.junit5;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.Payload;
import io.borough.options.BoroughOptions;
import io.vertx.core.Future;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;

/** Runs sample classes that use JUnit's features, in its parallel mode. */
@NodeTest
class JupiterContractTest {
  private static final Set<BoroughCluster> CLUSTERS = ConcurrentHashMap.newKeySet();
  private static final Set<Thread> THREADS = ConcurrentHashMap.newKeySet();
  private static final Set<Path> FOLDERS = ConcurrentHashMap.newKeySet();
  private static final CyclicBarrier MEETING = new CyclicBarrier(3);

  private static void use(BoroughCluster cluster) {
    CLUSTERS.add(cluster);
    THREADS.add(Thread.currentThread());
    cluster.borough().request("base", Payload.of(null)).await();
  }

  abstract static class Deploying {
    @Configure
    static void configure(BoroughOptions options, TestNode node) {
      FOLDERS.add(Path.of(options.getDataDir()).getParent());
    }

    @Deploy
    static void deploy(Borough node) {
      node.turns("base", turn -> Future.succeededFuture());
    }
  }

  @BoroughTest(callSeconds = 60)
  abstract static class Base extends Deploying {}

  /** Returns the messages of the failures, and checks that every cluster was closed. */
  private static List<String> run(int succeeding, Class<?>... samples) {
    List.of(CLUSTERS, THREADS, FOLDERS).forEach(Set::clear);
    SummaryGeneratingListener listener = new SummaryGeneratingListener();
    String parallel = "junit.jupiter.execution.parallel.";
    LauncherFactory.create().execute(LauncherDiscoveryRequestBuilder.request()
        .selectors(Stream.of(samples).map(DiscoverySelectors::selectClass).toList())
        .configurationParameters(Map.of(parallel + "enabled", "true", parallel + "mode.default", "concurrent",
            parallel + "config.strategy", "fixed", parallel + "config.fixed.parallelism", "6")).build(), listener);
    List<String> failures = listener.getSummary().getFailures().stream()
        .map(failure -> failure.getException() + " " + List.of(failure.getException().getSuppressed())).toList();
    assertThat(listener.getSummary().getTestsSucceededCount()).as("%s", failures).isEqualTo(succeeding);
    assertThat(FOLDERS).noneMatch(Files::exists);
    return failures;
  }

  static class EveryKind extends Base {
    @RepeatedTest(2)
    @Execution(ExecutionMode.CONCURRENT)
    void repeated(BoroughCluster cluster) {
      use(cluster);
    }

    @ParameterizedTest
    @ValueSource(ints = 1)
    void parameterized(int number, BoroughCluster cluster) {
      use(cluster);
    }

    @Nested
    class Inner extends Deploying {
      @Test
      void test(BoroughCluster cluster) {
        use(cluster);
      }
    }
  }

  static class Dynamic extends Deploying {
    @TestFactory
    @BoroughTest(callSeconds = 60)
    Stream<DynamicTest> tests(BoroughCluster cluster) {
      return Stream.generate(() -> DynamicTest.dynamicTest("test", () -> use(cluster))).limit(4);
    }
  }

  @ParameterizedClass
  @ValueSource(ints = {1, 2})
  @TestInstance(TestInstance.Lifecycle.PER_CLASS)
  static class Template extends Base {
    @Parameter
    int number;

    @BeforeAll
    void prepare(BoroughCluster cluster) {
      use(cluster);
    }

    @RepeatedTest(2)
    void test(BoroughCluster cluster) {
      use(cluster);
    }
  }

  @ParameterizedTest
  @ValueSource(classes = {EveryKind.class, Dynamic.class, Template.class})
  void testsThatShareAClusterRunOnOneThread(Class<?> sample) {
    assertThat(run(4, sample)).isEmpty();
    assertThat(CLUSTERS).hasSize(1);
    assertThat(THREADS).hasSize(1);
  }

  static class Meeting extends Base {
    @Test
    void test() throws Exception {
      MEETING.await(1, TimeUnit.MINUTES);
    }
  }

  @BoroughTest(perTest = true, callSeconds = 60)
  static class MeetingPerTest extends Deploying {
    @RepeatedTest(2)
    void test(BoroughCluster cluster) throws Exception {
      use(cluster);
      MEETING.await(1, TimeUnit.MINUTES);
    }
  }

  @Test
  void testsOfDifferentClustersRunAtTheSameTime() {
    assertThat(run(3, Meeting.class, MeetingPerTest.class)).isEmpty();
    assertThat(CLUSTERS).hasSize(2);
  }

  static class NestedSetUp extends Base {
    @Nested
    class Deploys {
      @Deploy
      static void more() {}

      @Test
      void test() {}
    }

    @Nested
    class Configures {
      @Configure
      static void more() {}

      @Test
      void test() {}
    }

    @Nested
    class WithOwnCluster {
      @Deploy
      static void more(Borough node) {
        node.turns("nested", turn -> Future.succeededFuture());
      }

      @Test
      @BoroughTest(callSeconds = 60)
      void test(BoroughCluster cluster) {
        use(cluster);
        cluster.borough().request("nested", Payload.of(null)).await();
      }

      @Test
      void needsNoSetUp() {}

      @Test
      void missesTheSetUp() {
        throw new AssertionError("planted");
      }
    }
  }

  @Test
  void theSetUpOfANestedClassIsCalledOrRefused() {
    assertThat(String.join("\n", run(2, NestedSetUp.class))).contains("@Deploy method more of Deploys",
        "@Configure method more of Configures", "add @BoroughTest", "@Deploy method more of WithOwnCluster");
  }

  static class FailingConfigure extends Base {
    @Configure
    static void fail() throws IOException {
      throw new IOException("planted");
    }

    @Test
    void test(Borough borough) {}
  }

  static class FailingBeforeAll extends Base {
    @BeforeAll
    static void fail(Borough borough) {
      throw new AssertionError("planted");
    }

    @Test
    void test() {}
  }

  @ParameterizedTest
  @ValueSource(classes = {FailingConfigure.class, FailingBeforeAll.class})
  void aSetUpThatFailsLeavesNothing(Class<?> sample) {
    assertThat(run(0, sample)).singleElement().asString().contains("planted");
    assertThat(FOLDERS).hasSize(1);
  }

  static class Unusual extends Base {
    @Test
    void aborted(BoroughCluster cluster) {
      Assumptions.abort();
    }

    @Test
    void interrupted(BoroughCluster cluster) {
      cluster.node(0).crash();
      Thread.currentThread().interrupt();
    }
  }

  @Test
  void neitherAnAssumptionNorAnInterruptIsAFailure() {
    PrintStream before = System.err;
    ByteArrayOutputStream printed = new ByteArrayOutputStream();
    System.setErr(new PrintStream(printed, true, StandardCharsets.UTF_8));
    try {
      assertThat(run(1, Unusual.class)).isEmpty();
    } finally {
      System.setErr(before);
    }
    assertThat(printed.toString(StandardCharsets.UTF_8)).doesNotContain("Its seed");
  }
}
