package io.borough.impl.service;

import io.borough.Channel;
import io.borough.Internal;
import io.borough.ServiceActor;
import io.borough.Shared;
import io.borough.error.ErrorCode;
import io.borough.impl.codec.AsyncKind;
import io.borough.impl.codec.DataObjects;
import io.borough.impl.codec.fields.NullRule;
import io.borough.impl.encoding.JsonValues;
import io.borough.impl.encoding.StateCodecs;
import io.borough.impl.error.Failures;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.streams.ReadStream;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.lang.reflect.TypeVariable;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/**
 * The methods of a service's interface as requests: the header {@link ServiceActor#METHOD} names the method, the body
 * is JSON with the arguments, and the reply's body is JSON with the result. This class reads the interface, and refuses
 * what cannot be served. {@code ServiceProxies} sends the requests, and {@code ServiceInvoker} answers them.
 *
 * <p>Thread: any.
 */
public final class ServiceInterface {
  private static final ClassValue<ServiceInterface> INTERFACES = new ClassValue<>() {
    @Override
    protected ServiceInterface computeValue(Class<?> type) {
      return new ServiceInterface(type);
    }
  };

  private static final Set<String> ALL_METHODS = ConcurrentHashMap.newKeySet(); // the names of all interfaces

  /** What completes later, and is not the future that a method may return. */
  private static final List<Class<?>> OTHER_FUTURES =
      List.of(Future.class, Promise.class, CompletionStage.class, java.util.concurrent.Future.class);

  private final Class<?> type;
  private final ProxyInterfaces proxies;
  // By stored name and number of arguments. A method with added parameters has several numbers.
  private final Map<String, Map<Integer, ServiceOperation>> operations = new TreeMap<>();
  private final Set<String> internal = new HashSet<>(); // the stored names that no request may call
  private final Map<Method, ServiceOperation> byMethod = new HashMap<>();
  private final Set<Method> readable = ConcurrentHashMap.newKeySet(); // whose results this process can read

  private ServiceInterface(Class<?> type) {
    this.type = type;
    if (!type.isInterface()) {
      throw refused("is not an interface");
    } else if (type.getTypeParameters().length > 0) {
      throw refused("has type parameters");
    }
    try {
      proxies = new ProxyInterfaces(type);
    } catch (IllegalArgumentException e) {
      throw refused(e.getMessage());
    }
    ServiceTypes types = new ServiceTypes(type);
    List<ServiceOperation> declared = methods().stream().map(method -> operation(method, types)).toList();
    declared.forEach(this::add);
    declared.forEach(each ->
        byMethod.put(each.method(), operations.get(each.stored().name()).get(each.arguments().length)));
    for (Method method : type.getMethods()) {
      if (!byMethod.containsKey(method) && StoredMethod.isMarked(method)) {
        throw refused("has " + (method.isAnnotationPresent(Internal.class) ? "@Internal"
            : "@MethodName or @AddedParameter") + " on a method that runs at its caller: " + method.getName());
      }
    }
    declared.stream().filter(each -> each.stored().internal()).forEach(each -> internal.add(each.stored().name()));
    for (ServiceOperation each : declared) {
      if (each.shared() && isInternal(each.stored().name())) {
        throw refused("has a method that is @Internal and @Shared, so nothing can call it: " + each.method().getName());
      }
    }
    if (operations.isEmpty()) {
      throw refused("has no methods");
    }
    ALL_METHODS.addAll(operations.keySet());
  }

  /**
   * Returns the operations of an interface.
   *
   * @throws io.borough.error.RejectedException {@code INVALID_ARGUMENT} when it cannot be served
   */
  public static ServiceInterface of(Class<?> type) {
    if (type == null) {
      throw Failures.received(ErrorCode.INVALID_ARGUMENT.failure("the service's interface is null"));
    }
    return INTERFACES.get(type);
  }

  public Class<?> type() {
    return type;
  }

  Object newProxy(InvocationHandler handler) {
    return proxies.newProxy(handler);
  }

  /** Returns the argument of a parent's type parameter, or throws {@link IllegalArgumentException} without one. */
  public Type argumentOf(TypeVariable<?> parameter) {
    return new ServiceTypes(type).resolve(parameter);
  }

  /** Returns whether a method returns no future. */
  public boolean hasPlainResults() {
    return byMethod.values().stream().anyMatch(ServiceOperation::awaited);
  }

  /**
   * Checks that the methods can be tasks.
   *
   * @throws io.borough.error.RejectedException {@code INVALID_ARGUMENT} with the method
   */
  public ServiceInterface checkTasks() {
    operations.values().stream().flatMap(overloads -> overloads.values().stream()).forEach(each -> {
      String problem = each.streams() ? "returns a stream" : each.shared() ? "is marked @Shared" : null;
      if (problem != null) {
        throw Failures.received(ErrorCode.INVALID_ARGUMENT.failure(
            type.getName() + "." + each.method().getName() + " cannot be a task: it " + problem));
      }
    });
    return checkTypes();
  }

  public List<ActorCalls.ServedMethod> servedMethods() {
    return operations.entrySet().stream().flatMap(named -> named.getValue().entrySet().stream()
        .map(each -> new ActorCalls.ServedMethod(named.getKey(),
            List.of(each.getValue().arguments()).subList(0, each.getKey()), each.getValue().result(),
            each.getValue().method(), each.getValue().stored().internal()))).toList();
  }

  /** Returns the methods that requests may call: all but the {@link Internal} ones. */
  public List<ActorCalls.ServedMethod> requestMethods() {
    return servedMethods().stream().filter(method -> !isInternal(method.name())).toList();
  }

  /** Returns the operation of one of the interface's abstract methods. */
  public ServiceOperation operationOf(Method method) {
    return byMethod.get(method);
  }

  /** Returns the operations of a stored name by their numbers of arguments. The map must not be changed. */
  public Map<Integer, ServiceOperation> overloadsOf(String name) {
    Map<Integer, ServiceOperation> overloads = operations.get(name);
    return overloads == null ? Map.of() : overloads;
  }

  /** Returns whether a request can call a method that has this name in Java. */
  boolean takesRequestsFor(String javaName) {
    return byMethod.values().stream()
        .anyMatch(each -> each.method().getName().equals(javaName) && !isInternal(each.stored().name()));
  }

  public boolean isInternal(String name) {
    return internal.contains(name);
  }

  /**
   * Checks that no request can call a callback, and so report an outcome that there has not been.
   *
   * @param name the stored name of one of the methods
   * @throws io.borough.error.RejectedException {@code INVALID_ARGUMENT} with the method
   */
  public void checkCallback(String name) {
    if (!isInternal(name)) {
      throw Failures.received(ErrorCode.INVALID_ARGUMENT.failure(type.getSimpleName() + "." + name
          + " cannot be a callback, because every caller of the service could call it too: mark it @Internal"));
    }
  }

  public boolean hasMethod(String name) {
    return operations.containsKey(name);
  }

  /** Returns whether a method can have a name. */
  public static boolean isMethodName(String name) {
    return StoredMethod.NAME.matcher(name).matches();
  }

  public static boolean isMethodOfAny(String name) {
    return ALL_METHODS.contains(name);
  }

  public Set<String> methodNames() {
    return Collections.unmodifiableSet(operations.keySet());
  }

  /** Returns the abstract methods, without those that every object has. */
  private List<Method> methods() {
    return Arrays.stream(type.getMethods()).filter(method -> Modifier.isAbstract(method.getModifiers()))
        .filter(method -> Arrays.stream(Object.class.getMethods()).noneMatch(own ->
            own.getName().equals(method.getName())
                && Arrays.equals(own.getParameterTypes(), method.getParameterTypes())))
        .toList();
  }

  /**
   * Checks that JSON keeps the arguments and results of all methods, with the modules that Jackson has now.
   *
   * @throws io.borough.error.RejectedException {@code INVALID_ARGUMENT} with the method and the class
   */
  public ServiceInterface checkTypes() {
    for (Map<Integer, ServiceOperation> overloads : operations.values()) {
      for (ServiceOperation operation : overloads.values()) {
        List.of(operation.arguments()).forEach(each -> checkType(operation, "argument", each, false));
        if (operation.returnedJson() != null) {
          checkType(operation, "result", operation.returnedJson(), true);
        }
        readable.add(operation.method());
      }
    }
    return this;
  }

  /** Checks as {@link #checkTypes} does, but only the result of one method. */
  void checkResult(ServiceOperation operation) {
    if (operation.returnedJson() != null && !readable.contains(operation.method())) {
      checkType(operation, "result", operation.returnedJson(), true);
      readable.add(operation.method());
    }
  }

  private void checkType(ServiceOperation operation, String role, Type checked, boolean written) {
    String subject = "has a method " + operation.method().getName() + " whose " + role + " " + checked.getTypeName();
    AsyncKind kind = AsyncKind.of(ServiceTypes.raw(checked));
    String advised = kind == null ? null : subject + " is " + kind.noun() + ". " + kind.advice(written);
    if (ServiceTypes.raw(checked) == Channel.class || kind == AsyncKind.STREAM || kind == AsyncKind.FUTURE) {
      throw refused(advised);
    }
    try {
      JsonValues.requireKept(checked, written);
    } catch (IllegalStateException e) {
      throw refused(advised != null ? advised : subject + " cannot be read from JSON: " + Failures.messageOf(e));
    } catch (IllegalArgumentException e) {
      if (written && operation.streams() || !JsonValues.hasOwnJson(checked)) {
        throw refused(advised != null ? advised : subject + " " + StateCodecs.problemOf(e));
      }
    }
  }

  /** Returns whether no method has overloads, wildcards or variables. */
  boolean isPlain() {
    List<Method> all = Arrays.stream(type.getMethods()).filter(each -> Modifier.isAbstract(each.getModifiers()))
        .toList();
    return all.size() == operations.size() && all.stream().allMatch(method ->
        ServiceTypes.isPlain(method.getGenericReturnType())
            && Arrays.stream(method.getGenericParameterTypes()).allMatch(ServiceTypes::isPlain));
  }

  private ServiceOperation operation(Method method, ServiceTypes types) {
    String name = method.getName();
    Type returned;
    Type[] arguments;
    StoredMethod stored;
    try {
      returned = types.resolve(method.getGenericReturnType());
      arguments = Arrays.stream(method.getGenericParameterTypes()).map(types::resolve).toArray(Type[]::new);
      stored = StoredMethod.of(type, types, method);
    } catch (IllegalArgumentException e) {
      throw refused("has a method with " + e.getMessage() + ": " + name);
    }
    Class<?> returnedClass = ServiceTypes.raw(returned);
    boolean awaited = !(returned instanceof ParameterizedType) || returnedClass != Future.class;
    if (awaited && OTHER_FUTURES.stream().anyMatch(other -> other.isAssignableFrom(returnedClass))) {
      throw refused("has a method that does not return a Future of its result: " + name + ". "
          + AsyncKind.FUTURE.advice(true));
    }
    Type result = !awaited ? ((ParameterizedType) returned).getActualTypeArguments()[0]
        : returned == void.class || isFluent(method, returnedClass) ? Void.class : returned;
    if (Arrays.stream(arguments).map(ServiceTypes::raw).anyMatch(ReadStream.class::isAssignableFrom)) {
      throw refused("has a method that takes a stream: " + name + ". " + AsyncKind.STREAM.advice(false));
    } else if (result == ReadStream.class) {
      throw refused("has a method whose stream has no element type: " + name);
    }
    try {
      method.setAccessible(true);
    } catch (RuntimeException e) { // a module that does not open its package
      throw refused("cannot be called: " + e.getMessage());
    }
    Arrays.stream(arguments).forEach(argument -> DataObjects.declare(argument, false));
    DataObjects.declare(result, true);
    NullRule[] nulls = new NullRule[arguments.length];
    Arrays.setAll(nulls, i -> NullRule.of(method.getParameters()[i], arguments[i])
        .and(i < stored.required() ? NullRule.NONE : NullRule.NULLABLE));
    return new ServiceOperation(method, stored, method.isAnnotationPresent(Shared.class), awaited, arguments, nulls,
        result);
  }

  /** An application need not have the annotation at run time, and the generator allows no such method without it. */
  private boolean isFluent(Method method, Class<?> returned) {
    return returned.isInterface() && returned.isAssignableFrom(type)
        && method.getDeclaringClass().isAssignableFrom(returned)
        && (GeneratedHandlers.of(type, method) != null || Arrays.stream(method.getAnnotations())
            .anyMatch(each -> each.annotationType().getName().equals("io.vertx.codegen.annotations.Fluent")));
  }

  private void add(ServiceOperation operation) {
    Map<Integer, ServiceOperation> overloads =
        operations.computeIfAbsent(operation.stored().name(), name -> new TreeMap<>());
    for (int count = operation.stored().required(); count <= operation.arguments().length; count++) {
      overloads.merge(count, operation, this::oneOf);
    }
  }

  /** Chooses between two declarations of one method. JSON tells overloads apart only by their number of arguments. */
  private ServiceOperation oneOf(ServiceOperation one, ServiceOperation other) {
    if (!one.method().getName().equals(other.method().getName()) || !parameters(one).equals(parameters(other))) {
      throw refused("has two methods of one name with as many parameters: " + one.method().getName() + parameters(one)
          + " and " + other.method().getName() + parameters(other) + ". @MethodName gives one of them another name");
    }
    if (overrides(one, other) || overrides(other, one)) {
      return overrides(one, other) ? one : other;
    }
    return one.shared() ? other : one; // inherited twice: it only reads if both parents say so
  }

  private static String parameters(ServiceOperation operation) {
    return Arrays.stream(operation.arguments()).map(each -> ServiceTypes.raw(each).getTypeName())
        .collect(Collectors.joining(", ", "(", ")"));
  }

  private static boolean overrides(ServiceOperation child, ServiceOperation parent) {
    return parent.method().getDeclaringClass().isAssignableFrom(child.method().getDeclaringClass());
  }

  RuntimeException refused(String why) {
    return Failures.received(ErrorCode.INVALID_ARGUMENT.failure(type.getName() + " cannot be a service: it " + why));
  }
}
