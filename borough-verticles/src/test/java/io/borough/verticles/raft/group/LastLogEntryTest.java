package io.borough.verticles.raft.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.testing.ManualTicker;
import io.borough.testing.UnitTest;
import io.vertx.core.Future;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.RejectedExecutionException;
import org.apache.ratis.server.protocol.TermIndex;
import org.junit.jupiter.api.Test;

@UnitTest
class LastLogEntryTest {
  private static final TermIndex LAST = TermIndex.valueOf(3, 10);

  private final Queue<Runnable> executor = new ArrayDeque<>();
  private final Queue<Runnable> eventLoop = new ArrayDeque<>();
  private int reads;
  private final ManualTicker ticker = new ManualTicker();
  private TermIndex logged = LAST;
  private final LastLogEntry entry = new LastLogEntry(this::last, executor::add, eventLoop::add, ticker);

  private TermIndex last() {
    reads++;
    return logged;
  }

  private void runAll() {
    executor.remove().run();
    eventLoop.remove().run();
  }

  @Test
  void theLogIsReadOnTheExecutorAndTheAnswerComesOnTheEventLoop() {
    Future<TermIndex> read = entry.read();
    assertThat(reads).as("the event loop waits for no lock of the log").isZero();
    executor.remove().run();
    assertThat(read.isComplete()).as("on the executor").isFalse();
    eventLoop.remove().run();
    assertThat(read.result()).isEqualTo(LAST);
    assertThat(entry.isBeingRead()).isFalse();
  }

  @Test
  void thoseWhoAskAtTheSameTimeShareARead() {
    Future<TermIndex> one = entry.read();
    Future<TermIndex> other = entry.read();
    assertThat(executor).hasSize(1);
    runAll();
    assertThat(one.result()).isEqualTo(LAST);
    assertThat(other.result()).isEqualTo(LAST);
    entry.read();
    runAll();
    assertThat(reads).as("the next one reads anew").isEqualTo(2);
  }

  @Test
  void nobodyWaitsForADiskThatHangs() {
    Future<TermIndex> first = entry.read();
    ticker.advanceNanos(LastLogEntry.VALID_NANOS + 1);
    assertThat(entry.read().failed()).as("refused at once").isTrue();
    assertThat(executor).hasSize(1);
    runAll();
    assertThat(first.failed()).as("too old to be of use").isTrue();
    assertThat(entry.isBeingRead()).isFalse();
  }

  @Test
  void anEmptyLogHasAnEntryBeforeAllOthers() {
    logged = null;
    Future<TermIndex> read = entry.read();
    runAll();
    assertThat(read.result()).isEqualTo(TermIndex.INITIAL_VALUE);
  }

  @Test
  void aClosedLogAndAClosedExecutorFailTheRead() {
    LastLogEntry closed = new LastLogEntry(() -> {
      throw new IllegalStateException("closed");
    }, executor::add, eventLoop::add, () -> 0);
    Future<TermIndex> read = closed.read();
    runAll();
    assertThat(read.failed()).isTrue();

    LastLogEntry stopping = new LastLogEntry(this::last, task -> {
      throw new RejectedExecutionException();
    }, eventLoop::add, () -> 0);
    assertThat(stopping.read().failed()).isTrue();
    assertThat(stopping.isBeingRead()).isFalse();
  }
}
