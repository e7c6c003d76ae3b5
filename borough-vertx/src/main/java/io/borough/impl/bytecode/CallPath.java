package io.borough.impl.bytecode;

import io.borough.impl.bytecode.Instruction.Kind;
import io.borough.impl.bytecode.ResultFlow.Value;
import io.borough.impl.reflect.JdkClasses;
import io.vertx.core.Future;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The way on which a function has reached the call that it records. Equal paths have the same verdict.
 *
 * @param service the interface
 * @param called the recorded method; null if the function of a callback has thrown before it called one
 * @param role what becomes of the result
 * @param frames from the function's own method to the one that has made the call; none for a reference to the method
 * @param captured what the function has captured; null unless it is a lambda or a method reference
 */
public record CallPath(Class<?> service, Method called, Role role, List<Frame> frames, List<Captured> captured) {
  /** What a function is to do with its placeholder. */
  public enum Role {
    /** Returns the result of the call, as for a task. */
    RETURNS,
    /** Returns nothing, as for a message. */
    DISCARDS,
    /** Passes its last parameter on as the call's first argument, as for a callback. */
    TAKES_OUTCOME
  }

  /** A frame of the stack. The descriptor is null if it is unknown. */
  public record Frame(Class<?> type, String method, String descriptor, int offset, int line) {
    @Override
    public String toString() {
      return type.getName() + "." + method + ", line " + line;
    }
  }

  /** A captured variable. The value is null unless it is a boolean that can be read. */
  public record Captured(Class<?> type, Boolean value) {}

  /** A frame's method, with the instructions at which the frame may stand. */
  record Link(MethodCode code, List<Instruction> sites) {}

  /** {@return what the function's class files show} Throws nothing. */
  public Verdict judge() {
    Verdict empty = new Verdict();
    if (frames.isEmpty()) {
      empty.holdsForClass = captured != null && captured.isEmpty();
      return empty;
    }
    try {
      if (called == null) {
        MethodCode function = codeOf(frames.get(0));
        return ResultFlow.judge(this, function, List.of(), operands(function, true));
      }
      return judge(IntStream.range(0, frames.size()).mapToObj(this::link).toList());
    } catch (RuntimeException | LinkageError e) { // code that cannot be read may well be right
      empty.addDoubt(e.toString(), frames.get(0).toString());
      return empty;
    }
  }

  private Verdict judge(List<Link> links) {
    Verdict verdict = follow(links, false);
    if (!verdict.isClean()) {
      return follow(links, true); // a captured boolean may switch the logic off
    }
    int last = links.size() - 1;
    verdict.holdsForClass = isBodyOfLambda(links.get(0).code)
        && IntStream.range(0, last).allMatch(i -> alwaysLeadsTo(links.get(i), links.get(i + 1).code))
        && allCallsAgree(links.subList(0, last), links.get(last), verdict);
    return verdict;
  }

  private Verdict follow(List<Link> links, boolean withCaptured) {
    MethodCode function = links.get(0).code;
    Verdict verdict = ResultFlow.judge(this, function, links, operands(function, withCaptured));
    for (Link link : links) {
      if (called.getReturnType() != Future.class && !JdkClasses.isOfJdk(link.code.type())) {
        for (MethodCode.Catch block : link.code.catchesAround(link.sites.get(0))) {
          new CatchBlock(this, link.code, block, link.sites.get(0)).judge(verdict);
        }
      }
    }
    if (links.stream().anyMatch(link -> link.sites.size() > 1)) {
      verdict.reduceFaultToDoubt();
    }
    return verdict;
  }

  private static MethodCode codeOf(Frame frame) {
    return Objects.requireNonNull(MethodCode.read(frame.type, frame.method, frame.descriptor),
        "the class file lacks the method");
  }

  private Link link(int index) {
    return link(frames.get(index), index + 1 < frames.size() ? frames.get(index + 1).method : called.getName());
  }

  /** An agent that measures coverage shifts the offsets and keeps the lines, so the offset only breaks a tie. */
  static Link link(Frame frame, String callee) {
    MethodCode code = codeOf(frame);
    List<Instruction> calls = code.instructions().values().stream()
        .filter(each -> each.kind == Kind.INVOKE && code.lineOf(each) == frame.line).toList();
    List<Instruction> named = calls.stream().filter(each -> each.member.name().equals(callee)).toList();
    List<Instruction> sites = named.isEmpty() ? calls.stream().filter(each -> !each.member.converts()).toList() : named;
    if (sites.isEmpty()) {
      throw new IllegalStateException("the class file has no call in that line");
    }
    List<Instruction> exact = sites.stream().filter(each -> each.offset == frame.offset).toList();
    return new Link(code, exact.isEmpty() ? sites : exact);
  }

  private List<Value> operands(MethodCode function, boolean withCaptured) {
    int count = function.operands().size();
    List<Value> slots = new ArrayList<>(Collections.nCopies(function.slotOf(count), Value.OTHER));
    if (withCaptured && isBodyOfLambda(function)) {
      for (int i = 0; i < captured.size(); i++) {
        if (captured.get(i).value != null) {
          slots.set(function.slotOf(i), captured.get(i).value ? Value.TRUE : Value.FALSE);
        }
      }
    }
    if (role == Role.TAKES_OUTCOME) {
      slots.set(function.slotOf(count - 1), Value.RESULT);
    }
    return slots;
  }

  /** Returns whether the function's class always calls this method, which {@code other::apply} does not. */
  private boolean isBodyOfLambda(MethodCode code) {
    List<String> operands = code.operands();
    int parameters = role == Role.TAKES_OUTCOME ? 2 : 1;
    return captured != null && !code.canBeOverridden() && operands.size() == captured.size() + parameters
        && captured.stream().map(each -> each.type.descriptorString()).toList()
            .equals(operands.subList(0, captured.size()));
  }

  private boolean alwaysLeadsTo(Link link, MethodCode callee) {
    return link.sites.size() == 1 && !callee.canBeOverridden() && callee.method().equals(link.sites.get(0).member)
        && usesRecorderOnlyAt(link.code, link.sites);
  }

  /** Returns whether each call that the last method may choose has the clean verdict of the one that it has made. */
  private boolean allCallsAgree(List<Link> before, Link last, Verdict verdict) {
    List<Instruction> sites = last.code.instructions().values().stream()
        .filter(each -> last.code.calls(each, service)).toList();
    return sites.containsAll(last.sites) && usesRecorderOnlyAt(last.code, sites) && sites.stream().allMatch(site -> {
      List<Link> links = new ArrayList<>(before);
      links.add(new Link(last.code, List.of(site)));
      return Stream.of(service.getMethods()).filter(method -> !method.isDefault() && site.member.names(method))
          .map(method -> new CallPath(service, method, role, frames, captured).follow(links, false))
          .anyMatch(other -> other.isClean() && other.passed == verdict.passed);
    });
  }

  private boolean usesRecorderOnlyAt(MethodCode code, List<Instruction> sites) {
    int recorder = code.operands().lastIndexOf(service.descriptorString());
    if (recorder < 0) {
      return false;
    }
    int slot = code.slotOf(recorder);
    return code.instructions().values().stream().filter(each -> each.local == slot).count() == sites.size()
        && code.instructions().values().stream().noneMatch(each -> !sites.contains(each) && each.member != null
            && (code.calls(each, service) || each.member.descriptor().contains(service.descriptorString())));
  }
}
