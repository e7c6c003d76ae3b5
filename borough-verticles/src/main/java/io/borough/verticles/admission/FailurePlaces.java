package io.borough.verticles.admission;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import java.util.List;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Tells a caller what the application's code has thrown, and where: causes do not travel. Thread: any. */
public final class FailurePlaces {
  private static final Pattern PLATFORM = Pattern.compile("(javax?|jdk|sun|com\\.sun)\\..*");
  private static final Pattern TOOLKIT = Pattern.compile(
      "io\\.(vertx|netty)\\..*|io\\.borough\\.([A-Z]|(impl|verticles|workflows|cluster|codec|error|options)\\.).*");

  private FailurePlaces() {}

  /** Adds the class, the application's first frame and the node to the failure of a turn or a handler that threw. */
  public static BoroughException named(BoroughException failure, Supplier<String> nodeId) {
    ErrorCode code = failure.code();
    if (code != ErrorCode.TURN_FAILED && code != ErrorCode.ACTIVATION_FAILED && code != ErrorCode.HANDLER_FAILED) {
      return failure;
    }
    Throwable thrown = failure.getCause() instanceof BoroughException step && code == ErrorCode.ACTIVATION_FAILED
        ? step.getCause() : failure.getCause();
    if (thrown == null || thrown instanceof BoroughException) { // that of a nested call has its own place
      return failure;
    }
    return code.failure(failure.getMessage() + " (" + thrown.getClass().getName() + frameOf(thrown) + " on node "
        + nodeId.get() + ")", failure.getCause());
  }

  /** The frame that the toolkit has called is the application's. Those above it may be a library's. */
  private static String frameOf(Throwable thrown) {
    List<StackTraceElement> frames = Stream.of(thrown.getStackTrace())
        .filter(frame -> !PLATFORM.matcher(frame.getClassName()).matches())
        .dropWhile(FailurePlaces::isOfToolkit).takeWhile(frame -> !isOfToolkit(frame)).toList();
    return frames.stream().filter(frame -> domainOf(frame).equals(domainOf(frames.getLast()))).findFirst()
        .map(frame -> " at " + frame).orElse("");
  }

  private static boolean isOfToolkit(StackTraceElement frame) {
    return TOOLKIT.matcher(frame.getClassName()).matches();
  }

  /** Returns the first two names of a frame's package, such as com and example. */
  private static List<String> domainOf(StackTraceElement frame) {
    String[] names = frame.getClassName().split("\\.");
    return Stream.of(names).limit(Math.min(2, names.length - 1)).toList();
  }
}
