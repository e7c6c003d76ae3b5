package io.borough.impl.flow;

import static io.borough.testing.Futures.await;
import static io.borough.testing.Futures.failureCode;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.borough.Channel;
import io.borough.ItemStream;
import io.borough.error.ErrorCode;
import io.borough.testing.Futures;
import io.borough.testing.UnitTest;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.ThreadingModel;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.junit5.VertxExtension;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** An iterator runs on one thread of its own, keeps to its reader, and is closed however its stream ends. */
@UnitTest
@ExtendWith(VertxExtension.class)
class IteratedStreamTest {
  /** Counts from 0, and after some items waits until it is interrupted. */
  private static final class Cursor implements Iterator<Integer>, AutoCloseable {
    private final int count;
    private final AtomicInteger made = new AtomicInteger();
    private final Set<Thread> threads = ConcurrentHashMap.newKeySet();
    private final Promise<Void> waits = Promise.promise();
    private final Promise<Boolean> closed = Promise.promise(); // whether its thread was still interrupted

    Cursor(int count) {
      this.count = count;
    }

    @Override
    public boolean hasNext() {
      threads.add(Thread.currentThread());
      if (made.get() == count) {
        waits.complete();
        try {
          new CountDownLatch(1).await();
        } catch (InterruptedException e) {
          Thread.currentThread().interrupt();
          throw new IllegalStateException(e);
        }
      }
      return true;
    }

    @Override
    public Integer next() {
      return made.getAndIncrement();
    }

    @Override
    public void close() {
      threads.add(Thread.currentThread());
      closed.complete(Thread.currentThread().isInterrupted());
    }

    ItemStream<Integer> stream() {
      return ItemStream.of(() -> this);
    }

    void assertClosedByItsOneThread() {
      assertThat(await(closed.future())).isFalse();
      assertThat(threads).singleElement().matches(Thread::isVirtual);
      Awaitility.await().until(() -> threads.stream().noneMatch(Thread::isAlive));
    }
  }

  @Test
  void anIteratorThatBlocksHoldsBackNoItemAndIsInterruptedWhenItsReaderLeaves(Vertx vertx) {
    Cursor cursor = new Cursor(5);
    List<Integer> read = new CopyOnWriteArrayList<>();
    Promise<ItemStream<Integer>> opened = Promise.promise();
    vertx.runOnContext(_ -> opened.complete(ItemStream.of(cursor.stream().handler(read::add))));
    await(cursor.waits.future());
    Awaitility.await().until(() -> read.size() == 5);
    await(await(opened.future()).close());
    cursor.assertClosedByItsOneThread();
  }

  @Test
  void undeployingEndsTheIteratorAndFailsTheWrite(Vertx vertx) {
    Cursor cursor = new Cursor(5);
    Channel<Integer> channel = Channel.create();
    Future<Long> read = channel.reader().collect(Collectors.counting());
    String id = await(vertx.deployVerticle(_ -> {
      channel.writeAll(() -> cursor);
      return cursor.waits.future();
    }));
    await(vertx.undeploy(id));
    cursor.assertClosedByItsOneThread();
    assertThat(failureCode(read)).isEqualTo(ErrorCode.STOPPED);
  }

  @Test
  void aStreamThatNobodyHoldsEndsItsThreadAndClosesItsIterator() {
    Cursor cursor = new Cursor(Integer.MAX_VALUE);
    assertThat(cursor.stream().blockingStream().findFirst()).contains(0);
    Awaitility.await().atMost(Futures.PATIENCE).until(() -> {
      System.gc();
      return cursor.closed.future().isComplete();
    });
    cursor.assertClosedByItsOneThread();
  }

  @Test
  void aStreamThatIsDroppedUnreadClosesItsSource() {
    AtomicBoolean closed = new AtomicBoolean();
    ItemStream.of(Stream.of(1).onClose(() -> closed.set(true)));
    Awaitility.await().atMost(Futures.PATIENCE).until(() -> {
      System.gc();
      return closed.get();
    });
  }

  /** Such a reader is a write queue that each item fills. */
  @Test
  void aReaderThatPausesAtEachItemHasTwoItemsMadeAhead() {
    Cursor cursor = new Cursor(Integer.MAX_VALUE);
    ItemStream<Integer> stream = cursor.stream();
    for (int i = 0; i < 100; i++) {
      Promise<Integer> next = Promise.promise();
      stream.pause().handler(item -> {
        stream.pause();
        next.complete(item);
      }).resume();
      assertThat(await(next.future())).isEqualTo(i);
    }
    await(stream.close());
    cursor.assertClosedByItsOneThread();
    assertThat(cursor.made).hasValueLessThanOrEqualTo(102);
  }

  @Test
  void anEndlessFlatMapIsReadLazilyAndClosed() {
    Promise<Void> inner = Promise.promise();
    Promise<Void> outer = Promise.promise();
    Stream<Integer> endless = Stream.of(0).parallel().onClose(outer::complete)
        .flatMap(first -> Stream.iterate(first, last -> last + 1).onClose(inner::complete));
    try (Stream<Integer> items = ItemStream.of(endless).blockingStream()) {
      assertThat(items.limit(3).toList()).containsExactly(0, 1, 2);
    }
    await(Future.all(inner.future(), outer.future()));
  }

  @Test
  void aSourceIsClosedThoughNothingWasReadAndAFailedCloseFailsTheStream() {
    Promise<Void> closed = Promise.promise();
    AtomicInteger made = new AtomicInteger();
    ItemStream.of(Stream.generate(made::incrementAndGet).onClose(closed::complete)).close();
    await(closed.future());
    assertThat(made).hasValue(0);

    RuntimeException thrown = new IllegalStateException("on purpose");
    assertThatThrownBy(() -> ItemStream.of(Stream.of(1).onClose(() -> {
      throw thrown;
    })).blockingStream().toList()).isSameAs(thrown);
  }

  @Test
  void aNullFailsTheStreamAfterTheItemsBeforeIt() {
    List<Integer> read = new ArrayList<>();
    assertThatThrownBy(() -> ItemStream.of(Stream.of(1, null, 3)).blockingStream().forEach(read::add))
        .hasMessage("a stream has no nulls");
    assertThat(read).containsExactly(1);
  }

  @Test
  void aListMayBeChangedAndABufferFilledAgain() {
    List<Integer> list = new ArrayList<>(List.of(1, 2));
    ItemStream<Integer> stream = ItemStream.of(list);
    list.clear();
    assertThat(stream.blockingStream().toList()).containsExactly(1, 2);

    Buffer reused = Buffer.buffer();
    assertThat(ItemStream.of(IntStream.range(0, 100).mapToObj(i -> reused.setInt(0, i))).blockingStream().toList())
        .map(bytes -> bytes.getInt(0)).isEqualTo(IntStream.range(0, 100).boxed().toList());
  }

  @Test
  void aHandlerThatAwaitsGetsAllItemsInOrder(Vertx vertx) {
    List<Integer> numbers = IntStream.range(0, 200).boxed().toList();
    List<Integer> read = new CopyOnWriteArrayList<>();
    await(vertx.deployVerticle(_ -> Future.<Void>future(ended -> ItemStream.of(numbers).endHandler(ended::succeed)
        .handler(number -> {
          vertx.timer(1).await();
          read.add(number);
        })), new DeploymentOptions().setThreadingModel(ThreadingModel.VIRTUAL_THREAD)));
    assertThat(read).isEqualTo(numbers);
  }

  @Test
  void thousandsOfIteratorsWaitAtOnce(Vertx vertx) {
    List<Cursor> cursors = Stream.generate(() -> new Cursor(2)).limit(5_000).toList();
    String id = await(vertx.deployVerticle(_ -> {
      cursors.forEach(cursor -> cursor.stream().exceptionHandler(_ -> { }).handler(_ -> { }));
      return Future.all(cursors.stream().map(cursor -> cursor.waits.future()).toList());
    }));
    await(vertx.undeploy(id));
    await(Future.all(cursors.stream().map(cursor -> cursor.closed.future()).toList()));
  }
}
