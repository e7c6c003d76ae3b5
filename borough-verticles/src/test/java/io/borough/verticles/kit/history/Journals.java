package io.borough.verticles.kit.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.verticles.kit.history.Ledger.Effect;
import io.borough.verticles.kit.history.Ledger.Line;
import io.borough.verticles.kit.history.Ledger.Payment;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Copies of the journals and balances of all ledgers of a bank, and their audit. Thread: one at a time. */
public final class Journals {

  private final List<Line> lines = new ArrayList<>(); // those of one account in their order
  private long sum;

  private record Pair(String from, String to, boolean refused) {}

  /** Adds the balance and the journal of a ledger that does not change meanwhile. */
  public Future<Void> copy(Ledger ledger) {
    return ledger.balance().compose(balance -> {
      addBalance(balance);
      return copy(ledger, null);
    });
  }

  private Future<Void> copy(Ledger ledger, String cursor) {
    return ledger.journal(cursor).compose(page -> {
      lines.addAll(page.values());
      return page.more() ? copy(ledger, page.cursor()) : Future.succeededFuture();
    });
  }

  public void addBalance(long cents) {
    sum += cents;
  }

  public void add(Line line) {
    lines.add(line);
  }

  /** Checks that each payment was sent once and has ended once, in order, and that the sum holds. Returns them all. */
  public Set<Payment> audit() {
    Map<Payment, List<Effect>> effects = new LinkedHashMap<>();
    lines.forEach(line -> effects.computeIfAbsent(line.payment(), first -> new ArrayList<>()).add(line.effect()));
    effects.forEach((payment, found) -> {
      Collections.sort(found);
      if (!found.equals(List.of(Effect.SENT, payment.refused() ? Effect.UNDONE : Effect.CREDITED))) {
        throw new AssertionError("the effects of " + payment + " are " + found);
      }
    });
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
}
