package io.borough.examples.peers.pekko;

import io.borough.examples.peers.harness.Accounts;
import io.borough.examples.peers.harness.Counters;
import io.borough.examples.peers.pekko.Messages.Counted;
import io.borough.examples.peers.pekko.Messages.Credit;
import io.borough.examples.peers.pekko.Messages.Transfer;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.function.LongConsumer;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.cluster.sharding.ClusterSharding;
import org.apache.pekko.persistence.AbstractPersistentActor;
import org.apache.pekko.persistence.SnapshotOffer;

/**
 * An event-sourced account, whose events and snapshots are its new balance. It sends the credit when the debit is in
 * the journal, and the receiver replies to the caller when the credit is.
 *
 * <p>The credit is sent at most once, which is the cheapest way: a crash between the two events loses it. To deliver it
 * exactly once would add the event of a confirmation, and the receiver's memory of what it has seen.
 */
final class AccountEntity extends AbstractPersistentActor {
  private static final int EVENTS_PER_SNAPSHOT = 1_000;

  private final String name = URLDecoder.decode(getSelf().path().name(), StandardCharsets.UTF_8);
  private final boolean async = name.startsWith(Accounts.PREFIX + Counters.ASYNC);
  private final ActorRef accounts = ClusterSharding.get(getContext().getSystem()).shardRegion(Member.ACCOUNT_TYPE);
  private long balance; // with the changes whose events are on their way; a failed write stops the actor

  @Override
  public String persistenceId() {
    return name;
  }

  @Override
  public Receive createReceiveRecover() {
    return receiveBuilder()
        .match(Long.class, event -> balance = event)
        .match(SnapshotOffer.class, offer -> balance = (Long) offer.snapshot())
        .build();
  }

  @Override
  public Receive createReceive() {
    return receiveBuilder().match(Transfer.class, this::debit).match(Credit.class, this::credit).build();
  }

  private void debit(Transfer transfer) {
    ActorRef caller = getSender();
    store(--balance, event -> accounts.tell(new Credit(transfer.id(), transfer.to()), caller));
  }

  private void credit(Credit credit) {
    ActorRef caller = getSender();
    store(++balance, event -> caller.tell(new Counted(credit.id(), event), ActorRef.noSender()));
  }

  private void store(Long next, LongConsumer then) {
    if (async) {
      persistAsync(next, (Long event) -> stored(event, then));
    } else {
      persist(next, (Long event) -> stored(event, then));
    }
  }

  private void stored(long event, LongConsumer then) {
    then.accept(event);
    if (lastSequenceNr() % EVENTS_PER_SNAPSHOT == 0) {
      saveSnapshot(event);
    }
  }
}
