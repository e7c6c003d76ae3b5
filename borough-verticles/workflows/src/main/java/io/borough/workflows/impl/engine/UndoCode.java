package io.borough.workflows.impl.engine;

import java.io.IOException;
import java.io.InputStream;
import java.lang.StackWalker.StackFrame;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.CodeElement;
import java.lang.classfile.CodeModel;
import java.lang.classfile.Instruction;
import java.lang.classfile.MethodModel;
import java.lang.classfile.TypeKind;
import java.lang.classfile.instruction.BranchInstruction;
import java.lang.classfile.instruction.InvokeDynamicInstruction;
import java.lang.classfile.instruction.LabelTarget;
import java.lang.classfile.instruction.LoadInstruction;
import java.lang.classfile.instruction.StoreInstruction;
import java.lang.constant.ClassDesc;
import java.lang.constant.DirectMethodHandleDesc;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Tells an undo that has decided to do nothing from one that can never make a call, such as a lambda that calls the
 * real bank instead of its argument. It reads the function's code if that is written within the call of {@code undo},
 * or for a variable of the calling method.
 *
 * <p>Thread: that of the run.
 */
final class UndoCode {
  private static final StackWalker STACK = StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE);
  private static final String FACADE = "io.borough.workflows.ReplayFlow$Call";

  private UndoCode() {}

  /** Returns whether the function that this thread is passing to {@code undo} is known not to use its target. */
  static boolean ignoresTarget() {
    return STACK.walk(stack -> stack.dropWhile(frame -> !frame.getClassName().equals(FACADE)).skip(1).findFirst())
        .filter(UndoCode::ignoresTarget).isPresent();
  }

  private static boolean ignoresTarget(StackFrame caller) {
    String file = "/" + caller.getClassName().replace('.', '/') + ".class";
    try (InputStream bytes = caller.getDeclaringClass().getResourceAsStream(file)) {
      if (bytes == null) {
        return false;
      }
      ClassModel owner = ClassFile.of().parse(bytes.readAllBytes());
      return codeOf(owner, caller.getMethodName(), caller.getDescriptor())
          .flatMap(code -> functionBefore(code, caller.getByteCodeIndex()))
          .filter(function -> function.owner().equals(owner.thisClass().asSymbol()) && isUnused(owner, function))
          .isPresent();
    } catch (IOException | IllegalArgumentException e) { // a class of a newer Java, for example
      return false;
    }
  }

  private static Optional<CodeModel> codeOf(ClassModel owner, String name, String descriptor) {
    return owner.methods().stream()
        .filter(method -> method.methodName().equalsString(name) && method.methodType().equalsString(descriptor))
        .findAny().flatMap(MethodModel::code);
  }

  private static Stream<Instruction> instructionsOf(CodeModel code) {
    return code.elementStream().filter(Instruction.class::isInstance).map(Instruction.class::cast);
  }

  /**
   * Returns the method of the lambda that is made right before an instruction, unless a jump leads between them. If a
   * variable is loaded there, it is the lambda of the variable's last assignment.
   */
  private static Optional<DirectMethodHandleDesc> functionBefore(CodeModel code, int index) {
    int end = 0;
    Instruction last = null;
    Map<Integer, Instruction> assigned = new HashMap<>(); // by slot; null if not known
    for (CodeElement element : code) {
      if (element instanceof Instruction instruction) {
        if (end >= index) {
          break;
        }
        end += instruction.sizeInBytes();
        if (instruction instanceof StoreInstruction store) {
          assigned.put(store.slot(), last);
        }
        last = instruction instanceof LoadInstruction load ? assigned.get(load.slot()) : instruction;
      } else if (element instanceof LabelTarget && isJumpTarget(code, element)) {
        last = null;
      }
    }
    return end == index && last instanceof InvokeDynamicInstruction made && made.bootstrapArgs().size() > 1
        && made.bootstrapArgs().get(1) instanceof DirectMethodHandleDesc function ? Optional.of(function)
        : Optional.empty();
  }

  private static boolean isJumpTarget(CodeModel code, CodeElement label) {
    return instructionsOf(code).anyMatch(each -> each instanceof BranchInstruction jump && jump.target() == label);
  }

  /** The target and the result are the last parameters, after the receiver and what a lambda has captured. */
  private static boolean isUnused(ClassModel owner, DirectMethodHandleDesc function) {
    List<ClassDesc> parameters = function.invocationType().parameterList();
    int slot = parameters.stream().limit(Math.max(0, parameters.size() - 2))
        .mapToInt(type -> TypeKind.from(type).slotSize()).sum();
    return codeOf(owner, function.methodName(), function.lookupDescriptor()).filter(code ->
        instructionsOf(code).noneMatch(each -> each instanceof LoadInstruction load && load.slot() == slot))
        .isPresent();
  }
}
