package io.borough.examples.room;

import io.borough.Shared;
import io.vertx.core.streams.ReadStream;
import java.util.List;
import java.util.Map;

/** A chat room. Its user is the principal of a call, so no argument can name another user. */
public interface Room {
  /** Says something. A request with an id of its own says it once, however often it is sent. */
  Message say(Draft draft);

  /** Returns a page of a hundred messages, by the first one's number. Numbers begin at 1 and have no gaps. */
  @Shared
  List<Message> messages(long from);

  /** Returns what was said after the message with this number, and what is said from now on. */
  @Shared
  ReadStream<Message> news(long after);

  /** Notes that the user is here, for half a minute, and the last message that she has read. */
  void seen(long number);

  /** Returns who is here, and the last message that each user has read. */
  @Shared
  Members members();

  /** What a user says, and the name of an uploaded file, or null. */
  record Draft(String text, String file) {
    public Draft {
      if (text == null || text.length() > 4_000) {
        throw new IllegalArgumentException("a message has a text of at most 4,000 characters");
      }
    }
  }

  /** What was said, and by whom. */
  record Message(long number, long timeMs, String user, Draft said) {}

  /** Users, and the last message that each has read. */
  record Members(List<String> here, Map<String, Long> read) {}
}
