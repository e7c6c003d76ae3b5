package io.borough.impl.bytecode;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;

/** One instruction, reduced to how it moves values. Chapter 6 of the JVM's specification has the opcodes. */
final class Instruction {
  static final int ICONST_0 = 3;
  static final int ICONST_1 = 4;
  static final int BASTORE = 84;
  static final int IFEQ = 153;
  static final int IFNE = 154;
  static final int INVOKESTATIC = 184;
  static final int INVOKEDYNAMIC = 186;
  static final int IFNULL = 198;
  static final int IFNONNULL = 199;
  private static final int WIDE = 196;

  enum Kind { LOAD, STORE, INCREMENT, DUPLICATE, SWAP, CONVERT, COMPUTE, NEW, WRITE, BRANCH, INVOKE, RETURN, THROW }

  final int offset;
  final int opcode;
  /** The offsets at which the method may continue without an exception. A condition's target is the first. */
  final List<Integer> next = new ArrayList<>(2);
  Kind kind;
  int pops; // slots
  int pushes;
  int local = -1;
  MemberRef member; // null unless the instruction names one
  int constant; // the member's index in the class file

  /** Reads the instruction at the position of a method's code. */
  Instruction(ByteBuffer code, IntFunction<MemberRef> members) {
    offset = code.position();
    int first = Byte.toUnsignedInt(code.get());
    opcode = first == WIDE ? Byte.toUnsignedInt(code.get()) : first;
    if (opcode <= 86 || opcode == 132) {
      readMove(code, first == WIDE);
    } else if (opcode <= 152) {
      readArithmetic();
    } else if (opcode <= 177 || opcode >= IFNULL) {
      readControl(code);
      return;
    } else if (opcode <= 186) {
      constant = code.getChar();
      member = members.apply(constant);
      readAccess(code);
    } else {
      readObjectOperation(code);
    }
    if (kind != Kind.THROW) {
      next.add(code.position());
    }
  }

  private void readMove(ByteBuffer code, boolean wide) {
    if (opcode <= 20) { // nop and the constants
      set(Kind.COMPUTE, 0, opcode == 0 ? 0 : List.of(9, 10, 14, 15, 20).contains(opcode) ? 2 : 1);
      skip(code, opcode < 16 ? 0 : opcode == 16 || opcode == 18 ? 1 : 2);
    } else if (opcode <= 45) {
      set(Kind.LOAD, 0, readLocal(code, opcode - 21, wide));
    } else if (opcode <= 53) { // from an array
      set(Kind.COMPUTE, 2, slots(opcode - 46));
    } else if (opcode <= 78) {
      set(Kind.STORE, readLocal(code, opcode - 54, wide), 0);
    } else if (opcode <= 86) { // into an array
      set(Kind.WRITE, 2 + slots(opcode - 79), 0);
    } else {
      set(Kind.INCREMENT, 0, 0);
      readLocal(code, 0, wide);
      skip(code, wide ? 2 : 1);
    }
  }

  /** Returns the variable's slots. Five opcodes with an operand precede four for each type that imply the variable. */
  private int readLocal(ByteBuffer code, int variant, boolean wide) {
    if (variant < 5) {
      local = wide ? code.getChar() : Byte.toUnsignedInt(code.get());
      return slots(variant);
    }
    local = (variant - 5) % 4;
    return slots((variant - 5) / 4);
  }

  private void readArithmetic() {
    int size = 1 + opcode % 2; // from iadd to lxor, the odd opcodes take a long or a double
    if (opcode <= 88) { // pop and pop2
      set(Kind.COMPUTE, opcode - 86, 0);
    } else if (opcode <= 94) {
      int copied = 1 + (opcode - 89) / 3;
      int passed = (opcode - 89) % 3;
      set(Kind.DUPLICATE, copied + passed, 2 * copied + passed);
    } else if (opcode == 95) {
      set(Kind.SWAP, 2, 2);
    } else if (opcode >= 116 && opcode <= 125) { // negations and shifts
      set(Kind.COMPUTE, opcode < 120 ? size : size + 1, size);
    } else if (opcode <= 131) {
      set(Kind.COMPUTE, 2 * size, size);
    } else if (opcode <= 147) { // from i2l to i2s
      set(Kind.CONVERT, slots((opcode - 133) / 3), List.of(133, 135, 138, 140, 141, 143).contains(opcode) ? 2 : 1);
    } else { // comparisons
      set(Kind.COMPUTE, opcode == 149 || opcode == 150 ? 2 : 4, 1);
    }
  }

  private void readControl(ByteBuffer code) {
    if (opcode <= 166 || opcode == IFNULL || opcode == IFNONNULL) {
      set(Kind.BRANCH, opcode >= 159 && opcode <= 166 ? 2 : 1, 0);
      next.add(offset + code.getShort());
      next.add(code.position());
    } else if (opcode == 167 || opcode == 200) { // goto and goto_w
      set(Kind.COMPUTE, 0, 0);
      next.add(offset + (opcode == 167 ? code.getShort() : code.getInt()));
    } else if (opcode == 170 || opcode == 171) {
      readSwitch(code, opcode == 170);
    } else if (opcode >= 172 && opcode <= 177) {
      set(Kind.RETURN, opcode == 177 ? 0 : slots(opcode - 172), 0);
    } else {
      throw new IllegalArgumentException("the opcode " + opcode + " is not supported");
    }
  }

  private void readSwitch(ByteBuffer code, boolean table) {
    set(Kind.BRANCH, 1, 0);
    skip(code, -code.position() & 3);
    next.add(offset + code.getInt());
    int lowestOrCount = code.getInt();
    for (int left = table ? code.getInt() - lowestOrCount + 1 : lowestOrCount; left > 0; left--) {
      skip(code, table ? 0 : 4);
      next.add(offset + code.getInt());
    }
  }

  private void readAccess(ByteBuffer code) {
    int size = MemberRef.slots(member.result());
    switch (opcode) {
      case 178, 180 -> set(Kind.COMPUTE, opcode == 180 ? 1 : 0, size); // getstatic and getfield
      case 179, 181 -> set(Kind.WRITE, opcode == 181 ? size + 1 : size, 0);
      default -> {
        boolean dynamic = opcode == INVOKEDYNAMIC; // makes a lambda, or joins strings
        int receiver = dynamic || opcode == INVOKESTATIC ? 0 : 1;
        set(dynamic ? Kind.COMPUTE : Kind.INVOKE,
            receiver + member.parameters().stream().mapToInt(MemberRef::slots).sum(), size);
        skip(code, opcode > INVOKESTATIC ? 2 : 0);
      }
    }
  }

  private void readObjectOperation(ByteBuffer code) {
    skip(code, opcode == 188 ? 1 : List.of(187, 189, 192, 193, 197).contains(opcode) ? 2 : 0);
    switch (opcode) {
      case 187 -> set(Kind.NEW, 0, 1);
      case 188, 189 -> set(Kind.NEW, 1, 1); // arrays
      case 197 -> set(Kind.NEW, Byte.toUnsignedInt(code.get()), 1);
      case 191 -> set(Kind.THROW, 1, 0);
      case 192 -> set(Kind.CONVERT, 1, 1); // checkcast
      case 194, 195 -> set(Kind.COMPUTE, 1, 0); // monitors
      default -> set(Kind.COMPUTE, 1, 1); // arraylength and instanceof
    }
  }

  private void set(Kind what, int popped, int pushed) {
    kind = what;
    pops = popped;
    pushes = pushed;
  }

  /** The opcodes of a family have the order int, long, float, double, and then only types of one slot. */
  private static int slots(int type) {
    return type == 1 || type == 3 ? 2 : 1;
  }

  static void skip(ByteBuffer bytes, int count) {
    bytes.position(bytes.position() + count);
  }
}
