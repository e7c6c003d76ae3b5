package io.borough.examples.peers.pekko;

import io.borough.examples.peers.harness.Accounts;
import io.borough.examples.peers.harness.Counters;
import io.borough.examples.peers.harness.Services;
import io.borough.examples.peers.pekko.Messages.Counted;
import io.borough.examples.peers.pekko.Messages.Increment;
import io.borough.examples.peers.pekko.Messages.Transfer;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import org.apache.pekko.actor.AbstractActor;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.Props;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.cluster.sharding.ClusterSharding;

/**
 * A member without entities, whose proxies send each request straight to its entity's server. One actor receives all
 * replies, which spares the temporary actor and the timer of an {@code ask}. A lost request is never answered.
 */
final class PekkoCounters implements Counters, Accounts {
  private final Map<Long, CompletableFuture<Long>> open = new ConcurrentHashMap<>(); // bounded by the loops
  private final AtomicLong lastId = new AtomicLong();
  private final Journal journal;
  private final ActorSystem system;
  private final ActorRef counters;
  private final ActorRef accounts;
  private final ActorRef replies;

  PekkoCounters(List<String> servers, Journal journal) throws SQLException, InterruptedException {
    this.journal = journal;
    journal.database().awaitDurable();
    system = Member.start("client", 0, servers, journal.database().jdbcUrl());
    ClusterSharding sharding = ClusterSharding.get(system);
    counters = sharding.startProxy(Member.COUNTER_TYPE, Optional.of(Member.SERVER), Member.EXTRACTOR);
    accounts = sharding.startProxy(Member.ACCOUNT_TYPE, Optional.of(Member.SERVER), Member.EXTRACTOR);
    replies = system.actorOf(Props.create(Replies.class, () -> new Replies(open)), "replies");
  }

  @Override
  public CompletableFuture<Long> increment(String name) {
    return ask(id -> counters.tell(new Increment(id, name), replies));
  }

  @Override
  public CompletableFuture<?> transfer(String from, String to) {
    return ask(id -> accounts.tell(new Transfer(id, from, to), replies));
  }

  private CompletableFuture<Long> ask(LongConsumer send) {
    long id = lastId.incrementAndGet();
    CompletableFuture<Long> reply = new CompletableFuture<>();
    open.put(id, reply);
    send.accept(id);
    return reply;
  }

  @Override
  public List<Long> stored(List<String> names) throws SQLException {
    return journal.events(names);
  }

  @Override
  public List<Long> balances(List<String> names) throws SQLException {
    return journal.lastEvents(names);
  }

  @Override
  public Services services() {
    return new PekkoServices(Adapter.toTyped(system), journal);
  }

  @Override
  public void close() {
    system.terminate();
  }

  private static final class Replies extends AbstractActor {
    private final Map<Long, CompletableFuture<Long>> open;

    Replies(Map<Long, CompletableFuture<Long>> open) {
      this.open = open;
    }

    @Override
    public Receive createReceive() {
      return receiveBuilder().match(Counted.class, reply -> open.remove(reply.id()).complete(reply.count())).build();
    }
  }
}
