package io.borough.verticles.kit.history;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.Page;
import io.borough.error.HandlerException;
import io.borough.options.RequestOptions;
import io.borough.verticles.kit.history.Ledger.Effect;
import io.borough.verticles.kit.history.Ledger.Line;
import io.borough.verticles.kit.history.Ledger.Payment;
import io.vertx.core.Future;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * A hundred ledgers that pay one another, and the audit of their journals. The balance and the journal of a ledger are
 * copied while it is frozen before its drop, so the audit covers all that has ever taken effect.
 *
 * <p>Thread: the test's; {@link #pay} any.
 */
public final class Bank {
  private static final int ACCOUNTS = 100;
  private static final long PATIENCE_MS = 80_000;
  private static final int BUSY = 4; // half of the payments cross among so few that their turns are pipelined

  private final Borough client;
  private final String prefix;
  private final List<String> accounts;
  private final AtomicLong ids = new AtomicLong();
  private final Map<Payment, Instant> begun = new ConcurrentHashMap<>();
  private final Map<Payment, Instant> acknowledged = new ConcurrentHashMap<>();
  private final List<Line> lines = new ArrayList<>(); // those of one account in their order
  private long sum;

  private record Pair(String from, String to, boolean refused) {}

  public Bank(Borough client, String prefix) {
    this(client, prefix, ACCOUNTS);
  }

  /** Creates a bank with another number of ledgers, each of which an audit asks several times. */
  public Bank(Borough client, String prefix, int ledgers) {
    this.client = client;
    this.prefix = prefix;
    this.accounts = IntStream.range(0, ledgers).mapToObj(number -> prefix + number).toList();
  }

  public List<String> accounts() {
    return accounts;
  }

  public String busyAccount(Random random) {
    return accounts.get(random.nextInt(BUSY));
  }

  /** Makes some payments from one account to another at once. A fifth of them is refused, and a tenth is delayed. */
  public Future<?> pay(Random random) {
    return pay(random, random.nextBoolean() ? accounts.subList(0, BUSY) : accounts);
  }

  /** Does the same among some accounts. */
  public Future<?> pay(Random random, List<String> among) {
    String from = among.get(random.nextInt(among.size()));
    String to = among.get(random.nextInt(among.size()));
    return Future.join(IntStream.rangeClosed(0, random.nextInt(3)).mapToObj(each -> pay(new Payment(
        ids.incrementAndGet(), from, to, 1 + random.nextInt(1_000), random.nextInt(10) == 0 ? random.nextInt(1_000) : 0,
        random.nextInt(5) == 0))).toList());
  }

  private Future<Void> pay(Payment payment) {
    begun.put(payment, Instant.now());
    return ledger(payment.from()).pay(payment).onSuccess(sent -> acknowledged.put(payment, Instant.now()))
        .recover(failure -> failure instanceof HandlerException refusal && refusal.reason().equals(LedgerActor.FROZEN)
            ? Future.succeededFuture() : Future.failedFuture(failure));
  }

  /** Drops an account, whatever is in its outbox or on its way to it. */
  public void drop(String account) {
    await(ledger(account).freeze());
    copy(account);
    await(client.partition(account).drop());
  }

  private void copy(String account) {
    sum += await(ledger(account).balance());
    Page<Long, Line> page = null;
    do {
      page = await(ledger(account).journal(page == null ? null : page.cursor()));
      lines.addAll(page.values());
    } while (page.more());
  }

  /** Returns the payments that were acknowledged so far. Any thread. */
  public Set<Payment> acknowledged() {
    return Set.copyOf(acknowledged.keySet());
  }

  public Set<Payment> acknowledgedBefore(Instant time) {
    return acknowledged().stream().filter(each -> acknowledged.get(each).isBefore(time)).collect(Collectors.toSet());
  }

  public Instant beginOf(Payment payment) {
    return begun.get(payment);
  }

  /** Returns this bank as another cluster has it, for an audit. No account may have been dropped. */
  public Bank in(Borough restored) {
    Bank copy = new Bank(restored, prefix, accounts.size());
    copy.acknowledged.putAll(acknowledged);
    return copy;
  }

  /** Checks the journals when no message is on its way any more. */
  public void audit() {
    audit(acknowledged());
  }

  /** Checks the journals, which must have these payments and may have others that were acknowledged. Returns all. */
  public Set<Payment> audit(Set<Payment> required) {
    accounts.forEach(this::copy);
    Map<Payment, List<Effect>> effects = new HashMap<>();
    lines.forEach(line -> effects.computeIfAbsent(line.payment(), first -> new ArrayList<>()).add(line.effect()));
    System.out.printf("%d payments, %d of them refused%n", effects.size(),
        effects.keySet().stream().filter(Payment::refused).count());

    effects.forEach((payment, found) -> assertThat(found).as("the effects of %s", payment)
        .containsExactlyInAnyOrder(Effect.SENT, payment.refused() ? Effect.UNDONE : Effect.CREDITED));
    assertThat(required.stream().filter(payment -> !effects.containsKey(payment))).as("lost").isEmpty();
    assertThat(effects.keySet().stream().filter(payment -> !acknowledged.containsKey(payment))).as("unasked").isEmpty();
    assertThat(sum).as("the sum of the balances").isZero();
    Map<Pair, List<Long>> ended = orders(effect -> effect != Effect.SENT);
    orders(effect -> effect == Effect.SENT).forEach((pair, sent) ->
        assertThat(ended.get(pair)).as("the order of %s", pair).isEqualTo(sent));
    return effects.keySet();
  }

  /** Returns for each pair the ids of its undelayed payments, in the order in which a journal has these effects. */
  private Map<Pair, List<Long>> orders(Predicate<Effect> effects) {
    return lines.stream().filter(line -> effects.test(line.effect())).map(Line::payment)
        .filter(payment -> payment.delayMs() == 0)
        .collect(Collectors.groupingBy(payment -> new Pair(payment.from(), payment.to(), payment.refused()),
            Collectors.mapping(Payment::id, Collectors.toList())));
  }

  private Ledger ledger(String account) {
    return client.service(Ledger.class, account, new RequestOptions().setTimeoutMs(PATIENCE_MS));
  }
}
