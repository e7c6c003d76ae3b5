package io.borough.impl.transport.peer;

import static io.borough.testing.Futures.await;
import static io.borough.testing.Futures.failureCode;
import static io.borough.testing.Ids.busId;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.borough.error.ErrorCode;
import io.borough.impl.async.Ticker;
import io.borough.impl.memory.ByteBudget;
import io.borough.impl.memory.MemoryPlan;
import io.borough.impl.message.Ack;
import io.borough.impl.message.RingMessages.BootstrapRequest;
import io.borough.impl.message.Service;
import io.borough.impl.transport.Inbound;
import io.borough.impl.transport.MessageDispatcher;
import io.borough.impl.wire.WireMessage;
import io.borough.testing.UnitTest;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.internal.VertxInternal;
import io.vertx.junit5.VertxExtension;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@UnitTest
@ExtendWith(VertxExtension.class)
class ServiceInboxTest {
  private final PendingCalls pending = new PendingCalls(10_000, new ByteBudget(1 << 30).account(1), Ticker.SYSTEM);
  private Vertx vertx;
  private Context context;
  private ServiceInbox inbox;

  @BeforeEach
  void makeInbox(Vertx vertx) {
    this.vertx = vertx;
    context = ((VertxInternal) vertx).createEventLoopContext();
    inbox = new ServiceInbox(vertx, "part", MemoryPlan.ofJvm());
  }

  private void open(Handler<List<Inbound<?>>> handler) {
    await(Future.<Void>future(promise -> context.runOnContext(go -> inbox.open(handler).onComplete(promise))));
  }

  private Future<WireMessage> add() {
    Promise<WireMessage> promise = Promise.promise();
    BootstrapRequest message = new BootstrapRequest();
    inbox.add(pending.add(busId("here"), Long.MAX_VALUE, promise, message).carry(message));
    inbox.announce();
    return promise.future();
  }

  /** Vert.x drops what comes for a consumer that is gone: its askers must not wait for it. */
  @Test
  void whatWaitsWhenThePartEndsIsRefused() {
    open(batch -> batch.forEach(inbound -> inbound.reply(new Ack())));
    CountDownLatch busy = new CountDownLatch(1);
    context.runOnContext(block -> {
      try {
        busy.await();
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    });
    Future<WireMessage> waiting = add();
    Future<Void> closed = inbox.close();
    busy.countDown();
    await(closed);
    assertThat(failureCode(waiting)).isEqualTo(ErrorCode.UNAVAILABLE);
    assertThat(failureCode(add())).isEqualTo(ErrorCode.UNAVAILABLE);
    open(batch -> batch.forEach(inbound -> inbound.reply(new Ack())));
    assertThat(await(add())).isEqualTo(new Ack());
  }

  /** One message that cannot be handled leaves nobody waiting, nor the part deaf. */
  @Test
  void aBatchThatTheHandlerFailsOnIsAnswered() {
    open(batch -> {
      throw new IllegalStateException("cannot");
    });
    vertx.exceptionHandler(reported -> { });
    assertThat(failureCode(add())).isEqualTo(ErrorCode.INTERNAL);
    assertThat(failureCode(add())).isEqualTo(ErrorCode.INTERNAL);
  }

  /** A batch has the messages of many senders: one that no handler was ready for must not fail the others' writes. */
  @Test
  void aMessageThatItsHandlerFailsOnHarmsNoOther() {
    List<Throwable> reported = new CopyOnWriteArrayList<>();
    vertx.exceptionHandler(reported::add);
    AtomicInteger count = new AtomicInteger();
    open(new MessageDispatcher(Service.RING).on(BootstrapRequest.class, inbound -> {
      if (count.incrementAndGet() == 2) {
        throw new IllegalStateException("cannot");
      }
      context.runOnContext(later -> inbound.reply(new Ack()));
    })::dispatch);
    List<Future<WireMessage>> asked = new ArrayList<>();
    context.runOnContext(oneBatch -> {
      for (int i = 0; i < 3; i++) {
        asked.add(add());
      }
    });
    await().until(() -> count.get() == 3);
    assertThat(await(asked.get(0))).isEqualTo(new Ack());
    assertThat(failureCode(asked.get(1))).isEqualTo(ErrorCode.INTERNAL);
    assertThat(await(asked.get(2))).isEqualTo(new Ack());
    assertThat(reported).hasSize(1);
  }

  /** A part that has much to do lets others on its thread have their turn. */
  @Test
  void batchesAreBounded() {
    List<Integer> sizes = new ArrayList<>();
    open(batch -> {
      sizes.add(batch.size());
      batch.forEach(inbound -> inbound.reply(new Ack()));
    });
    List<Future<WireMessage>> asked = new ArrayList<>();
    Promise<Void> added = Promise.promise();
    context.runOnContext(go -> {
      for (int i = 0; i < 5_000; i++) {
        asked.add(add());
      }
      added.complete();
    });
    await(added.future().compose(done -> Future.all(asked)));
    assertThat(sizes).containsExactly(1_024, 1_024, 1_024, 1_024, 904);
  }
}
