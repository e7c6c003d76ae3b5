package io.borough.impl.async;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.testing.UnitTest;
import io.vertx.core.Vertx;
import io.vertx.core.internal.ContextInternal;
import io.vertx.core.internal.VertxInternal;
import io.vertx.junit5.VertxExtension;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@UnitTest
@ExtendWith(VertxExtension.class)
class EventLoopMailboxTest {
  /** What a tick has written would otherwise wait for the next message, and its callers for their deadline. */
  @Test
  void aTaskThatThrowsKeepsNothingElseOfItsTickFromBeingSent(Vertx vertx) {
    ContextInternal context = ((VertxInternal) vertx).createEventLoopContext();
    ConcurrentLinkedQueue<String> seen = new ConcurrentLinkedQueue<>();
    context.exceptionHandler(failure -> seen.add(failure.getMessage()));
    EventLoopMailbox mailbox = new EventLoopMailbox(context, () -> seen.add("sent"));
    context.runOnContext(now -> {
      mailbox.add(() -> seen.add("first"));
      mailbox.add(() -> {
        throw new IllegalStateException("thrown"); // the last: after it, no other task has the tick's messages sent
      });
    });
    Awaitility.await().until(() -> seen.size() == 3);
    assertThat(List.copyOf(seen)).containsExactly("first", "thrown", "sent");
  }
}
