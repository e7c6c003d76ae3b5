package io.borough.cluster.impl.value;

import io.vertx.core.VertxException;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.shareddata.ClusterSerializable;
import java.io.InvalidClassException;
import java.io.InvalidObjectException;
import java.io.ObjectStreamClass;
import java.io.ObjectStreamException;
import java.io.Serializable;
import java.lang.reflect.Array;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/** The classes that stored bytes may name. The name decides, so another class is not even loaded. */
public final class AllowedClasses {
  /** The JDK's values and plain collections, and what stands for them in a stream. */
  private static final Pattern JDK = Pattern.compile("\\[+[BCDFIJSZ]"
      + "|java\\.lang\\.(Boolean|Byte|Character|Double|Enum|Float|Integer|Long|Number|Object|Short|String)"
      + "|java\\.math\\.Big(Decimal|Integer)"
      + "|java\\.time\\.(Ser|DayOfWeek|Duration|Instant|Month|MonthDay|Period|Year|YearMonth|ZoneId|ZoneOffset"
      + "|(Local|Offset|Zoned)(Date|Time|DateTime))"
      + "|java\\.util\\.(UUID|Date|ArrayDeque|(Array|Linked)List|(Hash|LinkedHash|Tree)(Map|Set)|CollSer"
      + "|Arrays\\$ArrayList|Collections\\$(Empty|Singleton|Unmodifiable)(Collection|List|RandomAccessList|Map|Set))");

  private static final String SESSION = "io.vertx.ext.web.sstore.impl.SharedDataSessionImpl";
  private static final int SESSION_HEAD_BYTES = 24; // beside its id: the id's length, two times and a version

  /** What Vert.x and its libraries put into maps. These are names, since the libraries may be absent. */
  private static final Set<String> VERTX = Set.of("io.vertx.core.json.JsonObject", "io.vertx.core.json.JsonArray",
      "io.vertx.ext.auth.impl.UserImpl", "io.vertx.ext.web.handler.impl.UserHolder", SESSION);

  private final Map<String, Class<?>> classes = new HashMap<>();
  private final List<String> packagePrefixes;
  private final Set<String> removedFields;
  private final ClassLoader loader;

  /** Allows the values of the JDK and Vert.x, classes with their serializable superclasses, and whole packages. */
  public AllowedClasses(Set<Class<?>> allowed, Set<String> packages) {
    this(allowed, packages, Set.of());
  }

  /** Also takes the fields that are known to be removed and not renamed, each after its class's name and a dot. */
  public AllowedClasses(Set<Class<?>> allowed, Set<String> packages, Set<String> removedFields) {
    this.removedFields = removedFields;
    for (Class<?> type : allowed) {
      classes.put(type.getName(), type);
      for (Class<?> up = type; up != null && Serializable.class.isAssignableFrom(up); up = up.getSuperclass()) {
        classes.put(up.getName(), up);
      }
    }
    packagePrefixes = packages.stream().map(name -> name + ".").toList();
    ClassLoader ofThread = Thread.currentThread().getContextClassLoader();
    loader = ofThread != null ? ofThread : AllowedClasses.class.getClassLoader();
  }

  /** Returns the class that reads a stored one; throws unless it is allowed. */
  Class<?> load(ObjectStreamClass stored) throws ObjectStreamException, ClassNotFoundException {
    Class<?> type = load(stored.getName());
    RenamedFields.check(stored, type, removedFields);
    return type;
  }

  /** Returns the class or array class of a name, without initializing it; throws unless it is allowed. */
  Class<?> load(String name) throws InvalidClassException, ClassNotFoundException {
    int dimensions = name.lastIndexOf('[') + 1;
    if (dimensions > 0 && name.startsWith("L", dimensions) && name.endsWith(";")) {
      return Array.newInstance(load(name.substring(dimensions + 1, name.length() - 1)), new int[dimensions]).getClass();
    }
    Class<?> listed = classes.get(name);
    if (listed != null) {
      return listed;
    }
    if (JDK.matcher(name).matches() || VERTX.contains(name) || isAllowedByUser(name)) {
      return Class.forName(name, false, loader);
    }
    throw new InvalidClassException(
        "the class " + name + " is not allowed; see allowClass and allowPackage of SharedDataOptions");
  }

  /**
   * Lets an object read its bytes. A session of vertx-web and its user instantiate any {@code ClusterSerializable} that
   * their bytes name, through the context class loader. Unless the user has vouched for the object's class, that loader
   * finds only those that are allowed, and the bytes bound what is allocated.
   */
  void read(ClusterSerializable object, Buffer bytes) throws ObjectStreamException {
    if (isAllowedByUser(object.getClass().getName())) {
      object.readFromBuffer(0, bytes);
      return;
    }
    if (object.getClass().getName().equals(SESSION)
        && bytes.getInt(SESSION_HEAD_BYTES + bytes.getInt(0)) > bytes.length()) { // it sizes a hash table by this
      throw new InvalidObjectException("the values of the session are more than its bytes can fill");
    }
    Thread thread = Thread.currentThread();
    ClassLoader former = thread.getContextClassLoader();
    Guard guard = new Guard();
    thread.setContextClassLoader(guard);
    try {
      object.readFromBuffer(0, new BoundedBuffer(bytes.getBytes()));
    } catch (VertxException e) {
      if (guard.refusal != null) {
        throw guard.refusal;
      }
      throw e;
    } finally {
      thread.setContextClassLoader(former);
    }
  }

  private boolean isAllowedByUser(String name) {
    return classes.containsKey(name) || packagePrefixes.stream().anyMatch(name::startsWith);
  }

  /** Passes all other classes, since a library that starts meanwhile finds its services by this loader. */
  private final class Guard extends ClassLoader {
    private InvalidClassException refusal;

    Guard() {
      super(loader);
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
      Class<?> type = classes.containsKey(name) ? classes.get(name) : loader.loadClass(name);
      try {
        if (name.equals(SESSION)) { // its number of values would pass unchecked
          throw new InvalidClassException("a session within a session is not allowed");
        }
        return ClusterSerializable.class.isAssignableFrom(type) ? load(name) : type;
      } catch (InvalidClassException e) {
        refusal = e;
        throw new ClassNotFoundException(name, e);
      }
    }
  }
}
