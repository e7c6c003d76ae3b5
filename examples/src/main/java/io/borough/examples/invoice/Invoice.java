package io.borough.examples.invoice;

import io.borough.Internal;
import io.borough.Shared;
import io.borough.TaskFailure;
import io.vertx.core.Future;

/** An invoice in the partition {@code invoice/NUMBER}. */
public interface Invoice {
  /** Has the amount charged soon, unless the invoice is being paid or is paid. */
  Future<Void> pay(long cents);

  /** Returns how far the payment has come. */
  @Shared
  Future<String> status();

  /** Takes the result of the task. */
  @Internal
  Future<Void> paid(String receipt);

  /** Takes the final failure of the task. */
  @Internal
  Future<Void> failed(TaskFailure failure, long cents);
}
