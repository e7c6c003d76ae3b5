package io.borough.examples.peers.pekko;

import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityTypeKey;
import org.apache.pekko.persistence.typed.PersistenceId;
import org.apache.pekko.persistence.typed.javadsl.CommandHandler;
import org.apache.pekko.persistence.typed.javadsl.Effect;
import org.apache.pekko.persistence.typed.javadsl.EventHandler;
import org.apache.pekko.persistence.typed.javadsl.EventSourcedBehavior;

/** An event-sourced counter, of which there are so many that most calls must recover it. */
final class CounterService extends EventSourcedBehavior<CounterService.Add, CounterService.Added, Long> {
  static final EntityTypeKey<Add> TYPE = EntityTypeKey.create(Add.class, "CounterService");

  record Add(long id, long amount, ActorRef<Reply> replyTo) implements JsonSerializable {}

  record Added(long amount) implements JsonSerializable {}

  CounterService(String name) {
    super(PersistenceId.ofUniqueId(name));
  }

  @Override
  public Long emptyState() {
    return 0L;
  }

  @Override
  public CommandHandler<Add, Added, Long> commandHandler() {
    return (count, add) -> Effect().persist(new Added(add.amount()))
        .thenReply(add.replyTo(), next -> new Reply.Amount(add.id(), next));
  }

  @Override
  public EventHandler<Long, Added> eventHandler() {
    return (count, event) -> count + event.amount();
  }

  /** Each of a million counters has few events, so the query for a snapshot would only slow its recovery down. */
  @Override
  public String snapshotPluginId() {
    return "pekko.persistence.no-snapshot-store";
  }
}
