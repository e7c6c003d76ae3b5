package io.borough.verticles.simulation.workload.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.options.ActorOptions;
import io.borough.verticles.kit.history.Journals;
import io.borough.verticles.kit.history.Ledger;
import io.borough.verticles.kit.history.Ledger.Payment;
import io.borough.verticles.kit.history.LedgerActor;
import io.borough.verticles.simulation.workload.Users;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;

/** Ledgers that pay one another by messages, with the times at which each payment was begun and acknowledged. */
final class Bank {
  static final String PREFIX = "saved/";
  private static final int LEDGERS = 6;

  private final Map<Long, Long> begunMs = new TreeMap<>();
  private final Map<Long, Long> acknowledgedMs = new TreeMap<>();

  Future<?> deploy(Borough node) {
    return node.deployService(PREFIX + "*", Ledger.class, LedgerActor::new, new ActorOptions());
  }

  Future<Payment> pay(Users users, Borough node, long id) {
    Random random = users.random();
    Payment payment = Payment.random(id, PREFIX + random.nextInt(LEDGERS), PREFIX + random.nextInt(LEDGERS), random);
    begunMs.put(id, users.nowMs());
    return node.service(Ledger.class, payment.from(), users.deadline()).pay(payment)
        .andThen(paid -> acknowledgedMs.compute(id, (key, none) -> paid.succeeded() ? users.nowMs() : null))
        .map(payment);
  }

  /** Returns the balances of all ledgers. */
  List<Long> balances(Users users) {
    return IntStream.range(0, LEDGERS)
        .mapToObj(number -> users.await(node -> node.service(Ledger.class, PREFIX + number).balance())).toList();
  }

  /** Waits for all messages, audits the ledgers, and returns their payments. */
  List<Payment> audit(Users users) {
    users.awaitIdle(PREFIX + "*");
    users.awaitIdle(PREFIX + "*"); // one count may miss a message that is refused meanwhile
    Journals journals = new Journals();
    IntStream.range(0, LEDGERS)
        .forEach(number -> users.await(node -> journals.copy(node.service(Ledger.class, PREFIX + number))));
    return new ArrayList<>(journals.audit());
  }

  /** Checks that a state has all payments that were acknowledged before one time, and none begun after another. */
  void check(String state, Collection<Payment> payments, long fromMs, long toMs) {
    Map<Long, Long> lacking = new TreeMap<>(acknowledgedMs);
    payments.forEach(payment -> lacking.remove(payment.id()));
    lacking.values().removeIf(ms -> ms >= fromMs);
    assertThat(lacking).as("what %s lacks of the payments before %d ms, with their times", state, fromMs).isEmpty();
    assertThat(payments.stream().filter(payment -> begunMs.get(payment.id()) > toMs))
        .as("the payments of %s that were begun after %d ms", state, toMs).isEmpty();
  }
}
