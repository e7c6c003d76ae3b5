package io.borough.verticles.bus;

import com.hazelcast.config.ClassFilter;
import com.hazelcast.config.Config;
import com.hazelcast.config.JavaSerializationFilterConfig;
import io.vertx.spi.cluster.hazelcast.impl.HazelcastNodeInfo;
import io.vertx.spi.cluster.hazelcast.impl.HazelcastRegistrationInfo;
import java.io.Serializable;

/**
 * The class loader of Hazelcast, which refuses it all classes but its own, those of Vert.x's addresses, and the JDK's
 * values and failures. Hazelcast admits any member, and creates objects of the classes that a member names. Its own
 * filters cover only two of the ways in which it does that.
 *
 * <p>Thread: any.
 */
final class KnownClasses extends ClassLoader {
  private static final String HAZELCAST = "com.hazelcast.";
  private static final ClassFilter ALLOWED = new ClassFilter()
      .addPrefixes(HAZELCAST, "java.lang.", "java.util.", "java.io.", "java.net.", "java.math.", "java.time.", "[")
      .addClasses(HazelcastNodeInfo.class.getName(), HazelcastRegistrationInfo.class.getName());
  private static final ClassFilter BLOCKED = new ClassFilter().addPrefixes("java.lang.reflect.", "java.lang.invoke.");

  /** Hazelcast looks for these when it starts, and expects no other failure than their absence. */
  private static final String JCACHE = "javax.cache.";

  private KnownClasses() {
    super("hazelcast", KnownClasses.class.getClassLoader());
  }

  /** Lets the members of a configuration load only the known classes. */
  static void restrict(Config config) {
    config.setClassLoader(new KnownClasses());
    config.getSerializationConfig()
        .setJavaSerializationFilterConfig(filter().setWhitelist(ALLOWED).setBlacklist(BLOCKED))
        .getCompactSerializationConfig().setZeroConfigFilter(filter().setWhitelist(new ClassFilter()));
  }

  private static JavaSerializationFilterConfig filter() {
    return new JavaSerializationFilterConfig().setDefaultsDisabled(true);
  }

  /** Throws no {@code ClassNotFoundException} for a refused class: Hazelcast would then ask other loaders. */
  @Override
  protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
    if (!isKnown(name) && isAskedByHazelcast()) {
      throw new SecurityException("Hazelcast is not allowed to load the class " + name);
    }
    return super.loadClass(name, resolve);
  }

  /** Hazelcast calls a constructor before it looks at the type, and some of the JDK's open files or start threads. */
  private boolean isKnown(String name) throws ClassNotFoundException {
    if (!ALLOWED.isListed(name) || BLOCKED.isListed(name)) {
      return name.startsWith(JCACHE);
    } else if (!name.startsWith("java.")) {
      return true;
    }
    Class<?> type = getParent().loadClass(name);
    return Serializable.class.isAssignableFrom(type) || type.isInterface() || type == Object.class; // as in an array
  }

  /** This is also the context loader of Hazelcast's threads, on which the application's loggers and codecs run. */
  private static boolean isAskedByHazelcast() {
    return StackWalker.getInstance().walk(frames -> frames.map(StackWalker.StackFrame::getClassName)
        .filter(name -> !name.equals(KnownClasses.class.getName()) && !name.startsWith("java.")
            && !name.startsWith("jdk."))
        .findFirst().filter(name -> name.startsWith(HAZELCAST)).isPresent());
  }
}
