package io.borough.verticles.release;

import io.borough.Borough;
import io.borough.error.ErrorCode;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.Member;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.lang.reflect.TypeVariable;
import java.net.URISyntaxException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Describes the Java API on the class path.
 *
 * <p>A member has a fact with its erased types, by which a binary links to it. If it has generic types, a second fact
 * has these, by which a source compiles. Inherited members count as the type's own, because the JVM and the compiler
 * find them through the type.
 */
final class ApiFacts {
  /** Begins the fact of a method that a subclass of an application must implement. */
  static final String REQUIRES = "requires ";

  /** The file that describes {@link #COMPANIONS}. */
  static final String COMPANION_FILE = "companion-api.txt";

  private static final List<String> PACKAGES =
      List.of("io.borough", "io.borough.codec", "io.borough.error", "io.borough.info", "io.borough.options");

  /** A class of each package of the API that needs libraries which the distribution lacks. */
  private static final List<String> COMPANIONS = List.of("io.borough.web.BoroughWeb", "io.borough.junit5.BoroughTest",
      "io.borough.cluster.BoroughSharedData", "io.borough.workflows.Workflow");

  private ApiFacts() {}

  /**
   * Describes the types of the API.
   *
   * @param withForeignMembers whether to include what they inherit from the JDK and Vert.x, where a method is still
   *     found after Borough has stopped overriding it
   */
  static Facts signatures(boolean withForeignMembers) throws IOException, ReflectiveOperationException {
    return signatures(types(), withForeignMembers);
  }

  /** Returns whether the Borough on the class path is of a release that has the companions' packages. */
  static boolean hasCompanions() {
    return Borough.class.getResource("web/BoroughWeb.class") != null;
  }

  /** Describes the types of {@link #COMPANIONS}, whose modules must be on the class path. */
  static Facts companionSignatures(boolean withForeignMembers) throws IOException, ReflectiveOperationException {
    List<Class<?>> types = new ArrayList<>();
    for (String name : COMPANIONS) {
      Class<?> member = Class.forName(name, false, Borough.class.getClassLoader());
      types.addAll(types(member, List.of(member.getPackageName())));
    }
    return signatures(types, withForeignMembers);
  }

  private static Facts signatures(List<Class<?>> types, boolean withForeignMembers) {
    Facts facts = new Facts();
    for (Class<?> type : types) {
      List<String> lines = new ArrayList<>(header(type));
      Arrays.stream(type.getDeclaredConstructors()).filter(ApiFacts::isVisible)
          .forEach(constructor -> lines.addAll(signatures(type, constructor)));
      for (Class<?> owner : withSupertypes(type)) {
        if (withForeignMembers || owner.getName().startsWith("io.borough.")) {
          lines.addAll(members(type, owner));
        }
      }
      if (isOpen(type)) {
        required(type).forEach(method -> lines.add(REQUIRES + call(method)));
      }
      lines.forEach(line -> facts.add(type.getName(), shortened(line)));
    }
    return facts;
  }

  /**
   * Returns the canonical constructors and the components of released records that the release lacks. A record pattern
   * of such a type would not compile, even if the type has kept its former constructor.
   */
  static List<String> changedRecords(Facts released) throws ReflectiveOperationException {
    Facts current = new Facts();
    for (String name : released.subjects()) {
      if (released.of(name).stream().anyMatch(fact -> fact.matches("record( <.*)?"))) {
        Class<?> type = Class.forName(name, false, Borough.class.getClassLoader());
        List<Method> accessors = Arrays.stream(type.getRecordComponents()).map(RecordComponent::getAccessor).toList();
        Constructor<?> canonical =
            type.getDeclaredConstructor(accessors.stream().map(Method::getReturnType).toArray(Class<?>[]::new));
        Stream.concat(Stream.of(canonical), accessors.stream())
            .forEach(member -> current.add(name, shortened(signatures(type, member).get(0))));
      }
    }
    return current.missingFrom(released);
  }

  private static String shortened(String fact) {
    return fact.replaceAll("\\b(java\\.lang|io\\.borough)\\.", "");
  }

  /** Describes each error code: its number, and the exception that it comes as. */
  static Facts errorCodes() {
    Facts facts = new Facts();
    for (ErrorCode code : ErrorCode.values()) {
      facts.add(code.name(), code.number() + " " + code.failure("failed").getClass().getSimpleName());
    }
    return facts;
  }

  /** Returns the types of the API that applications can name. */
  static List<Class<?>> types() throws IOException, ReflectiveOperationException {
    return types(Borough.class, PACKAGES);
  }

  /** Returns the visible types of some packages in the jar or folder that has a class. */
  private static List<Class<?>> types(Class<?> member, List<String> packages)
      throws IOException, ReflectiveOperationException {
    Path location;
    try {
      location = Path.of(member.getProtectionDomain().getCodeSource().getLocation().toURI());
    } catch (URISyntaxException e) {
      throw new IOException(e);
    }
    if (Files.isDirectory(location)) {
      return types(location, packages);
    }
    try (FileSystem jar = FileSystems.newFileSystem(location)) {
      return types(jar.getPath("/"), packages);
    }
  }

  private static List<Class<?>> types(Path root, List<String> packages)
      throws IOException, ReflectiveOperationException {
    List<Class<?>> types = new ArrayList<>();
    for (String name : packages) {
      try (Stream<Path> files = Files.list(root.resolve(name.replace('.', '/')))) {
        for (String file : files.map(path -> path.getFileName().toString()).sorted().toList()) {
          if (file.endsWith(".class")) {
            types.add(Class.forName(name + "." + file.replace(".class", ""), false, Borough.class.getClassLoader()));
          }
        }
      }
    }
    return types.stream().filter(ApiFacts::isVisible).toList();
  }

  private static List<String> header(Class<?> type) {
    List<String> lines = new ArrayList<>();
    String kind = type.isAnnotation() ? "annotation" : type.isInterface() ? "interface" : type.isEnum() ? "enum"
        : type.isRecord() ? "record" : "class";
    lines.add((kind + " " + variables(type.getTypeParameters())).strip());
    if (isOpen(type)) {
      lines.add("can be extended");
    }
    if (!type.isEnum() && !Modifier.isAbstract(type.getModifiers()) && type.getConstructors().length > 0) {
      lines.add("can be instantiated");
    }
    for (Class<?> owner : withSupertypes(type)) {
      if (owner != type && owner != Object.class && isVisible(owner)) {
        lines.add("is a " + owner.getName());
      }
    }
    Stream.concat(Stream.ofNullable(type.getGenericSuperclass()), Arrays.stream(type.getGenericInterfaces()))
        .filter(parent -> parent instanceof ParameterizedType generic && isVisible((Class<?>) generic.getRawType()))
        .forEach(parent -> lines.add("is a " + parent.getTypeName()));
    return lines;
  }

  private static List<String> members(Class<?> type, Class<?> owner) {
    List<String> lines = new ArrayList<>();
    for (Field field : owner.getDeclaredFields()) {
      if (isVisible(field)) {
        lines.add(field.getName() + ": " + modifiers(field) + field.getGenericType().getTypeName());
      }
    }
    for (Method method : owner.getDeclaredMethods()) {
      boolean inherited = owner == type || !owner.isInterface() || !Modifier.isStatic(method.getModifiers());
      if (isVisible(method) && inherited) {
        lines.addAll(signatures(type, method));
      }
    }
    return lines;
  }

  private static List<String> signatures(Class<?> type, Executable member) {
    String erased = call(member) + ": " + modifiers(member);
    String generic = name(member) + list(member.getGenericParameterTypes(), member.isVarArgs()) + ": "
        + modifiers(member) + variables(member.getTypeParameters());
    if (member instanceof Method method) {
      String fixed = isOpen(type) && Modifier.isFinal(method.getModifiers()) ? " final" : "";
      erased += method.getReturnType().getTypeName() + fixed;
      generic += method.getGenericReturnType().getTypeName() + fixed;
    }
    String thrown = member.getExceptionTypes().length == 0 ? "" : " throws " + list(member.getExceptionTypes(), false);
    // The type variables of a supertype that applications cannot name mean nothing to them.
    boolean hidden = member.isSynthetic()
        || !isVisible(member.getDeclaringClass()) && generic.matches(".*\\b[A-Z]\\b.*");
    return hidden ? List.of(erased + thrown) : List.of(erased + thrown, generic + thrown);
  }

  /** Returns the methods that have no implementation in the type or its supertypes. */
  private static List<Method> required(Class<?> type) {
    List<Method> methods = new ArrayList<>(List.of(type.getMethods())); // the most specific of each signature
    Set<String> seen = new LinkedHashSet<>();
    for (Class<?> owner = type; owner != null; owner = owner.getSuperclass()) {
      for (Method method : owner.getDeclaredMethods()) {
        if (seen.add(call(method)) && !Modifier.isPublic(method.getModifiers())) {
          methods.add(method);
        }
      }
    }
    return methods.stream()
        .filter(method -> Modifier.isAbstract(method.getModifiers()) && method.getDefaultValue() == null).toList();
  }

  private static Set<Class<?>> withSupertypes(Class<?> type) {
    Set<Class<?>> all = new LinkedHashSet<>(List.of(type));
    Stream.concat(Stream.ofNullable(type.getSuperclass()), Arrays.stream(type.getInterfaces()))
        .forEach(parent -> all.addAll(withSupertypes(parent)));
    return all;
  }

  private static boolean isOpen(Class<?> type) {
    return !type.isSealed() && !Modifier.isFinal(type.getModifiers())
        && (type.isInterface() || Arrays.stream(type.getDeclaredConstructors()).anyMatch(ApiFacts::isVisible));
  }

  private static boolean isVisible(Class<?> type) {
    return (type.getModifiers() & (Modifier.PUBLIC | Modifier.PROTECTED)) != 0
        && (type.getEnclosingClass() == null || isVisible(type.getEnclosingClass()));
  }

  private static boolean isVisible(Member member) {
    return (member.getModifiers() & (Modifier.PUBLIC | Modifier.PROTECTED)) != 0;
  }

  private static String call(Executable member) {
    return name(member) + list(member.getParameterTypes(), false);
  }

  private static String name(Executable member) {
    return member instanceof Constructor<?> ? "new" : member.getName();
  }

  private static String modifiers(Member member) {
    String text = Modifier.toString(member.getModifiers() & (Modifier.PROTECTED | Modifier.STATIC));
    return text.isEmpty() ? "" : text + " ";
  }

  private static String list(Type[] types, boolean varArgs) {
    return Arrays.stream(types).map(Type::getTypeName).collect(Collectors.joining(", ", "(", varArgs ? "...)" : ")"));
  }

  private static String variables(TypeVariable<?>[] variables) {
    return variables.length == 0 ? "" : Arrays.stream(variables).map(variable -> variable.getName()
            + (variable.getBounds()[0] == Object.class ? "" : " extends " + list(variable.getBounds(), false)))
        .collect(Collectors.joining(", ", "<", "> "));
  }
}
