package io.borough.examples.peers.pekko;

import io.borough.examples.peers.harness.Services;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityTypeKey;
import org.apache.pekko.persistence.typed.PersistenceId;
import org.apache.pekko.persistence.typed.javadsl.CommandHandler;
import org.apache.pekko.persistence.typed.javadsl.Effect;
import org.apache.pekko.persistence.typed.javadsl.EventHandler;
import org.apache.pekko.persistence.typed.javadsl.EventSourcedBehavior;
import org.apache.pekko.persistence.typed.javadsl.RetentionCriteria;

/** An event-sourced account, which sends its credit at most once, as an {@link AccountEntity} does. */
final class AccountService
    extends EventSourcedBehavior<AccountService.Command, AccountService.Booked, AccountService.State> {
  static final EntityTypeKey<Command> TYPE = EntityTypeKey.create(Command.class, "AccountService");

  private final ClusterSharding sharding;

  sealed interface Command extends JsonSerializable {}

  record Transfer(long id, String to, long cents, ActorRef<Reply> replyTo) implements Command {}

  record Credit(long id, long cents, ActorRef<Reply> replyTo) implements Command {}

  /** A credit, or with a negative amount a debit. */
  record Booked(long cents) implements JsonSerializable {}

  record State(long balance) implements JsonSerializable {}

  AccountService(String name, ClusterSharding sharding) {
    super(PersistenceId.ofUniqueId(name));
    this.sharding = sharding;
  }

  @Override
  public State emptyState() {
    return new State(Services.OPENING_CENTS);
  }

  @Override
  public CommandHandler<Command, Booked, State> commandHandler() {
    return (state, command) -> command instanceof Transfer transfer ? debit(state, transfer) : credit((Credit) command);
  }

  private Effect<Booked, State> debit(State state, Transfer transfer) {
    if (state.balance() < transfer.cents()) {
      return Effect().reply(transfer.replyTo(), new Reply.Refusal(transfer.id(), "NO_FUNDS"));
    }
    return Effect().persist(new Booked(-transfer.cents())).thenRun(() -> sharding.entityRefFor(TYPE, transfer.to())
        .tell(new Credit(transfer.id(), transfer.cents(), transfer.replyTo())));
  }

  private Effect<Booked, State> credit(Credit credit) {
    return Effect().persist(new Booked(credit.cents()))
        .thenReply(credit.replyTo(), next -> new Reply.Amount(credit.id(), next.balance()));
  }

  @Override
  public EventHandler<State, Booked> eventHandler() {
    return (state, event) -> new State(state.balance() + event.cents());
  }

  @Override
  public RetentionCriteria retentionCriteria() {
    return Regions.SNAPSHOTS;
  }
}
