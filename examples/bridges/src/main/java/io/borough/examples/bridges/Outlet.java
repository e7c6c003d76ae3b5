package io.borough.examples.bridges;

import io.borough.Internal;
import io.borough.Page;
import io.borough.Shared;
import io.vertx.core.Future;
import java.util.List;

/** Keeps the events of many senders until Kafka has them. Its partition is {@code outlet/NUMBER}. */
public interface Outlet {
  /** The number of outlets. Change it only while no event waits, or a sender's events may overtake one another. */
  int COUNT = 4;

  /** An event. All its copies in Kafka have the same id, whereas its number may be used again after a restore. */
  record Event(String id, String sender, String json) {}

  /** Says that Kafka has the events before the number {@code next}, apart from those that are too large for it. */
  record Published(long next, List<Long> tooLarge) {}

  /** The outlets' task. */
  interface Publisher {
    /** Publishes the oldest events of the task's outlet. */
    Future<Published> publish();
  }

  /** Returns a sender's outlet. It is always the same one, which keeps the sender's events in order. */
  static String of(String sender) {
    return "outlet/" + Math.floorMod(sender.hashCode(), COUNT);
  }

  /** Adds an event of the sending partition. */
  @Internal
  void append(String json);

  /** Forgets the events that Kafka has, and publishes the next ones. */
  @Internal
  Future<Void> published(Published result);

  /** Starts the task anew after its final failure. */
  @Internal
  void failed();

  /** Starts the task anew if events wait. A person calls it after cancelling the task, or to end its pause. */
  void resume();

  /** Returns the oldest events that wait, by their numbers. */
  @Shared
  Future<Page<Long, Event>> waiting();

  /** Lists the events that Kafka has refused for their size. Their senders' later events have gone on. */
  @Shared
  Future<Page<Long, Event>> tooLarge(String cursor, int limit);
}
