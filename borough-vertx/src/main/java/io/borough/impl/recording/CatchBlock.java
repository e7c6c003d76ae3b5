package io.borough.impl.recording;

import io.borough.error.BoroughException;
import io.borough.error.RetryLater;
import io.borough.impl.recording.Instruction.Kind;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Judges a {@code catch} around a recorded call, which never sees the call's failure. The block is harmless if it is
 * there for the code that computes the arguments, or only because the compiler demands it.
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
    boolean rethrows = ends.stream().allMatch(this::rethrows);
    boolean wraps = checked && ends.stream().allMatch(end -> rethrows(end) || wraps(end));
    boolean swallows = checked && declared && path.role() == CallPath.Role.DISCARDS
        && ends.stream().allMatch(end -> end.kind == Kind.RETURN);
    if (!(rethrows || wraps || swallows) || body.stream().anyMatch(this::hasEffect)) {
      verdict.addFault(what, place);
    } else if (swallows || body.stream().anyMatch(each -> each.kind == Kind.INVOKE && each.member.logs())
        || !declared && !ends.stream().allMatch(end -> rethrows(end) || Error.class.isAssignableFrom(thrownBy(end)))) {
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

  /** A call is made for its effect if its result is not used. */
  private boolean hasEffect(Instruction each) {
    if (each.kind != Kind.INVOKE) {
      // An array that the block makes holds the arguments of a message.
      return each.kind == Kind.WRITE
          && (each.member != null || body.stream().noneMatch(made -> made.kind == Kind.NEW && made.pops > 0));
    }
    Instruction after = code.instructions().get(each.next.get(0));
    boolean unused = each.pushes == 0 || after.kind == Kind.COMPUTE && after.pops > 0 && after.pushes == 0;
    return code.calls(each, path.service())
        || unused && !each.member.computes() && !each.member.logs() && !each.member.name().equals("interrupt");
  }

  private boolean rethrows(Instruction end) {
    return end.kind == Kind.THROW && before(end).kind == Kind.LOAD && before(end).local == first.local;
  }

  /** Returns whether an instruction throws a new exception that means nothing to Borough. */
  private boolean wraps(Instruction end) {
    return end.kind == Kind.THROW && before(end).kind == Kind.INVOKE
        && !BoroughException.class.isAssignableFrom(thrownBy(end)) && thrownBy(end) != RetryLater.class;
  }

  private Class<?> thrownBy(Instruction end) {
    Member maker = before(end).member;
    return code.resolve(maker.isConstructor() ? maker.owner()
        : maker.result().substring(1, maker.result().length() - 1).replace('/', '.'));
  }

  private Instruction before(Instruction each) {
    return code.instructions().lowerEntry(each.offset).getValue();
  }
}
