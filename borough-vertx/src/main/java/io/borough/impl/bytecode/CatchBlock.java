package io.borough.impl.bytecode;

import io.borough.error.BoroughException;
import io.borough.error.RetryLater;
import io.borough.impl.bytecode.Instruction.Kind;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Judges a {@code catch} around a recorded call, which never sees the call's failure. The block is a fault only if it
 * is certainly there for the call, and changes what follows. It may instead serve the arguments, the compiler or a log.
 */
final class CatchBlock {
  private final CallPath path;
  private final MethodCode code;
  private final MethodCode.Catch block;
  private final Instruction site;
  private final Instruction first; // stores the exception
  private final Set<Instruction> body; // with the code that follows the block

  CatchBlock(CallPath path, MethodCode code, MethodCode.Catch block, Instruction site) {
    this.path = path;
    this.code = code;
    this.block = block;
    this.site = site;
    this.first = code.instructions().get(block.handler());
    this.body = code.reachableFrom(block.handler(), false);
  }

  void judge(Verdict verdict) {
    String place = code.placeOf(first);
    if (block.type() == null || closesResource()) {
      if (body.stream().anyMatch(each -> code.calls(each, path.service()))) {
        verdict.addFault("makes another call if the call fails", place);
      }
      return;
    }
    Class<?> caught = code.resolve(block.type());
    String what = "catches " + caught.getSimpleName() + " around the call";
    boolean checked = !RuntimeException.class.isAssignableFrom(caught) && !Error.class.isAssignableFrom(caught);
    boolean declared = Stream.of(path.called().getExceptionTypes()).anyMatch(each -> overlap(each, caught));
    if (!declared && !overlap(caught, BoroughException.class) && coversOtherCode()) {
      if (!checked) {
        verdict.addDoubt(what, place);
      }
      return;
    }
    List<Instruction> ends = body.stream().filter(each -> each.next.isEmpty()).toList();
    boolean ofBorough = BoroughException.class.isAssignableFrom(caught);
    boolean demanded = checked && declared;
    boolean acts = new Effects(path.service()).in(code, body);
    boolean changesOutcome = path.role() == CallPath.Role.RETURNS && ends.stream().anyMatch(end ->
        end.kind == Kind.RETURN ? ofBorough || !demanded && path.called().getReturnType() != void.class : refuses(end));
    boolean callsAgain = body.stream().anyMatch(each -> code.calls(each, path.service()));
    if (ofBorough && acts || (changesOutcome || callsAgain) && (ofBorough || !coversOtherCode())) {
      verdict.addFault(what, place);
    } else if (acts || body.stream().anyMatch(each -> each.kind == Kind.INVOKE && each.member.logs())
        || !ends.stream().allMatch(end -> rethrows(end) || end.kind == Kind.THROW && !refuses(end)
            && (demanded || checked && Error.class.isAssignableFrom(thrownBy(end))))) {
      verdict.addDoubt(what, place);
    }
  }

  private static boolean overlap(Class<?> one, Class<?> other) {
    return one.isAssignableFrom(other) || other.isAssignableFrom(one);
  }

  /** Recognizes the block that the compiler writes for a {@code try} with resources. */
  private boolean closesResource() {
    return block.type().equals(Throwable.class.getName()) && code.reachableFrom(block.handler(), true).stream()
        .anyMatch(each -> each.kind == Kind.INVOKE && each.member.name().equals("addSuppressed"));
  }

  /** Returns whether more than the recorded call may throw the exception. */
  private boolean coversOtherCode() {
    boolean ofJvm = block.type().matches("java\\.lang\\.(NullPointer|Arithmetic|ClassCast|\\w*OutOfBounds)Exception");
    return ofJvm || !code.calls(site, path.service()) || code.instructions().values().stream()
        .filter(each -> code.catchesAround(each).stream().anyMatch(row -> row.handler() == block.handler()))
        .anyMatch(each -> each != site && each.kind == Kind.INVOKE && !each.member.converts() && !readsRecord(each));
  }

  private boolean readsRecord(Instruction call) {
    Class<?> owner = code.resolve(call.member.owner());
    return owner.isRecord()
        && Stream.of(owner.getRecordComponents()).anyMatch(each -> each.getName().equals(call.member.name()));
  }

  private boolean rethrows(Instruction end) {
    return end.kind == Kind.THROW && source(end).kind == Kind.LOAD && source(end).local == first.local;
  }

  /** Returns whether a {@code throw} has an exception that means something to Borough. */
  private boolean refuses(Instruction end) {
    return BoroughException.class.isAssignableFrom(thrownBy(end)) || thrownBy(end) == RetryLater.class;
  }

  private Class<?> thrownBy(Instruction end) {
    MemberRef maker = source(end).member;
    return maker == null ? Throwable.class : code.resolve(maker.isConstructor() ? maker.owner()
        : maker.result().substring(1, maker.result().length() - 1).replace('/', '.'));
  }

  /** Returns the instruction that gives a {@code throw} its exception. A probe of coverage has four instructions. */
  private Instruction source(Instruction end) {
    Instruction last = code.before(end);
    return code.measuresCoverage(last) ? code.before(code.before(code.before(code.before(last)))) : last;
  }
}
