package io.borough.impl.bytecode;

import io.borough.impl.bytecode.Instruction.Kind;
import io.borough.impl.reflect.JdkClasses;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.classfile.Attributes;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.CodeElement;
import java.lang.classfile.MethodModel;
import java.lang.classfile.Opcode;
import java.lang.classfile.attribute.CodeAttribute;
import java.lang.reflect.Modifier;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The bytecode of a method. The keys of its maps are offsets. */
record MethodCode(Class<?> type, MemberRef method, int modifiers, int localSlots,
    NavigableMap<Integer, Instruction> instructions, List<Catch> catches, NavigableMap<Integer, Integer> lines) {

  /** A row of the exception table. The type is null for {@code finally}. */
  record Catch(int from, int to, int handler, String type) {}

  /**
   * Returns a method, or null when the class does not declare it with code.
   *
   * @param descriptor null for the first method of that name
   * @throws UncheckedIOException when the class's loader does not offer its file
   */
  static MethodCode read(Class<?> type, String name, String descriptor) {
    for (MethodModel method : parse(type).methods()) {
      if (method.methodName().equalsString(name) && (descriptor == null || method.methodType().equalsString(descriptor))
          && method.findAttribute(Attributes.code()).orElse(null) instanceof CodeAttribute code) {
        return of(type, new MemberRef(type.getName(), name, method.methodType().stringValue()),
            method.flags().flagsMask(), code);
      }
    }
    return null;
  }

  private static ClassModel parse(Class<?> type) {
    try (InputStream in = type.getResourceAsStream("/" + type.getName().replace('.', '/') + ".class")) {
      if (in == null) {
        throw new IOException(type.getName() + " has no class file");
      }
      return ClassFile.of(ClassFile.DebugElementsOption.DROP_DEBUG).parse(in.readAllBytes());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static MethodCode of(Class<?> type, MemberRef method, int modifiers, CodeAttribute code) {
    NavigableMap<Integer, Instruction> instructions = new TreeMap<>();
    int offset = 0;
    for (CodeElement element : code) {
      if (element instanceof java.lang.classfile.Instruction each) {
        instructions.put(offset, new Instruction(code, offset, each));
        offset += each.sizeInBytes();
      }
    }
    List<Catch> catches = code.exceptionHandlers().stream()
        .map(row -> new Catch(code.labelToBci(row.tryStart()), code.labelToBci(row.tryEnd()),
            code.labelToBci(row.handler()), row.catchType().map(MemberRef::nameOf).orElse(null)))
        .toList();
    NavigableMap<Integer, Integer> lines = new TreeMap<>();
    code.findAttributes(Attributes.lineNumberTable())
        .forEach(table -> table.lineNumbers().forEach(line -> lines.put(line.startPc(), line.lineNumber())));
    return new MethodCode(type, method, modifiers, code.maxLocals(), instructions, catches, lines);
  }

  List<Catch> catchesAround(Instruction at) {
    return catches.stream().filter(each -> each.from <= at.offset && at.offset < each.to).toList();
  }

  /** Returns the instructions that may run from an offset on. */
  Set<Instruction> reachableFrom(int offset, boolean alsoByExceptions) {
    Set<Instruction> reached = new LinkedHashSet<>();
    for (Deque<Integer> open = new ArrayDeque<>(List.of(offset)); !open.isEmpty();) {
      Instruction each = instructions.get(open.remove());
      if (reached.add(each)) {
        open.addAll(each.next);
        if (alsoByExceptions) {
          catchesAround(each).forEach(block -> open.add(block.handler));
        }
      }
    }
    return reached;
  }

  /** Returns the offset where all ways from a branch meet, or -1 if one ends, loops or sets a variable before. */
  int joinOf(Instruction branch) {
    int join = branch.offset + 1;
    for (Instruction each = branch; each.offset < join; each = instructions.higherEntry(each.offset).getValue()) {
      if (each.next.isEmpty() || Collections.min(each.next) <= each.offset || each.kind == Kind.STORE
          || each.kind == Kind.INCREMENT) {
        return -1;
      }
      join = Math.max(join, Collections.max(each.next));
    }
    return join;
  }

  Instruction before(Instruction at) {
    return instructions.lowerEntry(at.offset).getValue();
  }

  boolean discardsResult(Instruction call) {
    Instruction after = instructions.get(call.next.get(0));
    return call.pushes == 0 || after.kind == Kind.COMPUTE && after.pops > 0 && after.pushes == 0;
  }

  /** Returns whether a write may be one of the probes that JaCoCo has put into the class file. */
  boolean measuresCoverage(Instruction write) {
    return write.opcode == Opcode.BASTORE && before(write).opcode == Opcode.ICONST_1
        && before(before(before(write))).local == slotOf(operands().size())
        && read(type, "$jacocoInit", null) != null;
  }

  /** Returns the code of a method that this one names, or null if it is abstract or the JDK's. */
  MethodCode codeOf(MemberRef callee) {
    MethodCode found = null;
    for (Class<?> owner = resolve(callee.owner()); found == null && owner != null && !JdkClasses.isOfJdk(owner);
        owner = owner.getSuperclass()) {
      found = read(owner, callee.name(), callee.descriptor());
    }
    return found;
  }

  /** Returns the descriptors of the parameters, after that of {@code this} if there is one. */
  List<String> operands() {
    List<String> all = new ArrayList<>(method.parameters());
    if (!Modifier.isStatic(modifiers)) {
      all.add(0, type.descriptorString());
    }
    return all;
  }

  /** Returns the local variable of one of the {@link #operands}, or for their count the first one after them. */
  int slotOf(int operand) {
    return operands().stream().limit(operand).mapToInt(MemberRef::slots).sum();
  }

  boolean canBeOverridden() {
    return (modifiers & (Modifier.STATIC | Modifier.PRIVATE | Modifier.FINAL)) == 0
        && !Modifier.isFinal(type.getModifiers());
  }

  /** Returns whether an instruction calls a method of an interface, or of one that it extends. */
  boolean calls(Instruction at, Class<?> service) {
    if (at.kind != Kind.INVOKE || at.opcode == Opcode.INVOKESTATIC) {
      return false;
    }
    return isOrExtends(service, at.member.owner());
  }

  /** Compares names, because code on another branch may name a class that is absent. */
  private static boolean isOrExtends(Class<?> service, String name) {
    return service.getName().equals(name)
        || Stream.of(service.getInterfaces()).anyMatch(each -> isOrExtends(each, name));
  }

  /** Loads a class that this method names, and does not initialize it. */
  Class<?> resolve(String name) {
    try {
      return Class.forName(name, false, type.getClassLoader());
    } catch (ClassNotFoundException e) {
      throw new TypeNotPresentException(name, e);
    }
  }

  /** Returns an instruction's line, or -1 as a stack frame does. */
  int lineOf(Instruction at) {
    Map.Entry<Integer, Integer> line = lines.floorEntry(at.offset);
    return line == null ? -1 : line.getValue();
  }

  String placeOf(Instruction at) {
    return method + (lineOf(at) < 0 ? "" : ", line " + lineOf(at));
  }
}
