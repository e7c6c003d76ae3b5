package io.borough.cluster.vertx;

import io.borough.testing.ProcessTest;
import io.vertx.core.spi.VertxServiceProvider;
import io.vertx.core.spi.cluster.ClusterManager;
import io.vertx.tests.eventbus.FaultToleranceTest;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.Before;
import org.junit.ClassRule;
import org.junit.Rule;
import org.junit.rules.TemporaryFolder;

/** Vert.x's {@link FaultToleranceTest} on Borough: three members are JVMs with a client, and two are killed. */
@ProcessTest
public class VertxFaultToleranceTest extends FaultToleranceTest {
  @ClassRule
  @Rule
  public static final Managers MANAGERS = new Managers(1);

  /** Has the forks' service file, which in the tests' resources would reach every Vert.x of this module. */
  @Rule
  public final TemporaryFolder services = new TemporaryFolder();

  @Before
  public void writeServiceFile() throws IOException {
    timeoutMs = 180_000;
    Path folder = services.newFolder("META-INF", "services").toPath();
    Files.writeString(folder.resolve(VertxServiceProvider.class.getName()), ForkedManagerProvider.class.getName());
  }

  @Override
  protected ClusterManager getClusterManager() {
    return MANAGERS.create();
  }

  /** The later class path counts. It lacks Hazelcast, which would search the network if it were chosen. */
  @Override
  protected List<String> getExternalNodeSystemProperties() {
    String classPath = Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
        .filter(entry -> !new File(entry).getName().contains("hazelcast"))
        .collect(Collectors.joining(File.pathSeparator, services.getRoot() + File.pathSeparator, ""));
    return List.of("-classpath", classPath, "-Xmx128m", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC",
        "-D" + ForkedManagerProvider.BASE + "=" + MANAGERS.base(),
        "-D" + ForkedManagerProvider.NAMESPACE + "=" + MANAGERS.namespace());
  }

  /** The case assumes that the surviving fork has noticed the deaths when this JVM has. */
  @Override
  protected void afterNodesKilled() throws Exception {
    super.afterNodesKilled();
    Map<String, Integer> counts = vertx.clusterManager().getSyncMap(ForkedManagerProvider.MEMBER_COUNTS);
    assertEqualsEventually("The fork knows two members", true, () -> counts.containsValue(2));
  }
}
