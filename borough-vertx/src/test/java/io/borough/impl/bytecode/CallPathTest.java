package io.borough.impl.bytecode;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.impl.bytecode.CallPath.Frame;
import io.borough.impl.bytecode.CallPath.Role;
import io.borough.testing.UnitTest;
import java.lang.invoke.MethodType;
import java.lang.reflect.Method;
import java.math.BigDecimal;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.Test;

@UnitTest
class CallPathTest {
  // A wrong length or count of slots would let the stack's height differ between two ways to an instruction.
  @Test
  void theStackOfEveryMethodOfSomeClassesOfTheJdkIsBalanced() {
    for (Class<?> type : List.of(Math.class, BigDecimal.class, Arrays.class, ConcurrentHashMap.class, Long.class)) {
      for (Method method : type.getDeclaredMethods()) {
        MethodCode code = MethodCode.read(type, method.getName(),
            MethodType.methodType(method.getReturnType(), method.getParameterTypes()).descriptorString());
        if (code != null) {
          assertBalanced(code);
        }
      }
    }
  }

  private static void assertBalanced(MethodCode code) {
    Map<Integer, Integer> heights = new HashMap<>(Map.of(0, 0));
    code.catches().forEach(each -> heights.put(each.handler(), 1));
    for (Deque<Integer> open = new ArrayDeque<>(heights.keySet()); !open.isEmpty();) {
      Instruction at = code.instructions().get(open.remove());
      int left = heights.get(at.offset) - at.pops;
      boolean fits = at.kind == Instruction.Kind.RETURN ? left == 0 : left >= 0;
      for (int next : at.next) {
        if (heights.putIfAbsent(next, left + at.pushes) == null) {
          open.add(next);
        }
        fits &= heights.get(next) == left + at.pushes;
      }
      assertThat(fits).as(() -> code.placeOf(at)).isTrue();
    }
  }

  static long right(LongSupplier service) {
    return service.getAsLong();
  }

  static long chooses(LongSupplier service) {
    return Boolean.getBoolean("first") ? service.getAsLong() : service.getAsLong();
  }

  static long capped(LongSupplier service) {
    return Math.min(service.getAsLong(), 100);
  }

  static long either(LongSupplier service) {
    return Boolean.getBoolean("capped") ? Math.min(service.getAsLong(), 100) : service.getAsLong();
  }

  /** Judges a method of one line whose offsets an agent has shifted. */
  private static Verdict judge(Class<?> type, String method) {
    int line = MethodCode.read(CallPathTest.class, method, null).lines().get(0);
    return new CallPath(LongSupplier.class, LongSupplier.class.getMethods()[0], Role.RETURNS,
        List.of(new Frame(type, method, null, 999, line)), List.of()).judge();
  }

  @Test
  void aFunctionWhoseCallsAreAllRightIsJudgedOnce() {
    assertThat(judge(CallPathTest.class, "chooses").holdsForClass()).isTrue();
    assertThat(judge(CallPathTest.class, "right").holdsForClass()).isTrue();
  }

  @Test
  void instrumentedCodeIsRefusedOnlyIfTheLineTellsTheCall() {
    assertThat(judge(CallPathTest.class, "capped").fault()).contains("computes with the result");
    assertThat(judge(CallPathTest.class, "either").fault()).isNull();
    assertThat(judge(CallPathTest.class, "either").doubt()).contains("computes with the result");
  }

  @Test
  void aClassWithoutAFileIsNotRefused() {
    Runnable generated = () -> { };
    assertThat(judge(generated.getClass(), "capped").fault()).isNull();
    assertThat(judge(generated.getClass(), "capped").doubt()).contains("has no class file");
  }
}
