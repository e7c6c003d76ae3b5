package io.borough.verticles.simulation.workload.work;

import io.borough.Borough;
import io.borough.options.ActorOptions;
import io.borough.options.RequestOptions;
import io.borough.verticles.kit.history.Journals;
import io.borough.verticles.kit.history.Ledger;
import io.borough.verticles.kit.history.Ledger.Payment;
import io.borough.verticles.kit.history.LedgerActor;
import io.borough.verticles.simulation.workload.Outcomes;
import io.borough.verticles.simulation.workload.Users;
import io.borough.verticles.simulation.workload.Workload;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;

/**
 * Ledgers pay one another by messages, of which some are delayed or refused. Each payment is sent once, also when its
 * request is repeated under its id. It is credited or undone once, in the order of its sender, and the sum holds.
 */
public final class Transfers implements Workload {

  private static final int LEDGERS = 6;

  private final String prefix;
  private final Outcomes outcomes = new Outcomes();
  private final List<Payment> named = new ArrayList<>();
  private Users.Activity payers;

  public Transfers(String prefix) {
    this.prefix = prefix;
  }

  @Override
  public Future<?> deploy(Borough node, Vertx vertx) {
    return node.deployService(prefix + "*", Ledger.class, LedgerActor::new, new ActorOptions());
  }

  @Override
  public void start(Users users) {
    payers = users.repeat("payment", 100, (node, id) -> pay(users, node, id));
  }

  private Future<Payment> pay(Users users, Borough node, long id) {
    Random random = users.random();
    int among = random.nextBoolean() ? 2 : LEDGERS; // so few that their messages queue
    Payment payment = Payment.random(id, prefix + random.nextInt(among), prefix + random.nextInt(among), random);
    RequestOptions options = users.deadline();
    if (random.nextInt(3) == 0) {
      named.add(payment);
      payment = users.recent(named); // may be new, open, failed or acknowledged
      options.setRequestId("payment " + payment.id());
    }
    return outcomes.note(payment.id(), node.service(Ledger.class, payment.from(), options).pay(payment)).map(payment);
  }

  Users.Activity payers() {
    return payers;
  }

  public List<Long> acknowledged() {
    return outcomes.acknowledged();
  }

  @Override
  public String verify(Users users) {
    users.awaitIdle(prefix + "*");
    users.awaitIdle(prefix + "*"); // one count may miss a message that is refused meanwhile
    Journals journals = new Journals();
    IntStream.range(0, LEDGERS)
        .forEach(number -> users.await(node -> journals.copy(node.service(Ledger.class, prefix + number))));
    List<Long> found = journals.audit().stream().map(Payment::id).toList();
    outcomes.check("payments", found);
    return found.size() + " payments";
  }
}
