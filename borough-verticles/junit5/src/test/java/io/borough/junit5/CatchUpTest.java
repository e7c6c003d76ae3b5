package io.borough.junit5;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.borough.Borough;
import io.borough.Page;
import io.borough.ServiceActor;
import io.borough.Subscribers;
import io.borough.Subscription;
import io.borough.Table;
import io.borough.options.ActorOptions;
import io.vertx.core.Future;
import io.vertx.core.streams.ReadStream;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.LongStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

/** A reader that is further behind than one page. */
@NodeTest
@BoroughTest(callSeconds = 60)
class CatchUpTest {
  interface Room {
    Future<Void> say(long first, long last);

    Future<ReadStream<Long>> news(long after);

    Future<ReadStream<Long>> lateNews(long after);
  }

  static final class RoomActor extends ServiceActor implements Room {
    private final Table<Long, Long> messages = declareTable("messages", Long.class, Long.class);
    private final Subscribers<Long> readers = new Subscribers<>();

    @Override
    public Future<Void> say(long first, long last) {
      LongStream.rangeClosed(first, last).forEach(number -> {
        messages.put(number, number);
        turn().onCommit(revision -> readers.publish(number));
      });
      return Future.succeededFuture();
    }

    @Override
    public Future<ReadStream<Long>> news(long after) {
      return messages.from(after + 1).page(10).map(Page::values).map(missed -> readers.add(missed, 100));
    }

    @Override
    public Future<ReadStream<Long>> lateNews(long after) {
      return messages.from(after + 1).page(10)
          .map(page -> readers.add(page.values().stream().filter(number -> number > 20).toList(), 10));
    }
  }

  @Deploy
  static Future<?> deploy(Borough node) {
    return node.deployService("room/*", Room.class, RoomActor::new, new ActorOptions());
  }

  @Test
  void aPageBelowTheLimitOfItsReaderSkipsNothing(Borough borough) {
    Room room = borough.service(Room.class, "room/behind");
    room.say(1, 25).await();
    List<Long> heard = new CopyOnWriteArrayList<>();
    Subscription<Long> news = borough.follow(0L, room::news, number -> number).handler(heard::add);
    Awaitility.await().atMost(Duration.ofMinutes(1)).until(() -> heard.contains(10L));
    room.say(26, 26).await();
    Awaitility.await().atMost(Duration.ofMinutes(1)).until(() -> heard.contains(26L));
    news.close().await();

    assertThat(heard).isEqualTo(LongStream.rangeClosed(1, 26).boxed().toList());
  }

  @Test
  void aCopyThatCannotTellWhetherMoreFollowsIsRefused(Borough borough) {
    Room room = borough.service(Room.class, "room/filtered");
    room.say(1, 25).await();

    assertThatThrownBy(() -> room.lateNews(0).await()).hasMessageContaining("new Listing<>(items, more)");
  }
}
