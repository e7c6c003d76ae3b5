package io.borough.impl.service;

import io.borough.AddedParameter;
import io.borough.Internal;
import io.borough.Migration;
import io.borough.PartitionActor;
import io.borough.Payload;
import io.borough.ReadTurn;
import io.borough.ServiceActor;
import io.borough.Shared;
import io.borough.StateDeclaration;
import io.borough.Table;
import io.borough.Turn;
import io.borough.Value;
import io.borough.ViewFunction;
import io.borough.codec.Codec;
import io.borough.error.BoroughException;
import io.borough.impl.spi.RangedViewFunction;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.lang.reflect.Method;
import java.lang.reflect.Type;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;

/**
 * Calls actors so that their {@link Value values} and {@link Table tables} find the call.
 */
public final class ActorCalls {
  private static final ActorAccess ACCESS = ActorAccess.load();

  private ActorCalls() {}

  /** A turn or read that has its actor's values in memory. */
  public interface LoadedValues {
    /**
     * Returns a value as the call sees it.
     *
     * @param key one of {@link ActorCalls#valueKeys}
     * @return bytes that must not be changed; null when the key is absent
     * @throws io.borough.error.RejectedException {@code TURN_OVER} after the call
     */
    Buffer loaded(Buffer key);
  }

  /** A turn, or one of its messages, which is told of bad input that was found before it reached the turn. */
  public interface TurnWrites {
    /**
     * Has the turn fail and write nothing, even if the actor catches the exception.
     *
     * @param why what the turn's caller gets
     */
    void refuse(BoroughException why);
  }

  /**
   * Ends an actor's declarations, and returns the keys to load before it is activated.
   *
   * @param actor a new actor
   * @return the keys of its values, which must not be changed
   */
  public static List<Buffer> valueKeys(PartitionActor actor) {
    return ACCESS.valueKeys(actor);
  }

  /**
   * Ends an actor's declarations, and describes them.
   *
   * @param actor a new actor
   * @return texts such as "the value balance"
   */
  public static List<String> declarations(PartitionActor actor) {
    return ACCESS.declarations(actor);
  }

  /**
   * A declared value or table.
   *
   * @param name as it was declared
   * @param keys null for a value
   * @param values the codec of the value, or of the rows
   */
  public record DeclaredState(String name, Codec<?> keys, Codec<?> values) {
    /** {@return the key of a value, or the prefix of a table's keys} */
    public Buffer storedKey() {
      return ACCESS.storedKey(this);
    }

    @Override
    public String toString() {
      return ACCESS.describe(this);
    }
  }

  /**
   * Returns the name and the codecs of a declaration.
   *
   * @param declaration not null
   * @return what an actor with that declaration has
   */
  public static DeclaredState stateOf(StateDeclaration<?, ?> declaration) {
    return ACCESS.stateOf(declaration);
  }

  /**
   * Ends an actor's declarations, and returns them.
   *
   * @param actor a new actor
   * @return its values and tables, in the order of their names
   */
  public static List<DeclaredState> stateOf(PartitionActor actor) {
    return ACCESS.stateOf(actor);
  }

  /**
   * One overload of a service's method. A method with {@link AddedParameter}s has one for each number of arguments.
   *
   * @param name as it is sent and stored
   * @param arguments their types, without variables and wildcards
   * @param result the type without its future; {@code Void} for none
   * @param declaration the method of the interface
   * @param internal whether only stored calls reach it
   */
  public record ServedMethod(String name, List<Type> arguments, Type result, Method declaration, boolean internal) {}

  /**
   * Returns the methods of a service that requests may call: all but the {@link Internal} ones.
   *
   * @param service an interface that can be served
   * @return the methods in the order of their names and numbers of arguments
   */
  public static List<ServedMethod> methodsOf(Class<?> service) {
    return ServiceInterface.of(service).requestMethods();
  }

  /**
   * Returns the methods of an actor's service, with the {@link Internal} ones.
   *
   * @param actor any actor
   * @return the methods in the order of their names and numbers of arguments; empty when the actor serves no interface
   */
  public static List<ServedMethod> methodsOf(PartitionActor actor) {
    return actor instanceof ServiceActor service ? ACCESS.methodsOf(service) : List.of();
  }

  /**
   * Returns the first actor of a deployment, if calls can reach it: the types of its service can be read, and no method
   * seems {@link Internal} while requests can call it.
   *
   * @param actor what the application's supplier has returned
   * @throws io.borough.error.RejectedException {@code INVALID_ARGUMENT} with the method
   */
  public static PartitionActor deployable(PartitionActor actor) {
    if (Objects.requireNonNull(actor, "the supplier of actors has returned null") instanceof ServiceActor service) {
      ACCESS.checkService(service);
    }
    return actor;
  }

  /**
   * Returns the methods of an interface of tasks.
   *
   * @param tasks any class
   * @return the methods in the order of their names and numbers of arguments
   * @throws io.borough.error.RejectedException {@code INVALID_ARGUMENT} when they cannot be tasks
   */
  public static List<ServedMethod> tasksOf(Class<?> tasks) {
    return ServiceInterface.of(tasks).checkTasks().servedMethods();
  }

  /**
   * Makes one attempt of a task of an interface.
   *
   * @param tasks the interface
   * @param implementation of the interface
   * @param input names the method, and has its arguments
   * @return the result as JSON
   */
  public static Future<Payload> callTask(Class<?> tasks, Object implementation, Payload input) {
    return ServiceInvoker.callTask(ServiceInterface.of(tasks), implementation, input);
  }

  /**
   * Describes the value or table that a view's function reads.
   *
   * @param function any function
   * @return a text as in {@link #declarations}; null for a function of raw entries
   */
  public static String declarationOf(ViewFunction function) {
    return function instanceof RangedViewFunction ranged ? ranged.declaration() : null;
  }

  /**
   * Tells what a view does with an entry for which its function throws.
   *
   * @param function any function
   * @return whether {@link ViewFunction#skippingUnreadable} has made the function
   */
  public static boolean skipsUnreadable(ViewFunction function) {
    return function instanceof RangedViewFunction ranged && ranged.skipsUnreadable();
  }

  /**
   * Calls a method of an actor at once. Thread: the actor's context.
   *
   * @param actor whose {@link #valueKeys} are loaded
   * @param turn what the method is given; also a {@link LoadedValues}
   * @param method calls the actor
   * @param <T> the method's result
   * @return what the method returns
   */
  public static <T> Future<T> call(PartitionActor actor, ReadTurn turn, Function<PartitionActor, Future<T>> method) {
    return ACCESS.call(actor, turn, method);
  }

  /**
   * Calls an actor for one step of a migration. Thread: the actor's context.
   *
   * @param actor whose {@link #valueKeys} are loaded
   * @param turn the step's turn
   * @param from the partition's version
   * @param progress what the former steps have done, to which this one adds; empty before the first
   * @return whether the migration has ended
   */
  public static Future<Boolean> migrate(PartitionActor actor, Turn turn, int from, Map<String, String> progress) {
    return ACCESS.migrate(actor, turn, from, progress);
  }

  /**
   * Returns the progress of a migration, for an actor that passes the step on to another one.
   *
   * @param migration an open step
   * @return the map that {@link #migrate} was given
   */
  public static Map<String, String> progressOf(Migration migration) {
    return ACCESS.progressOf(migration);
  }

  /**
   * Tells whether an actor has a migration.
   *
   * @param actor any actor
   * @return whether its class overrides {@link PartitionActor#migrateState}
   */
  public static boolean migrates(PartitionActor actor) {
    return ActorClasses.migrates(actor.getClass());
  }

  /**
   * Lets the call of a turn keep the locals of a context.
   *
   * @param context a duplicate that was made for this turn alone, and on which the actor will be called
   * @param turn what the actor will be given
   */
  public static void shareLocals(Context context, ReadTurn turn) {
    ServiceCallContext.shareLocals(context, turn);
  }

  /**
   * Tells whether an actor serves a method.
   *
   * @param actor any actor
   * @param method a name that a caller has sent
   * @return false unless the actor is a service whose interface has a method of that name
   */
  public static boolean hasMethod(PartitionActor actor, String method) {
    return actor instanceof ServiceActor service && ACCESS.serves(service, method);
  }

  /**
   * Tells whether a method can have a name.
   *
   * @param name any text
   * @return whether it is a Java identifier
   */
  public static boolean isMethodName(String name) {
    return ServiceInterface.isMethodName(name);
  }

  /**
   * Tells whether a call that was sent as a read has to be sent as a turn.
   *
   * @param cause the failure of the read
   * @return whether the method has not run, because it is not {@link Shared} on the partition's leader
   */
  public static boolean answersNoRead(Throwable cause) {
    return ServiceProxies.answersNoRead(cause);
  }

  /**
   * Tells whether a name is that of a method.
   *
   * @param method a name that a caller has sent
   * @return whether an interface that this process has used as a service has a method of that name
   */
  public static boolean isMethodOfAnyService(String method) {
    return ServiceInterface.isMethodOfAny(method);
  }
}
