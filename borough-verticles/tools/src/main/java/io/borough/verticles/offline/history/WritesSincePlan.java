package io.borough.verticles.offline.history;

import io.borough.impl.command.Command.Condition;
import io.borough.impl.command.ImportFlag;
import io.borough.impl.topology.Arc;
import io.borough.verticles.offline.ReplayOfMany;
import io.borough.verticles.offline.history.Event.Kind;
import io.borough.verticles.offline.history.PlanFolder.Item;
import io.borough.verticles.storage.stopped.AppliedWrite;
import java.io.IOException;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * What the log says of a plan's partitions since the plan was made. An export does not show a turn that has only sent
 * a message, a value that was changed and changed back, or the erasure of an empty partition.
 */
public final class WritesSincePlan implements ReplayOfMany.Reader {
  private final Map<String, Writes> partitions = new HashMap<>();

  /** The writes of one partition. Its first exact import is taken as the plan's rewind, and its second as the undo. */
  public static final class Writes {
    private final long afterRevision;
    private int imports;
    private boolean hasOthers;
    private boolean isErased;
    private boolean othersFollowErasure;
    private boolean importFollowsErasure;
    private boolean othersPrecedeRewind;
    private boolean othersPrecedeUndo;

    private Writes(long afterRevision) {
      this.afterRevision = afterRevision;
    }

    private void add(AppliedWrite write) {
      Set<Kind> kinds = EnumSet.noneOf(Kind.class);
      Set<Kind> ofFlag = EnumSet.noneOf(Kind.class);
      WriteEvents.of(write,
          event -> (ImportFlag.ID.equals(event.toJson().getValue("id")) ? ofFlag : kinds).add(event.kind()));
      List<Condition> conditions = write.command().conditions();
      if (kinds.isEmpty() && ofFlag.isEmpty()) {
        return;
      } else if (!conditions.contains(ImportFlag.EXACT)) {
        hasOthers = true;
        othersFollowErasure = isErased && !kinds.contains(Kind.ERASE);
        importFollowsErasure &= !kinds.contains(Kind.ERASE);
        isErased |= kinds.contains(Kind.ERASE);
      } else if (conditions.stream().anyMatch(ImportFlag::isCondition) ? ofFlag.contains(Kind.CANCEL_TIMER)
          : !ofFlag.contains(Kind.SET_TIMER)) { // the last write of its import
        imports++;
        importFollowsErasure = isErased;
        othersPrecedeRewind |= hasOthers && imports == 1;
        othersPrecedeUndo |= hasOthers && imports <= 2;
      }
    }

    /** Returns how many exact imports have ended. */
    public int imports() {
      return imports;
    }

    /** Returns whether there are writes besides exact imports and expiries. */
    public boolean hasOthers() {
      return hasOthers;
    }

    public boolean isErased() {
      return isErased;
    }

    public boolean othersFollowErasure() {
      return othersFollowErasure;
    }

    public boolean importFollowsErasure() {
      return importFollowsErasure;
    }

    /** Returns whether other writes have come before the end of the rewind, or of the undo. */
    public boolean othersPrecede(boolean undo) {
      return undo ? othersPrecedeUndo : othersPrecedeRewind;
    }
  }

  /** Begins without any write. */
  public WritesSincePlan(PlanFolder plan) throws IOException {
    try (PlanFolder.Items items = plan.items()) {
      for (Item item = items.nextChange(); item != null; item = items.nextChange()) {
        partitions.put(item.partition(), new Writes(item.change().revision()));
      }
    }
  }

  public Writes of(Item item) {
    return partitions.get(item.partition());
  }

  @Override
  public boolean needs(Arc arc) {
    return partitions.keySet().stream().anyMatch(arc::contains);
  }

  @Override
  public boolean isChosen(String partition) {
    return partitions.containsKey(partition);
  }

  @Override
  public void add(String partition, AppliedWrite write, long atMs) {
    Writes writes = partitions.get(partition);
    if (write.revision() > writes.afterRevision) {
      writes.add(write);
    }
  }
}
