package io.borough.examples.rates;

import io.borough.ServiceActor;
import io.borough.Table;
import io.borough.Value;
import io.borough.cluster.Fences;
import java.math.BigDecimal;
import java.time.LocalDate;

/** The rates in their partition. Its fences refuse a poller or an import that has been replaced. */
public final class RatesActor extends ServiceActor implements Rates {
  private final Value<BigDecimal> present = declareValue("present", BigDecimal.class, null);
  private final Table<LocalDate, BigDecimal> closings = declareTable("closings", LocalDate.class, BigDecimal.class);

  @Override
  public void quote(long token, BigDecimal rate) {
    Fences.check(turn(), "poller", token).await();
    present.set(rate);
  }

  // snippet: fenced-actor
  @Override
  public void correct(long token, LocalDate day, BigDecimal rate) {
    Fences.check(turn(), "import", token).await();
    closings.put(day, rate);
  }
  // end

  @Override
  public void close(LocalDate day) {
    if (closing(day) == null && present.get() != null) { // the job may call again for the same day
      closings.put(day, present.get());
    }
  }

  @Override
  public BigDecimal present() {
    return present.get();
  }

  @Override
  public BigDecimal closing(LocalDate day) {
    return closings.get(day).await();
  }
}
