package io.borough.verticles.storage.erasure;

import io.borough.error.ErrorCode;
import io.borough.error.RejectedException;
import io.borough.impl.wire.RecordCodec;
import io.borough.impl.wire.RecordMessage;
import io.borough.impl.wire.WireFormatException;
import io.borough.impl.wire.WireReader;
import io.borough.impl.wire.WireWriter;
import io.borough.verticles.storage.format.KeyLayout;
import io.borough.verticles.storage.format.KeySpace;

/**
 * The records of erasures, byte by byte; since feature level 11. Each value is 01 and then a record as {@link
 * RecordCodec} writes it. Thread: any.
 *
 * <pre>
 * 00 | "erasure sweep" -> {@link Sweep}, while one runs
 * 00 | "search arc"    -> {@link io.borough.impl.topology.Arc} as it writes itself; since feature level 12
 * 0E | int64 revision  -> {@link io.borough.impl.command.erasure.OpenErasure}
 * 0F | int64 revision  -> {@link io.borough.impl.command.erasure.CompleteErasure}
 * </pre>
 */
public final class ErasureLayout {
  public static final byte[] SWEEP_KEY = KeyLayout.metadata("erasure sweep");
  public static final byte[] SEARCH_ARC_KEY = KeyLayout.metadata("search arc");

  private static final int VERSION = 1;

  /**
   * How far a sweep has come.
   *
   * @param beforeIndex it serves the erasures that began before this index of the log
   * @param next the space, time and partition's hash of the next pointer, without a name or a key of users
   */
  public record Sweep(long beforeIndex, byte[] next) implements RecordMessage {}

  private ErasureLayout() {}

  public static byte[] open(long revision) {
    return new WireWriter().int8(KeySpace.OPEN_ERASURE.id()).int64(revision).toBytes();
  }

  public static byte[] complete(long revision) {
    return new WireWriter().int8(KeySpace.COMPLETE_ERASURE.id()).int64(revision).toBytes();
  }

  public static byte[] value(RecordMessage record) {
    return new WireWriter().int8(VERSION).message(record).toBytes();
  }

  /**
   * Reads a value; null when the value is.
   *
   * @throws io.borough.error.StorageException {@code CORRUPT_DATA}
   */
  public static <R extends Record> R read(Class<R> type, byte[] value) {
    if (value == null) {
      return null;
    }
    try {
      WireReader wire = new WireReader(value);
      wire.version(VERSION);
      return RecordCodec.of(type).read(wire);
    } catch (WireFormatException | RejectedException e) {
      throw ErrorCode.CORRUPT_DATA.failure("the record of an erasure is unreadable: " + e.getMessage(), e);
    }
  }
}
