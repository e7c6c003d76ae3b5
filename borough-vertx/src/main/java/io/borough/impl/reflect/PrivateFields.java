package io.borough.impl.reflect;

import io.borough.impl.log.EscapingLog;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Warns once of each field that Borough does without, and names the remedy. The callers open the fields themselves,
 * because a package is opened to the module that asks. Thread: any.
 */
public final class PrivateFields {
  private static final EscapingLog LOG = new EscapingLog(PrivateFields.class);
  private static final ClassValue<Set<String>> WARNED = new ClassValue<>() {
    @Override
    protected Set<String> computeValue(Class<?> owner) {
      return ConcurrentHashMap.newKeySet();
    }
  };

  private PrivateFields() {}

  /**
   * Warns that a class cannot read or set a field, unless the field is the JDK's, which no caller counts on.
   *
   * @param consequence a clause that says what users lose
   */
  public static void warn(Class<?> caller, Class<?> owner, String field, String consequence) {
    if (!JdkClasses.isOfJdk(owner) && WARNED.get(owner).add(field)) {
      LOG.warn("Borough cannot use the field " + owner.getName() + "." + field + ", so " + consequence + ". "
          + remedy(caller.getModule(), owner));
    }
  }

  /** Returns the remedy for a member of a class, which is null when the member is missing. */
  static String remedy(Module caller, Class<?> owner) {
    if (owner == null) {
      return "This version of the library lacks it: use the version that Borough depends on";
    }
    return "Start Java with " + (owner.getModule().isOpen(owner.getPackageName(), caller) ? flagToSetFinal(caller)
        : flagToOpen(owner.getModule(), owner.getPackageName(), caller));
  }

  /** Returns the JVM's flag that opens a package to a module. */
  public static String flagToOpen(Module owner, String packageName, Module caller) {
    return "--add-opens=" + owner.getName() + "/" + packageName + "=" + nameOf(caller);
  }

  /** Returns the flag without which Java 26 warns when a module sets a final field. */
  public static String flagToSetFinal(Module caller) {
    return "--enable-final-field-mutation=" + nameOf(caller);
  }

  /** Returns a module's name in the JVM's flags. */
  public static String nameOf(Module module) {
    return module.isNamed() ? module.getName() : "ALL-UNNAMED";
  }
}
