package io.borough.verticles;

import static io.borough.testing.Futures.await;
import static io.borough.testing.Futures.failure;
import static io.borough.testing.Futures.failureCode;
import static io.borough.verticles.DeployedHandlersTest.options;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.borough.Borough;
import io.borough.BoroughVerticle;
import io.borough.ConfiguredBoroughVerticle;
import io.borough.Payload;
import io.borough.Request;
import io.borough.RequestVerticle;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.node.BoroughProvider;
import io.borough.options.BoroughOptions;
import io.borough.testing.Futures;
import io.borough.testing.LongTest;
import io.borough.testing.NodeTest;
import io.borough.verticles.DeployedHandlersTest.Named;
import io.vertx.core.Context;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.ThreadingModel;
import io.vertx.core.VerticleBase;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.junit5.VertxExtension;
import java.io.IOException;
import java.net.URL;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Enumeration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A node that Vert.x deploys and undeploys. */
@NodeTest
@ExtendWith(VertxExtension.class)
class BoroughVerticleTest {
  private static final Buffer KEY = Buffer.buffer("k");

  @TempDir
  private static Path folder;

  /** Has a start of its own, and takes a moment to answer and to stop. */
  public static final class Slow extends RequestVerticle {
    public Slow() {
      super("slow/*");
    }

    @Override
    public Future<?> start() {
      return vertx.timer(20);
    }

    @Override
    protected Future<Payload> handle(Request request) {
      return vertx.timer(20).map(Payload.of("done"));
    }

    @Override
    public Future<?> stop() {
      return vertx.timer(200);
    }
  }

  /** Writes to the node when it stops. */
  public static final class Saving extends VerticleBase {
    @Override
    public Future<?> stop() {
      return Borough.shared(vertx).partition("p").put(KEY, KEY);
    }
  }

  private static Future<Payload> ask(Vertx vertx) {
    return Borough.shared(vertx).request("slow/a", Payload.of("?"));
  }

  private static DeploymentOptions withSlow(BoroughOptions options) {
    return new DeploymentOptions().setConfig(JsonObject.of("borough", options.toJson(),
        "handlers", JsonArray.of(JsonObject.of("main", Slow.class.getName(), "instances", 2))));
  }

  @Test
  void deploymentsShareOneNodeThatStopsWithTheLastAndComesBackToItsDataAndHandlers(Vertx vertx) {
    BoroughOptions options = options(folder.resolve("shared"));
    Future<String> first = vertx.deployVerticle(() -> new BoroughVerticle(options),
        new DeploymentOptions().setInstances(2).setThreadingModel(ThreadingModel.VIRTUAL_THREAD)
            .setWorkerPoolName("own"));
    String handler = await(vertx.deployVerticle(new Slow())); // while the node starts
    await(first);
    BoroughVerticle verticle = new BoroughVerticle(options);
    String second = await(vertx.deployVerticle(verticle));
    Borough node = verticle.borough();
    BoroughOptions other = new BoroughOptions(options).setWeight(2);
    assertThat(failure(vertx.deployVerticle(new BoroughVerticle(other)))).hasMessageContaining("weight");
    await(vertx.undeploy(first.result()));
    await(node.partition("p").put(KEY, KEY).compose(written -> ask(vertx)));
    await(vertx.undeploy(second));
    assertThat(failureCode(node.partition("p").get(KEY))).isEqualTo(ErrorCode.STOPPED);
    assertThat(vertx.deploymentIDs()).containsExactly(handler);
    assertThat(failureCode(vertx.deployVerticle(new Slow()))).isEqualTo(ErrorCode.NOT_STARTED);

    for (BoroughOptions next : List.of(options, other)) {
      String again = await(vertx.deployVerticle(new BoroughVerticle(next)));
      assertThat(Borough.shared(vertx) == node).isEqualTo(next == options);
      assertThat(await(Borough.shared(vertx).partition("p").get(KEY))).isEqualTo(KEY);
      await(ask(vertx).compose(answered -> vertx.undeploy(again)));
    }
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      {"borough": {"shard": 1}}                               | shard
      {"borough": {"raft": {"fsync": "perhaps"}}}             | fsync
      {"borough": 1}                                          | borough
      {"borugh": {"shards": 1}}                               | borugh
      {"handlers": "Media"}                                   | handlers
      {"handlers": [1]}                                       | handlers[0]
      {"handlers": [{"main": "A", "instance": 2}]}            | handlers[0].instance
      {"handlers": [{"main": "A", "instances": "two"}]}       | handlers[0].instances
      {"handlers": [{"main": "A", "instances": 0}]}           | handlers[0].instances
      {"handlers": [{"main": "A", "instances": -1}]}          | handlers[0].instances
      {"handlers": [{"main": "A", "threadingModel": "FAST"}]} | handlers[0].threadingModel
      """)
  void badJsonFailsTheDeploymentByName(String json, String name, Vertx vertx) {
    BoroughException failure = failure(
        vertx.deployVerticle(BoroughVerticle.class.getName(), new DeploymentOptions().setConfig(new JsonObject(json))));
    assertThat(failure.code()).isEqualTo(ErrorCode.INVALID_OPTION);
    assertThat(failure).hasMessageContaining(name);
  }

  @Test
  void aDeploymentThatFailsLeavesNothingRunning(Vertx vertx) {
    BoroughOptions options = options(folder.resolve("failed"));
    DeploymentOptions misspelled = withSlow(options);
    misspelled.getConfig().getJsonArray("handlers").add("com.example.Missing");
    assertThat(failure(vertx.deployVerticle(new BoroughVerticle(), misspelled)))
        .hasMessageContaining("handlers[1]: com.example.Missing");
    assertThatThrownBy(() -> await(vertx.deployVerticle(new BoroughVerticle(options) {
      @Override
      public Future<?> start() {
        return super.start().compose(up -> Future.failedFuture("no port"));
      }
    }))).hasStackTraceContaining("no port");
    assertThat(vertx.deploymentIDs()).isEmpty();
  }

  // Vert.x runs no close hook of a failed deployment when the stop of one of its children fails.
  @Test
  void aNodeServesAfterAFailedDeploymentWhoseOtherHandlerCouldNotStop(Vertx vertx) {
    BoroughOptions options = options(folder.resolve("unsaved"));
    DeploymentOptions failing = withSlow(options);
    failing.getConfig().getJsonArray("handlers").add(Saving.class.getName()).add("com.example.Missing");
    assertThat(failure(vertx.deployVerticle(new BoroughVerticle(), failing))).hasMessageContaining("Missing");
    await(vertx.deployVerticle(new BoroughVerticle(), withSlow(options.setWeight(2))).compose(id -> ask(vertx)));
  }

  @Test
  void aNodeServesAfterTheFailedStartOfASubclassWhoseChildCouldNotStop(Vertx vertx) {
    BoroughOptions options = options(folder.resolve("subclass"));
    failBesideAChildThatCannotStop(vertx, options);
    await(vertx.deployVerticle(new BoroughVerticle(), withSlow(options.setWeight(2))).compose(id -> ask(vertx)));
  }

  @Test
  @LongTest
  void theNodeOfAFailedSubclassStopsAlthoughItsChildCouldNot(Vertx vertx) {
    failBesideAChildThatCannotStop(vertx, options(folder.resolve("left")));
    Awaitility.await().atMost(Futures.PATIENCE.multipliedBy(2)).until(() -> vertx.deploymentIDs().isEmpty());
  }

  private static void failBesideAChildThatCannotStop(Vertx vertx, BoroughOptions options) {
    assertThatThrownBy(() -> await(vertx.deployVerticle(new BoroughVerticle(options) {
      @Override
      public Future<?> start() {
        return super.start().compose(up -> vertx.deployVerticle(new VerticleBase() {
          @Override
          public Future<?> stop() {
            return Future.failedFuture("no database");
          }
        })).compose(deployed -> Future.failedFuture("no port"));
      }
    }))).hasStackTraceContaining("no port");
  }

  @Test
  void noVerticleStartsANodeWithoutAConfiguration(Vertx vertx) {
    for (JsonObject config : Arrays.asList(null, JsonObject.of(), JsonObject.of("handlers", JsonArray.of()))) {
      for (BoroughVerticle verticle : List.of(new BoroughVerticle(), new ConfiguredBoroughVerticle())) {
        assertThat(failureCode(vertx.deployVerticle(verticle, new DeploymentOptions().setConfig(config))))
            .isEqualTo(ErrorCode.INVALID_OPTION);
      }
    }
    assertThatThrownBy(() -> Borough.shared(vertx)).hasMessageContaining("no shared node");
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      {"borough": {"security": {"httpToken": "s3cret"}}} | security.httpToken
      {"BOROUGH_HTTP_TOKEN": "s3cret"}                   | security.httpToken
      {"security": {"httpToken": "s3cret"}}              | security.httpToken
      {"BOROUGH_HTTP_TOKN": "s3cret"}                    | BOROUGH_HTTP_TOKN
      """)
  void optionsFromTheConstructorHideNoneOfTheConfiguration(String json, String name, Vertx vertx) {
    assertThat(failure(vertx.deployVerticle(new BoroughVerticle(options(folder.resolve("hidden"))),
        new DeploymentOptions().setConfig(new JsonObject(json))))).hasMessageStartingWith(name)
        .hasMessageNotContaining("s3cret");
  }

  @Test
  void optionsFromTheConstructorMayBeThoseOfTheConfiguration(Vertx vertx) {
    BoroughOptions options = options(folder.resolve("same"));
    for (JsonObject config : List.of(options.toJson(), JsonObject.of("borough", options.toJson(), "port", 8080))) {
      await(vertx.deployVerticle(new BoroughVerticle(options), new DeploymentOptions().setConfig(config)));
    }
  }

  @Test
  void noEventLoopLoadsTheNode(Vertx vertx) {
    List<Boolean> onEventLoop = new CopyOnWriteArrayList<>();
    ClassLoader watching = new ClassLoader(getClass().getClassLoader()) {
      @Override
      public Enumeration<URL> getResources(String name) throws IOException {
        if (name.endsWith(BoroughProvider.class.getName())) {
          onEventLoop.add(Context.isOnEventLoopThread());
        }
        return super.getResources(name);
      }
    };
    await(vertx.deployVerticle(() -> new BoroughVerticle(options(folder.resolve("loaded"))),
        new DeploymentOptions().setInstances(2).setClassLoader(watching)));
    assertThat(onEventLoop).containsOnly(false);
  }

  @Test
  void aSubclassHasItsNodeAsSoonAsItHasCalledTheStart(Vertx vertx) {
    await(vertx.deployVerticle(new BoroughVerticle(options(folder.resolve("early"))) {
      @Override
      protected Future<?> deployments(Borough borough) {
        assertThat(Vertx.currentContext()).isSameAs(context);
        assertThat(Context.isOnEventLoopThread()).isTrue();
        return vertx.deployVerticle(new Slow());
      }

      @Override
      public Future<?> start() {
        Future<?> started = super.start();
        assertThat(Borough.shared(vertx)).isSameAs(borough());
        return started;
      }
    }).compose(id -> ask(vertx)));
  }

  @Test
  void aSubclassThatFailsWhileItsNodeIsCreatedLeavesNothingRunning(Vertx vertx) {
    assertThatThrownBy(() -> await(vertx.deployVerticle(new BoroughVerticle(options(folder.resolve("sudden"))) {
      @Override
      public Future<?> start() {
        super.start();
        return Future.failedFuture("no port");
      }
    }))).hasStackTraceContaining("no port");
    assertThat(vertx.deploymentIDs()).isEmpty();
    assertThat(failureCode(Borough.shared(vertx).partition("p").get(KEY))).isIn(ErrorCode.STOPPED,
        ErrorCode.NOT_STARTED);
  }

  @Test
  void aHandlerWithoutANodeFailsUnlessItsConfigurationHasOne(Vertx vertx) {
    assertThat(failure(vertx.deployVerticle(new Named("slow/*")))).hasMessageContaining("would serve nothing");
    String id = await(vertx.deployVerticle(() -> new Named("slow/*"), new DeploymentOptions().setInstances(2)
        .setConfig(JsonObject.of("borough", options(folder.resolve("main")).toJson()))));
    await(ask(vertx));
    await(vertx.undeploy(id));
    assertThat(vertx.deploymentIDs()).isEmpty();
  }

  @Test
  void theNodeAndItsHandlersOutliveOtherVerticlesWhenVertxCloses(Vertx vertx) {
    await(vertx.deployVerticle(BoroughVerticle.class.getName(), withSlow(options(folder.resolve("closed")))));
    Promise<Payload> last = Promise.promise();
    await(vertx.deployVerticle(new VerticleBase() {
      @Override
      public Future<?> stop() {
        return vertx.timer(300).compose(passed -> ask(vertx)).onComplete(last);
      }
    }));
    await(vertx.close());
    assertThat(await(last.future()).<String>body()).isEqualTo("done");
  }

  // Vert.x undeploys the handlers, which are children, while their node still leads.
  @Test
  void everyRequestIsAnsweredWhileTheLeaderOfThreeIsUndeployedAndDeployedAgain() {
    List<Vertx> all = List.of(Vertx.vertx(), Vertx.vertx(), Vertx.vertx());
    try {
      List<DeploymentOptions> configs = new ArrayList<>();
      List<String> ids = new ArrayList<>();
      for (Vertx each : all) {
        configs.add(withSlow(options(folder.resolve("of-three-" + ids.size())).setBase(ids.isEmpty() ? List.of()
            : List.of("127.0.0.1:" + await(Borough.shared(all.get(0)).ring()).nodes().get(0).port()))));
        ids.add(await(each.deployVerticle(new BoroughVerticle(), configs.get(ids.size()))));
      }
      Borough first = Borough.shared(all.get(0));
      Awaitility.await().atMost(Futures.PATIENCE.multipliedBy(2))
          .until(() -> await(first.ring()), ring -> ring.nodes().size() == 3 && ring.isSettled());
      String leaderId = Awaitility.await().atMost(Futures.PATIENCE)
          .until(() -> await(first.partition("slow/a").info()).leader(), id -> id != null);
      int leader = all.stream().map(each -> Borough.shared(each).nodeId()).toList().indexOf(leaderId);
      Vertx caller = all.get((leader + 1) % 3);
      List<Future<Payload>> replies = new CopyOnWriteArrayList<>();
      AtomicInteger open = new AtomicInteger();
      await(ask(caller));
      long load = caller.setPeriodic(5, tick -> {
        if (open.get() < 50) {
          open.incrementAndGet();
          replies.add(ask(caller).onComplete(ended -> open.decrementAndGet()));
        }
      });
      Awaitility.await().atMost(Futures.PATIENCE).until(() -> replies.size() > 10);
      await(all.get(leader).undeploy(ids.get(leader)));
      await(all.get(leader).deployVerticle(new BoroughVerticle(), configs.get(leader)));
      caller.cancelTimer(load);
      await(Future.all(List.copyOf(replies)));
    } finally {
      await(Future.join(all.stream().map(Vertx::close).toList()));
    }
  }
}
