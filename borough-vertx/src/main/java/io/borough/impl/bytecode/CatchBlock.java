package io.borough.impl.bytecode;

import io.borough.error.BoroughException;
import io.borough.error.RetryLater;
import io.borough.impl.bytecode.Instruction.Kind;
import java.io.UncheckedIOException;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Judges a {@code catch} around a recorded call, which never sees the call's failure. The block is a fault only if it
 * is certainly there for the call, and changes what follows. It may instead serve the arguments, the compiler or a log.
 */
final class CatchBlock {
  private static final int MAX_DEPTH = 4;

  private final CallPath path;
  private final MethodCode code;
  private final MethodCode.Catch block;
  private final Instruction site;
  private final Instruction first; // stores the exception
  private final Set<Instruction> body; // with the code that follows the block
  private final Set<MemberRef> searched = new HashSet<>();

  CatchBlock(CallPath path, MethodCode code, MethodCode.Catch block, Instruction site) {
    this.path = path;
    this.code = code;
    this.block = block;
    this.site = site;
    this.first = code.instructions().get(block.handler());
    this.body = code.reachableFrom(block.handler(), false);
  }

  void judge(Verdict verdict) {
    boolean callsAgain = body.stream().anyMatch(each -> code.calls(each, path.service()));
    if (block.type() == null || closesResource()) {
      if (callsAgain) {
        verdict.addFault("makes another call if the call fails", code.placeOf(first));
      }
    } else if (isFault(code.resolve(block.type()), callsAgain)) {
      verdict.addFault("catches " + code.resolve(block.type()).getSimpleName() + " around the call",
          code.placeOf(first));
    }
  }

  private boolean isFault(Class<?> caught, boolean callsAgain) {
    boolean ofBorough = BoroughException.class.isAssignableFrom(caught);
    if (!ofBorough && coversOtherCode()) {
      return false;
    } else if (callsAgain) {
      return !ofBorough || covered().filter(each -> each.offset <= site.offset)
          .noneMatch(each -> makes(caught, code, each, 0));
    }
    boolean demanded = !RuntimeException.class.isAssignableFrom(caught) && !Error.class.isAssignableFrom(caught)
        && Stream.of(path.called().getExceptionTypes())
            .anyMatch(each -> each.isAssignableFrom(caught) || caught.isAssignableFrom(each));
    boolean replacesResult = ofBorough || !demanded && path.called().getReturnType() != void.class;
    return ofBorough && new Effects(path.service()).in(code, body) || path.role() == CallPath.Role.RETURNS
        && body.stream().anyMatch(each -> each.kind == Kind.RETURN ? replacesResult
            : each.kind == Kind.THROW && refuses(each));
  }

  /** Returns whether an instruction yields such an exception, itself or in a method or lambda that it names. */
  private boolean makes(Class<?> exception, MethodCode in, Instruction at, int depth) {
    if (at.member == null) {
      return false;
    }
    try {
      boolean lambda = at.lambda != null;
      MemberRef callee = lambda ? at.lambda : at.member;
      if (exception.isAssignableFrom(madeBy(in, callee))) {
        return true;
      }
      MethodCode helper = (lambda || at.kind == Kind.INVOKE) && depth < MAX_DEPTH && searched.add(callee)
          ? in.codeOf(callee) : null;
      return helper != null
          && helper.instructions().values().stream().anyMatch(each -> makes(exception, helper, each, depth + 1));
    } catch (TypeNotPresentException | UncheckedIOException | LinkageError e) { // such as a library's optional part
      return false;
    }
  }

  /** Recognizes the block that the compiler writes for a {@code try} with resources. */
  private boolean closesResource() {
    return block.type().equals(Throwable.class.getName()) && code.reachableFrom(block.handler(), true).stream()
        .anyMatch(each -> each.kind == Kind.INVOKE && each.member.name().equals("addSuppressed"));
  }

  /** Returns whether more than the recorded call may throw the exception. */
  private boolean coversOtherCode() {
    boolean ofJvm = block.type().matches("java\\.lang\\.(NullPointer|Arithmetic|ClassCast|\\w*OutOfBounds)Exception");
    return ofJvm || !code.calls(site, path.service()) || covered()
        .anyMatch(each -> each != site && each.kind == Kind.INVOKE && !each.member.converts() && !readsRecord(each));
  }

  private Stream<Instruction> covered() {
    return code.instructions().values().stream()
        .filter(each -> code.catchesAround(each).stream().anyMatch(row -> row.handler() == block.handler()));
  }

  private boolean readsRecord(Instruction call) {
    Class<?> owner = code.resolve(call.member.owner());
    return owner.isRecord()
        && Stream.of(owner.getRecordComponents()).anyMatch(each -> each.getName().equals(call.member.name()));
  }

  /** Returns whether a {@code throw} has an exception that means something to Borough. */
  private boolean refuses(Instruction end) {
    MemberRef maker = source(end).member;
    Class<?> thrown = maker == null ? Throwable.class : madeBy(code, maker);
    return BoroughException.class.isAssignableFrom(thrown) || thrown == RetryLater.class;
  }

  /** Returns the class of what a member yields, or {@code Object} for a primitive, an array or nothing. */
  private static Class<?> madeBy(MethodCode in, MemberRef maker) {
    String result = maker.result();
    return maker.isConstructor() ? in.resolve(maker.owner())
        : result.startsWith("L") ? in.resolve(result.substring(1, result.length() - 1).replace('/', '.'))
        : Object.class;
  }

  /** Returns the instruction that gives a {@code throw} its exception. A probe of coverage has four instructions. */
  private Instruction source(Instruction end) {
    Instruction last = code.before(end);
    return code.measuresCoverage(last) ? code.before(code.before(code.before(code.before(last)))) : last;
  }
}
