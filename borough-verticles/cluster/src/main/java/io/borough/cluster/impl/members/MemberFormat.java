package io.borough.cluster.impl.members;

import io.borough.KeyRange;
import io.borough.error.ErrorCode;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import io.vertx.core.spi.cluster.NodeInfo;
import io.vertx.core.spi.cluster.RegistrationInfo;

/**
 * The entries of the members' partition. Text is UTF-8, and each value begins with the version 1.
 *
 * <pre>
 * key                       value
 * 'h'                       version                   the head, which each write of a member writes
 * 'm' node                  version [JSON]            a member, which expires: host, port and metadata, once known
 * 'r' node '/' seq:int64    version address           a registration
 * </pre>
 */
final class MemberFormat {
  private static final byte VERSION = 1;
  private static final byte MEMBER = 'm';
  private static final byte REGISTRATION = 'r';

  private MemberFormat() {}

  static Buffer headKey() {
    return Buffer.buffer("h");
  }

  static Buffer headValue() {
    return value("");
  }

  static Buffer memberKey(String node) {
    return Buffer.buffer().appendByte(MEMBER).appendString(node);
  }

  /** Returns a member's value; {@code info} is null until its event bus listens. */
  static Buffer memberValue(NodeInfo info) {
    return value(info == null ? ""
        : JsonObject.of("host", info.host(), "port", info.port(), "metadata", info.metadata()).encode());
  }

  static Buffer registrationKey(String node, long seq) {
    return registrationPrefix(node).appendLong(seq);
  }

  static Buffer registrationValue(String address) {
    return value(address);
  }

  static KeyRange registrationsOf(String node) {
    return KeyRange.prefix(registrationPrefix(node));
  }

  /** Returns the node of a member's key, or null for another key. */
  static String member(Buffer key) {
    return key.length() > 1 && key.getByte(0) == MEMBER ? key.getString(1, key.length()) : null;
  }

  /** Returns the registration of a key, or null for another key. */
  static RegistrationInfo registration(Buffer key) {
    int slash = key.length() - Long.BYTES - 1;
    return slash > 1 && key.getByte(0) == REGISTRATION && key.getByte(slash) == '/'
        ? new RegistrationInfo(key.getString(1, slash), key.getLong(slash + 1), false) : null;
  }

  /** Returns whether a value has the version that this class reads. */
  static boolean isReadable(Buffer value) {
    return value.length() > 0 && value.getByte(0) == VERSION;
  }

  static String address(Buffer value) {
    return value.getString(1, value.length());
  }

  /** Returns the information in a member's value, or null if it has none yet. */
  static NodeInfo nodeInfo(Buffer value) {
    if (!isReadable(value)) {
      throw ErrorCode.FORMAT_TOO_NEW.failure("the entry of a member does not have version " + VERSION);
    }
    if (value.length() == 1) {
      return null;
    }
    JsonObject json = new JsonObject(value.getBuffer(1, value.length()));
    return new NodeInfo(json.getString("host"), json.getInteger("port"), json.getJsonObject("metadata"));
  }

  /** Returns a member's id and address for the log, in printable ASCII: anybody may have written them. */
  static String describe(String node, Buffer value) {
    NodeInfo info;
    try {
      info = nodeInfo(value);
    } catch (RuntimeException e) {
      info = null;
    }
    return (info == null ? node : node + " at " + info.host() + ":" + info.port()).replaceAll("\\P{Print}", "?");
  }

  private static Buffer registrationPrefix(String node) {
    return Buffer.buffer(node.length() + 2 + Long.BYTES).appendByte(REGISTRATION).appendString(node + "/");
  }

  private static Buffer value(String text) {
    return Buffer.buffer(1 + text.length()).appendByte(VERSION).appendString(text);
  }
}
