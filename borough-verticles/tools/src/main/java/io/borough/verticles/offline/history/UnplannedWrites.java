package io.borough.verticles.offline.history;

import io.borough.impl.command.Command.Condition;
import io.borough.impl.command.ImportFlag;
import io.borough.verticles.offline.history.Event.Kind;
import io.borough.verticles.storage.stopped.AppliedWrite;
import java.util.EnumSet;
import java.util.Set;
import java.util.function.Consumer;

/** Counts the writes that came after a rewind's plan and before the last write of its import. */
public final class UnplannedWrites implements Consumer<AppliedWrite> {
  private long others;
  private long late;

  @Override
  public void accept(AppliedWrite write) {
    Set<Kind> kinds = EnumSet.noneOf(Kind.class);
    WriteEvents.of(write, event -> kinds.add(event.kind()));
    if (write.command() == null) {
      return; // an expiry loses nothing
    } else if (write.command().conditions().stream().anyMatch(condition -> ImportFlag.isCondition(condition)
        || condition.equals(ImportFlag.EXACT)
        || condition.revision() == Condition.UNCHANGED && kinds.contains(Kind.DROP))) { // only imports have these
      late = others;
    } else if (!kinds.isEmpty()) {
      others++;
    }
  }

  public long count() {
    return late;
  }
}
