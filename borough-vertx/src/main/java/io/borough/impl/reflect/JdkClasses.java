package io.borough.impl.reflect;

/** Tells the classes of the JDK from those of applications and libraries. Pure. */
public final class JdkClasses {
  private JdkClasses() {}

  public static boolean isOfJdk(Class<?> type) {
    return type.getClassLoader() == null || type.getClassLoader() == ClassLoader.getPlatformClassLoader();
  }
}
