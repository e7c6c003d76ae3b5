package io.borough.verticles.kit.history;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.options.RequestOptions;
import io.borough.verticles.kit.history.Ledger.Payment;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;

/** Random payments between the ledgers of a prefix on real nodes, of which none may fail. Thread: any. */
public final class Payments {
  private static final RequestOptions PATIENT = new RequestOptions().setTimeoutMs(60_000);

  private final String prefix;
  private final int ledgers;
  private final Random random;
  private final AtomicLong ids = new AtomicLong();
  private final Queue<Future<Void>> calls = new ConcurrentLinkedQueue<>();

  /** Makes no payment yet. */
  public Payments(String prefix, int ledgers, long seed) {
    this.prefix = prefix;
    this.ledgers = ledgers;
    this.random = new Random(seed);
  }

  /** Makes one payment. Uses only what the release of level 10 has. */
  public Future<Void> pay(Borough caller) {
    Payment payment = Payment.random(ids.incrementAndGet(), prefix + random.nextInt(ledgers),
        prefix + random.nextInt(ledgers), random);
    Future<Void> call = caller.service(Ledger.class, payment.from(), PATIENT).pay(payment);
    calls.add(call);
    return call;
  }

  /** Waits for all calls, and returns their number. */
  public int awaitCalls() {
    calls.forEach(call -> await(call));
    return calls.size();
  }

  /** Waits until every payment has ended, and checks that each has taken effect once. */
  public void audit(Borough reader, int payments) {
    Awaitility.await().pollInSameThread().atMost(Duration.ofMinutes(2)).untilAsserted(() -> {
      Journals journals = new Journals();
      IntStream.range(0, ledgers)
          .forEach(number -> await(journals.copy(reader.service(Ledger.class, prefix + number, PATIENT))));
      assertThat(journals.audit()).hasSize(payments);
    });
  }
}
