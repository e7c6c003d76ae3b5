package io.borough.impl.codec;

import io.vertx.core.eventbus.MessageCodec;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** What payloads and services share with the addresses on the event bus. Thread: any. */
public final class BusTypes {
  /** The header of a call whose body has a service's arguments as the event bus gives them. */
  public static final String CALL = "borough-bus-call";
  /** The value of that header when the body's fields may be named arguments; a record's fields are none. */
  public static final String FIELDS = "fields";
  /** A further value of that header: an exposed address asks, which reads {@link #ITEMS} and a service's own code. */
  public static final String EXPOSED = "exposed";
  /** A further value of that header, without which a leader of release 14 passes by the generated handler. */
  public static final String PROXY = "proxy";
  /** A further value of that header: the caller has sent a record without a codec, and takes a record in reply. */
  public static final String RECORDS = "records";
  /** Marks the call of a method for a client over HTTP that is no operator, and so gets no text of an exception. */
  public static final String OUTSIDE = "borough-outside";
  /** The header of a reply to an exposed address: the class of the numbers in a list, a set or a map. */
  public static final String ITEMS = "borough-bus-items";
  /** The header of the reply to such a call: the class of the result. */
  public static final String RESULT = "borough-bus-result";
  /** The header of such a reply whose body is a record that the bus can carry: the record's class. */
  public static final String RECORD = "borough-bus-record";
  /** With this begins the type name of a body that no application has registered. No class has such a name. */
  public static final String PREFIX = "bus:";
  /** The single values that the event bus carries by itself, each with the function that reads its text. */
  public static final Map<Class<?>, Function<String, ?>> SCALARS = Map.of(Long.class, Long::valueOf,
      Integer.class, Integer::valueOf, Short.class, Short::valueOf, Byte.class, Byte::valueOf,
      Double.class, Double::valueOf, Float.class, Float::valueOf, Boolean.class, Boolean::valueOf,
      Character.class, text -> text.charAt(0));

  /** The default codecs on the bus of each running node and each exposed address of this process. */
  private static final List<Supplier<Map<Class<?>, MessageCodec<Object, ?>>>> BUSES = new CopyOnWriteArrayList<>();

  private BusTypes() {}

  /** Lets payloads use the default codecs of a bus, also later ones, until the returned task is run. */
  public static Runnable use(Map<Class<?>, MessageCodec<Object, ?>> codecs) {
    Supplier<Map<Class<?>, MessageCodec<Object, ?>>> bus = () -> codecs; // two buses may have equal maps
    BUSES.add(bus);
    return () -> BUSES.remove(bus);
  }

  /** Returns the default codec of a class, or null. */
  public static MessageCodec<Object, ?> codecOf(Class<?> type) {
    for (Supplier<Map<Class<?>, MessageCodec<Object, ?>>> bus : BUSES) {
      MessageCodec<Object, ?> codec = bus.get().get(type);
      if (codec != null) {
        return codec;
      }
    }
    return null;
  }

  /** Returns whether a header says that an exposed address asks. No other way into the cluster passes it on. */
  public static boolean marksAddress(String name, String value) {
    return name.equalsIgnoreCase(CALL) && (value.equals(EXPOSED) || value.equals(PROXY));
  }

  /** Returns an element that was read from JSON as one of the {@link #SCALARS}, if that is its declared class. */
  public static Object asScalar(Object element, Class<?> declared) {
    if (element == null || declared.isInstance(element) || !SCALARS.containsKey(declared)) {
      return element;
    }
    return declared == Character.class && element instanceof Integer code ? Character.valueOf((char) code.intValue())
        : SCALARS.get(declared).apply(element.toString());
  }

  /** Returns the class of a name if it is a scalar, {@code byte[]} or has a default codec; or null. Loads no class. */
  public static Class<?> named(String name) {
    Stream<Class<?>> own = Stream.concat(SCALARS.keySet().stream(), Stream.of(byte[].class));
    return Stream.concat(own, BUSES.stream().flatMap(bus -> bus.get().keySet().stream()))
        .filter(type -> type.getName().equals(name)).findAny().orElse(null);
  }
}
