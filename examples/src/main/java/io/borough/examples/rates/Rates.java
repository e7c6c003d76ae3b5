package io.borough.examples.rates;

import io.borough.Shared;
import java.math.BigDecimal;
import java.time.LocalDate;

/** The rates of one currency. */
public interface Rates {
  /** Stores the present rate. The token is the singleton's. */
  void quote(long token, BigDecimal rate);

  /** Stores the closing rate of a past day. The token is that of the import's lock. */
  void correct(long token, LocalDate day, BigDecimal rate);

  /** Keeps the present rate as the closing rate of a day that has none. */
  void close(LocalDate day);

  /** Returns the present rate; null before the first quote. */
  @Shared
  BigDecimal present();

  /** Returns the closing rate of a day, or null. */
  @Shared
  BigDecimal closing(LocalDate day);
}
