package io.borough.impl.recording;

import io.borough.impl.bytecode.CallPath;
import io.borough.impl.bytecode.CallPath.Captured;
import io.borough.impl.bytecode.CallPath.Frame;
import io.borough.impl.bytecode.CallPath.Role;
import io.borough.impl.bytecode.FutureHandler;
import io.borough.impl.bytecode.Verdict;
import io.borough.impl.bytecode.Verdict.Passed;
import io.borough.impl.service.ServiceProxies;
import io.vertx.core.Future;
import java.lang.StackWalker.StackFrame;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * Checks the functions of one class that record calls, and remembers the verdicts. A lambda whose possible calls are
 * all known and right is looked at once. For any other function, each call walks the top of the stack to learn its way.
 *
 * <p>Thread: any.
 */
final class FunctionCheck {
  private static final int MAX_PATHS = 1_024;
  private static final String RECORDER = CallRecorder.class.getName();
  /** These classes pass a call and its result on unchanged. */
  private static final Set<String> ADAPTERS = Set.of(FunctionCheck.class.getName(), RECORDER,
      ServiceProxies.class.getName(), ResultCalls.class.getName(), RecordedTask.class.getName(),
      BatchRecorder.class.getName(), "java.lang.invoke.MethodHandle");
  private static final StackWalker STACK = StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE);
  private static final ClassValue<FunctionCheck> OF_CLASS = new ClassValue<>() {
    @Override
    protected FunctionCheck computeValue(Class<?> type) {
      return new FunctionCheck(type);
    }
  };

  /** What a function does with its placeholder, as {@link Verdict} describes it. */
  record Finding(String fault, String doubt, Passed passed) {}

  private final Class<?> type;
  private final List<Field> captures; // null unless the class is that of a lambda
  private final Map<CallPath, Finding> ofPaths = new ConcurrentHashMap<>();
  private volatile Finding ofAllPaths;
  private volatile Boolean actsAsHandler; // null until a future has got a lambda of this class

  private FunctionCheck(Class<?> type) {
    this.type = type;
    captures = !type.isHidden() ? null : Stream.of(type.getDeclaredFields()) // arg$1, arg$2, and so on
        .filter(field -> !Modifier.isStatic(field.getModifiers()))
        .sorted(Comparator.comparing((Field field) -> field.getName().length()).thenComparing(Field::getName)).toList();
  }

  /**
   * Checks the function that is calling a recorder on this thread.
   *
   * @param function the application's own object, of any functional interface
   * @param returns whether it must return the call's result
   * @param takesOutcome whether its last parameter is a placeholder
   */
  static Finding ofCall(Object function, Class<?> service, Method called, boolean returns,
      boolean takesOutcome) {
    FunctionCheck check = OF_CLASS.get(function.getClass());
    Finding known = check.ofAllPaths;
    if (known != null) {
      return known;
    }
    List<Frame> frames = STACK.walk(FunctionCheck::framesOfFunction);
    Role role = takesOutcome ? Role.TAKES_OUTCOME : returns ? Role.RETURNS : Role.DISCARDS;
    return frames == null ? new Finding(null, "it makes the call on another thread", Passed.RESULT)
        : check.judge(new CallPath(service, called, role, frames, check.capturedBy(function)));
  }

  /** Checks a callback's function that has thrown before its call. Returns null unless the stack trace shows it. */
  static Finding ofCallback(Object function, Class<?> service, RuntimeException thrown) {
    List<StackTraceElement> frames = Stream.of(thrown.getStackTrace())
        .takeWhile(frame -> !ADAPTERS.contains(frame.getClassName())).toList();
    if (frames.isEmpty() || frames.size() == thrown.getStackTrace().length) {
      return null;
    }
    StackTraceElement own = frames.get(frames.size() - 1);
    try {
      Class<?> type = Class.forName(own.getClassName(), false, function.getClass().getClassLoader());
      FunctionCheck check = OF_CLASS.get(function.getClass());
      return check.judge(new CallPath(service, null, Role.TAKES_OUTCOME,
          List.of(new Frame(type, own.getMethodName(), null, -1, own.getLineNumber())),
          check.capturedBy(function)));
    } catch (ClassNotFoundException e) {
      return null;
    }
  }

  /** {@return whether this thread is giving a recorded call's future a handler whose work may be lost} */
  static boolean dropsHandler(Class<?> service, Method ofFuture, Object[] arguments) {
    if (arguments == null || arguments[arguments.length - 1] == null) {
      return false;
    } else if (Stream.of(arguments).filter(Objects::nonNull).anyMatch(each -> each instanceof Future<?> // a promise
        || each.getClass().isHidden() && OF_CLASS.get(each.getClass()).captures.stream()
            .anyMatch(field -> field.getType() == service))) {
      return true;
    }
    Class<?> last = arguments[arguments.length - 1].getClass();
    if (!last.isHidden()) { // the code of such a handler is not read
      return ofFuture.getParameterTypes()[arguments.length - 1].isInterface();
    }
    FunctionCheck check = OF_CLASS.get(last);
    if (check.actsAsHandler == null) {
      check.actsAsHandler = STACK.walk(stack -> stack.filter(frame -> !isAdapter(frame)).findFirst())
          .filter(caller -> FutureHandler.acts(service, frameOf(caller), ofFuture)).isPresent();
    }
    return check.actsAsHandler;
  }

  private Finding judge(CallPath path) {
    Map<CallPath, Finding> known = OF_CLASS.get(keeperOf(path)).ofPaths;
    Finding finding = known.get(path);
    if (finding == null) {
      Verdict verdict = path.judge();
      finding = new Finding(verdict.fault(), verdict.doubt(), verdict.passed());
      if (verdict.holdsForClass()) {
        ofAllPaths = finding;
      } else if (known.size() >= MAX_PATHS) {
        known.clear();
      }
      known.put(path, finding);
    }
    return finding;
  }

  /** Returns the class of the innermost loader, so that a library's wrapper keeps no undeployed application loaded. */
  private Class<?> keeperOf(CallPath path) {
    return Stream.<Class<?>>concat(Stream.of(path.service()), path.frames().stream().map(Frame::type))
        .reduce(type, (keeper, other) -> keepsLoaded(keeper, other) ? keeper : other);
  }

  private static boolean keepsLoaded(Class<?> keeper, Class<?> other) {
    ClassLoader loader = keeper.getClassLoader();
    while (loader != null && loader != other.getClassLoader()) {
      loader = loader.getParent();
    }
    return loader == other.getClassLoader();
  }

  /** Returns null if no recorder has called a function on this thread. */
  private static List<Frame> framesOfFunction(Stream<StackFrame> stack) {
    List<Frame> frames = new ArrayList<>();
    for (Iterator<StackFrame> all = stack.iterator(); all.hasNext();) {
      StackFrame frame = all.next();
      Class<?> type = frame.getDeclaringClass();
      if (type.getName().equals(RECORDER) && frame.getMethodName().equals("record")) {
        return frames;
      } else if (!isAdapter(frame)) {
        frames.add(0, frameOf(frame));
      }
    }
    return null;
  }

  private static boolean isAdapter(StackFrame frame) {
    Class<?> type = frame.getDeclaringClass();
    return ADAPTERS.contains(type.getNestHost().getName()) || Proxy.class.isAssignableFrom(type);
  }

  private static Frame frameOf(StackFrame frame) {
    return new Frame(frame.getDeclaringClass(), frame.getMethodName(), frame.getDescriptor(), frame.getByteCodeIndex(),
        frame.getLineNumber());
  }

  private List<Captured> capturedBy(Object function) {
    return captures == null ? null
        : captures.stream().map(field -> new Captured(field.getType(), flag(field, function))).toList();
  }

  private static Boolean flag(Field field, Object function) {
    try {
      return field.getType() == boolean.class && field.trySetAccessible() ? field.getBoolean(function) : null;
    } catch (IllegalAccessException e) {
      return null;
    }
  }
}
