package io.borough.impl.bytecode;

import java.lang.classfile.constantpool.ClassEntry;
import java.lang.classfile.constantpool.MemberRefEntry;
import java.lang.constant.ClassDesc;
import java.lang.constant.MethodTypeDesc;
import java.lang.invoke.MethodType;
import java.lang.reflect.Method;
import java.util.List;
import java.util.regex.Pattern;

/**
 * A method or field that an instruction names, and what is known of the methods of libraries.
 *
 * @param owner the class's binary name; empty for {@code invokedynamic}
 */
record MemberRef(String owner, String name, String descriptor) {
  private static final String BOXES = "java\\.lang\\.(Boolean|Character|Byte|Short|Integer|Long|Float|Double|Number)";
  private static final Pattern CONVERTS = Pattern.compile(BOXES + "\\.(valueOf\\([A-Z]\\)|\\w+Value\\(\\)).*"
      + "|(java\\.lang\\.Class\\.cast|io\\.vertx\\.core\\.Future\\.succeededFuture)\\(.*");
  private static final Pattern COMPUTES = Pattern.compile("(" + BOXES + "|java\\.lang\\.(Math|String)"
      + "|java\\.(math|time)\\.\\w+)\\..*|java\\.util\\.\\w+\\.(of|ofNullable|empty|equals|toString)"
      + "|kotlin\\.jvm\\.internal\\..*|.*\\.(<init>|\\$jacocoInit)");
  private static final Pattern LOGS = Pattern.compile("(java\\.io\\.PrintStream|.*[.$](Logger|Log))\\.\\w+"
      + "|.*\\.(printStackTrace|log|trace|debug|info|warn|warning|error)");

  static MemberRef of(MemberRefEntry entry) {
    return new MemberRef(nameOf(entry.owner()), entry.name().stringValue(), entry.type().stringValue());
  }

  /** Returns a class's binary name. */
  static String nameOf(ClassEntry type) {
    return type.asInternalName().replace('/', '.');
  }

  /** Returns whether the method returns its last operand in another form, as boxing does. */
  boolean converts() {
    return CONVERTS.matcher(this + descriptor).matches();
  }

  /** Returns whether the method is taken to have no effect but its result. */
  boolean computes() {
    return COMPUTES.matcher(toString()).matches();
  }

  boolean logs() {
    return LOGS.matcher(toString()).matches();
  }

  boolean checksNull() {
    return toString().equals("java.util.Objects.requireNonNull");
  }

  boolean beginsWork() {
    return result().equals("Lio/vertx/core/Future;") && !owner.equals("io.vertx.core.Future");
  }

  boolean names(Method method) {
    return name.equals(method.getName()) && descriptor.equals(
        MethodType.methodType(method.getReturnType(), method.getParameterTypes()).descriptorString());
  }

  boolean isConstructor() {
    return name.equals("<init>");
  }

  /** Returns the descriptors of the method's parameters. */
  List<String> parameters() {
    return MethodTypeDesc.ofDescriptor(descriptor).parameterList().stream().map(ClassDesc::descriptorString).toList();
  }

  /** Returns the descriptor of the method's result, or of the field. */
  String result() {
    return descriptor.substring(descriptor.indexOf(')') + 1);
  }

  /** Returns how many slots of the stack or of the local variables a type takes. */
  static int slots(String descriptor) {
    return switch (descriptor) {
      case "V" -> 0;
      case "J", "D" -> 2;
      default -> 1;
    };
  }

  @Override
  public String toString() {
    return owner + "." + name;
  }
}
