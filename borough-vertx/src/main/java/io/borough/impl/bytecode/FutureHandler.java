package io.borough.impl.bytecode;

import io.borough.impl.bytecode.CallPath.Frame;
import io.borough.impl.bytecode.CallPath.Link;
import io.borough.impl.bytecode.Instruction.Kind;
import java.lang.reflect.Method;
import java.util.Set;
import java.util.function.Function;

/** Judges a lambda or a method reference that is written as the last argument of a method of a recorded future. */
public final class FutureHandler {
  /** The handlers of these methods run after any outcome, so they lose nothing unless they read it. */
  private static final Set<String> ALWAYS = Set.of("onComplete", "andThen", "transform");

  private FutureHandler() {}

  /** {@return whether the handler has an effect that depends on the outcome; true if its code cannot be found} */
  public static boolean acts(Class<?> service, Frame caller, Method ofFuture) {
    if (ofFuture.getName().equals("map") && caller.type().isAssignableFrom(service)) {
      return false; // a default method converts the result for its other callers
    }
    try {
      Link link = CallPath.link(caller, ofFuture.getName());
      return !ofFuture.getName().equals("eventually")
          && link.sites().stream().allMatch(site -> acts(service, link.code(), site, ofFuture));
    } catch (RuntimeException | LinkageError e) { // nothing shows that the handler is harmless
      return true;
    }
  }

  private static boolean acts(Class<?> service, MethodCode code, Instruction site, Method ofFuture) {
    Instruction maker = code.before(site);
    MemberRef target = maker.lambda;
    if (target == null
        || code.instructions().values().stream().anyMatch(each -> each != maker && each.next.contains(site.offset))) {
      return true;
    }
    Effects effects = new Effects(service);
    MethodCode body = target.logs() ? null : code.codeOf(target);
    if (body == null || !target.owner().equals(code.type().getName())) {
      return effects.ofCall(code, target, ofFuture.getParameterTypes()[0] != Function.class
          && !ofFuture.getName().equals("expecting"));
    }
    int outcome = body.slotOf(maker.member.parameters().size()); // follows what the lambda has captured
    int end = body.slotOf(body.operands().size());
    boolean depends = !ALWAYS.contains(ofFuture.getName()) || ofFuture.getParameterCount() > 1
        || body.instructions().values().stream()
            .anyMatch(each -> each.kind == Kind.LOAD && each.local >= outcome && each.local < end);
    return depends && effects.in(body, body.instructions().values());
  }
}
