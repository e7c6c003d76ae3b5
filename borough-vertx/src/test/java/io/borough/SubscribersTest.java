package io.borough;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.flow.UnreadItems;
import io.borough.impl.payload.JsonLines;
import io.borough.testing.ListStream;
import io.borough.testing.UnitTest;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.streams.ReadStream;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

@UnitTest
class SubscribersTest {
  private final Subscribers<Buffer> subscribers = new Subscribers<>(1_000);
  private final List<String> heard = new ArrayList<>();

  private static List<Buffer> whole(Buffer... items) {
    return new Listing<>(List.of(items), false);
  }

  private ReadStream<Buffer> reader() {
    return subscribers.add().exceptionHandler(cause -> heard.add("failed")).endHandler(end -> heard.add("end"))
        .handler(item -> heard.add(item.toString()));
  }

  /** One that has stopped reading would otherwise fill the memory, or hold up the others. */
  @Test
  void aSlowReaderIsDroppedAndTheOthersReadOn() {
    AtomicReference<Throwable> failure = new AtomicReference<>();
    ReadStream<Buffer> slow = subscribers.add().pause().exceptionHandler(failure::set).handler(item -> { });
    reader();
    for (int i = 0; i < 10; i++) {
      subscribers.publish(Buffer.buffer(new byte[100]));
    }
    assertThat(heard).hasSize(10).doesNotContain("failed");
    assertThat(((BoroughException) failure.get()).code()).isEqualTo(ErrorCode.OVERLOADED);
    assertThat(subscribers.count()).isEqualTo(1);
    slow.resume(); // has no effect any more
  }

  /** Each is within its own bound, and thousands of them would fill the heap. */
  @Test
  void slowReadersOfManyPublishersAreDroppedWhenTheyHoldTooMuchTogether() {
    UnreadItems unread = new UnreadItems(280_000);
    List<Subscribers<Buffer>> rooms = new ArrayList<>();
    List<ReadStream<Buffer>> slow = new ArrayList<>();
    for (int i = 0; i < 5; i++) {
      Subscribers<Buffer> room = new Subscribers<>(Subscribers.DEFAULT_MAX_WAITING_BYTES, unread);
      rooms.add(room);
      room.add().handler(item -> heard.add("read"));
      for (int reader = 0; reader < 2; reader++) { // they share their items
        slow.add(room.add().pause().exceptionHandler(cause -> { }).handler(item -> { }));
      }
      room.publish(Buffer.buffer(new byte[100_000]));
    }
    assertThat(rooms).map(Subscribers::count).containsExactly(3, 3, 3, 1, 1);
    assertThat(heard).hasSize(5);

    slow.get(0).resume();
    assertThat(unread.allowedBytes(10_000)).isEqualTo(4_096);
    slow.get(1).exceptionHandler(null);
    assertThat(unread.allowedBytes(10_000)).isEqualTo(10_000);
  }

  @Test
  void aBoundAboveTheShareOfTheHeapHoldsAndTakesNothingFromOtherPublishers() {
    UnreadItems unread = new UnreadItems(250_000);
    Subscribers<Buffer> room = new Subscribers<>(1_000_000, unread);
    room.add().pause().exceptionHandler(cause -> { }).handler(item -> { });

    for (int i = 0; i < 9; i++) {
      room.publish(Buffer.buffer(new byte[100_000]));
    }

    assertThat(unread.allowedBytes(10_000)).isEqualTo(10_000);
    assertThat(room.count()).isEqualTo(1);
  }

  @Test
  void aReaderGetsAsMuchAsItAsksForAndThenTheEnd() {
    ReadStream<Buffer> reader = reader().pause();
    subscribers.publish(Buffer.buffer("a"));
    subscribers.publish(Buffer.buffer("b"));
    subscribers.end();
    reader.fetch(1);
    assertThat(heard).containsExactly("a");
    reader.resume();
    assertThat(heard).containsExactly("a", "b", "end");
    assertThat(subscribers.count()).isZero();
  }

  /** A reply is sent some time after its stream was made. Its reader would wait for ever. */
  @Test
  void whoReadsAfterTheEndHearsOfIt() {
    ReadStream<Buffer> late = subscribers.add();
    subscribers.publish(Buffer.buffer("a"));
    subscribers.end();
    assertThat(subscribers.count()).isZero();
    late.pause().exceptionHandler(cause -> heard.add("failed")).endHandler(end -> heard.add("end"));
    late.handler(item -> heard.add(item.toString()));
    assertThat(heard).isEmpty();
    late.resume();
    assertThat(heard).containsExactly("a", "end");
  }

  @Test
  void whoReadsAfterTooMuchWasPublishedHearsOfIt() {
    ReadStream<Buffer> late = subscribers.add();
    subscribers.publish(Buffer.buffer(new byte[2_000]));
    subscribers.end();
    late.exceptionHandler(cause -> heard.add("failed")).endHandler(end -> heard.add("end"))
        .handler(item -> heard.add("item"));
    assertThat(heard).containsExactly("failed");
  }

  private void hear(ReadStream<Buffer> stream) {
    stream.exceptionHandler(cause -> heard.add(((BoroughException) cause).code().name()))
        .handler(item -> heard.add(Integer.toString(item.length())));
  }

  /** Who asks again from the last item gets the next ones, and misses none in between. */
  @Test
  void aReaderGetsWhatItHasMissedAndThenTheNews() {
    List<Buffer> missed = whole(Buffer.buffer("a"), Buffer.buffer("bb"));
    ReadStream<Buffer> reader = subscribers.add(missed, 2);
    subscribers.publish(Buffer.buffer("ccc"));
    hear(reader);
    assertThat(heard).containsExactly("1", "2", "3");
    hear(subscribers.add(missed, 1));
    assertThat(heard).containsExactly("1", "2", "3", "1", "HANDLER_REFUSED");
    heard.clear();
    List<Buffer> large = Collections.nCopies(10, Buffer.buffer(new byte[300])); // of 1,000 bytes that may wait
    hear(subscribers.add(new Listing<>(large, false), 100));
    assertThat(heard).containsExactly("300", "300", "HANDLER_REFUSED");
    assertThat(subscribers.count()).isEqualTo(1);
  }

  /**
   * With the news behind it, too much would wait for the reader before it has read anything. It would ask again from
   * the same item, and never get past it.
   */
  @Test
  void aReaderGetsPastALargeItemThatItHasMissedWhileOthersArePublished() {
    List<Buffer> missed = whole(Buffer.buffer("a"), Buffer.buffer(new byte[4_000])); // of 1,000 bytes that may wait
    ReadStream<Buffer> reader = subscribers.add(missed, 100);
    subscribers.publish(Buffer.buffer("news"));
    hear(reader);
    assertThat(heard).containsExactly("1", "4000", "HANDLER_REFUSED"); // it asks again from the large one
    hear(subscribers.add(whole(Buffer.buffer("news")), 100));
    assertThat(heard).endsWith("HANDLER_REFUSED", "4");
    assertThat(subscribers.count()).isEqualTo(1);
  }

  @Test
  void aReaderWhoseHandlerThrowsFailsAloneAndTheOthersMissNothing() {
    reader().handler(item -> {
      throw new IllegalStateException("on purpose");
    });
    reader();
    subscribers.publish(Buffer.buffer("a"));
    subscribers.publish(Buffer.buffer("b"));
    assertThat(heard).containsExactly("failed", "a", "b");
    assertThat(subscribers.count()).isEqualTo(1);
  }

  /** As Vert.x's pipes and Borough's streams do when their other end has gone. */
  @Test
  void aReaderThatLetsGoIsForgotten() {
    reader().exceptionHandler(null);
    subscribers.publish(Buffer.buffer("a"));
    assertThat(heard).isEmpty();
    assertThat(subscribers.count()).isZero();
  }

  record Unwritable(int number) {
    @Override
    public int number() {
      throw new AssertionError("on purpose");
    }
  }

  @Test
  void anItemWhoseGetterThrowsAnErrorFailsTheStreamsThatWouldMissIt() {
    Subscribers<Unwritable> items = new Subscribers<>();
    items.add().exceptionHandler(cause -> heard.add(cause.getMessage()));
    assertThatThrownBy(() -> items.publish(new Unwritable(1))).hasMessageContaining("on purpose");
    JsonLines.write(new ListStream<>(List.of(new Unwritable(1)), null), Unwritable.class)
        .exceptionHandler(cause -> heard.add(cause.getMessage())).handler(line -> { });
    assertThat(heard).hasSize(2).allMatch(message -> message.contains("cannot be sent"));
  }
}
