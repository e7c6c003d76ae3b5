package io.borough.examples.rates;

import io.borough.ServiceActor;
import io.borough.Table;
import io.borough.Value;
import io.borough.cluster.Fences;
import io.vertx.core.Future;
import java.math.BigDecimal;
import java.time.LocalDate;

/** The rates in their partition. Its fences refuse a poller or an import that has been replaced. */
public final class RatesActor extends ServiceActor implements Rates {
  private final Value<BigDecimal> present = declareValue("present", BigDecimal.class, null);
  private final Table<LocalDate, BigDecimal> closings = declareTable("closings", LocalDate.class, BigDecimal.class);

  @Override
  public Future<Void> quote(long token, BigDecimal rate) {
    return Fences.check(turn(), "poller", token).map(checked -> {
      present.set(rate);
      return null;
    });
  }

  // snippet: fenced-actor
  @Override
  public Future<Void> correct(long token, LocalDate day, BigDecimal rate) {
    return Fences.check(turn(), "import", token).map(checked -> {
      closings.put(day, rate);
      return null;
    });
  }
  // end

  @Override
  public Future<Void> close(LocalDate day) {
    return closings.get(day).map(closed -> {
      if (closed == null && present.get() != null) { // the job may call again for the same day
        closings.put(day, present.get());
      }
      return null;
    });
  }

  @Override
  public Future<BigDecimal> present() {
    return Future.succeededFuture(present.get());
  }

  @Override
  public Future<BigDecimal> closing(LocalDate day) {
    return closings.get(day);
  }
}
