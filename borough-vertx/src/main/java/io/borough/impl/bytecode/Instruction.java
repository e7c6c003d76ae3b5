package io.borough.impl.bytecode;

import java.lang.classfile.Label;
import java.lang.classfile.Opcode;
import java.lang.classfile.attribute.CodeAttribute;
import java.lang.classfile.constantpool.MethodHandleEntry;
import java.lang.classfile.instruction.ArrayLoadInstruction;
import java.lang.classfile.instruction.ArrayStoreInstruction;
import java.lang.classfile.instruction.BranchInstruction;
import java.lang.classfile.instruction.ConstantInstruction;
import java.lang.classfile.instruction.ConvertInstruction;
import java.lang.classfile.instruction.DiscontinuedInstruction;
import java.lang.classfile.instruction.FieldInstruction;
import java.lang.classfile.instruction.IncrementInstruction;
import java.lang.classfile.instruction.InvokeDynamicInstruction;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.classfile.instruction.LoadInstruction;
import java.lang.classfile.instruction.LookupSwitchInstruction;
import java.lang.classfile.instruction.MonitorInstruction;
import java.lang.classfile.instruction.NewMultiArrayInstruction;
import java.lang.classfile.instruction.NewObjectInstruction;
import java.lang.classfile.instruction.NewPrimitiveArrayInstruction;
import java.lang.classfile.instruction.NewReferenceArrayInstruction;
import java.lang.classfile.instruction.NopInstruction;
import java.lang.classfile.instruction.OperatorInstruction;
import java.lang.classfile.instruction.ReturnInstruction;
import java.lang.classfile.instruction.StackInstruction;
import java.lang.classfile.instruction.StoreInstruction;
import java.lang.classfile.instruction.SwitchCase;
import java.lang.classfile.instruction.TableSwitchInstruction;
import java.lang.classfile.instruction.ThrowInstruction;
import java.lang.classfile.instruction.TypeCheckInstruction;
import java.util.ArrayList;
import java.util.List;

/** One instruction, reduced to how it moves values, which {@code java.lang.classfile} does not tell. */
final class Instruction {
  enum Kind { LOAD, STORE, INCREMENT, DUPLICATE, SWAP, CONVERT, COMPUTE, NEW, WRITE, BRANCH, INVOKE, RETURN, THROW }

  final int offset;
  final Opcode opcode;
  /** The offsets at which the method may continue without an exception. A condition's target is the first. */
  final List<Integer> next = new ArrayList<>(2);
  Kind kind;
  int pops; // slots
  int pushes;
  int local = -1;
  MemberRef member; // null unless the instruction names one
  MemberRef lambda; // what the lambda or method reference calls; null unless the instruction makes one

  Instruction(CodeAttribute code, int offset, java.lang.classfile.Instruction read) {
    this.offset = offset;
    opcode = read.opcode();
    switch (read) {
      case NopInstruction _ -> set(Kind.COMPUTE, 0, 0);
      case ConstantInstruction constant -> set(Kind.COMPUTE, 0, constant.typeKind().slotSize());
      case LoadInstruction load -> setLocal(Kind.LOAD, load.slot(), 0, load.typeKind().slotSize());
      case StoreInstruction store -> setLocal(Kind.STORE, store.slot(), store.typeKind().slotSize(), 0);
      case IncrementInstruction increment -> setLocal(Kind.INCREMENT, increment.slot(), 0, 0);
      case ArrayLoadInstruction load -> set(Kind.COMPUTE, 2, load.typeKind().slotSize());
      case ArrayStoreInstruction store -> set(Kind.WRITE, 2 + store.typeKind().slotSize(), 0);
      case StackInstruction _ -> setShuffle();
      case OperatorInstruction operator -> setOperator(operator.typeKind().slotSize());
      case ConvertInstruction cast -> set(Kind.CONVERT, cast.fromType().slotSize(), cast.toType().slotSize());
      case TypeCheckInstruction _ -> set(opcode == Opcode.CHECKCAST ? Kind.CONVERT : Kind.COMPUTE, 1, 1);
      case MonitorInstruction _ -> set(Kind.COMPUTE, 1, 0);
      case NewObjectInstruction _ -> set(Kind.NEW, 0, 1);
      case NewPrimitiveArrayInstruction _, NewReferenceArrayInstruction _ -> set(Kind.NEW, 1, 1);
      case NewMultiArrayInstruction array -> set(Kind.NEW, array.dimensions(), 1);
      case FieldInstruction field -> setField(MemberRef.of(field.field()));
      case InvokeInstruction call ->
          setCall(Kind.INVOKE, MemberRef.of(call.method()), opcode == Opcode.INVOKESTATIC ? 0 : 1);
      case InvokeDynamicInstruction call -> setDynamic(call);
      case BranchInstruction branch -> setBranch(code.labelToBci(branch.target()));
      case TableSwitchInstruction table -> setSwitch(code, table.defaultTarget(), table.cases());
      case LookupSwitchInstruction lookup -> setSwitch(code, lookup.defaultTarget(), lookup.cases());
      case ReturnInstruction end -> set(Kind.RETURN, end.typeKind().slotSize(), 0);
      case ThrowInstruction _ -> set(Kind.THROW, 1, 0);
      case DiscontinuedInstruction _ ->
          throw new IllegalArgumentException("the opcode " + opcode + " is not supported");
    }
    if (goesOn()) {
      next.add(offset + read.sizeInBytes());
    }
  }

  /** Returns whether the instruction after this one may run next. */
  private boolean goesOn() {
    return switch (opcode) {
      case GOTO, GOTO_W, TABLESWITCH, LOOKUPSWITCH, ATHROW -> false;
      default -> kind != Kind.RETURN;
    };
  }

  private void setShuffle() {
    switch (opcode) {
      case POP -> set(Kind.COMPUTE, 1, 0);
      case POP2 -> set(Kind.COMPUTE, 2, 0);
      case DUP -> set(Kind.DUPLICATE, 1, 2);
      case DUP_X1 -> set(Kind.DUPLICATE, 2, 3);
      case DUP_X2 -> set(Kind.DUPLICATE, 3, 4);
      case DUP2 -> set(Kind.DUPLICATE, 2, 4);
      case DUP2_X1 -> set(Kind.DUPLICATE, 3, 5);
      case DUP2_X2 -> set(Kind.DUPLICATE, 4, 6);
      default -> set(Kind.SWAP, 2, 2);
    }
  }

  private void setOperator(int slots) {
    switch (opcode) {
      case ARRAYLENGTH, INEG, LNEG, FNEG, DNEG -> set(Kind.COMPUTE, slots, slots);
      case ISHL, LSHL, ISHR, LSHR, IUSHR, LUSHR -> set(Kind.COMPUTE, slots + 1, slots);
      case LCMP, FCMPL, FCMPG, DCMPL, DCMPG -> set(Kind.COMPUTE, 2 * slots, 1);
      default -> set(Kind.COMPUTE, 2 * slots, slots);
    }
  }

  private void setField(MemberRef field) {
    member = field;
    int slots = MemberRef.slots(field.result());
    int receiver = opcode == Opcode.GETFIELD || opcode == Opcode.PUTFIELD ? 1 : 0;
    if (opcode == Opcode.GETFIELD || opcode == Opcode.GETSTATIC) {
      set(Kind.COMPUTE, receiver, slots);
    } else {
      set(Kind.WRITE, receiver + slots, 0);
    }
  }

  private void setCall(Kind what, MemberRef method, int receiver) {
    member = method;
    set(what, receiver + method.parameters().stream().mapToInt(MemberRef::slots).sum(),
        MemberRef.slots(method.result()));
  }

  /** Such an instruction only computes: it makes a lambda, or joins strings. */
  private void setDynamic(InvokeDynamicInstruction call) {
    setCall(Kind.COMPUTE, new MemberRef("", call.name().stringValue(), call.type().stringValue()), 0);
    if (call.bootstrapMethod().owner().descriptorString().equals("Ljava/lang/invoke/LambdaMetafactory;")
        && call.invokedynamic().bootstrap().arguments().get(1) instanceof MethodHandleEntry implementation) {
      lambda = MemberRef.of(implementation.reference());
    }
  }

  private void setBranch(int target) {
    switch (opcode) {
      case GOTO, GOTO_W -> set(Kind.COMPUTE, 0, 0);
      case IFEQ, IFNE, IFLT, IFGE, IFGT, IFLE, IFNULL, IFNONNULL -> set(Kind.BRANCH, 1, 0);
      default -> set(Kind.BRANCH, 2, 0);
    }
    next.add(target);
  }

  private void setSwitch(CodeAttribute code, Label otherwise, List<SwitchCase> cases) {
    set(Kind.BRANCH, 1, 0);
    next.add(code.labelToBci(otherwise));
    cases.forEach(each -> next.add(code.labelToBci(each.target())));
  }

  private void setLocal(Kind what, int slot, int popped, int pushed) {
    local = slot;
    set(what, popped, pushed);
  }

  private void set(Kind what, int popped, int pushed) {
    kind = what;
    pops = popped;
    pushes = pushed;
  }
}
