package io.borough.impl.command;

import io.borough.impl.command.Command.Condition;
import io.borough.impl.command.Command.Mutation;
import io.borough.impl.wire.WireFormatException;
import io.borough.impl.wire.WireReader;
import io.borough.impl.wire.WireWriter;
import io.vertx.core.buffer.Buffer;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * Defines the bytes of a {@link Command}, and writes them. {@link EncodedCommand} reads them in place. Logs and backups
 * keep these bytes, so the format only gains kinds of mutations.
 *
 * <pre>
 * version      1 byte
 * flags        1 byte
 * term         8 bytes, only with FLAG_TERM
 * partition    the name in UTF-8
 * conditions   a list; each has a key and a revision of 8 bytes
 * mutations    a list; each has a kind of 1 byte and the fields of that kind
 * </pre>
 *
 * <p>A name, key or value begins with its length, and a list with its count, in 4 bytes. Thread: any.
 */
final class CommandCodec {
  static final int VERSION = 1;
  static final int FLAG_TERM = 1;
  /** Only the logs of former versions have this flag, which says that the write's id follows the term. */
  static final int FLAG_ID = 2;

  // The kinds of mutations. OutboxChange has 8, 9 and 13 to 17, and TaskChange has 20 to 23. The kind 5 is reserved
  // for adding to a number.
  static final int PUT = 1;
  static final int DELETE = 2;
  static final int CLEAR = 3;
  static final int PUT_EXPIRING = 4;
  static final int SET_TIMER = 6;
  static final int REMOVE_TIMER = 7;
  static final int STORE_REPLY = 10;
  static final int DROP = 11;
  static final int PUT_ANCHOR = 12;
  static final int PUT_UNTIL = 24;
  static final int SESSION_REPLY = 25;
  static final int ERASE = 26;
  static final int PURGE = 27;
  static final int SET_CRON = 28;

  private static final int TERM_AT = 2; // the term follows the version and the flags

  private CommandCodec() {}

  /** Encodes a command, with further mutations behind its own unless they are null. */
  static byte[] encode(Command command, EncodedMutations further) {
    byte[] name = command.partition().getBytes(StandardCharsets.UTF_8);
    WireWriter wire = new WireWriter(capacity(command, name) + (further == null ? 0 : further.length()));
    wire.int8(VERSION).int8(command.term() == 0 ? 0 : FLAG_TERM);
    if (command.term() != 0) {
      wire.int64(command.term());
    }
    wire.bytes(name);
    wire.list(command.conditions(), (out, condition) -> out.bytes(condition.key()).int64(condition.revision()));
    int countAt = wire.length();
    wire.list(command.mutations(), CommandCodec::write);
    if (further != null) {
      wire.patchInt32(countAt, command.mutations().size() + further.count());
      further.writeTo(wire);
    }
    return wire.takeBytes();
  }

  /** Returns the length of the encoding, or an estimate, so that large keys and values are copied only once. */
  private static int capacity(Command command, byte[] name) {
    long bytes = TERM_AT + (command.term() == 0 ? 0 : Long.BYTES) + Integer.BYTES + name.length;
    bytes += 2 * Integer.BYTES; // the counts of the two lists
    for (Condition condition : command.conditions()) {
      bytes += sized(condition.key()) + Long.BYTES;
    }
    for (Mutation mutation : command.mutations()) {
      bytes += Byte.BYTES + fieldBytes(mutation);
    }
    return Math.toIntExact(bytes);
  }

  /** Returns how many bytes {@link #write} puts behind the kind. For messages and tasks that is an estimate. */
  private static long fieldBytes(Mutation mutation) {
    return switch (mutation) {
      case Mutation.Put put -> sized(put.key()) + sized(put.value());
      case Mutation.PutExpiring put -> sized(put.key()) + sized(put.value()) + Long.BYTES;
      case Mutation.PutAnchor put -> sized(put.key()) + sized(put.value()) + Long.BYTES;
      case Mutation.StoreReply stored ->
          sized(stored.requestId()) + sized(stored.reply()) + Long.BYTES + (stored.isInSession() ? Long.BYTES : 0);
      case Mutation.SetTimer set -> sized(set.id()) + sized(set.timer()) + Long.BYTES;
      case Mutation.RemoveTimer remove -> sized(remove.id()) + Long.BYTES;
      case Mutation.Drop _, Mutation.Erase _, Mutation.Purge _ -> 0;
      case Mutation.Delete delete -> sized(delete.key());
      case Mutation.Clear clear -> sized(clear.from()) + (clear.to() == null ? Integer.BYTES : sized(clear.to()));
      case OutboxChange change -> 2 * Integer.BYTES + change.roughBytes();
      case TaskChange change -> 2 * Integer.BYTES + change.roughBytes();
      case Mutation.PutUntil put -> sized(put.key()) + sized(put.value()) + Long.BYTES + Byte.BYTES;
    };
  }

  private static long sized(Buffer field) {
    return Integer.BYTES + field.length();
  }

  /** Appends a mutation's kind and fields. */
  static void write(WireWriter wire, Mutation mutation) {
    switch (mutation) {
      case Mutation.Put put -> wire.int8(PUT).bytes(put.key()).bytes(put.value());
      case Mutation.PutExpiring put -> wire.int8(PUT_EXPIRING).bytes(put.key()).bytes(put.value()).int64(put.ttlMs());
      case Mutation.PutAnchor put -> wire.int8(PUT_ANCHOR).bytes(put.key()).bytes(put.value()).int64(put.ttlMs());
      case Mutation.StoreReply stored -> {
        wire.int8(stored.isInSession() ? SESSION_REPLY : STORE_REPLY);
        wire.bytes(stored.requestId()).bytes(stored.reply()).int64(stored.keepMs());
        if (stored.isInSession()) {
          wire.int64(stored.firstOpen());
        }
      }
      case Mutation.SetTimer set ->
          wire.int8(set.byCron() ? SET_CRON : SET_TIMER).bytes(set.id()).bytes(set.timer()).int64(set.atMs());
      case Mutation.RemoveTimer remove -> wire.int8(REMOVE_TIMER).bytes(remove.id()).int64(remove.atMs());
      case Mutation.Drop _ -> wire.int8(DROP);
      case Mutation.Erase _ -> wire.int8(ERASE);
      case Mutation.Purge _ -> wire.int8(PURGE);
      case Mutation.Delete delete -> wire.int8(DELETE).bytes(delete.key());
      case Mutation.Clear clear -> wire.int8(CLEAR).bytes(clear.from()).nullableBytes(clear.to());
      case OutboxChange change -> change.writeTo(wire);
      case TaskChange change -> change.writeTo(wire);
      case Mutation.PutUntil put ->
          wire.int8(PUT_UNTIL).bytes(put.key()).bytes(put.value()).int64(put.expiresMs()).bool(put.isAnchor());
    }
  }

  /** Returns a copy of an encoded command that has a term, with another term. */
  static byte[] replaceTerm(byte[] encoded, long term) {
    return ByteBuffer.wrap(encoded.clone()).putLong(TERM_AT, term).array();
  }

  /** Reads the version and the flags, and returns the flags. */
  static int readFlags(WireReader wire) {
    wire.version(VERSION);
    int flags = wire.int8();
    if ((flags & ~(FLAG_TERM | FLAG_ID)) != 0) {
      throw new WireFormatException("unknown flags " + flags + " in a command");
    }
    return flags;
  }

  static List<Condition> readConditions(WireReader wire, int most) {
    return wire.list(most, in -> new Condition(in.buffer(), in.int64()));
  }
}
