package io.borough.verticles.cluster;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.ChangeOptions;
import io.borough.ChangeStream;
import io.borough.Deactivation;
import io.borough.Partition;
import io.borough.PartitionActor;
import io.borough.Payload;
import io.borough.ReadTurn;
import io.borough.Request;
import io.borough.RequestVerticle;
import io.borough.ScanOptions;
import io.borough.TaskResult;
import io.borough.Timer;
import io.borough.Turn;
import io.borough.impl.async.Contexts;
import io.borough.options.ActorOptions;
import io.borough.options.RequestOptions;
import io.borough.options.TaskOptions;
import io.borough.testing.BufferSink;
import io.borough.testing.Futures;
import io.borough.testing.ListStream;
import io.borough.testing.NodeTest;
import io.borough.verticles.kit.LocalCluster;
import io.vertx.core.Context;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.ThreadingModel;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.spi.context.storage.ContextLocal;
import io.vertx.core.streams.ReadStream;
import java.lang.ref.WeakReference;
import java.nio.file.Path;
import java.time.Duration;
import java.util.AbstractList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** What a call puts into a {@link ContextLocal} stays with that call, on both of its sides. */
@NodeTest
class CallContextsTest {
  /** Only a Vert.x that is created later knows a local, so the class cannot use the shared node. */
  private static final ContextLocal<Object> USER = ContextLocal.registerLocal(Object.class);
  private static final Buffer KEY = Buffer.buffer("key");
  private static final List<String> NAMES = List.of("ann", "bob");
  private static final RequestOptions READ = new RequestOptions().setRead(true).setTimeoutMs(30_000);

  private static Vertx vertx;
  private static LocalCluster cluster;
  private static Borough node;
  private static Borough client;

  private final List<String> wrong = new CopyOnWriteArrayList<>();
  private final Set<String> passed = ConcurrentHashMap.newKeySet();

  @BeforeAll
  static void start(@TempDir Path folder) {
    vertx = Vertx.vertx();
    cluster = new LocalCluster(folder).withShards(1).withoutFailOver().withRequestTimeoutMs(30_000);
    node = cluster.add(vertx, cluster.options(0));
    client = cluster.client();
    await(client.start());
  }

  @AfterAll
  static void stop() {
    await(client.stop());
    cluster.close();
    await(vertx.close());
  }

  @AfterEach
  void noCallHasSeenTheLocalOfAnother() {
    assertThat(wrong).isEmpty();
  }

  static Stream<Named<ActorOptions>> threadingModels() {
    return Stream.of(on("loop", ThreadingModel.EVENT_LOOP, false), on("worker", ThreadingModel.WORKER, false),
        on("virtual", ThreadingModel.VIRTUAL_THREAD, false), on("strands", ThreadingModel.VIRTUAL_THREAD, true));
  }

  private static Named<ActorOptions> on(String name, ThreadingModel model, boolean strands) {
    return Named.of(name,
        new ActorOptions(new DeploymentOptions().setThreadingModel(model)).setConcurrentWhenBlocked(strands));
  }

  private void expect(String place, Object user) {
    Object found = USER.get(Vertx.currentContext());
    if (!Objects.equals(found, user)) {
      wrong.add(place + ": " + found + " instead of " + user);
    }
    passed.add(place);
  }

  /** Expects a context without a user, and sets one. */
  private void enter(String place, Object user) {
    expect(place, null);
    USER.put(Vertx.currentContext(), user);
  }

  private <T> Future<T> expectAfter(String place, Object user, Future<T> wait) {
    return wait.andThen(done -> expect(place, user));
  }

  private Future<Void> drain(String place, Object user, ReadStream<?> stream) {
    Promise<Void> ended = Promise.promise();
    stream.exceptionHandler(ended::tryFail).endHandler(ended::tryComplete).handler(item -> expect(place, user))
        .resume();
    return expectAfter(place, user, ended.future());
  }

  private static Payload withStream(String body) {
    return Payload.of(body).stream("body", ListStream.ofNumbers(3, "", null));
  }

  /** Returns a reply whose stream expects a user whenever it is read. */
  private Payload replyOf(Object user) {
    return Payload.of(null).stream("body", new ListStream<>(new AbstractList<Buffer>() {
      @Override
      public Buffer get(int index) {
        expect("the reply's stream", user);
        return KEY;
      }

      @Override
      public int size() {
        return 2;
      }
    }, null));
  }

  /** Runs code for both names at once, on two duplicates of one context. */
  private void asBoth(String place, Function<String, Future<?>> code) {
    Context shared = vertx.getOrCreateContext();
    await(Future.all(NAMES.stream().map(name -> Future.future(done -> Contexts.duplicate(shared).runOnContext(now -> {
      USER.put(Vertx.currentContext(), name);
      expectAfter(place, name, code.apply(name)).onComplete(done);
    }))).toList()));
  }

  private Future<Void> streamTo(String partition, String name, RequestOptions options) {
    return client.request(partition, withStream(name), options)
        .compose(reply -> drain("the caller's stream", name, reply.stream("body")));
  }

  @ParameterizedTest
  @MethodSource("threadingModels")
  void eachRequestOfAHandlerHasItsOwnLocals(ActorOptions options) {
    String id = await(node.deploy("handler", () -> new RequestVerticle() {
      private final CompletableFuture<Void> both = new CompletableFuture<>();
      private int begun;

      @Override
      protected Future<Payload> handle(Request request) {
        String user = request.payload().body();
        enter("a request", user);
        if (++begun == NAMES.size()) {
          both.complete(null);
        }
        return expectAfter("a wait", user, Future.fromCompletionStage(both, Vertx.currentContext()))
            .compose(met -> expectAfter("a put", user, request.partition().put(KEY, KEY)))
            .compose(put -> drain("the request's stream", user, request.payload().stream("body")))
            .map(read -> replyOf(user));
      }
    }, new DeploymentOptions(options)));
    asBoth("a reply", name -> streamTo("handler", name, new RequestOptions().setTimeoutMs(30_000)));
    await(vertx.undeploy(id));
  }

  @ParameterizedTest
  @MethodSource("threadingModels")
  void requestsShareWhatTheirVerticleHasSetAndItsOrderOfBlockingCalls(ActorOptions options) {
    List<Integer> order = new CopyOnWriteArrayList<>();
    String id = await(node.deploy("ordered", () -> new RequestVerticle() {
      @Override
      public Future<?> start() {
        USER.put(context, "the verticle's");
        context.put("count", 0);
        return Future.succeededFuture();
      }

      @Override
      protected Future<Payload> handle(Request request) {
        expect("a request", "the verticle's");
        int count = Vertx.currentContext().get("count");
        Vertx.currentContext().put("count", count + 1);
        return vertx.executeBlocking(() -> {
          Thread.sleep(count % 2 == 0 ? 5 : 0); // an unordered call would be overtaken
          return Payload.of(String.valueOf(order.add(count)));
        });
      }
    }, new DeploymentOptions(options)));
    await(Future.all(Stream.generate(() -> node.request("ordered", Payload.of(null))).limit(6).toList()));
    await(vertx.undeploy(id));
    assertThat(order).containsExactly(0, 1, 2, 3, 4, 5);
  }

  /** Sets a user in each of its methods, and expects that user after each kind of wait. */
  private final class Checking extends PartitionActor {
    private final String inherited;

    Checking(boolean declaresState) {
      inherited = declaresState ? null : "activation";
      if (declaresState) {
        declareValue("value", String.class, "");
      }
    }

    private Future<Void> check(String place, String user, ReadTurn state) {
      expect(place, place.equals("activate") ? null : inherited);
      USER.put(Vertx.currentContext(), user);
      return expectAfter(place + "'s get", user, state.get(KEY))
          .compose(read -> drain(place + "'s scan", user, state.scan(new ScanOptions())))
          .compose(scanned -> expectAfter(place + "'s put", user, state.otherPartition("other").put(KEY, KEY)))
          .mapEmpty();
    }

    private Future<Payload> answer(String place, ReadTurn call) {
      String user = call.payload().body();
      return check(place, user, call)
          .compose(checked -> drain(place + "'s stream", user, call.payload().stream("body")))
          .map(read -> replyOf(user));
    }

    @Override
    public Future<Void> activate(ReadTurn state) {
      return check("activate", "activation", state);
    }

    @Override
    public Future<Payload> turn(Turn turn) {
      String user = turn.payload().body();
      turn.put(KEY, KEY).onCommit(revision -> expect("onCommit", user));
      if (turn.payload().streamNames().isEmpty()) {
        return check(user, user, turn).mapEmpty();
      }
      turn.setTimer(user, Duration.ZERO, Payload.of(null)).startTask(user, turn.partition(), Payload.of(null))
          .send(turn.partition(), Payload.of("message of " + user));
      return answer("turn", turn);
    }

    @Override
    public Future<Payload> read(ReadTurn read) {
      return answer("read", read);
    }

    @Override
    public Future<Void> timer(Turn turn, Timer timer) {
      return check("timer of " + timer.id(), timer.id(), turn);
    }

    @Override
    public Future<Void> taskEnded(Turn turn, TaskResult result) {
      return check("result of " + result.key(), result.key(), turn);
    }

    @Override
    public void deactivate(Deactivation why) {
      expect("deactivate", inherited);
      USER.put(Vertx.currentContext(), "deactivation");
    }
  }

  @ParameterizedTest
  @MethodSource("threadingModels")
  void eachCallOfAnActorAndEachTaskHasItsOwnLocals(ActorOptions options) {
    for (boolean declaresState : List.of(false, true)) {
      String partition = "actor-" + options.getThreadingModel().ordinal() + options.isConcurrentWhenBlocked()
          + declaresState;
      passed.clear();
      node.task(partition, new TaskOptions(), task -> {
        enter("a task", task.key());
        return expectAfter("a task's get", task.key(), node.partition("other").get(KEY)).map(Payload.of(null));
      });
      String id = await(node.deployActor(partition, () -> new Checking(declaresState), options));
      asBoth("a turn's reply", name -> streamTo(partition, name, new RequestOptions(READ).setRead(false)));
      Awaitility.await().atMost(Futures.PATIENCE).untilAsserted(() -> NAMES.forEach(name -> assertThat(passed)
          .contains("timer of " + name + "'s put", "message of " + name + "'s put", "result of " + name + "'s put")));
      await(node.request(partition, Payload.of("the last turn")));
      asBoth("a read's reply", name -> streamTo(partition, name, READ));
      await(vertx.undeploy(id));
      assertThat(passed).contains("onCommit", "deactivate", "the reply's stream");
    }
  }

  @Test
  void anActiveActorKeepsOnlyTheLocalsOfItsActivationAlive() {
    Map<String, WeakReference<Object>> locals = new ConcurrentHashMap<>();
    await(node.deployActor("forgetful", () -> new PartitionActor() {
      private <T> Future<T> set(String place, ReadTurn state) {
        Object local = new Object();
        locals.put(place, new WeakReference<>(local));
        USER.put(Vertx.currentContext(), local);
        return state.get(KEY).compose(read -> state.otherPartition("other").put(KEY, KEY)).mapEmpty();
      }

      @Override
      public Future<Void> activate(ReadTurn state) {
        return set("activate", state);
      }

      @Override
      public Future<Payload> turn(Turn turn) {
        return set("turn", turn.put(KEY, KEY));
      }

      @Override
      public Future<Payload> read(ReadTurn read) {
        return set("read", read);
      }
    }, new ActorOptions().setIdleMs(600_000)));
    await(node.request("forgetful", Payload.of(null)));
    await(node.request("forgetful", Payload.of(null), READ));
    Awaitility.await().atMost(Futures.PATIENCE).pollInterval(Duration.ofMillis(500)).untilAsserted(() -> {
      System.gc();
      assertThat(locals.keySet()).hasSize(3).filteredOn(place -> locals.get(place).get() != null)
          .containsExactly("activate");
    });
  }

  /** A service whose calls block their callers. */
  public interface Greeter {
    String greet();
  }

  @Test
  void anOutgoingInterceptorHasTheLocalsOfAWorkerThatWaits() {
    node.interceptOutgoing((call, next) -> {
      if (call.partition().startsWith("greeter/")) {
        expect("an interceptor", call.partition().substring("greeter/".length()));
        return Future.failedFuture("not sent");
      }
      return next.proceed();
    });
    asBoth("a blocking call",
        name -> vertx.executeBlocking(() -> node.service(Greeter.class, "greeter/" + name).greet()).otherwiseEmpty());
    assertThat(passed).contains("an interceptor");
  }

  @Test
  void futuresAndStreamsComeBackOnTheContextsOfTheirCallers() {
    node.turns("echo", turn -> Future.succeededFuture(Payload.of(null)));
    node.view("all", 1, "data", (partition, entry) -> List.of());
    for (Borough borough : List.of(node, client)) {
      Partition data = borough.partition("data");
      Map<String, Function<String, Future<?>>> calls = new LinkedHashMap<>();
      calls.put("start", name -> borough.start().otherwiseEmpty());
      calls.put("put", name -> data.put(KEY, KEY));
      calls.put("a refused put", name -> data.compareAndPut(KEY, KEY, Long.MAX_VALUE).otherwiseEmpty());
      calls.put("get", name -> data.get(KEY));
      calls.put("list", name -> data.list(new ScanOptions()));
      calls.put("scan", name -> drain("scan", name, data.scan(new ScanOptions())));
      calls.put("transact", name -> data.transact(work -> expectAfter("a transaction", name, work.get(KEY))));
      calls.put("putBlob", name -> data.putBlob(Buffer.buffer(name), replyOf(name).stream("body")));
      calls.put("getBlob", name -> data.getBlob(Buffer.buffer(name)).compose(blob -> drain("a blob", name, blob)));
      calls.put("export", name -> data.exportTo(new BufferSink()));
      calls.put("changes", name -> {
        ChangeStream changes = data.changes(new ChangeOptions().setSnapshot(true));
        return expectAfter("a change", name, Future.future(first -> changes.handler(first::tryComplete)))
            .compose(first -> changes.close());
      });
      calls.put("timers", name -> data.timers(null, 1));
      calls.put("info", name -> data.info());
      calls.put("request", name -> borough.request("echo", Payload.of(null)));
      calls.put("partitions", name -> drain("partitions", name, borough.partitions("")));
      calls.put("outboxes", name -> borough.outboxes("", null, 1));
      calls.put("awaitCurrent", name -> borough.view("all").awaitCurrent(Futures.PATIENCE));
      calls.put("a view's list", name -> borough.view("all").list(new ScanOptions()));
      calls.put("a view's info", name -> borough.view("all").info());
      calls.put("views", name -> borough.views());
      calls.put("ring", name -> borough.ring());
      calls.put("readiness", name -> borough.readiness());
      calls.put("taskLimits", name -> borough.admin().taskLimits());
      calls.put("erasures", name -> borough.admin().erasures());
      calls.forEach(this::asBoth);
    }
    asBoth("a deployment", name -> node.deployActor("of-" + name, () -> new Checking(false), new ActorOptions()));
    Borough late = cluster.client();
    asBoth("a shared start", name -> late.start().otherwiseEmpty());
    asBoth("a first put", name -> late.partition("data").put(KEY, KEY));
    asBoth("a shared stop", name -> late.stop());
  }
}
