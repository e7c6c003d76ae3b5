package io.borough.cluster.impl.value;

import java.io.InvalidClassException;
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

  private final Map<String, Class<?>> classes = new HashMap<>();
  private final List<String> packagePrefixes;
  private final ClassLoader loader;

  /** Allows the JDK's values, classes with their serializable superclasses, and all that lies below packages. */
  public AllowedClasses(Set<Class<?>> allowed, Set<String> packages) {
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
    if (JDK.matcher(name).matches() || packagePrefixes.stream().anyMatch(name::startsWith)) {
      return Class.forName(name, false, loader);
    }
    throw new InvalidClassException(
        "the class " + name + " is not allowed; see allowClass and allowPackage of SharedDataOptions");
  }
}
