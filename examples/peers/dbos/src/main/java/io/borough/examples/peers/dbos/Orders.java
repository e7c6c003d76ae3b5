package io.borough.examples.peers.dbos;

import dev.dbos.transact.DBOS;
import dev.dbos.transact.workflow.Workflow;

/** A workflow of three steps, each of which takes the result of the step before. */
public interface Orders {
  /** Appends the digits 1, 2 and 3 to a number. */
  long order(long number);

  /** The workflow, whose steps return at once. */
  final class Durable implements Orders {
    private final DBOS dbos;

    Durable(DBOS dbos) {
      this.dbos = dbos;
    }

    @Override
    @Workflow
    public long order(long number) {
      long reservation = dbos.runStep(() -> number * 10 + 1, "reserve");
      long payment = dbos.runStep(() -> reservation * 10 + 2, "charge");
      return dbos.runStep(() -> payment * 10 + 3, "ship");
    }
  }
}
