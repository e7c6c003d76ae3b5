package com.example.counter;

import io.borough.Borough;
import io.borough.options.TaskOptions;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.context.SmartLifecycle;
import org.springframework.stereotype.Component;

// snippet: spring-lifecycle
@Component
class NodeLifecycle implements SmartLifecycle {
  private final Borough borough;
  private final ObjectProvider<CounterActor> counters;
  private final Additions additions;
  private volatile boolean running;

  NodeLifecycle(Borough borough, ObjectProvider<CounterActor> counters, Additions additions) {
    this.borough = borough;
    this.counters = counters;
    this.additions = additions;
  }

  @Override
  public void start() {
    borough.start(() -> {
      borough.tasks(History.class, additions::historyFor,
          new TaskOptions().setMaxRunning(8).setMaxAttempts(Integer.MAX_VALUE));
      return borough.deployService("counter/*", Counter.class, counters::getObject);
    }).await();
    running = true;
  }

  @Override
  public void stop() {
    running = false;
    borough.stop().await();
  }

  @Override
  public boolean isRunning() {
    return running;
  }

  @Override
  public int getPhase() {
    return 0; // starts before the web server, and stops after its last request
  }
}
// end
