package io.borough.verticles.offline.history;

import io.borough.KeyRange;
import io.borough.impl.command.EncodedCommand;
import io.vertx.core.buffer.Buffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;

/**
 * The values of declared state that the writes of one log entry replace. It reads them before the entry is applied,
 * and then follows the writes that took effect, since several of them may change one key. One thread.
 */
public final class FormerValues {
  private static final long MAX_BYTES = 16 << 20; // a small entry may delete thousands of large rows

  private final String partition;
  private final UnaryOperator<Buffer> store;
  private final Map<Buffer, Buffer> values = new HashMap<>(); // null for a key that is absent
  private long bytes;

  /** Follows a partition. The store returns the present value of a key, or null. */
  public FormerValues(String partition, UnaryOperator<Buffer> store) {
    this.partition = partition;
    this.store = store;
  }

  /** Forgets the last entry, and reads what the commands of the next one may replace. */
  public void readAhead(List<EncodedCommand> commands) {
    values.clear();
    bytes = 0;
    for (EncodedCommand command : commands) {
      if (command.isSupported() && !command.isMalformed() && command.partition().equals(partition)) {
        command.forEach(new Reader(command.bytes()));
      }
    }
  }

  static boolean isDeclared(Buffer key) {
    return key.length() > 0 && key.getByte(0) == ':';
  }

  /** Notes the new value of a declared key, or null for its deletion, and returns the change. */
  StateChange replace(Buffer key, Buffer value) {
    boolean isKnown = values.containsKey(key);
    return StateChange.of(isKnown, values.put(key, value), value);
  }

  void clear(KeyRange keys) {
    values.replaceAll((key, value) -> keys.contains(key) ? null : value);
  }

  private final class Reader implements EntryVisitor {
    private final byte[] command;

    Reader(byte[] command) {
      this.command = command;
    }

    private void read(int at, int length) {
      Buffer key = Buffer.buffer(length).appendBytes(command, at, length);
      if (isDeclared(key) && bytes < MAX_BYTES && !values.containsKey(key)) {
        Buffer value = store.apply(key);
        values.put(key, value);
        bytes += value == null ? 0 : value.length();
      }
    }

    @Override
    public void put(int key, int keyLength, int value, int valueLength) {
      read(key, keyLength);
    }

    @Override
    public void delete(int key, int keyLength) {
      read(key, keyLength);
    }

    @Override
    public void clear(int from, int fromLength, int to, int toLength) {}

    @Override
    public void drop() {}
  }
}
