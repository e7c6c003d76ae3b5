package io.borough.examples.room;

import io.borough.ServiceActor;
import io.borough.Subscribers;
import io.borough.Table;
import io.borough.Timer;
import io.borough.Value;
import io.borough.error.HandlerException;
import io.vertx.core.Future;
import io.vertx.core.streams.ReadStream;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** A room in its partition. */
public final class RoomActor extends ServiceActor implements Room {
  private static final int PAGE = 100;
  private static final int MAX_MEMBERS = 10_000;

  // snippet: room-state
  private final Value<Long> last = declareValue("last", Long.class, 0L); // the number of the newest message
  private final Value<Long> digest = declareValue("digest", Long.class, 0L); // the number of the newest digest
  private final Table<Long, Message> messages = declareTable("messages", Long.class, Message.class);
  private final Table<String, Boolean> here = declareTable("here", String.class, Boolean.class); // rows that expire
  private final Table<String, Long> read = declareTable("read", String.class, Long.class);
  // end

  // snippet: room
  private final Subscribers<Message> readers = new Subscribers<>();

  @Override
  public ReadStream<Message> news(long after) {
    return readers.add(messages(after + 1), PAGE);
  }

  @Override
  public Message say(Draft draft) {
    return add(user(), draft);
  }

  private Message add(String user, Draft draft) {
    Message message = new Message(last.update(number -> number + 1), turn().now().toEpochMilli(), user, draft);
    messages.put(message.number(), message);
    turn().onCommit(revision -> readers.publish(message)); // not before it is certain
    if (message.number() == digest.get() + 1) { // a later message must not put the timer off
      turn().setTimer("digest", Duration.ofHours(1), null);
    }
    return message;
  }

  @Override
  public List<Message> messages(long from) {
    return messages.from(from).page(PAGE).await().values();
  }
  // end

  @Override
  public void seen(long number) {
    here.put(user(), true, Duration.ofSeconds(30));
    read.put(user(), number);
  }

  private String user() {
    if (turn().principal() == null) {
      throw new HandlerException(401, "NO_USER", "log in first");
    }
    return turn().principal().name();
  }

  @Override
  public Members members() {
    return new Members(here.page(MAX_MEMBERS).await().keys(), read.page(MAX_MEMBERS).await().toMap());
  }

  @Override
  protected Future<Void> timer(Timer timer) { // an hour after the first message that no digest has
    Map<String, Long> counts = messages.after(digest.get()).scan()
        .collect(Collectors.groupingBy(row -> row.value().user(), TreeMap::new, Collectors.counting())).await();
    digest.set(add("digest", new Draft("messages of the last hour: %.3900s".formatted(counts), null)).number());
    return Future.succeededFuture();
  }
}
