package io.borough.verticles.kit.history;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.error.HandlerException;
import io.borough.options.RequestOptions;
import io.borough.verticles.kit.history.Ledger.Payment;
import io.vertx.core.Future;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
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
  private final Journals journals = new Journals();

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

  /** Makes some payments from one account to another at once. */
  public Future<?> pay(Random random) {
    return pay(random, random.nextBoolean() ? accounts.subList(0, BUSY) : accounts);
  }

  /** Does the same among some accounts. */
  public Future<?> pay(Random random, List<String> among) {
    String from = among.get(random.nextInt(among.size()));
    String to = among.get(random.nextInt(among.size()));
    return Future.join(IntStream.rangeClosed(0, random.nextInt(3))
        .mapToObj(each -> pay(Payment.random(ids.incrementAndGet(), from, to, random))).toList());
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
    await(journals.copy(ledger(account)));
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
    Set<Payment> found = journals.audit();
    System.out.printf("%d payments, %d of them refused%n", found.size(),
        found.stream().filter(Payment::refused).count());
    assertThat(required.stream().filter(payment -> !found.contains(payment))).as("lost").isEmpty();
    assertThat(found.stream().filter(payment -> !acknowledged.containsKey(payment))).as("unasked").isEmpty();
    return found;
  }

  private Ledger ledger(String account) {
    return client.service(Ledger.class, account, new RequestOptions().setTimeoutMs(PATIENCE_MS));
  }
}
