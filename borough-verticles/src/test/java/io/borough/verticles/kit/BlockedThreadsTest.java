package io.borough.verticles.kit;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.borough.testing.RunningTime;
import io.borough.testing.UnitTest;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.junit5.ProvidedBy;
import io.vertx.junit5.VertxExtension;
import io.vertx.junit5.VertxProvider;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.Isolated;

/** The watch over blocked threads is itself watched: one that sees nothing would let everything pass. */
@UnitTest
@ExtendWith(VertxExtension.class)
@Isolated("it replaces System.err")
class BlockedThreadsTest {
  /** Provides a Vert.x that warns soon. */
  public static final class Impatient implements VertxProvider {
    @Override
    public Vertx get() {
      return Vertx.vertx(new VertxOptions().setBlockedThreadCheckInterval(20).setMaxEventLoopExecuteTime(50)
          .setMaxEventLoopExecuteTimeUnit(TimeUnit.MILLISECONDS));
    }
  }

  @Test
  void aBlockedEventLoopIsSeen(@ProvidedBy(Impatient.class) Vertx vertx) {
    BlockedThreads watch = new BlockedThreads();
    watch.beforeAll(null);
    Promise<Void> done = Promise.promise();
    vertx.runOnContext(loop -> {
      long end = RunningTime.nanos() + TimeUnit.MILLISECONDS.toNanos(400);
      while (RunningTime.nanos() < end) {
        LockSupport.parkNanos(1_000_000);
      }
      done.complete();
    });
    await(done.future());
    assertThatThrownBy(() -> watch.afterAll(null)).isInstanceOf(AssertionError.class);
  }

  /** The machine that tests share is busy at times: that is no fault of the code. */
  @Test
  void aThreadThatWaitedForAProcessorWasNotBlocked() {
    String waited = "WARN EventLoopWatchdog - Event loop loop-0 of this node has waited for a processor for 900 of the "
        + "last 1000 ms: this machine has too much to do\n";
    String responds = "WARN EventLoopWatchdog - Event loop loop-0 of this node responds again\n";
    String blocked = "WARN BlockedThreadChecker - Thread loop-0 has been blocked for 2072 ms, time limit is 2000 ms";
    String sleeps = "\nio.vertx.core.VertxException: Thread blocked\n\tat java.lang.Thread.sleep(Native Method)\n";

    assertThat(BlockedThreads.blocked(waited + blocked + sleeps)).isEmpty();
    assertThat(BlockedThreads.blocked(blocked + sleeps + waited)).containsExactly(blocked);
    assertThat(BlockedThreads.blocked(waited + responds + blocked + sleeps)).containsExactly(blocked);
    assertThat(BlockedThreads.blocked(waited.replace("loop-0", "loop-1") + blocked + sleeps)).containsExactly(blocked);
  }

  @Test
  void aWarningCountsWhenAStackShowsWhatBlocksTheThread() {
    String warning = "WARN BlockedThreadChecker - Thread loop-0 has been blocked for 2085 ms, time limit is 2000 ms";
    String verdict = "ERROR EventLoopWatchdog - Event loop loop-0 of this node is blocked, and the node can serve no "
        + "shard\njava.lang.IllegalStateException: the thread is here\n";
    String own = "\nio.vertx.core.VertxException: Thread blocked\n";
    String runs = "\tat app//io.borough.Some.method(Some.java:1)\n";
    String reads = "\tat java.base/java.io.RandomAccessFile.readBytes(Native Method)\n";
    String loads = reads + "\tat java.base/java.lang.ClassLoader.loadClass(ClassLoader.java:525)\n";

    assertThat(BlockedThreads.blocked(verdict + runs + warning)).containsExactly(warning);
    assertThat(BlockedThreads.blocked(warning + "\n" + verdict + runs)).containsExactly(warning);
    assertThat(BlockedThreads.blocked(warning + own + reads + runs)).containsExactly(warning);
    assertThat(BlockedThreads.blocked(warning)).as("the watchdog has stood still too").isEmpty();
    assertThat(BlockedThreads.blocked(warning + own + runs)).as("a pause of the process").isEmpty();
    assertThat(BlockedThreads.blocked(verdict + loads + runs + warning + own + loads + runs)).isEmpty();
  }
}
