package io.borough.examples.peers.pekko;

import io.borough.examples.peers.harness.Counters;
import io.borough.examples.peers.pekko.Messages.Counted;
import io.borough.examples.peers.pekko.Messages.Increment;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.persistence.AbstractPersistentActor;
import org.apache.pekko.persistence.SnapshotOffer;

/**
 * An event-sourced counter, whose events and snapshots are its new value. It replies when the event is in the journal.
 *
 * <p>It uses the classic API, because only that has {@code persistAsync}.
 */
final class CounterEntity extends AbstractPersistentActor {
  private static final int EVENTS_PER_SNAPSHOT = 1_000;

  private final String name = URLDecoder.decode(getSelf().path().name(), StandardCharsets.UTF_8);
  private final boolean async = name.startsWith(Counters.ASYNC);
  private long count; // with the increments whose events are on their way; a failed write stops the actor

  @Override
  public String persistenceId() {
    return name;
  }

  @Override
  public Receive createReceiveRecover() {
    return receiveBuilder()
        .match(Long.class, event -> count = event)
        .match(SnapshotOffer.class, offer -> count = (Long) offer.snapshot())
        .build();
  }

  @Override
  public Receive createReceive() {
    return receiveBuilder().match(Increment.class, this::increment).build();
  }

  private void increment(Increment request) {
    ActorRef caller = getSender();
    Long next = ++count;
    if (async) {
      persistAsync(next, (Long event) -> persisted(caller, request, event));
    } else {
      persist(next, (Long event) -> persisted(caller, request, event));
    }
  }

  private void persisted(ActorRef caller, Increment request, long event) {
    caller.tell(new Counted(request.id(), event), ActorRef.noSender());
    if (event % EVENTS_PER_SNAPSHOT == 0) {
      saveSnapshot(event);
    }
  }
}
