package io.borough.impl.spi;

import io.borough.error.HandlerException;
import java.util.function.Consumer;

/** The side of a received request's payload by which a node learns of bad items that the application does not. */
public interface ItemFailures {
  /** Sets what gets the failure of a stream of items without an exception handler, on that stream's context. */
  void onUnhandledItem(Consumer<HandlerException> listener);
}
