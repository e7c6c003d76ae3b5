package io.borough.impl.client;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Partition;
import io.borough.Payload;
import io.borough.impl.message.HandlerMessages.HandlerReply;
import io.borough.impl.message.HandlerMessages.HandlerRequest;
import io.borough.impl.message.RaftMessages.WriteReply;
import io.borough.impl.message.Service;
import io.borough.options.BoroughOptions;
import io.borough.options.RequestOptions;
import io.borough.testing.UnitTest;
import io.vertx.core.Context;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.ThreadingModel;
import io.vertx.core.VerticleBase;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.junit5.VertxExtension;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Where futures complete for callers of every kind. */
@UnitTest
@ExtendWith(VertxExtension.class)
class CallerContextsTest {
  private static final Buffer KEY = Buffer.buffer("key");

  private AloneNode node;
  private Partition partition;

  @BeforeEach
  void start() {
    node = new AloneNode(new BoroughOptions());
    node.serve(Service.RAFT, inbound -> inbound.reply(new WriteReply(1)));
    node.serve(Service.HANDLER, inbound ->
        inbound.reply(new HandlerReply(((HandlerRequest) inbound.message()).payload())));
    partition = node.client.partition("orders");
  }

  @AfterEach
  void stop() {
    node.close();
  }

  private List<Supplier<Future<?>>> calls() {
    return List.of(() -> partition.put(KEY, KEY),
        () -> partition.put(Buffer.buffer(new byte[100_000]), KEY), // refused at the caller
        () -> node.client.request("orders", Payload.of("x"), new RequestOptions()),
        () -> node.client.cluster().ring());
  }

  private static Future<Context> contextOfCompletion(Context caller, Supplier<Future<?>> call) {
    Promise<Context> completedOn = Promise.promise();
    caller.runOnContext(now -> call.get().onComplete(done -> completedOn.complete(Vertx.currentContext())));
    return completedOn.future();
  }

  /** The caller's state belongs to its context: touched by a thread of the node, it is broken. */
  @Test
  void futuresCompleteOnTheCallersContextWhicheverVertxItIsOf(Vertx other) {
    for (Vertx vertx : List.of(node.vertx, other)) {
      Context caller = vertx.getOrCreateContext();
      for (Supplier<Future<?>> call : calls()) {
        assertThat(await(contextOfCompletion(caller, call))).isSameAs(caller);
      }
    }
  }

  @Test
  void aThreadWithoutAContextGetsOneOfTheNode() {
    Promise<Context> completedOn = Promise.promise();
    partition.put(KEY, KEY).onComplete(done -> completedOn.complete(Vertx.currentContext()));
    assertThat(await(completedOn.future()).owner()).isSameAs(node.vertx);
  }

  @Test
  void virtualThreadsAwaitFutures(Vertx other) throws Exception {
    ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    try {
      assertThat(threads.submit(() -> partition.put(KEY, KEY).await()).get(30, TimeUnit.SECONDS)).isEqualTo(1);
    } finally {
      threads.shutdown();
    }
    for (Vertx vertx : List.of(node.vertx, other)) {
      await(vertx.deployVerticle(new VerticleBase() {
        @Override
        public Future<?> start() {
          assertThat(partition.put(KEY, KEY).await()).isEqualTo(1);
          assertThat(Vertx.currentContext()).isSameAs(context);
          return Future.succeededFuture();
        }
      }, new DeploymentOptions().setThreadingModel(ThreadingModel.VIRTUAL_THREAD)));
    }
  }
}
