package io.borough.impl.client.bus;

import io.borough.impl.codec.fields.JsonReading;
import io.borough.impl.encoding.JsonText;
import io.borough.impl.encoding.JsonValues;
import io.borough.impl.encoding.WrittenRecord;
import io.borough.impl.log.EscapingLog;
import io.borough.impl.transport.bus.MessageInternals;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.eventbus.EventBus;
import io.vertx.core.eventbus.Message;
import io.vertx.core.eventbus.MessageCodec;
import io.vertx.core.eventbus.ReplyException;
import io.vertx.core.eventbus.ReplyFailure;
import io.vertx.core.shareddata.ClusterSerializable;
import java.io.Serializable;
import java.lang.reflect.Type;
import java.security.CodeSource;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.function.Function;

/**
 * Lets an event bus carry the records that Vert.x would refuse, as their class's name and their JSON. A receiver gets
 * an equal record, or the JSON unless it has itself sent a record from the jar or directory that has the class.
 *
 * <p>Thread: any.
 */
final class BusRecords implements MessageCodec<Object, Object> {
  static final String NAME = "borough-record";

  private static final EscapingLog LOG = new EscapingLog(BusRecords.class);
  private static final int VERSION = 1;
  private static final ScopedValue<Boolean> KEEPS_JSON = ScopedValue.newInstance();
  // Guarded by itself. It is weak, since a node that is never stopped must not keep its Vert.x alive.
  private static final Map<EventBus, BusRecords> OF_BUSES = new WeakHashMap<>();

  private final Function<Object, String> applicationSelector;
  private final Function<Object, String> selector = this::select;
  private final boolean isClustered;
  private final Map<ClassLoader, Set<String>> sent = new WeakHashMap<>(); // the sources of records; guarded by itself
  private final Set<Object> uses = new HashSet<>(); // guarded by OF_BUSES

  private BusRecords(Function<Object, String> applicationSelector, boolean isClustered) {
    this.applicationSelector = applicationSelector;
    this.isClustered = isClustered;
  }

  /** Lets a bus carry records until the returned task is run. The application's own codecs come first. */
  static Runnable use(EventBus bus, boolean isClustered) {
    synchronized (OF_BUSES) {
      BusRecords records = OF_BUSES.computeIfAbsent(bus, _ -> install(bus, isClustered));
      if (records == null) {
        return () -> { };
      }
      Object use = new Object();
      records.uses.add(use);
      return () -> records.release(bus, use);
    }
  }

  private static BusRecords install(EventBus bus, boolean isClustered) {
    Function<Object, String> present = MessageInternals.codecSelector(bus);
    if (present == null) {
      return null;
    }
    BusRecords records = new BusRecords(present, isClustered);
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
    if (isClustered) {
      WrittenRecord.of(body); // refuses at the sender, where such a bus would only let the request time out
    }
    synchronized (sent) {
      sent.computeIfAbsent(body.getClass().getClassLoader(), _ -> new HashSet<>()).add(sourceOf(body.getClass()));
    }
    return NAME;
  }

  /** Returns the jar or directory of a class. One that has none is a source of its own. */
  private static String sourceOf(Class<?> type) {
    CodeSource source = type.getProtectionDomain().getCodeSource();
    return source == null || source.getLocation() == null ? type.getName() : source.getLocation().toString();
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

  /** Returns a failure as the body: Vert.x fails a request by it, and would never end one whose reply throws. */
  private Object read(WrittenRecord written) {
    Class<?> type = sentBeside(written.className());
    try {
      return type == null ? written.json().tree() : fromJson(written.json(), type);
    } catch (IllegalArgumentException e) {
      String problem = "a message cannot be read as the record " + written.className() + ": " + e.getMessage();
      LOG.warn(problem);
      return new ReplyException(ReplyFailure.ERROR, problem);
    }
  }

  /** Reads JSON whose writer may have another class of the same name. */
  static Object fromJson(Object json, Class<?> type) {
    return JsonValues.fromBody(json, new Type[] {type}, JsonReading.SENT_UNSEEN, null)[0];
  }

  /** Returns the record of a name if this bus has sent one from the same jar or directory; otherwise null. */
  private Class<?> sentBeside(String name) {
    List<ClassLoader> known = new ArrayList<>();
    known.add(Thread.currentThread().getContextClassLoader());
    synchronized (sent) {
      known.addAll(sent.keySet());
    }
    return known.stream().map(loader -> recordNamed(name, loader)).filter(Objects::nonNull).filter(type -> {
      synchronized (sent) {
        return sent.getOrDefault(type.getClassLoader(), Set.of()).contains(sourceOf(type));
      }
    }).findFirst().orElse(null);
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
