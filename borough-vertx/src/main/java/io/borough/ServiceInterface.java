package io.borough;

import io.borough.codec.JsonText;
import io.borough.codec.JsonValues;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.error.Failures;
import io.borough.error.HandlerException;
import io.borough.error.RejectedException;
import io.borough.impl.spi.AsyncKind;
import io.borough.impl.spi.BusTypes;
import io.borough.impl.spi.StreamTypes;
import io.borough.impl.spi.ValueWarnings;
import io.borough.options.RequestOptions;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.core.streams.ReadStream;
import java.lang.invoke.MethodHandles;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Proxy;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Flow;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * The methods of a service's interface as requests: the header {@link ServiceActor#METHOD} names the method, the body
 * is JSON with the arguments, and the reply's body is JSON with the result.
 *
 * <p>Thread: any.
 */
final class ServiceInterface {
  private static final String STREAM = "body"; // over HTTP the response's body

  private static final ClassValue<ServiceInterface> INTERFACES = new ClassValue<>() {
    @Override
    protected ServiceInterface computeValue(Class<?> type) {
      return new ServiceInterface(type);
    }
  };

  /** An actor that is deployed by its class alone looks for its interface at each activation. */
  private static final ClassValue<ServiceInterface> OF_ACTORS = new ClassValue<>() {
    @Override
    protected ServiceInterface computeValue(Class<?> actor) {
      return onlyServiceOf(actor);
    }
  };
  private static final ClassValue<List<String>> MARKED_IN_CLASS = new ClassValue<>() {
    @Override
    protected List<String> computeValue(Class<?> actor) {
      return Arrays.stream(actor.getMethods()).filter(method -> method.isAnnotationPresent(Internal.class))
          .map(Method::getName).toList();
    }
  };

  private static final Set<String> ALL_METHODS = ConcurrentHashMap.newKeySet(); // the names of all interfaces
  private static final String METHOD_WRITES = "METHOD_WRITES"; // callers of every version know it

  private static final Set<String> UNCALLABLE = Set.of("UNKNOWN_METHOD", "UNREADABLE_ARGUMENTS");

  private static final List<String> PLATFORM = List.of("java.", "javax.", "jakarta.", "io.vertx.");

  /** What completes later, and is not the future that a method may return. */
  private static final List<Class<?>> OTHER_FUTURES =
      List.of(Future.class, Promise.class, CompletionStage.class, java.util.concurrent.Future.class);

  private final Class<?> type;
  // By stored name and number of arguments. A method with added parameters has several numbers.
  private final Map<String, Map<Integer, Operation>> operations = new TreeMap<>();
  private final Set<String> internal = new HashSet<>(); // the stored names that no request may call
  private final Map<Method, Operation> byMethod = new HashMap<>();
  private final Set<Method> readable = ConcurrentHashMap.newKeySet(); // whose results this process can read
  private final Set<Method> readBack = ConcurrentHashMap.newKeySet(); // whose results only their values can prove

  /** Sends requests: a node, or a turn. */
  interface Sender {
    Future<Payload> request(String partition, Payload request, RequestOptions options);
  }

  /** A method; one that is awaited returns its result without a future. */
  private record Operation(Method method, StoredMethod stored, boolean shared, boolean awaited, Type[] arguments,
      Type result) {
    boolean streams() {
      return StreamTypes.isStream(result);
    }

    /** Returns the type of a stream's items. */
    Type item() {
      return ((ParameterizedType) result).getActualTypeArguments()[0];
    }

    /** Returns the type that the caller reads from JSON, or null for none. */
    Type returnedJson() {
      return streams() ? item() == Buffer.class ? null : item() : result == Void.class ? null : result;
    }
  }

  private ServiceInterface(Class<?> type) {
    this.type = type;
    if (!type.isInterface()) {
      throw refused("is not an interface");
    } else if (type.getTypeParameters().length > 0) {
      throw refused("has type parameters");
    }
    ServiceTypes types = new ServiceTypes(type);
    List<Operation> declared = methods().stream().map(method -> operation(method, types)).toList();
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
    for (Operation each : declared) {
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
   * Checks that no method of an actor's class seems {@link Internal} while requests can call it.
   *
   * @throws io.borough.error.RejectedException {@code INVALID_ARGUMENT} with the method
   */
  ServiceInterface checkActor(Class<?> actor) {
    for (String marked : MARKED_IN_CLASS.get(actor)) {
      if (byMethod.values().stream()
          .anyMatch(each -> each.method().getName().equals(marked) && !isInternal(each.stored().name()))) {
        throw refused("lacks the @Internal that " + actor.getName() + " has on " + marked
            + ", which counts only in the interface");
      }
    }
    return this;
  }

  /** Returns whether a method of an actor's class is marked {@link Internal}. */
  static boolean hasMarks(Class<?> actor) {
    return !MARKED_IN_CLASS.get(actor).isEmpty();
  }

  /**
   * Returns the operations of an interface.
   *
   * @throws io.borough.error.RejectedException {@code INVALID_ARGUMENT} when it cannot be served
   */
  static ServiceInterface of(Class<?> type) {
    if (type == null) {
      throw Failures.received(ErrorCode.INVALID_ARGUMENT.failure("the service's interface is null"));
    }
    return INTERFACES.get(type);
  }

  Class<?> type() {
    return type;
  }

  /** Returns whether a method returns no future. */
  boolean hasPlainResults() {
    return byMethod.values().stream().anyMatch(Operation::awaited);
  }

  /**
   * Checks that the methods can be tasks.
   *
   * @throws io.borough.error.RejectedException {@code INVALID_ARGUMENT} with the method
   */
  ServiceInterface checkTasks() {
    operations.values().stream().flatMap(overloads -> overloads.values().stream()).forEach(each -> {
      String problem = each.streams() ? "returns a stream" : each.shared() ? "is marked @Shared" : null;
      if (problem != null) {
        throw RecordedCall.refused(type.getName() + "." + each.method().getName() + " cannot be a task: it " + problem);
      }
    });
    return checkTypes();
  }

  List<ActorCalls.ServedMethod> servedMethods() {
    return operations.entrySet().stream().flatMap(named -> named.getValue().entrySet().stream()
        .map(each -> new ActorCalls.ServedMethod(named.getKey(),
            List.of(each.getValue().arguments()).subList(0, each.getKey()), each.getValue().result(),
            each.getValue().method()))).toList();
  }

  boolean isInternal(String name) {
    return internal.contains(name);
  }

  boolean hasMethod(String name) {
    return operations.containsKey(name);
  }

  static boolean isMethodOfAny(String name) {
    return ALL_METHODS.contains(name);
  }

  Set<String> methodNames() {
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
   * Checks that Jackson can read the arguments and results of all methods, with the modules that it has now.
   *
   * @throws io.borough.error.RejectedException {@code INVALID_ARGUMENT} with the method and the class
   */
  ServiceInterface checkTypes() {
    for (Map<Integer, Operation> overloads : operations.values()) {
      for (Operation operation : overloads.values()) {
        List.of(operation.arguments()).forEach(each -> checkType(operation, "argument", each, false));
        if (operation.returnedJson() != null && checkType(operation, "result", operation.returnedJson(), true)) {
          readBack.add(operation.method());
        }
        readable.add(operation.method());
      }
    }
    return this;
  }

  private void checkResult(Operation operation) {
    if (operation.returnedJson() != null && !readable.contains(operation.method())) {
      checkType(operation, "result", operation.returnedJson(), true);
      readable.add(operation.method());
    }
  }

  /** Returns whether the type has values that name their class. */
  private boolean checkType(Operation operation, String role, Type checked, boolean written) {
    String subject = "has a method " + operation.method().getName() + " whose " + role + " " + checked.getTypeName();
    AsyncKind kind = AsyncKind.of(ServiceTypes.raw(checked));
    String advised = kind == null ? null : subject + " is " + kind.noun() + ". " + kind.advice(written);
    if (ServiceTypes.raw(checked) == Channel.class) {
      throw refused(advised);
    }
    try {
      boolean marked = JsonValues.requireReadable(checked, written);
      if (kind == AsyncKind.STREAM || kind == AsyncKind.FUTURE) { // it may have a JSON form of the application's
        ValueWarnings.warn(type.getName() + " " + advised + ". As it is declared, it is sent as one JSON value");
      }
      return marked;
    } catch (IllegalArgumentException | IllegalStateException e) {
      throw refused(advised != null ? advised : subject + " cannot be read from JSON: " + Failures.messageOf(e));
    }
  }

  /**
   * Returns the operations of the only interface of an actor's class that can be a service. Others, such as {@link
   * AutoCloseable}, do not count. Beside a plain interface, neither does one with overloads, wildcards or variables.
   * An interface with a method that returns no future counts only when no other does, and never one of the platform.
   *
   * @throws io.borough.error.RejectedException {@code INVALID_ARGUMENT} when there is none, or more than one
   */
  static ServiceInterface ofActor(Class<? extends ServiceActor> actor) {
    return OF_ACTORS.get(actor);
  }

  private static ServiceInterface onlyServiceOf(Class<?> actor) {
    Set<Class<?>> found = new LinkedHashSet<>();
    for (Class<?> each = actor; each != ServiceActor.class; each = each.getSuperclass()) {
      found.addAll(List.of(each.getInterfaces()));
    }
    List<ServiceInterface> services = new ArrayList<>();
    List<String> refusals = new ArrayList<>();
    for (Class<?> each : found) {
      try {
        ServiceInterface service = of(each);
        if (service.hasPlainResults() && PLATFORM.stream().anyMatch(each.getName()::startsWith)) {
          throw service.refused("belongs to Java or Vert.x");
        }
        services.add(service);
      } catch (RejectedException e) {
        refusals.add(e.getMessage());
      }
    }
    if (!services.stream().allMatch(ServiceInterface::hasPlainResults)) {
      services.removeIf(ServiceInterface::hasPlainResults);
    }
    if (services.stream().anyMatch(ServiceInterface::isPlain)) {
      services.removeIf(service -> !service.isPlain());
    }
    if (services.size() != 1) {
      throw Failures.received(ErrorCode.INVALID_ARGUMENT.failure(actor.getName() + " implements " + services.size()
          + " interfaces that can be services: " + (services.isEmpty() ? String.join("; ", refusals)
              : "deployService names the one that it serves")));
    }
    return services.get(0);
  }

  private boolean isPlain() {
    List<Method> all = Arrays.stream(type.getMethods()).filter(each -> Modifier.isAbstract(each.getModifiers()))
        .toList();
    return all.size() == operations.size() && all.stream().allMatch(method ->
        ServiceTypes.isPlain(method.getGenericReturnType())
            && Arrays.stream(method.getGenericParameterTypes()).allMatch(ServiceTypes::isPlain));
  }

  private Operation operation(Method method, ServiceTypes types) {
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
        : returned == void.class ? Void.class : returned;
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
    return new Operation(method, stored, method.isAnnotationPresent(Shared.class), awaited, arguments, result);
  }

  private void add(Operation operation) {
    Map<Integer, Operation> overloads = operations.computeIfAbsent(operation.stored().name(), name -> new TreeMap<>());
    for (int count = operation.stored().required(); count <= operation.arguments().length; count++) {
      overloads.merge(count, operation, this::oneOf);
    }
  }

  /** Chooses between two declarations of one method. JSON tells overloads apart only by their number of arguments. */
  private Operation oneOf(Operation one, Operation other) {
    if (!one.method().getName().equals(other.method().getName()) || !parameters(one).equals(parameters(other))) {
      throw refused("has two methods of one name with as many parameters: " + one.method().getName() + parameters(one)
          + " and " + other.method().getName() + parameters(other) + ". @MethodName gives one of them another name");
    }
    if (overrides(one, other) || overrides(other, one)) {
      return overrides(one, other) ? one : other;
    }
    return one.shared() ? other : one; // inherited twice: it only reads if both parents say so
  }

  private static String parameters(Operation operation) {
    return Arrays.stream(operation.arguments()).map(each -> ServiceTypes.raw(each).getTypeName())
        .collect(Collectors.joining(", ", "(", ")"));
  }

  private static boolean overrides(Operation child, Operation parent) {
    return parent.method().getDeclaringClass().isAssignableFrom(child.method().getDeclaringClass());
  }

  private RuntimeException refused(String why) {
    return Failures.received(ErrorCode.INVALID_ARGUMENT.failure(type.getName() + " cannot be a service: it " + why));
  }

  /**
   * Calls the method that a request names. Throws nothing.
   *
   * @param read whether the method must not write
   * @param stored whether a message, a timer or a task makes the call, so that the method may be {@link Internal}
   */
  Future<Payload> call(Object service, Payload request, boolean read, boolean stored) {
    return call(service, request, read, stored, !request.headers().contains(BusTypes.CALL) ? this::reply
        : (operation, value) -> BusArguments.typed(reply(operation, value), value));
  }

  private Future<Payload> call(Object service, Payload request, boolean read, boolean stored,
      BiFunction<Operation, Object, Payload> reply) {
    String name = request.headers().get(ServiceActor.METHOD);
    Map<Integer, Operation> overloads = name == null || !stored && isInternal(name) ? null : operations.get(name);
    boolean ofBus = request.headers().contains(BusTypes.CALL);
    if (overloads == null) {
      String problem = ofBus && name == null ? " is called without an action" : " has no method " + name;
      return Future.failedFuture(new HandlerException(501, "UNKNOWN_METHOD", type.getSimpleName() + problem
          + "; the header " + (ofBus ? "action" : ServiceActor.METHOD) + " names one of "
          + operations.keySet().stream().filter(each -> !isInternal(each)).toList()));
    }
    Operation first = overloads.values().iterator().next();
    Operation operation;
    Object[] arguments;
    try {
      Object body = !ofBus ? request.rawBody() : BusArguments.of(request, overloads.entrySet().stream()
          .map(each -> new BusArguments.Overload(each.getValue().method(),
              List.of(each.getValue().arguments()).subList(0, each.getKey()))).toList());
      operation = overloads.size() == 1 ? first : overloads.getOrDefault(JsonValues.count(body), first);
      arguments = operation.stored().read(body, operation.arguments());
    } catch (RuntimeException e) { // also whatever the constructor of an argument's class throws
      return Future.failedFuture(new HandlerException(400, "UNREADABLE_ARGUMENTS",
          type.getSimpleName() + "." + name + ": " + Failures.messageOf(e) + advice(request, overloads.keySet())));
    }
    if (read && !operation.shared()) {
      return Future.failedFuture(new HandlerException(400, METHOD_WRITES,
          type.getSimpleName() + "." + name + " is not marked @Shared: send the request without \"read\""));
    }
    try {
      Object returned = operation.method().invoke(service, arguments);
      Future<?> result = operation.awaited() ? Future.succeededFuture(returned) : (Future<?>) returned;
      return result == null ? Future.failedFuture(name + " returned a null future")
          : result.map(value -> reply.apply(operation, value));
    } catch (InvocationTargetException e) {
      return Future.failedFuture(e.getCause());
    } catch (IllegalAccessException e) {
      return Future.failedFuture(e); // cannot be: the method was made accessible
    }
  }

  /** Makes an attempt of a task. A result without a JSON form ends the task, because the method has had its effect. */
  Future<Payload> callTask(Object implementation, Payload input) {
    return call(implementation, input, false, true, (operation, value) -> {
      try {
        return reply(operation, value);
      } catch (RuntimeException e) { // whatever Jackson or a method of the result throws
        throw new HandlerException(500, TaskResult.UNUSABLE_RESULT, Failures.messageOf(e));
      }
    }).recover(cause -> Future.failedFuture(cause instanceof HandlerException own && UNCALLABLE.contains(own.reason())
        ? new IllegalArgumentException(own.getMessage()) : cause)); // is tried again: other code may have started it
  }

  /** Returns what a caller without the interface has to know of a body that does not have the arguments. */
  private static String advice(Payload request, Set<Integer> counts) {
    Object body = request.rawBody();
    if (body instanceof JsonText || body instanceof JsonObject || body instanceof JsonArray
        || request.headers().contains(BusTypes.CALL)) {
      return counts.size() > 1 ? "; its overloads take " + counts + " values" : "";
    }
    return "; the arguments are a JSON object or array, over HTTP of at most 1 MiB, with the content type"
        + " application/json, and the request has the content type " + request.headers().get(HttpHeaders.CONTENT_TYPE);
  }

  @SuppressWarnings("unchecked") // the interface says that it is a stream of Buffers
  private Payload reply(Operation operation, Object value) {
    if (!operation.streams() || value == null) {
      JsonText json = JsonValues.toText(value, operation.result());
      if (json != null && !operation.shared() && readBack.contains(operation.method())) {
        requireReadable(operation, json);
      }
      return Payload.of(json);
    } else if (operation.item() == Buffer.class) {
      return Payload.of(null).stream(STREAM, (ReadStream<Buffer>) asStream(value));
    }
    Payload reply = Payload.of(null).stream(STREAM, JsonLines.write(asStream(value), operation.item()));
    reply.headers().set(HttpHeaders.CONTENT_TYPE, JsonLines.CONTENT_TYPE);
    return reply;
  }

  /** Returns a result of one of the {@link StreamTypes} as a read stream. */
  private static ReadStream<?> asStream(Object result) {
    return result instanceof ReadStream<?> stream ? stream : ItemStream.of((Flow.Publisher<?>) result);
  }

  /** Gives up a result that nobody gets, if it is a stream. */
  void discard(Method method, Object result) {
    if (result != null && byMethod.get(method).streams()) {
      ItemStream.of(asStream(result)).close();
    }
  }

  /** Fails the turn before it takes effect: Jackson also writes a class that {@code @JsonSubTypes} does not list. */
  private static void requireReadable(Operation operation, JsonText result) {
    try {
      JsonValues.fromBody(result, operation.result());
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(
          "the result of " + operation.method().getName() + " cannot be read: " + Failures.messageOf(e), e);
    }
  }

  /** Returns an object whose methods send requests to a partition. */
  Object proxy(Sender sender, String partition, RequestOptions options) {
    RequestOptions copy = new RequestOptions(options);
    return proxy(() -> type.getSimpleName() + " of partition " + partition,
        (operation, arguments) -> !operation.awaited() ? send(sender, partition, copy, operation, arguments)
            : AwaitedCalls.await(type.getSimpleName() + "." + operation.method().getName(),
                () -> send(sender, partition, copy, operation, arguments).map(Object.class::cast)));
  }

  /** Returns an object whose methods pass their arguments to a function, and return its result. */
  Object recorder(BiFunction<Method, Object[], Object> record) {
    return proxy(() -> "a call of " + type.getSimpleName() + " for later",
        (operation, arguments) -> record.apply(operation.method(), arguments));
  }

  /** Reads a call from its method's stored name and its body. Throws when this interface cannot take it. */
  RecordedCall read(String name, JsonText body) {
    Operation operation = operations.getOrDefault(name, Map.of()).get(JsonValues.count(body));
    if (operation == null || operation.shared()) {
      throw new IllegalArgumentException("no method has this name and number of parameters, and runs a turn");
    }
    return new RecordedCall(this, operation.method(), operation.stored().read(body, operation.arguments()), null,
        false);
  }

  /** Describes a method that a {@link #recorder} has passed on. */
  ActorCalls.ServedMethod servedMethod(Method method) {
    Operation operation = byMethod.get(method);
    return new ActorCalls.ServedMethod(operation.stored().name(), List.of(operation.arguments()), operation.result(),
        method);
  }

  /** Returns the request of a call that a {@link #recorder} has passed on, without some first arguments. */
  Payload request(Method method, Object[] arguments, int skipped) {
    return request(byMethod.get(method), arguments, skipped);
  }

  /** Sends a call that a {@link #recorder} has passed on, as a proxy does, and does not wait for it. */
  Future<?> send(Sender sender, String partition, RequestOptions options, Method method, Object[] arguments) {
    return send(sender, partition, new RequestOptions(options), byMethod.get(method), arguments);
  }

  private Object proxy(Supplier<String> description, BiFunction<Operation, Object[], Object> call) {
    InvocationHandler handler = (proxy, method, arguments) -> {
      if (method.getDeclaringClass() == Object.class) {
        return switch (method.getName()) {
          case "equals" -> proxy == arguments[0];
          case "hashCode" -> System.identityHashCode(proxy);
          default -> description.get();
        };
      }
      return method.isDefault() ? callDefault(proxy, method, arguments)
          : call.apply(byMethod.get(method), arguments);
    };
    return Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler);
  }

  /** Calls a default method also of an interface that is not public, which {@link InvocationHandler} refuses. */
  private static Object callDefault(Object proxy, Method method, Object[] arguments) throws Throwable {
    Class<?> declaring = method.getDeclaringClass();
    return MethodHandles.privateLookupIn(declaring, MethodHandles.lookup()).unreflectSpecial(method, declaring)
        .bindTo(proxy).invokeWithArguments(arguments == null ? new Object[0] : arguments);
  }

  private Future<?> send(Sender sender, String partition, RequestOptions options, Operation operation,
      Object[] arguments) {
    Payload request;
    try {
      checkResult(operation); // the call would take effect, and its outcome would stay unknown
      request = request(operation, arguments, 0);
    } catch (RejectedException e) {
      return failed(operation, partition, e);
    }
    Future<Payload> reply = operation.shared()
        ? sender.request(partition, request, new RequestOptions(options).setRead(true)).recover(
            cause -> answersNoRead(cause) ? sender.request(partition, request, options) : Future.failedFuture(cause))
        : sender.request(partition, request, options);
    return reply.compose(answer -> {
      try {
        return Future.succeededFuture(operation.streams() ? stream(operation, answer.stream(STREAM))
            : result(operation, answer.rawBody()));
      } catch (BoroughException e) {
        return failed(operation, partition, e);
      }
    }, cause -> failed(operation, partition, cause));
  }

  private Future<Object> failed(Operation operation, String partition, Throwable cause) {
    return Future.failedFuture(cause instanceof BoroughException failure ? Failures.metIn(
        type.getSimpleName() + "." + operation.method().getName() + " of partition " + partition, failure) : cause);
  }

  private static Payload request(Operation operation, Object[] arguments, int skipped) {
    Payload request;
    try {
      request = Payload.of(operation.stored().write(arguments, operation.arguments(), skipped));
    } catch (RejectedException e) {
      throw e;
    } catch (RuntimeException e) { // whatever Jackson or an argument's method throws
      throw Failures.received(ErrorCode.INVALID_ARGUMENT.failure(
          "the arguments of " + operation.method().getName() + " have no JSON form: " + Failures.messageOf(e), e));
    }
    request.headers().set(ServiceActor.METHOD, operation.stored().name());
    return request;
  }

  /** Returns whether the method has not been called, because it is not shared in the version that the node has. */
  static boolean answersNoRead(Throwable cause) {
    return cause instanceof HandlerException refusal
        && (refusal.reason().equals(METHOD_WRITES) || refusal.reason().equals(ErrorCode.UNSUPPORTED.name()));
  }

  /** Returns a reply's stream as the one of the {@link StreamTypes} that the method declares. */
  private static Object stream(Operation operation, ReadStream<Buffer> bytes) {
    ReadStream<?> items = bytes == null || operation.item() == Buffer.class ? bytes
        : JsonLines.read(bytes, operation.item(), operation.method().getName());
    Class<?> declared = ServiceTypes.raw(operation.result());
    return items == null || declared == ReadStream.class ? items
        : declared == ItemStream.class ? ItemStream.of(items) : ItemStream.of(items).toPublisher();
  }

  private static Object result(Operation operation, Object body) {
    try {
      return body == null ? JsonValues.fromValue(null, operation.result()) // perhaps an empty Optional
          : JsonValues.fromBody(body, operation.result())[0];
    } catch (RuntimeException e) { // the call has taken effect
      throw ErrorCode.UNREADABLE_REPLY.failure(
          "the result of " + operation.method().getName() + " cannot be read: " + Failures.messageOf(e), e);
    }
  }
}
