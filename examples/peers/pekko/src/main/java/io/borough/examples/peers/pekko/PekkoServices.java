package io.borough.examples.peers.pekko;

import io.borough.examples.peers.harness.Services;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongFunction;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.sharding.typed.ShardingEnvelope;

/** Calls the typed services as {@link PekkoCounters} calls its entities: by proxies, with one actor for all replies. */
final class PekkoServices implements Services {
  private final Map<Long, CompletableFuture<Reply>> open = new ConcurrentHashMap<>(); // bounded by the loops
  private final AtomicLong lastId = new AtomicLong();
  private final Journal journal;
  private final Regions regions;
  private final ActorRef<Reply> replies;

  PekkoServices(ActorSystem<?> system, Journal journal) {
    this.journal = journal;
    this.regions = Regions.start(system);
    this.replies = Adapter.spawn(Adapter.toClassic(system), Behaviors.receiveMessage(this::received), "answers");
  }

  private Behavior<Reply> received(Reply reply) {
    if (reply instanceof Reply.Refusal refusal) {
      open.remove(reply.id()).completeExceptionally(new IllegalStateException(refusal.reason()));
    } else {
      open.remove(reply.id()).complete(reply);
    }
    return Behaviors.same();
  }

  private <C> CompletableFuture<Reply> ask(ActorRef<ShardingEnvelope<C>> region, String name, LongFunction<C> command) {
    long id = lastId.incrementAndGet();
    CompletableFuture<Reply> reply = new CompletableFuture<>();
    open.put(id, reply);
    region.tell(new ShardingEnvelope<>(name, command.apply(id)));
    return reply;
  }

  @Override
  public CompletableFuture<Map<String, Integer>> add(String cart, String product) {
    return ask(regions.carts(), cart, id -> new CartService.Add(id, product, 1, replies))
        .thenApply(reply -> ((Reply.Content) reply).items());
  }

  @Override
  public List<Map<String, Integer>> carts(List<String> names) throws SQLException {
    return journal.pieces(names);
  }

  @Override
  public CompletableFuture<Long> count(String counter) {
    return ask(regions.counters(), counter, id -> new CounterService.Add(id, 1, replies))
        .thenApply(reply -> ((Reply.Amount) reply).amount());
  }

  @Override
  public List<Long> counts(List<String> names) throws SQLException {
    return journal.sums(names, "amount");
  }

  @Override
  public CompletableFuture<?> pay(String from, String to) {
    return ask(regions.accounts(), from, id -> new AccountService.Transfer(id, to, 1, replies));
  }

  @Override
  public List<Long> gains(List<String> names) throws SQLException {
    return journal.sums(names, "cents");
  }
}
