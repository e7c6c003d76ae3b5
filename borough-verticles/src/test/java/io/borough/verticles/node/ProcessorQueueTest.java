package io.borough.verticles.node;

import io.borough.testing.UnitTest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;

@UnitTest
class ProcessorQueueTest {
  @Test
  void oneMoreBusyThreadThanProcessorsHasToWait() throws InterruptedException {
    Assumptions.assumeTrue(Files.exists(Path.of("/proc/thread-self")), "only Linux tells how long threads wait");
    AtomicBoolean waited = new AtomicBoolean();
    List<Thread> busy = new ArrayList<>();
    for (int i = 0; i <= Runtime.getRuntime().availableProcessors(); i++) {
      busy.add(new Thread(() -> {
        ProcessorQueue queue = ProcessorQueue.ofThisThread();
        while (!waited.get()) {
          if (queue.waitedMs() > 0) {
            waited.set(true);
          }
        }
      }, "busy-" + i));
    }
    busy.forEach(Thread::start);
    try {
      Awaitility.await().untilTrue(waited);
    } finally {
      waited.set(true);
      for (Thread each : busy) {
        each.join();
      }
    }
  }
}
