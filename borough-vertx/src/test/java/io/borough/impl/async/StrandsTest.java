package io.borough.impl.async;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.borough.testing.UnitTest;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.junit5.VertxExtension;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** The strands run on platform threads here. */
@UnitTest
@ExtendWith(VertxExtension.class)
class StrandsTest {
  private final Semaphore gate = new Semaphore(0);
  private final Queue<String> events = new ConcurrentLinkedQueue<>();
  private Context verticle;
  private Context main;

  @BeforeEach
  void open(Vertx vertx) {
    verticle = Contexts.create(vertx);
    main = open(60_000);
  }

  private Context open(long maxBlockedMs) {
    return Strands.create(verticle, Environment.SYSTEM, maxBlockedMs);
  }

  private static <T> Future<T> on(Context strand, Callable<T> task) {
    Promise<T> ended = Promise.promise();
    strand.runOnContext(now -> {
      try {
        ended.complete(task.call());
      } catch (Exception e) {
        ended.fail(e);
      }
    });
    return ended.future();
  }

  private boolean block() throws InterruptedException {
    gate.acquire();
    return events.add("unblocked");
  }

  /** Actors of one instance may share unsynchronized state, and a call costs no change of threads. */
  @Test
  void tasksThatDoNotBlockRunInTheirOrderEachOnAThreadOfItsOwn() {
    List<Context> strands = IntStream.range(0, 10).mapToObj(each -> Strands.beside(main)).toList();
    List<Future<Thread>> ran = await(on(main, () -> strands.stream().map(strand -> on(strand, () -> {
      events.add("strand " + strands.indexOf(strand));
      return Thread.currentThread();
    })).toList()));

    assertThat(await(Future.all(ran)).<Thread>list()).doesNotHaveDuplicates();
    assertThat(events).containsExactlyElementsOf(IntStream.range(0, 10).mapToObj(each -> "strand " + each).toList());
  }

  @Test
  void aBlockedTaskHoldsUpOnlyItsOwnStrand() {
    Context strand = Strands.beside(main);
    on(strand, this::block);
    on(strand, () -> events.add("second"));
    Future<?> third = on(strand, () -> events.add("third"));

    await(on(Strands.beside(main), () -> events.add("other")));
    gate.release();
    await(third);

    assertThat(events).containsExactly("other", "unblocked", "second", "third");
  }

  @Test
  void aTaskThatHasBlockedWaitsForTheMainStrand() {
    Context strand = Strands.beside(main);
    Promise<Thread> woken = Promise.promise();
    Future<?> called = on(strand, () -> {
      gate.acquire();
      woken.complete(Thread.currentThread());
      return Strands.callOnMain(strand, () -> events.add("called on main: " + Contexts.inThread(main)));
    });

    on(main, () -> {
      gate.release();
      while (!called.isComplete()
          && (!woken.future().isComplete() || woken.future().result().getState() != Thread.State.WAITING)) {
        Thread.yield();
      }
      return events.add("main's own task");
    });
    await(called);

    assertThat(events).containsExactly("main's own task", "called on main: true");
  }

  @Test
  void anAwaitFreesItsStrandAndContinuesOnItAlsoAfterATimeout() {
    Context strand = Strands.beside(main);
    Promise<String> later = Contexts.promise(strand);
    Future<String> awaited = on(strand, () -> later.future().await());
    on(strand, () -> later.tryComplete("result"));

    assertThat(await(awaited)).isEqualTo("result");
    assertThat(await(on(strand, () -> {
      Throwable first = catchThrowable(() -> Promise.promise().future().await(1, TimeUnit.MILLISECONDS));
      verticle.owner().timer(1).await();
      return first;
    }))).isInstanceOf(TimeoutException.class);
  }

  @Test
  void aTaskThatBlocksTooLongIsInterrupted() {
    assertThat(await(on(Strands.beside(open(1)), () -> catchThrowable(this::block))))
        .isInstanceOf(InterruptedException.class);
  }

  @Test
  void closingEndsAnAwait() {
    Future<Throwable> ended = on(Strands.beside(main), () -> catchThrowable(Promise.promise().future()::await));

    await(Strands.close(main));

    assertThat(await(ended)).isInstanceOf(InterruptedException.class);
  }

  @Test
  void strandsShareTheDataOfTheirVerticleAndItsOrderOfBlockingCode() {
    Context first = Strands.beside(main);
    Context second = Strands.beside(main);
    first.put("client", "shared");

    assertThat(second.<String>get("client")).isEqualTo("shared");
    assertThat(second).extracting("executeBlockingTasks").isSameAs(
        assertThat(verticle).extracting("executeBlockingTasks").actual());
  }
}
