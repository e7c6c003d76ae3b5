package io.borough.examples.bridges;

import io.borough.Borough;
import io.borough.Page;
import io.borough.ServiceActor;
import io.borough.Table;
import io.borough.Value;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import java.util.List;

/** An inlet. Its offset and its messages are committed together, and a backup has both or neither. */
public final class InletActor extends ServiceActor implements Inlet {
  // snippet: bridge-inlet
  private final Value<Long> offset = declareValue("offset", Long.class, 0L);
  private final Table<Long, Skipped> skipped = declareTable("skipped", Long.class, Skipped.class);

  @Override
  public long take(long from, long next, List<Credit> credits, List<Skipped> unreadable) {
    if (from == offset.get() && next > from) { // otherwise the consumer seeks to the result
      credits.forEach(each -> turn().send(Account.class, "account/" + each.to(), to -> to.credit(each.cents())));
      unreadable.forEach(each -> skipped.put(each.offset(), each));
      offset.set(next);
    }
    return offset.get();
  }
  // end

  /** Deploys the inlets on a data node. */
  public static Future<String> deploy(Borough borough) {
    return borough.deployService("inlet/*", Inlet.class, InletActor::new, new DeploymentOptions());
  }

  @Override
  public void skipTo(long next) {
    long from = offset.get();
    take(from, next, List.of(), List.of(new Skipped(from, "the records before " + next + " are lost", null, null)));
  }

  @Override
  public long offset() {
    return offset.get();
  }

  @Override
  public Future<Page<Long, Skipped>> skipped(String cursor, int limit) {
    return skipped.page(cursor, limit);
  }
}
