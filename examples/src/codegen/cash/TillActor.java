package cash;

import io.borough.ServiceActor;
import io.borough.Value;
import io.vertx.core.Future;

/** The actor of one till. */
// snippet: proxy-actor
public final class TillActor extends ServiceActor implements Till {
  private final Value<Long> total = declareValue("total", Long.class, 0L);

  @Override
  public Future<Long> add(long cents) {
    return Future.succeededFuture(total.update(before -> before + cents));
  }
}
// end
