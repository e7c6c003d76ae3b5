package io.borough.junit5;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.borough.Borough;
import io.borough.Internal;
import io.borough.Migration;
import io.borough.ReadTurn;
import io.borough.ServiceActor;
import io.borough.Shared;
import io.borough.Table;
import io.borough.options.ActorOptions;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

/** The kit runs services that block and await, in every kind of call. */
@NodeTest
@BoroughTest(strict = true, callSeconds = 60)
class BlockingCodeTest {
  private static final AtomicInteger WAITING = new AtomicInteger();

  interface Jar {
    long add(long coins);

    void spread(String other);

    @Internal
    void answered(long coins);

    @Shared
    long coins();

    long random();

    void hang(boolean awaits);
  }

  private static final class JarActor extends ServiceActor implements Jar {
    private final Table<String, Long> rows = declareTable("rows", String.class, Long.class);

    @Override
    public Future<Void> activate(ReadTurn state) {
      coins();
      return Future.succeededFuture();
    }

    @Override
    protected Future<Boolean> migrateState(Migration migration) {
      add(1_000);
      return Future.succeededFuture(true);
    }

    @Override
    public long add(long coins) {
      long sum = coins() + coins;
      LockSupport.parkNanos(Duration.ofMillis(20).toNanos());
      rows.put("coins", sum);
      return sum;
    }

    @Override
    public void spread(String other) {
      turn().askPlain(Jar.class, other, jar -> jar.add(1)).onSuccess(Jar.class, Jar::answered);
      turn().setTimer("later", Duration.ofHours(1), Jar.class, jar -> jar.add(10));
    }

    @Override
    public void answered(long coins) {
      add(100 * coins);
    }

    @Override
    public long coins() {
      Vertx.currentContext().owner().timer(1).await();
      return Objects.requireNonNullElse(rows.get("coins").await(), 0L);
    }

    @Override
    public long random() {
      return coins() + System.nanoTime();
    }

    @Override
    public void hang(boolean awaits) {
      WAITING.incrementAndGet();
      try {
        if (awaits) {
          Promise.promise().future().await();
        }
        new CountDownLatch(1).await();
      } catch (InterruptedException e) {
        throw new IllegalStateException(e);
      } finally {
        WAITING.decrementAndGet();
      }
    }
  }

  @Deploy
  static Future<?> deploy(Borough node) {
    node.interceptIncoming((call, next) -> {
      if (call.partition().startsWith("jar/")) {
        Vertx.currentContext().owner().timer(1).await();
      }
      return next.proceed();
    });
    return Future.all(node.deployService("jar/*", Jar.class, JarActor::new, new ActorOptions()),
        node.deployService("hasty/*", Jar.class, JarActor::new, new ActorOptions().setTurnTimeoutMs(1_000)));
  }

  @Test
  void messagesCallbacksAndTimersBlockInTheStrictMode(Borough borough, BoroughCluster cluster, TestClock clock) {
    Jar jar = borough.service(Jar.class, "jar/first");
    jar.spread("jar/second");

    cluster.awaitDrained();
    assertThat(jar.coins()).isEqualTo(100);
    clock.advance(Duration.ofHours(1));
    assertThat(jar.coins()).isEqualTo(110);
  }

  @Test
  void theStrictModeFindsASideEffect(Borough borough, BoroughCluster cluster) {
    borough.service(Jar.class, "jar/random").random();

    assertThat(cluster.takeFindings()).singleElement().asString().contains("has a side effect");
  }

  @Test
  void aRehearsalThatAwaitsForEverIsInterrupted(Borough borough) {
    assertThatThrownBy(() -> borough.service(Jar.class, "hasty/a").hang(true)).hasMessageContaining("its time");

    Awaitility.await().until(() -> WAITING.get() == 0);
  }

  @Test
  @BoroughTest(strict = true, callSeconds = 60)
  void aNodeWithBlockedThreadsIsPausedCrashedAndMigrated(BoroughCluster cluster) {
    TestNode node = cluster.node(0);
    cluster.borough().service(Jar.class, "jar/kept").add(1);
    node.borough().run(Jar.class, "jar/awaits", jar -> jar.hang(true));
    node.borough().run(Jar.class, "jar/blocks", jar -> jar.hang(false));
    Awaitility.await().until(() -> WAITING.get() == 2);

    node.pause().resume().pause().crash();
    Awaitility.await().until(() -> WAITING.get() == 0);
    node.restart(next -> next.deployService("jar/*", Jar.class, JarActor::new, new ActorOptions().setVersion(1)));

    assertThat(cluster.borough().service(Jar.class, "jar/kept").coins()).isEqualTo(1_001);
  }
}
