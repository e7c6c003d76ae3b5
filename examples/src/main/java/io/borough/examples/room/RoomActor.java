package io.borough.examples.room;

import io.borough.Entry;
import io.borough.ReadTurn;
import io.borough.ScanOptions;
import io.borough.ServiceActor;
import io.borough.Subscribers;
import io.borough.Timer;
import io.borough.codec.Codec;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.streams.ReadStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** A room in its partition: message/NUMBER, user/read/NAME, user/here/NAME with a time to live, and digest. */
public final class RoomActor extends ServiceActor implements Room {
  private static final Codec<Message> MESSAGE = Codec.of(Message.class);
  private static final Buffer MESSAGES = Buffer.buffer("message/");
  private static final Buffer DIGEST = Buffer.buffer("digest");
  private static final int PAGE = 100;

  private final Subscribers<Message> readers = new Subscribers<>();
  private long last; // the number of the newest message
  private long digest; // the number of the newest digest

  @Override
  public Future<Void> activate(ReadTurn state) {
    return state.list(new ScanOptions().setPrefix(MESSAGES).setReverse(true).setLimit(1)).compose(newest -> {
      last = newest.isEmpty() ? 0 : message(newest.get(0)).number();
      return state.get(DIGEST);
    }).map(stored -> {
      digest = stored == null ? 0 : stored.getLong(0);
      return null;
    });
  }

  // snippet: room
  @Override
  public Future<ReadStream<Message>> news(long after) {
    return messages(after + 1).map(missed -> readers.add(missed, PAGE));
  }

  @Override
  public Future<Message> say(Draft draft) {
    Message message = new Message(++last, System.currentTimeMillis(), draft);
    turn().put(key(last), MESSAGE.encode(message));
    turn().onCommit(revision -> readers.publish(message)); // not before it is certain
    if (last == digest + 1) { // a later message must not put the timer off
      turn().setTimer("digest", Duration.ofHours(1), null);
    }
    return Future.succeededFuture(message);
  }

  @Override
  public Future<List<Message>> messages(long from) {
    return state().list(new ScanOptions().setPrefix(MESSAGES).setGte(key(from)).setLimit(PAGE))
        .map(entries -> entries.stream().map(RoomActor::message).toList());
  }
  // end

  @Override
  public Future<Void> seen(String user, long number) {
    turn().put(Buffer.buffer("user/here/" + user), Buffer.buffer(), Duration.ofSeconds(30));
    turn().put(Buffer.buffer("user/read/" + user), Buffer.buffer().appendLong(number));
    return Future.succeededFuture();
  }

  @Override
  public Future<Members> members() {
    return state().list(new ScanOptions().setPrefix(Buffer.buffer("user/"))).map(entries -> {
      Members members = new Members(new ArrayList<>(), new TreeMap<>());
      for (Entry entry : entries) {
        String user = entry.key().toString().substring(10);
        if (entry.value().length() == 0) {
          members.here().add(user);
        } else {
          members.read().put(user, entry.value().getLong(0));
        }
      }
      return members;
    });
  }

  @Override
  protected Future<Void> timer(Timer timer) { // an hour after the first message that no digest has
    return turn().scan(new ScanOptions().setGt(key(digest)).setPrefix(MESSAGES)).collect(
        Collectors.groupingBy(entry -> message(entry).said().user(), TreeMap::new, Collectors.counting())
    ).map(counts -> {
      say(new Draft("digest", "messages of the last hour: %.3900s".formatted(counts), null));
      digest = last;
      turn().put(DIGEST, Buffer.buffer().appendLong(digest));
      return null;
    });
  }

  private static Message message(Entry entry) {
    return MESSAGE.decode(entry.value());
  }

  private static Buffer key(long number) {
    return MESSAGES.copy().appendLong(number); // eight bytes, which order as the numbers do
  }
}
