package io.borough.examples.rates;

import io.borough.Borough;
import io.borough.Cron;
import io.borough.cluster.BoroughSharedData;
import io.borough.cluster.FencedLock;
import io.borough.examples.OneNode;
import io.borough.options.TaskOptions;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.VerticleBase;
import java.io.IOException;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneId;
import java.util.Map;
import java.util.function.Supplier;

/** Every node runs this. One of them polls the bank, one closes each day, and one at a time imports past days. */
public final class RatesExample {
  /** The bank's time zone. */
  public static final ZoneId ZONE = ZoneId.of("Europe/Berlin");

  private final Borough borough;
  private final BoroughSharedData shared;
  private final Rates rates;

  /** Creates the application of one node. */
  public RatesExample(Borough borough, BoroughSharedData shared) {
    this.borough = borough;
    this.shared = shared;
    this.rates = borough.service(Rates.class, "rates/USD");
  }

  /** Imports a day, lets the poller run for two seconds, and prints both rates. */
  public static void main(String[] arguments) throws IOException {
    LocalDate day = LocalDate.of(2024, 1, 2);
    OneNode.run((vertx, borough) -> {
      RatesExample example = new RatesExample(borough, BoroughSharedData.create(vertx, borough));
      example.deploy(() -> Future.succeededFuture(new BigDecimal("1.08"))).await();
      example.importDays(Map.of(day, new BigDecimal("1.10")));
      vertx.timer(2_000).await();
      System.out.println(day + ": " + example.rates.closing(day) + ", now: " + example.rates.present());
      return example.shared.close();
    });
  }

  /** Deploys the service, the nightly job and the singleton, which asks the bank for its rate. */
  public Future<?> deploy(Supplier<Future<BigDecimal>> bank) {
    borough.scheduleBlocking("closing", Cron.parse("0 3 * * *", ZONE), new TaskOptions(),
        run -> rates.close(LocalDate.ofInstant(Instant.parse(run.key()), ZONE).minusDays(1)));
    return borough.deployService("rates/*", Rates.class, RatesActor::new).compose(deployed -> poll(bank));
  }

  private Future<String> poll(Supplier<Future<BigDecimal>> bank) {
    // snippet: singleton
    return shared.singleton("poller", token -> new Poller(bank, token), new DeploymentOptions());
    // end
  }

  /** Stores the closing rates of past days. Imports do not mix: each waits for the one that runs. */
  public void importDays(Map<LocalDate, BigDecimal> closings) {
    // snippet: fenced-lock
    FencedLock lock = shared.fencedLock("import", Duration.ofMinutes(1)).await();
    try {
      closings.forEach((day, rate) -> rates.correct(lock.token(), day, rate));
    } finally {
      lock.unlock().await();
    }
    // end
  }

  /** Imports as {@link #importDays(Map)} does, unless {@code cancelled} completes while it waits. */
  public void importDays(Map<LocalDate, BigDecimal> closings, Future<?> cancelled) {
    FencedLock lock = shared.fencedLock("import", Duration.ofMinutes(1), cancelled).await();
    try {
      closings.forEach((day, rate) -> rates.correct(lock.token(), day, rate));
    } finally {
      lock.unlock().await();
    }
  }

  /** Asks the bank twice a second. Its timer ends when it is undeployed. */
  private final class Poller extends VerticleBase {
    private final Supplier<Future<BigDecimal>> bank;
    private final long token;
    private Future<Void> poll = Future.succeededFuture();

    Poller(Supplier<Future<BigDecimal>> bank, long token) {
      this.bank = bank;
      this.token = token;
    }

    // snippet: singleton-verticle
    @Override
    public Future<?> start() {
      vertx.setPeriodic(500, timer -> {
        if (poll.isComplete()) { // the next poll makes up for one that has failed
          poll = bank.get().compose(rate -> borough.run(Rates.class, "rates/USD", usd -> usd.quote(token, rate)));
        }
      });
      return Future.succeededFuture();
    }
    // end
  }
}
