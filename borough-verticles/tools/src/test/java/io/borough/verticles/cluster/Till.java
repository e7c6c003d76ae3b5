package io.borough.verticles.cluster;

import io.borough.Migration;
import io.borough.ServiceActor;
import io.borough.Value;
import io.vertx.core.Future;

/** A service with two actors that store its sum in different forms. */
public interface Till {
  /** Adds to the sum, and returns it. */
  Future<Long> add(long cents);

  /** Stores a number, and runs on the release of level 10. */
  final class Plain extends ServiceActor implements Till {
    private final Value<Long> sum = declareValue("sum", Long.class, 0L);

    @Override
    public Future<Long> add(long cents) {
      return Future.succeededFuture(sum.update(was -> was + cents));
    }
  }

  /** Stores a record, and so needs a version. */
  final class Reshaped extends ServiceActor implements Till {
    private final Value<Money> sum = declareValue("sum", Money.class, new Money(0));

    record Money(long cents) {}

    @Override
    protected Future<Boolean> migrateState(Migration migration) {
      return migration.takeValue("sum", Long.class, cents -> sum.set(new Money(cents)));
    }

    @Override
    public Future<Long> add(long cents) {
      return Future.succeededFuture(sum.update(was -> new Money(was.cents() + cents)).cents());
    }
  }
}
