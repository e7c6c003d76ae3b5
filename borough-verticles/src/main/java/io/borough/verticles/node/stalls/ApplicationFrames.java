package io.borough.verticles.node.stalls;

import io.borough.Borough;
import java.security.CodeSource;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;

/**
 * The frames of a stack that belong to the application or to its libraries.
 *
 * @param entry of the method that was called for the thread's task
 * @param innermost where the thread is
 */
record ApplicationFrames(StackTraceElement entry, StackTraceElement innermost) {
  private static final Pattern PLATFORM = Pattern.compile(
      "(java|jdk|sun|io\\.vertx|io\\.netty|io\\.borough\\.(workflows|junit5))\\..*|.*\\$\\$Lambda.*");
  /** The application's frames around these are its interceptors. */
  private static final Pattern CALLERS = Pattern.compile("io\\.borough\\.impl\\..*\\.(ServiceInvoker|ServedCall).*");

  /** Returns the frames of a stack whose innermost frame is first, or null when the application has none. */
  static ApplicationFrames of(List<StackTraceElement> stack) {
    ApplicationFrames found = null;
    for (StackTraceElement frame : stack) {
      if (found != null && CALLERS.matcher(frame.getClassName()).matches()) {
        break;
      } else if (!PLATFORM.matcher(frame.getClassName()).matches() && !isOfBorough(frame.getClassName())) {
        found = new ApplicationFrames(frame, found == null ? frame : found.innermost);
      }
    }
    return found;
  }

  /** The name does not suffice, because the examples have Borough's prefix too. */
  private static boolean isOfBorough(String name) {
    if (!name.startsWith("io.borough.")) {
      return false;
    }
    try {
      CodeSource source = sourceOf(Class.forName(name, false, ApplicationFrames.class.getClassLoader()));
      return Objects.equals(source, sourceOf(Borough.class))
          || Objects.equals(source, sourceOf(ApplicationFrames.class));
    } catch (ClassNotFoundException | LinkageError e) {
      return false;
    }
  }

  private static CodeSource sourceOf(Class<?> type) {
    return type.getProtectionDomain().getCodeSource();
  }

  /** Returns the class and the name of the entry's method. */
  String method() {
    return entry.getClassName() + "." + entry.getMethodName();
  }

  /** Returns the innermost frame as a stack trace shows it, without its module and class loader. */
  String place() {
    return new StackTraceElement(innermost.getClassName(), innermost.getMethodName(), innermost.getFileName(),
        innermost.getLineNumber()).toString();
  }
}
