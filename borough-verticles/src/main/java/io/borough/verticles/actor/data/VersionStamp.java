package io.borough.verticles.actor.data;

import io.borough.KeyRange;
import io.borough.impl.client.sweep.StoredVersion;
import io.borough.impl.command.Command.Mutation;
import io.borough.impl.command.OutboxChange;
import io.borough.impl.command.TaskChange;
import io.vertx.core.buffer.Buffer;
import java.util.List;

/**
 * Decides which turns of a versioned actor also store the version. A partition that has entries must have it, or new
 * data would be migrated as old data. A turn that clears all keys leaves the partition empty.
 *
 * <p>Each activation tells whether the version is stored, and a write that is not applied ends the activation. Thread:
 * the runner's context.
 */
final class VersionStamp {
  /** Of the actors that have no version; never changed. */
  static final VersionStamp NONE = new VersionStamp(0);

  private final int version;
  private boolean stored;

  VersionStamp(int version) {
    this.version = version;
  }

  void setStored(boolean found) {
    stored = found;
  }

  /** Returns whether the actor may read a partition of a version, which is null when none is stored. */
  boolean mayRead(StoredVersion found) {
    return found == null || found.neededVersion() <= version;
  }

  /** Notes a turn's mutations, and returns the value to store after them, or null. */
  Buffer after(List<Mutation> mutations) {
    boolean needed = stored;
    for (Mutation mutation : mutations) {
      switch (mutation) {
        case Mutation.Put _, Mutation.PutExpiring _ -> needed = true;
        case Mutation.Delete delete -> stored &= !delete.key().equals(StoredVersion.KEY);
        case Mutation.Clear clear -> {
          stored &= !KeyRange.all().gte(clear.from()).lt(clear.to()).contains(StoredVersion.KEY);
          needed &= clear.from().length() > 0 || clear.to() != null;
        }
        case Mutation.PutAnchor _, Mutation.PutUntil _, Mutation.Drop _, Mutation.Erase _, Mutation.Purge _,
            Mutation.StoreReply _, Mutation.SetTimer _, Mutation.RemoveTimer _, OutboxChange _, TaskChange _ -> { }
      }
    }
    if (stored || !needed) {
      return null;
    }
    stored = true;
    return new StoredVersion(version, null).toBuffer();
  }
}
