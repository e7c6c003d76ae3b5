package io.borough.impl.wire;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.vertx.core.buffer.Buffer;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.function.BiConsumer;

/**
 * Appends fields to a growing array of bytes, big-endian. Large fields may be {@linkplain #sharedBytes(byte[]) shared}
 * instead, which changes no length, position or result. Not thread-safe.
 */
public final class WireWriter {
  /** Fewer bytes are cheaper to copy than to share. */
  public static final int MIN_SHARED_BYTES = 8 << 10;

  private static final VarHandle INT32 = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);
  private static final VarHandle INT64 = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);
  private static final int SPARE_BYTES = 64; // the few fields that follow a large one do not double the array

  private byte[] bytes;
  private int length; // of what the array holds
  private Shared lastShared; // null for none

  /**
   * Bytes that belong before an index of the array.
   *
   * @param totalBytes of this field and of the shared ones before it
   */
  private record Shared(Shared previous, int index, ByteBuf bytes, int totalBytes) {}

  public WireWriter() {
    this(64);
  }

  private WireWriter(byte[] bytes) {
    this.bytes = bytes;
  }

  /** Makes a writer that holds {@code capacity} bytes before it grows. */
  public WireWriter(int capacity) {
    bytes = new byte[Math.max(16, capacity)];
  }

  /** Makes a writer that begins with {@code bytes}; the array belongs to the writer from then on. */
  public static WireWriter over(byte[] bytes) {
    WireWriter wire = new WireWriter(bytes);
    wire.length = bytes.length;
    return wire;
  }

  /** Returns the bytes of one message. */
  public static byte[] bytesOf(WireMessage message) {
    WireWriter wire = new WireWriter();
    message.writeTo(wire);
    return wire.toBytes();
  }

  public WireWriter int8(int value) {
    reserve(1);
    bytes[length++] = (byte) value;
    return this;
  }

  public WireWriter bool(boolean value) {
    return int8(value ? 1 : 0);
  }

  public WireWriter int32(int value) {
    reserve(4);
    INT32.set(bytes, length, value);
    length += 4;
    return this;
  }

  public WireWriter int64(long value) {
    reserve(8);
    INT64.set(bytes, length, value);
    length += 8;
    return this;
  }

  /** Appends a 32-bit length and the bytes. */
  public WireWriter bytes(byte[] value) {
    return int32(value.length).raw(value, 0, value.length);
  }

  /** Appends a 32-bit length and a copy of the bytes. */
  public WireWriter bytes(Buffer value) {
    int size = value.length();
    int32(size);
    reserve(size);
    value.getBytes(bytes, length);
    length += size;
    return this;
  }

  /** Appends as {@link #bytes(byte[])} does, but may keep the array, which must not change afterwards. */
  public WireWriter sharedBytes(byte[] value) {
    return value.length < MIN_SHARED_BYTES ? bytes(value) : share(value, 0, value.length);
  }

  /**
   * Appends as {@link #nullableBytes} does, but may keep the buffer's array, which must not change afterwards. A part
   * of a much larger array is copied, because budgets count only the length.
   */
  public WireWriter sharedBytes(Buffer value) {
    if (value == null || value.length() < MIN_SHARED_BYTES) {
      return nullableBytes(value);
    }
    ByteBuf view = NettyBuffers.view(value);
    return view.hasArray() && view.array().length <= value.length() + SPARE_BYTES
        ? share(view.array(), view.arrayOffset(), value.length()) : bytes(value);
  }

  /**
   * Appends as {@link #bytes(Buffer)} does, but may keep the buffer's array, however large that is. The buffer must not
   * change afterwards. This suits the pieces into which a stream has cut a large buffer.
   */
  public WireWriter sharedPiece(Buffer value) {
    if (value.length() < MIN_SHARED_BYTES) {
      return bytes(value);
    }
    ByteBuf view = NettyBuffers.view(value);
    return view.hasArray() ? share(view.array(), view.arrayOffset(), value.length()) : bytes(value);
  }

  private WireWriter share(byte[] source, int offset, int count) {
    int32(count);
    lastShared = new Shared(lastShared, length, Unpooled.wrappedBuffer(source, offset, count),
        Math.addExact(totalBytes(lastShared), count));
    return this;
  }

  private static int totalBytes(Shared shared) {
    return shared == null ? 0 : shared.totalBytes;
  }

  /** Returns the last shared field that ends at a position or before it, or null. */
  private Shared sharedBefore(int position) {
    Shared shared = lastShared;
    while (shared != null && shared.index + shared.totalBytes > position) {
      shared = shared.previous;
    }
    return shared;
  }

  /** Appends a length of -1 for null, otherwise as {@link #bytes(Buffer)}. */
  public WireWriter nullableBytes(Buffer value) {
    return value == null ? int32(-1) : bytes(value);
  }

  /** Appends the bytes alone, without a length. */
  public WireWriter raw(byte[] source, int offset, int count) {
    reserve(count);
    System.arraycopy(source, offset, bytes, length, count);
    length += count;
    return this;
  }

  /** Appends UTF-8 with a 32-bit length. */
  public WireWriter text(String value) {
    return bytes(value.getBytes(StandardCharsets.UTF_8));
  }

  /** Appends a length of -1 for null, otherwise as {@link #text}. */
  public WireWriter nullableText(String value) {
    return value == null ? int32(-1) : text(value);
  }

  /** Appends a 32-bit count and each item. */
  public <T> WireWriter list(List<T> items, BiConsumer<WireWriter, T> item) {
    int32(items.size());
    for (T each : items) {
      item.accept(this, each);
    }
    return this;
  }

  /** Appends a message, which writes itself. */
  public WireWriter message(WireMessage message) {
    message.writeTo(this);
    return this;
  }

  /** Returns how many bytes were appended. */
  public int length() {
    return length + totalBytes(lastShared);
  }

  /** Returns how many of the appended bytes are not shared. */
  public int copiedLength() {
    return length;
  }

  /** Overwrites four earlier bytes, for a length or count that becomes known later. */
  public void patchInt32(int position, int value) {
    INT32.set(bytes, position - totalBytes(sharedBefore(position)), value);
  }

  /** Overwrites eight earlier bytes. */
  public void patchInt64(int position, long value) {
    INT64.set(bytes, position - totalBytes(sharedBefore(position)), value);
  }

  /** Removes everything after the first {@code count} bytes, which do not end within a shared field. */
  public void truncate(int count) {
    if (count < 0 || count > length()) {
      throw new IllegalArgumentException(count + " of " + length() + " bytes");
    }
    lastShared = sharedBefore(count);
    length = count - totalBytes(lastShared);
  }

  /** Appends the written bytes to a buffer. */
  public void appendTo(Buffer buffer) {
    if (lastShared == null) {
      buffer.appendBytes(bytes, 0, length);
    } else {
      buffer.appendBuffer(NettyBuffers.wrap(view()));
    }
  }

  /** Returns the written bytes in place: nothing may be written while they are in use. They need no release. */
  public ByteBuf view() {
    if (lastShared == null) {
      return Unpooled.wrappedBuffer(bytes, 0, length);
    }
    bytes = Arrays.copyOf(bytes, length); // a frame may wait long, and budgets count only its length
    Deque<ByteBuf> parts = new ArrayDeque<>();
    int end = length;
    for (Shared shared = lastShared; shared != null; shared = shared.previous) {
      parts.addFirst(Unpooled.wrappedBuffer(bytes, shared.index, end - shared.index));
      parts.addFirst(shared.bytes);
      end = shared.index;
    }
    parts.addFirst(Unpooled.wrappedBuffer(bytes, 0, end));
    return Unpooled.wrappedBuffer(parts.toArray(ByteBuf[]::new));
  }

  /** Returns a reader of the written bytes, in place: nothing may be written while it is in use. */
  public WireReader reader() {
    return lastShared == null ? new WireReader(bytes, 0, length) : new WireReader(toBytes());
  }

  /** Returns a copy of the written bytes. */
  public byte[] toBytes() {
    return lastShared == null ? Arrays.copyOf(bytes, length) : ByteBufUtil.getBytes(view());
  }

  /**
   * Returns what has been written without copying it when it fills the writer's array, as it does when the capacity was
   * the exact size; nothing may be written afterwards.
   */
  public byte[] takeBytes() {
    return lastShared == null && length == bytes.length ? bytes : toBytes();
  }

  /** Returns a buffer with a copy of the written bytes. */
  public Buffer toBuffer() {
    Buffer buffer = Buffer.buffer(length());
    appendTo(buffer);
    return buffer;
  }

  private void reserve(int count) {
    int needed = Math.addExact(length, count);
    if (needed > bytes.length) {
      long capacity = Math.max((long) needed + SPARE_BYTES, 2L * bytes.length);
      bytes = Arrays.copyOf(bytes, (int) Math.min(Integer.MAX_VALUE - 16L, capacity));
    }
  }
}
