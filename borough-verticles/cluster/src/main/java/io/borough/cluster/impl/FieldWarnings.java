package io.borough.cluster.impl;

import java.lang.System.Logger.Level;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * Warns once of each field that this module does without, and names the remedy. Borough's core has such a class too,
 * but this module uses only its public API. Thread: any.
 */
public final class FieldWarnings {
  private static final System.Logger LOG = System.getLogger(FieldWarnings.class.getName());
  private static final Set<String> WARNED = ConcurrentHashMap.newKeySet(); // bounded by the fields of loaded classes

  private FieldWarnings() {}

  /**
   * Warns that a field cannot be read or set, unless it is the JDK's, which no caller counts on.
   *
   * @param consequence a clause that says what users lose
   */
  public static void warn(Class<?> owner, String field, String consequence) {
    ClassLoader loader = owner.getClassLoader();
    String name = owner.getName() + "." + field;
    if (loader != null && loader != ClassLoader.getPlatformClassLoader() && WARNED.add(name)) {
      LOG.log(Level.WARNING,
          "Borough cannot use the field " + name + ", so " + consequence + ". " + remedy(owner, field));
    }
  }

  private static String remedy(Class<?> owner, String field) {
    if (Stream.of(owner.getDeclaredFields()).noneMatch(each -> each.getName().equals(field))) {
      return "This version of the library lacks it: use the version that Borough depends on";
    }
    Module own = FieldWarnings.class.getModule();
    String flag = owner.getModule().isOpen(owner.getPackageName(), own) ? "--enable-final-field-mutation"
        : "--add-opens=" + owner.getModule().getName() + "/" + owner.getPackageName();
    return "Start Java with " + flag + "=" + (own.isNamed() ? own.getName() : "ALL-UNNAMED");
  }
}
