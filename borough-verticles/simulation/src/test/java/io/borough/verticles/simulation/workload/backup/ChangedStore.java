package io.borough.verticles.simulation.workload.backup;

import io.borough.verticles.backup.store.BackupStore;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.NoSuchFileException;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A wrapper of a store that can only be read, and in which some objects differ.
 *
 * @param changes the bytes of those objects by their names; null for one that is missing
 */
record ChangedStore(BackupStore real, Map<String, byte[]> changes) implements BackupStore {
  @Override
  public InputStream get(String name) throws IOException {
    if (!changes.containsKey(name)) {
      return real.get(name);
    } else if (changes.get(name) == null) {
      throw new NoSuchFileException(name);
    }
    return new ByteArrayInputStream(changes.get(name));
  }

  @Override
  public SortedMap<String, Long> list(String prefix) throws IOException {
    SortedMap<String, Long> sizes = new TreeMap<>(real.list(prefix));
    changes.forEach((name, bytes) ->
        sizes.compute(name, (key, size) -> bytes == null || !name.startsWith(prefix) ? null : (long) bytes.length));
    return sizes;
  }

  @Override
  public void put(String name, long bytes, Content content) {
    throw new AssertionError("a reader writes " + name);
  }

  @Override
  public void delete(String name) {
    throw new AssertionError("a reader deletes " + name);
  }

  @Override
  public void close() {}

  @Override
  public String toString() {
    return "the copy";
  }
}
