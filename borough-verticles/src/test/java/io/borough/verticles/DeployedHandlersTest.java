package io.borough.verticles;

import static io.borough.testing.Futures.await;
import static io.borough.testing.Futures.failure;
import static io.borough.testing.Futures.failureCode;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.borough.Borough;
import io.borough.BoroughVerticle;
import io.borough.Channel;
import io.borough.Exchange;
import io.borough.Payload;
import io.borough.Request;
import io.borough.RequestVerticle;
import io.borough.codec.Codec;
import io.borough.error.ErrorCode;
import io.borough.options.BoroughOptions;
import io.borough.options.RequestOptions;
import io.borough.testing.Futures;
import io.borough.testing.ListStream;
import io.borough.testing.NodeTest;
import io.borough.verticles.raft.LogWorkers;
import io.vertx.core.Context;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.ThreadingModel;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import io.vertx.junit5.VertxExtension;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Handlers that {@code vertx.deployVerticle} deploys beside one running node. */
@NodeTest
@ExtendWith(VertxExtension.class)
class DeployedHandlersTest {
  private static final List<String> INTERCEPTED = new CopyOnWriteArrayList<>();

  @TempDir
  private static Path folder;

  private static Borough borough;

  static {
    LogWorkers.closeSoon(); // also for the classes that take their options from this one
  }

  /** Answers with its threading model and its identity. */
  public static class Named extends RequestVerticle {
    public Named() {}

    Named(String pattern) {
      super(pattern);
    }

    @Override
    protected Future<Payload> handle(Request request) {
      return Future.succeededFuture(Payload.of(Vertx.currentContext().threadingModel() + " " + this));
    }
  }

  @BeforeAll
  static void deployNode(Vertx vertx) {
    await(vertx.deployVerticle(new BoroughVerticle(options(folder)) {
      @Override
      protected Future<?> deployments(Borough node) {
        node.interceptIncoming((call, next) -> {
          INTERCEPTED.add(call.partition());
          return next.proceed();
        });
        return node.deploy("taken/*", Named::new, new DeploymentOptions());
      }
    }));
    borough = Borough.shared(vertx);
  }

  static BoroughOptions options(Path folder) {
    BoroughOptions options = new BoroughOptions().setDataDir(folder.toString()).setShards(1)
        .setRequestTimeoutMs(Futures.PATIENCE.toMillis());
    options.getRaft().setFsync(false);
    options.getPlacement().setTickMs(100);
    return options;
  }

  private static Future<String> ask(String partition) {
    return borough.request(partition, Payload.of("?")).map(Payload::body);
  }

  @ParameterizedTest
  @EnumSource(names = {"EVENT_LOOP", "WORKER", "VIRTUAL_THREAD"})
  void everyInstanceServesInItsThreadingModelUntilItIsUndeployed(ThreadingModel model, Vertx vertx) {
    String id = await(vertx.deployVerticle(() -> new Named(model + "/*"),
        new DeploymentOptions().setInstances(3).setThreadingModel(model)));
    Set<String> answers = new HashSet<>();
    for (int i = 0; i < 12; i++) {
      answers.add(await(ask(model + "/a")));
    }
    assertThat(answers).hasSize(3).allMatch(each -> each.startsWith(model.name()));
    assertThat(INTERCEPTED).contains(model + "/a");
    await(vertx.undeploy(id));
    assertThat(failureCode(ask(model + "/a"))).isEqualTo(ErrorCode.NO_HANDLER);
  }

  @ParameterizedTest
  @EnumSource(names = {"EVENT_LOOP", "WORKER", "VIRTUAL_THREAD"})
  void aFunctionAnswersBatchesInItsHandlersThreadingModelAndOneAtATime(ThreadingModel model, Vertx vertx) {
    List<Long> stored = new CopyOnWriteArrayList<>();
    Set<ThreadingModel> models = ConcurrentHashMap.newKeySet();
    await(vertx.deployVerticle(() -> new RequestVerticle("log-" + model + "/*") {
      @Override
      protected Future<Payload> handle(Request request) {
        return request.answerBatches(Long.class, Long.class, items -> {
          models.add(Vertx.currentContext().threadingModel());
          Future<Long> written = request.partition().as(Codec.int64(), Codec.int64()).putAll(items, item -> item);
          if (model == ThreadingModel.VIRTUAL_THREAD) {
            written.await();
          }
          return written.map(revision -> stored.addAll(items)).map(items);
        });
      }
    }, new DeploymentOptions().setInstances(2).setThreadingModel(model)));
    List<Long> items = LongStream.range(0, 3_000).boxed().toList();
    Exchange<Long, Long> log = borough.exchange("log-" + model + "/a", Long.class, Long.class);
    Future<List<Long>> answers = log.collect(Collectors.toList());
    await(log.writeAll(new ListStream<>(items, null)));
    assertThat(await(answers)).isEqualTo(items).isEqualTo(stored);
    assertThat(models).containsExactly(model);
  }

  @Test
  void theConfigurationGivesOrReplacesThePattern(Vertx vertx) {
    await(vertx.deployVerticle(Named.class.getName(), withPattern("given/*")));
    await(vertx.deployVerticle(new Named("replaced/*"), withPattern("replacing/*")));
    await(Future.all(ask("given/a"), ask("replacing/a")));
    assertThat(failureCode(ask("replaced/a"))).isEqualTo(ErrorCode.NO_HANDLER);
    assertThat(failure(vertx.deployVerticle(new Named(), withPattern(7)))).hasMessageContaining("boroughPattern");
  }

  private static <T> DeploymentOptions withPattern(T pattern) {
    return new DeploymentOptions().setConfig(JsonObject.of("boroughPattern", pattern));
  }

  @Test
  void aHandlerGetsNoRequestBeforeItsOwnStartHasEndedAndAFailedStartFreesItsPattern(Vertx vertx) {
    Promise<Void> starting = Promise.promise();
    Promise<Void> started = Promise.promise();
    Future<String> deployed = vertx.deployVerticle(new Named("slow/*") {
      @Override
      public Future<?> start() {
        starting.complete();
        return started.future();
      }
    });
    await(starting.future());
    failure(borough.request("slow/a", Payload.of("?"), new RequestOptions().setTimeoutMs(300)));
    assertThat(INTERCEPTED).doesNotContain("slow/a");
    started.fail("no database");
    assertThatThrownBy(() -> await(deployed)).hasStackTraceContaining("no database");
    await(vertx.deployVerticle(new Named("slow/*")).compose(id -> ask("slow/a")));
  }

  @Test
  void aHandlerThatCallsNoMethodOfItsBaseServes(Vertx vertx) {
    String id = await(vertx.deployVerticle(new Named("own/*") {
      @Override
      public void init(Vertx owner, Context own) {
        context = own;
      }

      @Override
      public Future<?> start() {
        return Future.succeededFuture();
      }
    }, new DeploymentOptions().setThreadingModel(ThreadingModel.WORKER)));
    assertThat(await(ask("own/a"))).startsWith("WORKER");
    await(vertx.undeploy(id));
    assertThat(failureCode(ask("own/a"))).isEqualTo(ErrorCode.NO_HANDLER);
  }

  @Test
  void anOpenRequestEndsBeforeTheHandlerStops(Vertx vertx) {
    List<String> events = new CopyOnWriteArrayList<>();
    Promise<Void> undeployed = Promise.promise();
    await(vertx.deployVerticle(new Named("open/*") {
      @Override
      protected Future<Payload> handle(Request request) {
        vertx.undeploy(deploymentID()).onComplete(undeployed);
        return vertx.timer(100).map(passed -> { // the end of the deployment would cancel the timer
          events.add("answer");
          return Payload.of("late");
        });
      }

      @Override
      public Future<?> stop() {
        events.add("stop");
        return Future.succeededFuture();
      }
    }));
    assertThat(await(ask("open/a"))).isEqualTo("late");
    await(undeployed.future());
    assertThat(events).containsExactly("answer", "stop");
  }

  /** Answers with a future that it is given. */
  private static final class Given extends RequestVerticle {
    private final Promise<Void> called = Promise.promise();
    private final Future<Payload> reply;

    Given(String pattern, Future<Payload> reply) {
      super(pattern);
      this.reply = reply;
    }

    @Override
    protected Future<Payload> handle(Request request) {
      called.complete();
      return reply;
    }
  }

  @Test
  void aRequestWaitsForTheSuccessorOfAHandlerThatIsBeingUndeployed(Vertx vertx) {
    assertThat(failureCode(ask("next/a"))).isEqualTo(ErrorCode.NO_HANDLER); // so the wait of a node's start is over
    Promise<Payload> late = Promise.promise();
    Given former = new Given("next/*", late.future());
    String id = await(vertx.deployVerticle(former));
    // On a context, the undeployment has begun when the call returns.
    Future<Future<Void>> undeploying = former.called.future().map(called -> vertx.undeploy(id));
    Future<String> first = ask("next/a");
    Future<Void> undeployed = await(undeploying);
    Future<String> second = ask("next/a");
    await(ask("taken/a")); // which the dispatcher takes after it
    await(vertx.deployVerticle(new Given("next/*", Future.succeededFuture(Payload.of("new")))));
    assertThat(await(second)).isEqualTo("new");
    late.complete(Payload.of("old"));
    await(undeployed);
    assertThat(await(first)).isEqualTo("old");
  }

  @Test
  void aReplysStreamMayEndBeforeItsHandlerIsUndeployedAndFailsOtherwise(Vertx vertx) {
    Channel<String> brief = Channel.create();
    Channel<String> endless = Channel.create();
    String id = await(vertx.deployVerticle(new Named("streams/*") {
      @Override
      protected Future<Payload> handle(Request request) {
        return Future.succeededFuture(Payload.of(null).items("brief", String.class, brief.reader())
            .items("endless", String.class, endless.reader()));
      }
    }, new DeploymentOptions().setThreadingModel(ThreadingModel.WORKER).setWorkerPoolName("streams")));
    Payload reply = await(borough.request("streams/a", Payload.of("?")));
    Future<List<String>> ended = reply.items("brief", String.class).collect(Collectors.toList());
    Future<List<String>> cutOff = reply.items("endless", String.class).collect(Collectors.toList());
    Future<Void> undeployed = vertx.undeploy(id);
    vertx.setTimer(100, passed -> brief.end("last"));
    assertThat(await(ended)).containsExactly("last");
    assertThat(failureCode(cutOff)).isEqualTo(ErrorCode.STREAM_RESET);
    await(undeployed);
  }

  @Test
  void deploymentsOfOneClassShareAPatternThatOtherCodeCannotHave(Vertx vertx) {
    String first = await(vertx.deployVerticle(new Named("twice/*")));
    Named second = new Named("twice/*");
    await(vertx.deployVerticle(second));
    for (Named refused : List.of(new Named("twice/*") {}, new Named("taken/*"), new Named("a*b"))) {
      assertThat(failureCode(vertx.deployVerticle(refused))).isEqualTo(ErrorCode.INVALID_ARGUMENT);
    }
    assertThat(failureCode(borough.deploy("twice/*", Named::new, new DeploymentOptions())))
        .isEqualTo(ErrorCode.INVALID_ARGUMENT);
    await(vertx.undeploy(first));
    assertThat(await(ask("twice/a"))).endsWith(second.toString());
    await(ask("taken/a"));
  }

  @Test
  void theNodeDeploysAHandlerForItsOwnPatternUnlessItIsGivenAnother(Vertx vertx) {
    String id = await(borough.deploy(() -> new Named("kept/*"), new DeploymentOptions().setInstances(2)));
    await(borough.deploy("passed/*", () -> new Named("unused/*"), new DeploymentOptions()));
    await(Future.all(ask("kept/a"), ask("passed/a")));
    assertThat(failureCode(ask("unused/a"))).isEqualTo(ErrorCode.NO_HANDLER);
    await(vertx.undeploy(id));
    assertThat(failureCode(ask("kept/a"))).isEqualTo(ErrorCode.NO_HANDLER);
  }

  @Test
  void aHandlerWithoutAPatternIsRefusedUnlessTheNodeDeploysIt(Vertx vertx) {
    await(borough.deploy("quiet/*", Named::new, new DeploymentOptions()));

    assertThat(failureCode(vertx.deployVerticle(new Named()))).isEqualTo(ErrorCode.INVALID_ARGUMENT);
  }
}
