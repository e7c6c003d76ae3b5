package io.borough.verticles.cluster;

import static io.borough.testing.Futures.await;
import static io.borough.testing.Futures.failureCode;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.borough.Borough;
import io.borough.BoroughVerticle;
import io.borough.Interceptor;
import io.borough.Invocation;
import io.borough.Payload;
import io.borough.Request;
import io.borough.RequestVerticle;
import io.borough.ServiceActor;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.info.Health;
import io.borough.options.ActorOptions;
import io.borough.options.BoroughOptions;
import io.borough.options.RequestOptions;
import io.borough.options.TaskOptions;
import io.borough.testing.NodeTest;
import io.borough.verticles.kit.HttpApi;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import java.lang.reflect.Method;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Three instances of a verticle have started the shared node and deployed on it, and were then undeployed. Another
 * verticle keeps the node running.
 */
@NodeTest
class SharedInstanceTest {
  private static final RequestOptions PATIENT = new RequestOptions().setTimeoutMs(30_000);
  private static final Set<Borough> NODES = ConcurrentHashMap.newKeySet();
  private static final AtomicReference<List<String>> MARKS = new AtomicReference<>();
  private static final AtomicInteger HANDLERS = new AtomicInteger();

  private static Vertx vertx;
  private static JsonObject config;
  private static Borough borough;

  /** A service. */
  public interface Greeter {
    Future<String> greet();
  }

  /** Its actor. */
  public static final class GreeterActor extends ServiceActor implements Greeter {
    @Override
    public Future<String> greet() {
      return Future.succeededFuture("service");
    }
  }

  private static final class Counted extends RequestVerticle {
    Counted() {
      HANDLERS.incrementAndGet();
    }

    @Override
    protected Future<Payload> handle(Request request) {
      return Future.succeededFuture(Payload.of("handler"));
    }
  }

  private static final class Main extends BoroughVerticle {
    @Override
    protected Future<?> deployments(Borough node) {
      NODES.add(node);
      node.turns("turn/*", turn -> Future.succeededFuture(Payload.of("turn")));
      registerTask(node, new TaskOptions());
      if (context.getInstanceCount() > 1) {
        node.interceptOutgoing(marking("a")).interceptOutgoing(marking("b"));
        node.interceptIncoming(marking("c")).interceptIncoming((call, next) -> {
          MARKS.set(call.headers().getAll("mark"));
          return next.proceed();
        });
      }
      return Future.all(deployGreeters(node, "service/*"),
          node.deploy(Counted::new, new DeploymentOptions()),
          node.deploy("handler/*", Counted::new, new DeploymentOptions()));
    }
  }

  private static Interceptor<Invocation> marking(String mark) {
    return (call, next) -> {
      call.headers().add("mark", mark);
      return next.proceed();
    };
  }

  private static void registerTask(Borough node, TaskOptions options) {
    node.task("mail", options, task -> Future.succeededFuture());
  }

  private static Future<String> deployGreeters(Borough node, String pattern) {
    return deployGreeters(node, pattern, new ActorOptions());
  }

  private static Future<String> deployGreeters(Borough node, String pattern, ActorOptions options) {
    return node.deployService(pattern, Greeter.class, GreeterActor::new, options);
  }

  @BeforeAll
  static void start(@TempDir Path folder) {
    vertx = Vertx.vertx();
    assertRefused(() -> Borough.shared(vertx), ErrorCode.NOT_STARTED, "no shared node");
    config = JsonObject.of("port", 8080,
        "borough", JsonObject.of("dataDir", folder.toString(), "shards", "1", "httpPort", 0));
    String mains = await(vertx.deployVerticle(Main::new, new DeploymentOptions().setInstances(3).setConfig(config)));
    await(vertx.deployVerticle(new BoroughVerticle(), new DeploymentOptions().setConfig(config)));
    await(vertx.undeploy(mains));
    borough = Borough.shared(vertx);
  }

  @AfterAll
  static void stop() {
    await(vertx.close());
    assertThat(await(borough.readiness()).isUp()).isFalse();
  }

  private static void assertRefused(ThrowingCallable call, ErrorCode code, String words) {
    assertThatThrownBy(call).hasMessageContaining(words)
        .isInstanceOfSatisfying(BoroughException.class, failure -> assertThat(failure.code()).isEqualTo(code));
  }

  private static String ask(String partition) {
    return await(borough.request(partition, Payload.of(null), PATIENT)).body();
  }

  @Test
  void allInstancesHaveOneNodeWhoseDeploymentsAreMadeOnceAndOutliveThem() {
    await(vertx.undeploy(await(vertx.deployVerticle(new Main(), new DeploymentOptions().setConfig(config)))));
    assertThat(NODES).containsExactly(borough);
    assertThat(HANDLERS).hasValue(2);
    assertThat(ask("turn/1")).isEqualTo("turn");
    assertThat(ask("handler/1")).isEqualTo("handler");
    assertThat(ask("other")).isEqualTo("handler");
    assertThat(await(borough.service(Greeter.class, "service/1", PATIENT).greet())).isEqualTo("service");
  }

  @Test
  void theInterceptorsThatEveryInstanceAddsRunOnceEach() {
    ask("turn/marked");

    assertThat(MARKS.get()).containsExactly("a", "b", "c");
  }

  @Test
  void otherCodeForAPatternThatIsTakenIsRefused() {
    assertThat(failureCode(borough.deployService("service/*", Greeter.class, GreeterActor::new, new ActorOptions())))
        .isEqualTo(ErrorCode.INVALID_ARGUMENT);
    assertRefused(() -> borough.turns("turn/*", turn -> null), ErrorCode.INVALID_ARGUMENT, "already");
    assertRefused(() -> registerTask(borough, new TaskOptions().setMaxRunning(1)), ErrorCode.INVALID_ARGUMENT,
        "already");
  }

  /** Each setter is called, so that a new option cannot be left out of the comparison. */
  @Test
  void theSameActorsWithAnyOtherOptionAreRefused() throws ReflectiveOperationException {
    for (Method setter : ActorOptions.class.getDeclaredMethods()) {
      if (setter.getName().startsWith("set") && Arrays.stream(DeploymentOptions.class.getMethods())
          .noneMatch(inherited -> inherited.getName().equals(setter.getName()))) {
        ActorOptions other = new ActorOptions();
        if (setter.getParameterTypes()[0] == boolean.class) {
          setter.invoke(other, true);
        } else {
          setter.invoke(other, 123);
        }
        assertThat(failureCode(deployGreeters(borough, "service/*", other))).as(setter.getName())
            .isEqualTo(ErrorCode.INVALID_ARGUMENT);
      }
    }
  }

  @Test
  void whatWasUndeployedIsDeployedAgain() {
    String first = await(deployGreeters(borough, "again/*"));
    assertThat(await(deployGreeters(borough, "again/*"))).isEqualTo(first);
    await(vertx.undeploy(first));
    assertThat(await(deployGreeters(borough, "again/*"))).isNotEqualTo(first);
    assertThat(await(borough.service(Greeter.class, "again/1", PATIENT).greet())).isEqualTo("service");
  }

  @Test
  void otherOptionsAreRefusedByNameAndWithoutTheirValues() {
    BoroughOptions same = new BoroughOptions(config.getJsonObject("borough"));
    BoroughVerticle another = new BoroughVerticle(same);
    await(vertx.deployVerticle(another));
    assertThat(another.borough()).isSameAs(borough);
    same.setShards(2).getSecurity().setHttpToken("a-secret-of-some-length");
    Future<String> refused = vertx.deployVerticle(new BoroughVerticle(same));
    assertRefused(() -> await(refused), ErrorCode.INVALID_OPTION, "shards, security.httpToken: ");
    assertThat(refused.cause()).hasMessageNotContaining("a-secret");
  }

  @Test
  void readinessIsTheAnswerOfTheGateway() {
    Health health = Awaitility.await().atMost(Duration.ofSeconds(60))
        .until(() -> await(borough.readiness()), Health::isUp);
    HttpApi gateway = new HttpApi("http://127.0.0.1:" + await(borough.ring()).nodes().get(0).httpPort());
    assertThat(new JsonObject(gateway.send("GET", "/health/ready", null).body())).isEqualTo(health.toJson());
    assertThat(health.checks()).hasSize(8);
  }
}
