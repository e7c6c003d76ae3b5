package io.borough.examples.bridges;

import io.borough.Borough;
import io.borough.Page;
import io.borough.ServiceActor;
import io.borough.Table;
import io.borough.Value;
import io.borough.error.HandlerException;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import java.util.List;

/** An inlet. Its offset and its messages are committed together, and a backup has both or neither. */
public final class InletActor extends ServiceActor implements Inlet {
  private final Value<Long> offset = declareValue("offset", Long.class, 0L);
  private final Value<Position> position = declareValue("position", Position.class, null); // valid at its own offset
  private final Table<Long, Skipped> skipped = declareTable("skipped", Long.class, Skipped.class);
  /** Shifts the keys of {@link #skipped}, so that an offset which Kafka uses again overwrites no row. */
  private final Value<Long> keyShift = declareValue("keyShift", Long.class, 0L);

  /** Deploys the inlets on a data node. */
  public static Future<String> deploy(Borough borough) {
    return borough.deployService("inlet/*", Inlet.class, InletActor::new, new DeploymentOptions());
  }

  @Override
  public Position position() {
    Position stored = position.get();
    long storedOffset = stored == null ? 0 : stored.offset();
    return storedOffset == offset.get() ? stored : new Position(offset.get(), null, null);
  }

  @Override
  public Position begin(long first) {
    if (position() == null) {
      skipTo(first);
      moveTo(new Position(offset.get(), null, null));
    }
    return position();
  }

  // snippet: bridge-inlet
  @Override
  public Position advance(Position from, Position next, List<Received> credits, List<Skipped> unreadable) {
    if (from.equals(position()) && next.offset() > from.offset()) { // otherwise the consumer seeks to the result
      for (Received each : credits) {
        turn().setCause(each.id().cause()); // so that the record's work keeps its ids after a restore
        send(each.credit());
      }
      unreadable.forEach(this::keep);
      moveTo(next);
    }
    return position();
  }

  private void send(Credit credit) {
    turn().send(Account.class, "account/" + credit.to(), account -> account.credit(credit.cents()));
  }
  // end

  @Override
  public long take(long from, long next, List<Credit> credits, List<Skipped> unreadable) {
    if (from == offset.get() && next > from) {
      credits.forEach(this::send);
      unreadable.forEach(this::keep);
      offset.set(next);
    }
    return offset.get();
  }

  @Override
  public void goBack(long from, long next) {
    if (from != offset.get() || next < 0 || next > from) {
      throw new HandlerException(409, "BAD_OFFSET",
          "an inlet at " + offset.get() + " cannot go back from " + from + " to " + next);
    }
    keep(new Skipped(from, "Kafka's log was cut to " + next, null, null));
    keyShift.set(keyShift.get() + from - next + 1);
    moveTo(new Position(next, null, null));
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

  private void keep(Skipped record) {
    skipped.put(record.offset() + keyShift.get(), record);
  }

  private void moveTo(Position next) {
    offset.set(next.offset());
    position.set(next);
  }
}
