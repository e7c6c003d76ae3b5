package io.borough.verticles.storage.apply;

import io.borough.impl.probe.Probes;
import io.borough.verticles.storage.format.SharedPointer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Gathers the pointers to the replies that one log entry stores, so that replies which expire together get one {@link
 * SharedPointer}. Those to the ids of callers mostly do, because they are kept for a fixed time. One thread.
 */
final class ReplyPointers {
  private final ExpiryIndex index;
  private final RawWriteBatch batch;
  private final Map<Long, Group> byExpiry = new LinkedHashMap<>();

  private record Group(long firstRevision, List<byte[]> keys) {}

  ReplyPointers(ExpiryIndex index, RawWriteBatch batch) {
    this.index = index;
    this.batch = batch;
  }

  /** Adds the pointer to a reply, which is in the batch after {@link #finish} at the latest. */
  void add(byte[] key, long expiresMs, long revision) {
    Group group = byExpiry.get(expiresMs);
    if (group != null && group.keys().size() >= SharedPointer.MAX_REPLIES) {
      if (group.firstRevision() == revision) { // one command has filled it, and a second pointer would have its key
        index.add(batch, key, expiresMs);
        return;
      }
      write(expiresMs, group);
      group = null;
    }
    if (group == null) {
      group = new Group(revision, new ArrayList<>());
      byExpiry.put(expiresMs, group);
    }
    group.keys().add(key);
  }

  void finish() {
    byExpiry.forEach(this::write);
    byExpiry.clear();
  }

  private void write(long expiresMs, Group group) {
    if (group.keys().size() == 1) {
      index.add(batch, group.keys().get(0), expiresMs);
    } else {
      Probes.reached("stored replies share a pointer");
      index.addPointer(batch, SharedPointer.key(expiresMs, group.firstRevision()), SharedPointer.value(group.keys()));
    }
  }
}
