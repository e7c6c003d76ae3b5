package com.example.counter;

import io.borough.ServiceActor;
import io.borough.Value;
import io.borough.error.HandlerException;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.context.annotation.Scope;
import org.springframework.core.env.Environment;
import org.springframework.stereotype.Component;

/** One counter. It is a prototype, because each partition needs an actor of its own. */
// snippet: spring-actor
@Component
@Scope(BeanDefinition.SCOPE_PROTOTYPE)
class CounterActor extends ServiceActor implements Counter {
  private final Value<Long> count = declareValue("count", Long.class, 0L);
  private final long maxAmount;

  CounterActor(Environment environment) {
    maxAmount = environment.getRequiredProperty("counter.max-amount", Long.class);
  }
  // end

  @Override
  public long add(long amount) {
    if (amount < 1 || amount > maxAmount) {
      throw new HandlerException(400, "BAD_AMOUNT", "an amount is 1 to " + maxAmount);
    }
    count.set(count.get() + amount);
    // The count only grows, so no task replaces an earlier one with the same key.
    turn().runBlockingTask("history-" + count.get(), History.class, history -> history.store(amount));
    return count.get();
  }

  @Override
  public long count() {
    return count.get();
  }
}
