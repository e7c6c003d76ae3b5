package io.borough.impl.client.bus;

import io.borough.impl.encoding.JsonText;
import io.borough.impl.encoding.JsonValues;
import io.borough.impl.encoding.WrittenRecord;
import io.borough.impl.transport.bus.MessageInternals;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.eventbus.EventBus;
import io.vertx.core.eventbus.Message;
import io.vertx.core.eventbus.MessageCodec;
import io.vertx.core.shareddata.ClusterSerializable;
import java.io.Serializable;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.function.Function;

/**
 * Lets an event bus carry the records that Vert.x would refuse, as their class's name and their JSON. A receiver gets
 * an equal record, or the JSON if it lacks the class. No other class than a record's is read by its name.
 *
 * <p>Thread: any.
 */
final class BusRecords implements MessageCodec<Object, Object> {
  static final String NAME = "borough-record";

  private static final int VERSION = 1;
  private static final ScopedValue<Boolean> KEEPS_JSON = ScopedValue.newInstance();
  private static final Map<EventBus, BusRecords> OF_BUSES = new IdentityHashMap<>(); // guarded by itself

  private final Function<Object, String> applicationSelector;
  private final Function<Object, String> selector = this::select;
  private final Set<ClassLoader> loaders = Collections.newSetFromMap(new WeakHashMap<>()); // guarded by itself
  private final Set<Object> uses = new HashSet<>(); // guarded by OF_BUSES

  private BusRecords(Function<Object, String> applicationSelector) {
    this.applicationSelector = applicationSelector;
    loaders.add(BusRecords.class.getClassLoader());
  }

  /** Lets a bus carry records until the returned task is run. The application's own codecs come first. */
  static Runnable use(EventBus bus) {
    synchronized (OF_BUSES) {
      BusRecords records = OF_BUSES.computeIfAbsent(bus, BusRecords::install);
      if (records == null) {
        return () -> { };
      }
      Object use = new Object();
      records.uses.add(use);
      return () -> records.release(bus, use);
    }
  }

  private static BusRecords install(EventBus bus) {
    Function<Object, String> present = MessageInternals.codecSelector(bus);
    if (present == null) {
      return null;
    }
    BusRecords records = new BusRecords(present);
    bus.unregisterCodec(NAME).registerCodec(records).codecSelector(records.selector);
    return records;
  }

  private void release(EventBus bus, Object use) {
    synchronized (OF_BUSES) {
      if (uses.remove(use) && uses.isEmpty()) {
        OF_BUSES.remove(bus);
        if (MessageInternals.codecSelector(bus) == selector) {
          bus.codecSelector(applicationSelector);
        }
        bus.unregisterCodec(NAME);
      }
    }
  }

  /** Returns whether a message has come by this codec. */
  static boolean hasCarried(Message<?> message) {
    return NAME.equals(MessageInternals.codecName(message));
  }

  /** Returns a message's body, in which a record from another process stays a {@link WrittenRecord}. */
  static Object bodyOf(Message<?> message) {
    return hasCarried(message) ? ScopedValue.where(KEEPS_JSON, true).call(message::body) : message.body();
  }

  private String select(Object body) {
    String chosen = applicationSelector.apply(body);
    if (chosen != null || !isCarried(body.getClass()) || body instanceof Serializable
        || body instanceof ClusterSerializable) {
      return chosen;
    }
    WrittenRecord.of(body); // refuses at the sender, where a clustered bus would only let the request time out
    synchronized (loaders) {
      loaders.add(body.getClass().getClassLoader());
    }
    return NAME;
  }

  /** The class of a generic record does not tell what its components are. */
  private static boolean isCarried(Class<?> type) {
    return type.isRecord() && type.getTypeParameters().length == 0;
  }

  @Override
  public void encodeToWire(Buffer wire, Object body) {
    WrittenRecord written = WrittenRecord.of(body);
    Buffer name = Buffer.buffer(written.className());
    Buffer json = written.json().bytes();
    wire.appendByte((byte) VERSION).appendInt(name.length()).appendBuffer(name).appendInt(json.length())
        .appendBuffer(json);
  }

  @Override
  public Object decodeFromWire(int position, Buffer wire) {
    if (wire.getByte(position) != VERSION) {
      throw new IllegalArgumentException("a record has come in the unknown format " + wire.getByte(position));
    }
    int name = position + 1 + Integer.BYTES;
    int nameEnd = name + wire.getInt(position + 1);
    int json = nameEnd + Integer.BYTES;
    WrittenRecord written = new WrittenRecord(wire.getString(name, nameEnd),
        JsonText.of(wire.getBuffer(json, json + wire.getInt(nameEnd))));
    return KEEPS_JSON.isBound() ? written : read(written);
  }

  /** Returns a copy, so that a sender may change the lists within its record. */
  @Override
  public Object transform(Object body) {
    return body instanceof WrittenRecord written ? read(written)
        : JsonValues.fromBody(WrittenRecord.of(body).json(), body.getClass())[0];
  }

  private Object read(WrittenRecord written) {
    List<ClassLoader> known = new ArrayList<>();
    known.add(Thread.currentThread().getContextClassLoader());
    synchronized (loaders) {
      known.addAll(loaders);
    }
    return known.stream().map(loader -> recordNamed(written.className(), loader)).filter(Objects::nonNull).findFirst()
        .map(type -> JsonValues.fromBody(written.json(), type)[0]).orElseGet(written.json()::tree);
  }

  private static Class<?> recordNamed(String name, ClassLoader loader) {
    try {
      Class<?> type = Class.forName(name, false, loader);
      return isCarried(type) ? type : null;
    } catch (ClassNotFoundException | LinkageError e) {
      return null;
    }
  }

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public byte systemCodecID() {
    return -1;
  }
}
