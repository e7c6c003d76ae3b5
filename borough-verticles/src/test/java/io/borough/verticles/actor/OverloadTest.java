package io.borough.verticles.actor;

import io.borough.Borough;
import io.borough.options.ActorOptions;
import io.borough.testing.LongTest;
import io.borough.testing.NodeTest;
import io.borough.verticles.kit.LocalCluster;
import io.borough.verticles.kit.Waits;
import io.vertx.core.Vertx;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/**
 * Overloads a real node with calls of 5 ms, and prints the share of its capacity that it answers in time. Each load
 * lasts {@code -Dborough.loadSeconds}, by default 20.
 */
@NodeTest
@LongTest
class OverloadTest extends OverloadContract {
  private final Vertx vertx = Vertx.vertx();
  private LocalCluster cluster;

  @BeforeEach
  void start(@TempDir Path folder) {
    cluster = new LocalCluster(folder).start(1);
    deploy(new ActorOptions());
  }

  /** Lets Java compile the code first, because the capacity is that of a thread which only runs the calls. */
  @Override
  void prepareLoad() {
    for (int round = 0; round < 20; round++) {
      int first = 500 * round;
      assertThatAllAreAnswered(500, number -> send("actor/warm" + (first + number), "cheap"));
    }
    effects.set(0);
  }

  @AfterEach
  void stop() {
    cluster.close();
    waits().await(vertx.close());
  }

  @Override
  Borough node() {
    return cluster.node(0);
  }

  @Override
  Vertx vertx() {
    return vertx;
  }

  @Override
  Waits waits() {
    return Waits.REAL;
  }

  @Override
  void block(long nanos) {
    LockSupport.parkNanos(nanos);
  }

  @Override
  long turnMs() {
    return 5;
  }

  @Override
  Duration loadTime() {
    return Duration.ofSeconds(Long.getLong("borough.loadSeconds", 20));
  }
}
