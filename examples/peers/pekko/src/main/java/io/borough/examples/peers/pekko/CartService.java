package io.borough.examples.peers.pekko;

import java.util.Map;
import java.util.TreeMap;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityTypeKey;
import org.apache.pekko.persistence.typed.PersistenceId;
import org.apache.pekko.persistence.typed.javadsl.CommandHandler;
import org.apache.pekko.persistence.typed.javadsl.Effect;
import org.apache.pekko.persistence.typed.javadsl.EventHandler;
import org.apache.pekko.persistence.typed.javadsl.EventSourcedBehavior;
import org.apache.pekko.persistence.typed.javadsl.RetentionCriteria;

/** An event-sourced cart. An event is the added item, and a snapshot is the whole cart. */
final class CartService extends EventSourcedBehavior<CartService.Add, CartService.Added, CartService.State> {
  static final EntityTypeKey<Add> TYPE = EntityTypeKey.create(Add.class, "CartService");

  private static final int MAX_PRODUCTS = 100;

  record Add(long id, String product, int count, ActorRef<Reply> replyTo) implements JsonSerializable {}

  record Added(String product, int count) implements JsonSerializable {}

  record State(Map<String, Integer> items) implements JsonSerializable {
    State with(Added event) {
      Map<String, Integer> next = new TreeMap<>(items);
      next.merge(event.product(), event.count(), Integer::sum);
      return new State(next);
    }
  }

  CartService(String name) {
    super(PersistenceId.ofUniqueId(name));
  }

  @Override
  public State emptyState() {
    return new State(Map.of());
  }

  @Override
  public CommandHandler<Add, Added, State> commandHandler() {
    return this::add;
  }

  private Effect<Added, State> add(State state, Add add) {
    if (state.items().size() >= MAX_PRODUCTS && !state.items().containsKey(add.product())) {
      return Effect().reply(add.replyTo(), new Reply.Refusal(add.id(), "CART_FULL"));
    }
    return Effect().persist(new Added(add.product(), add.count()))
        .thenReply(add.replyTo(), next -> new Reply.Content(add.id(), next.items()));
  }

  @Override
  public EventHandler<State, Added> eventHandler() {
    return State::with;
  }

  @Override
  public RetentionCriteria retentionCriteria() {
    return Regions.SNAPSHOTS;
  }
}
