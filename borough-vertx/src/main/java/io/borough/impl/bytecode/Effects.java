package io.borough.impl.bytecode;

import io.borough.impl.bytecode.Instruction.Kind;
import java.util.Collection;
import java.util.HashSet;
import java.util.Set;

/** Makes one search for code that does more than compute and log. */
final class Effects {
  private final Class<?> service;
  private final Set<MemberRef> seen = new HashSet<>();

  Effects(Class<?> service) {
    this.service = service;
  }

  /** Returns whether a part of a method has an effect. It may only be filling an array or object that it has made. */
  boolean in(MethodCode code, Collection<Instruction> part) {
    boolean makesArray = part.stream().anyMatch(each -> each.kind == Kind.NEW && each.pops > 0);
    boolean makesObject = part.stream().anyMatch(each -> each.kind == Kind.INVOKE && each.member.isConstructor()
        && code.instructions().get(each.next.get(0)).kind == Kind.STORE);
    return part.stream().anyMatch(each -> each.kind == Kind.INVOKE
        ? code.calls(each, service) || ofCall(code, each.member, !makesObject && code.discardsResult(each))
        : each.kind == Kind.WRITE && !(each.member == null ? makesArray : makesObject) && !code.measuresCoverage(each));
  }

  /** A call is made for its effect if its result is discarded, or is the future of further work. */
  boolean ofCall(MethodCode caller, MemberRef callee, boolean discarded) {
    if (!discarded && !callee.beginsWork() || callee.computes() || callee.logs() || callee.checksNull()
        || callee.name().equals("interrupt") || !seen.add(callee)) {
      return false;
    }
    MethodCode helper = caller.codeOf(callee);
    return helper == null || in(helper, helper.instructions().values());
  }
}
