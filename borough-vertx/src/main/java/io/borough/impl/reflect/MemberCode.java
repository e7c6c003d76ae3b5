package io.borough.impl.reflect;

import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.ClassFile;
import java.lang.classfile.CodeElement;
import java.lang.classfile.CodeModel;
import java.lang.classfile.Instruction;
import java.lang.classfile.MethodModel;
import java.lang.classfile.Opcode;
import java.lang.classfile.TypeKind;
import java.lang.classfile.instruction.ConstantInstruction;
import java.lang.classfile.instruction.FieldInstruction;
import java.lang.classfile.instruction.IncrementInstruction;
import java.lang.classfile.instruction.InvokeDynamicInstruction;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.classfile.instruction.LoadInstruction;
import java.lang.classfile.instruction.ReturnInstruction;
import java.lang.classfile.instruction.StoreInstruction;
import java.lang.constant.ClassDesc;
import java.lang.constant.ConstantDescs;
import java.lang.invoke.MethodType;
import java.lang.reflect.Constructor;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.Member;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * What a constructor, a getter or a setter does with the fields of its object, as its class file shows.
 *
 * @param fields those that it reads or writes, or null if it may reach any, as by calling another of its methods
 * @param assigned the fields to which it assigns an unchanged parameter, by the parameter's index
 * @param isPlain whether it does nothing but those assignments, or nothing but return its one field
 */
public record MemberCode(Set<String> fields, Map<Integer, String> assigned, boolean isPlain) {
  private static final MemberCode UNKNOWN = new MemberCode(null, Map.of(), false);
  private static final int ASSIGNMENT = 3; // loads this, loads the parameter, and puts the field
  private static final Set<String> REPEATABLE = Set.of("java/util/List.copyOf", "java/util/Set.copyOf",
      "java/util/Map.copyOf", "java/lang/String.strip", "java/lang/String.trim");
  private static final ClassValue<Map<String, MemberCode>> OF_CLASS = new ClassValue<>() {
    @Override
    protected Map<String, MemberCode> computeValue(Class<?> type) {
      return parse(type);
    }
  };

  /** Returns the code of a member, which may be null. A field counts as its own getter and setter. */
  public static MemberCode of(Member member) {
    if (member instanceof Field field) {
      return new MemberCode(Set.of(field.getName()), Map.of(0, field.getName()), true);
    } else if (!(member instanceof Executable code) || Modifier.isStatic(code.getModifiers())) {
      return UNKNOWN;
    }
    Class<?> result = member instanceof Method method ? method.getReturnType() : void.class;
    return OF_CLASS.get(member.getDeclaringClass()).getOrDefault(
        (member instanceof Constructor<?> ? ConstantDescs.INIT_NAME : member.getName())
            + MethodType.methodType(result, ((Executable) member).getParameterTypes()).descriptorString(), UNKNOWN);
  }

  /** Returns the field whose value a getter returns as it is, or null. */
  public String returned() {
    return isPlain && fields.size() == 1 ? fields.iterator().next() : null;
  }

  private static Map<String, MemberCode> parse(Class<?> type) {
    Map<String, MemberCode> members = new HashMap<>();
    try (InputStream file = type.getResourceAsStream("/" + type.getName().replace('.', '/') + ".class")) {
      for (MethodModel method : file == null ? List.<MethodModel>of() : ClassFile.of().parse(file.readAllBytes())
          .methods()) {
        method.code().ifPresent(code -> members.put(
            method.methodName().stringValue() + method.methodType().stringValue(), inspect(type, method, code)));
      }
    } catch (IOException | IllegalArgumentException e) { // its values are then compared
      members.clear();
    }
    return members;
  }

  private static MemberCode inspect(Class<?> type, MethodModel method, CodeModel body) {
    boolean isOfRecord = type.isRecord() && method.methodName().equalsString(ConstantDescs.INIT_NAME);
    List<Instruction> code = new ArrayList<>();
    for (CodeElement each : body) {
      if (each instanceof Instruction instruction && !(isOfRecord && removeRepeatable(code, instruction))) {
        code.add(instruction);
      }
    }
    Map<Integer, Integer> parameters = unchangedParameters(method, code);
    Set<String> fields = new HashSet<>();
    Set<String> computed = new HashSet<>();
    Map<Integer, String> assigned = new HashMap<>();
    boolean delegates = false;
    int explained = code.getLast() instanceof ReturnInstruction ? 1 : 0;
    for (int i = 0; i < code.size(); i++) {
      boolean followsThis = i == 1 && isThis(code.getFirst());
      boolean isResult = i == code.size() - 2;
      switch (code.get(i)) {
        case FieldInstruction access when access.opcode() == Opcode.PUTFIELD -> {
          String field = access.name().stringValue();
          Integer parameter = i >= 2 && isThis(code.get(i - 2)) && code.get(i - 1) instanceof LoadInstruction load
              ? parameters.get(load.slot()) : null;
          if (fields.add(field) && parameter != null && assigned.putIfAbsent(parameter, field) == null) {
            explained += ASSIGNMENT;
          } else {
            computed.add(field);
          }
        }
        case FieldInstruction access when access.opcode() == Opcode.GETFIELD -> {
          fields.add(access.name().stringValue());
          explained += followsThis && isResult ? 2 : 0;
        }
        case InvokeInstruction call when followsThis && isEmptyConstructor(call) -> explained += 2;
        case InvokeInstruction call -> delegates |= isOwn(type, call.owner().asSymbol())
            || call.typeSymbol().parameterList().stream().anyMatch(each -> isOwn(type, each));
        case InvokeDynamicInstruction call ->
            delegates |= call.typeSymbol().parameterList().stream().anyMatch(each -> isOwn(type, each));
        case LoadInstruction load when isResult && isThis(load) -> explained++; // a fluent setter
        default -> { }
      }
    }
    assigned.values().removeAll(computed);
    return new MemberCode(delegates ? null : Set.copyOf(fields), Map.copyOf(assigned), explained == code.size());
  }

  /**
   * Removes a statement such as {@code tags = List.copyOf(tags)} or {@code requireNonNull(tags)} at its last
   * instruction. Each object of a record has passed it, and a second pass changes nothing.
   */
  private static boolean removeRepeatable(List<Instruction> code, Instruction last) {
    int size = code.size();
    if (last.opcode() == Opcode.POP && code.getLast() instanceof InvokeInstruction check
        && nameOf(check).equals("java/util/Objects.requireNonNull")) {
      int start = size - (code.get(size - 2) instanceof ConstantInstruction ? 3 : 2); // with or without a message
      boolean isOfParameter = code.get(start) instanceof LoadInstruction
          && size - start == check.typeSymbol().parameterCount() + 1;
      code.subList(isOfParameter ? start : size, size).clear();
      return isOfParameter;
    }
    boolean isRepeatable = last instanceof StoreInstruction store && size >= 2
        && code.get(size - 2) instanceof LoadInstruction load && load.slot() == store.slot()
        && code.getLast() instanceof InvokeInstruction call
        && REPEATABLE.contains(nameOf(call));
    if (isRepeatable) {
      code.subList(size - 2, size).clear();
    }
    return isRepeatable;
  }

  private static String nameOf(InvokeInstruction call) {
    return call.owner().name().stringValue() + "." + call.name().stringValue();
  }

  /** Returns the indexes of the parameters that the code never assigns, by their slots. */
  private static Map<Integer, Integer> unchangedParameters(MethodModel method, List<Instruction> code) {
    Map<Integer, Integer> parameters = new HashMap<>();
    int slot = 1;
    for (ClassDesc parameter : method.methodTypeSymbol().parameterList()) {
      parameters.put(slot, parameters.size());
      slot += TypeKind.from(parameter).slotSize();
    }
    for (Instruction each : code) {
      parameters.remove(each instanceof StoreInstruction store ? store.slot()
          : each instanceof IncrementInstruction increment ? increment.slot() : 0);
    }
    return parameters;
  }

  private static boolean isThis(Instruction instruction) {
    return instruction instanceof LoadInstruction load && load.slot() == 0;
  }

  private static boolean isEmptyConstructor(InvokeInstruction call) {
    return call.name().equalsString(ConstantDescs.INIT_NAME)
        && (call.owner().name().equalsString("java/lang/Object")
            || call.owner().name().equalsString("java/lang/Record"));
  }

  /** Returns whether a class is the given one, or one of its superclasses or interfaces outside the JDK. */
  private static boolean isOwn(Class<?> type, ClassDesc named) {
    return type != null && !JdkClasses.isOfJdk(type) && (type.descriptorString().equals(named.descriptorString())
        || isOwn(type.getSuperclass(), named)
        || List.of(type.getInterfaces()).stream().anyMatch(each -> isOwn(each, named)));
  }
}
