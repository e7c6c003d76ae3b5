package io.borough.impl.bytecode;

import io.borough.impl.bytecode.CallPath.Link;
import io.borough.impl.bytecode.CallPath.Role;
import io.borough.impl.bytecode.Instruction.Kind;
import io.borough.impl.bytecode.Verdict.Passed;
import io.borough.impl.reflect.JdkClasses;
import io.vertx.core.Future;
import java.lang.classfile.Opcode;
import java.lang.invoke.MethodType;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Follows a placeholder through a function's bytecode, on every way that passes the recorded call. It is an
 * interpreter whose values only say whether they depend on the placeholder. An effect that depends on it is a fault.
 */
final class ResultFlow {
  private static final int MAX_STEPS = 50_000;
  private static final int MAX_HELPER_DEPTH = 8;

  /** What a slot holds. */
  enum Value {
    /** The placeholder, perhaps boxed or cast. */
    RESULT,
    /** What {@code Boolean.TRUE.equals} makes of the placeholder: the same, but false in the place of null. */
    RESULT_OR_FALSE,
    /** Something that depends on the placeholder. */
    DERIVED,
    /** An object or array that is still being filled. */
    FRESH,
    /** A captured boolean, {@code Boolean.TRUE}, or the switch of assertions. */
    TRUE, FALSE,
    OTHER;

    boolean depends() {
      return this == RESULT || isComputed();
    }

    boolean isComputed() {
      return this == RESULT_OR_FALSE || this == DERIVED;
    }
  }

  /**
   * The state of a method before an instruction.
   *
   * @param called whether the recorded call has been passed
   * @param decision null unless the placeholder has chosen the way here
   */
  private record State(int offset, List<Value> locals, List<Value> stack, boolean called, Decision decision) {}

  /**
   * A branch on the placeholder.
   *
   * @param join the offset from which the way no longer depends on it, or -1
   * @param height that of the stack at the branch
   * @param sameAsResult the opcode of the constant that a boolean result equals on this way, or null
   */
  private record Decision(int join, int height, Opcode sameAsResult) {
    static final Decision LASTING = new Decision(-1, 0, null);
  }

  private final CallPath path;
  private final Verdict verdict = new Verdict();
  private final Set<Value> passedOn = EnumSet.noneOf(Value.class); // where the placeholder belongs
  private boolean lostTrack; // code that is not followed may have handed the placeholder on
  private int steps;
  private int helperDepth;

  private ResultFlow(CallPath path) {
    this.path = path;
  }

  /**
   * Judges a function.
   *
   * @param links the methods on the way to the call, from the function on; empty if no call was made
   * @param operands the function's first local variables
   */
  static Verdict judge(CallPath path, MethodCode function, List<Link> links, List<Value> operands) {
    ResultFlow flow = new ResultFlow(path);
    Set<Value> returned = flow.new Invocation(function, links).run(operands, false);
    if (path.role() == Role.RETURNS && flow.hasPlainResult()) {
      flow.passedOn.addAll(returned);
    }
    String place = function.placeOf(function.instructions().get(0));
    boolean own = flow.passedOn.stream().anyMatch(each -> !each.depends());
    boolean compares = flow.passedOn.contains(Value.RESULT_OR_FALSE);
    if (flow.passedOn.contains(Value.DERIVED) || compares && (flow.passedOn.size() > 1 || flow.lostTrack)) {
      flow.verdict.addFault("computes with the result", place);
    } else if (flow.passedOn.contains(Value.RESULT) ? own : flow.lostTrack && path.role() != Role.DISCARDS) {
      flow.verdict.addDoubt("it may replace the result", place);
    }
    flow.verdict.passed = !flow.verdict.isClean() ? Passed.RESULT
        : compares ? Passed.RESULT_OR_FALSE : own ? Passed.OWN_VALUE : Passed.RESULT;
    return flow.verdict;
  }

  private boolean hasPlainResult() {
    return !List.of(void.class, Void.class, Future.class).contains(path.called().getReturnType());
  }

  private static boolean depends(List<Value> values) {
    return values.stream().anyMatch(Value::depends);
  }

  /** Interprets one call of a method. */
  private final class Invocation {
    private final MethodCode code;
    private final List<Link> links; // from this method on; empty for a helper that does not make the recorded call
    private final Set<State> seen = new HashSet<>();
    private final Deque<State> open = new ArrayDeque<>();
    private final Set<Value> returned = EnumSet.noneOf(Value.class);
    private Instruction at; // this and the following fields are the state that is being interpreted
    private List<Value> locals;
    private List<Value> stack;
    private boolean called;
    private Decision decision;

    Invocation(MethodCode code, List<Link> links) {
      this.code = code;
      this.links = links;
    }

    /** Returns what the method may return, which is {@code OTHER} for {@code void}. */
    Set<Value> run(List<Value> operands, boolean callerHasDecided) {
      List<Value> first = new ArrayList<>(operands);
      first.addAll(Collections.nCopies(code.localSlots() - first.size(), Value.OTHER));
      open.add(new State(0, first, List.of(), links.isEmpty(), callerHasDecided ? Decision.LASTING : null));
      while (!open.isEmpty() && verdict.fault() == null) {
        if (++steps > MAX_STEPS) {
          throw new IllegalStateException("it has too many paths");
        }
        State state = open.remove();
        at = code.instructions().get(state.offset);
        locals = new ArrayList<>(state.locals);
        stack = new ArrayList<>(state.stack.subList(0, state.stack.size() - at.pops));
        called = state.called;
        decision = state.decision;
        if (!called || at.kind == Kind.THROW || at.kind == Kind.INVOKE && !at.member.converts()) {
          code.catchesAround(at).forEach(block -> branchTo(block.handler(), List.of(Value.OTHER)));
        }
        interpret(state.stack.subList(stack.size(), state.stack.size()));
      }
      return returned;
    }

    private void interpret(List<Value> popped) {
      switch (at.kind) {
        case LOAD -> push(locals.get(at.local));
        case STORE -> {
          Collections.fill(locals.subList(at.local, at.local + at.pops), escaped(popped.get(0)));
          push(Value.OTHER);
        }
        case INCREMENT -> {
          locals.set(at.local, computed(List.of(locals.get(at.local))));
          push(Value.OTHER);
        }
        case DUPLICATE -> {
          stack.addAll(popped.subList(2 * at.pops - at.pushes, at.pops));
          pushAll(popped);
        }
        case SWAP -> pushAll(List.of(popped.get(1), popped.get(0)));
        case CONVERT -> push(popped.get(0));
        case COMPUTE -> push(popped.isEmpty() ? constant() : computed(popped));
        case NEW -> push(depends(popped) ? Value.DERIVED : Value.FRESH);
        case WRITE -> write(popped);
        case BRANCH -> branch(popped);
        case INVOKE -> invoke(popped);
        case THROW -> requireIndependent(popped, "throws the result");
        case RETURN -> {
          if (called) { // otherwise the function has left this way by an exception
            returned.add(popped.isEmpty() ? Value.OTHER
                : decision != null && popped.get(0) != Value.RESULT ? Value.DERIVED : escaped(popped.get(0)));
          }
        }
      }
    }

    private Value constant() {
      if (at.member != null && at.member.name().equals("$assertionsDisabled")) {
        return code.type().getNestHost().desiredAssertionStatus() ? Value.FALSE : Value.TRUE;
      } else if (at.member != null && at.member.toString().equals("java.lang.Boolean.TRUE")) {
        return Value.TRUE;
      }
      return decision != null && decision.sameAsResult == at.opcode ? Value.RESULT : Value.OTHER;
    }

    private static Value computed(List<Value> operands) {
      return depends(operands) ? Value.DERIVED : Value.OTHER;
    }

    private static Value escaped(Value value) {
      return value == Value.FRESH ? Value.OTHER : value;
    }

    private void write(List<Value> popped) {
      boolean fillsArray = at.member == null && (popped.get(0) == Value.FRESH || popped.get(0) == Value.DERIVED);
      if (code.measuresCoverage(at)) {
        push(Value.OTHER);
      } else if (fillsArray) { // such as that of variable arguments
        fill(popped);
      } else {
        requireIndependent(popped, "stores the result");
        push(Value.OTHER);
      }
    }

    /** Puts values into the new object whose second reference the compiler has left on the stack. */
    private void fill(List<Value> popped) {
      if (depends(popped) && !stack.isEmpty()) {
        stack.set(stack.size() - 1, Value.DERIVED);
      }
      push(Value.OTHER);
    }

    private void branch(List<Value> popped) {
      Value tested = popped.get(0);
      boolean testsFlag = at.opcode == Opcode.IFEQ || at.opcode == Opcode.IFNE;
      boolean testsNull = at.opcode == Opcode.IFNULL || at.opcode == Opcode.IFNONNULL;
      if (testsFlag && (tested == Value.TRUE || tested == Value.FALSE)) {
        branchTo(at.next.get((tested == Value.TRUE) == (at.opcode == Opcode.IFNE) ? 0 : 1), stack);
      } else if (testsNull && tested == Value.RESULT && (isNeverNull() || onlyChecksBox())) {
        branchTo(at.next.get(at.opcode == Opcode.IFNONNULL ? 0 : 1), stack);
      } else if (decision == null && depends(popped)) {
        boolean testsResult = testsFlag && tested == Value.RESULT && primitiveOfPlaceholder() == boolean.class;
        for (int way = 0; way < at.next.size(); way++) {
          Opcode constant = (way == 0) == (at.opcode == Opcode.IFNE) ? Opcode.ICONST_1 : Opcode.ICONST_0;
          decision = new Decision(code.joinOf(at), stack.size(), testsResult ? constant : null);
          branchTo(at.next.get(way), stack);
        }
      } else {
        at.next.forEach(offset -> branchTo(offset, stack));
      }
    }

    /** Returns the type of a placeholder that is a number or a boolean and must be passed on, or else null. */
    private Class<?> primitiveOfPlaceholder() {
      if (path.role() == Role.DISCARDS || path.called() == null) {
        return null;
      }
      Class<?> type = MethodType.methodType(path.role() == Role.RETURNS || path.called().getParameterCount() == 0
          ? path.called().getReturnType() : path.called().getParameterTypes()[0]).unwrap().returnType();
      return type.isPrimitive() ? type : null;
    }

    /** Returns whether a test for null, which the placeholder passes, only guards against a programming error. */
    private boolean onlyChecksBox() {
      Set<Instruction> ifNull = code.reachableFrom(at.next.get(at.opcode == Opcode.IFNULL ? 0 : 1), false);
      return primitiveOfPlaceholder() != null && ifNull.stream().anyMatch(each -> each.kind == Kind.NEW)
          && ifNull.stream().allMatch(each -> each.kind != Kind.RETURN
              && (each.kind != Kind.INVOKE || each.member.owner().startsWith("java.lang.")));
    }

    private boolean isNeverNull() {
      return path.role() != Role.TAKES_OUTCOME && path.called().getReturnType().isPrimitive();
    }

    private void invoke(List<Value> popped) {
      MemberRef callee = at.member;
      if (!called && links.get(0).sites().contains(at)) {
        called = true;
        (links.size() == 1 ? Set.of(recordedCall(popped)) : nextLink(popped)).forEach(this::pushFromLink);
      } else if (callee.converts() && !popped.isEmpty()) {
        push(popped.get(popped.size() - 1));
      } else if (decision == null && !depends(popped)) {
        if (links.size() != 1 || !links.get(0).sites().contains(at) || !code.calls(at, path.service())) {
          push(Value.OTHER); // otherwise a loop makes a second call, which the recorder refuses
        }
      } else if (path.called() == null && code.calls(at, path.service())) { // the call that a callback has not reached
        requireUndecided();
      } else if (callee.logs() && !code.calls(at, path.service())) {
        lostTrack = true;
        push(Value.OTHER);
      } else if (callee.isConstructor()) {
        lostTrack |= hasLogic(code.codeOf(callee));
        fill(popped);
      } else if (callee.checksNull() && popped.get(0) == Value.RESULT) {
        push(popped.get(0));
      } else if (callee.toString().equals("java.lang.Boolean.equals")
          && popped.equals(List.of(Value.TRUE, Value.RESULT))) {
        push(Value.RESULT_OR_FALSE);
      } else if (callee.computes()) {
        push(computed(popped));
      } else {
        invokeHelper(popped);
      }
    }

    /** Returns whether a constructor may do more than fill its object. It is null if its code is unknown. */
    private static boolean hasLogic(MethodCode constructor) {
      return constructor != null && constructor.instructions().values().stream()
          .anyMatch(each -> each.kind == Kind.THROW || each.kind == Kind.INVOKE && !each.member.computes());
    }

    private Value recordedCall(List<Value> popped) {
      if (path.role() != Role.TAKES_OUTCOME) {
        return hasPlainResult() ? Value.RESULT : Value.OTHER;
      } else if (code.calls(at, path.service()) && popped.size() > 1) {
        passedOn.add(popped.get(1));
        requireIndependent(popped.subList(1 + MemberRef.slots(at.member.parameters().get(0)), popped.size()),
            "uses the result in a further argument");
      } else { // through a method reference, whose arguments only the recorded call shows
        popped.stream().filter(Value::depends).forEach(passedOn::add);
        requireUndecided();
      }
      return hasPlainResult() ? Value.DERIVED : Value.OTHER;
    }

    /** Matches the arguments from the last, because a lambda's method takes its captured values first. */
    private Set<Value> nextLink(List<Value> popped) {
      MethodCode callee = links.get(1).code();
      int operand = callee.operands().size();
      List<Value> operands = new ArrayList<>(Collections.nCopies(callee.slotOf(operand), Value.OTHER));
      List<String> given = at.member.parameters();
      int slot = popped.size();
      for (int i = given.size() - 1; i >= 0 && operand > 0; i--) {
        slot -= MemberRef.slots(given.get(i));
        operands.set(callee.slotOf(--operand), escaped(popped.get(slot)));
      }
      // For example, a lambda has captured the placeholder.
      lostTrack |= depends(popped.subList(0, slot)) || popped.stream().anyMatch(Value::isComputed);
      if (JdkClasses.isOfJdk(callee.type())) {
        operands.replaceAll(each -> each.isComputed() ? Value.OTHER : each);
      }
      return new Invocation(callee, links.subList(1, links.size())).run(operands, decision != null);
    }

    /** A stream or an Optional stores the result even if it only hands it back. */
    private void pushFromLink(Value result) {
      if (result.depends() && at.pushes > 0 && JdkClasses.isOfJdk(code.type())
          && !code.type().getPackageName().equals("java.util.function")) {
        lostTrack = true;
      } else {
        push(result);
      }
    }

    private void invokeHelper(List<Value> popped) {
      MethodCode helper = code.codeOf(at.member);
      if (helper == null || helperDepth == MAX_HELPER_DEPTH) {
        if (code.discardsResult(at) || at.member.beginsWork() || code.calls(at, path.service())) {
          requireIndependent(popped, "passes the result to " + at.member);
        } else { // it may only compute, for example a line of the log
          lostTrack = true;
          push(Value.DERIVED);
        }
        return;
      }
      lostTrack |= helper.canBeOverridden();
      helperDepth++;
      new Invocation(helper, List.of()).run(popped, decision != null).forEach(this::push);
      helperDepth--;
    }

    private void requireIndependent(List<Value> operands, String use) {
      requireUndecided();
      if (depends(operands)) {
        verdict.addFault(use, code.placeOf(at));
      }
    }

    private void requireUndecided() {
      if (decision != null) {
        verdict.addFault("decides by the result", code.placeOf(at));
      }
    }

    /** Continues with the instruction's result, if it has one. */
    private void push(Value value) {
      pushAll(Collections.nCopies(at.pushes, value));
    }

    private void pushAll(List<Value> values) {
      List<Value> after = new ArrayList<>(stack);
      after.addAll(values);
      continueAt(at.next.get(0), after);
    }

    /** Leaves out a way that misses the recorded call, since the function has not taken it. */
    private void branchTo(int offset, List<Value> after) {
      if (called || !Collections.disjoint(code.reachableFrom(offset, true), links.get(0).sites())) {
        continueAt(offset, after);
      }
    }

    private void continueAt(int offset, List<Value> after) {
      boolean joins = decision != null && decision.join == offset;
      List<Value> values = new ArrayList<>(after);
      if (joins) { // the branch has chosen what it leaves on the stack
        values.subList(Math.min(decision.height, values.size()), values.size())
            .replaceAll(each -> each == Value.RESULT ? each : Value.DERIVED);
      }
      State state = new State(offset, locals, values, called, joins ? null : decision);
      if (seen.add(state)) {
        open.add(state);
      }
    }
  }
}
