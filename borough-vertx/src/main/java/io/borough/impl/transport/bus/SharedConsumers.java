package io.borough.impl.transport.bus;

import io.borough.error.ErrorCode;
import io.borough.impl.async.Contexts;
import io.borough.impl.error.Failures;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.eventbus.Message;
import io.vertx.core.eventbus.MessageConsumer;
import io.vertx.core.shareddata.Shareable;
import io.vertx.core.spi.cluster.RegistrationInfo;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * The consumers of Borough's addresses in one Vert.x: one for each address, however many nodes or instances of a
 * verticle serve it. So messages keep their order, and a published one is taken once.
 *
 * <p>Thread: {@link #context}, which belongs to no verticle, unless a method says otherwise.
 */
public final class SharedConsumers implements Shareable {
  /** Other processes have learned of a withdrawal when none of their messages has come for so long. */
  private static final long QUIET_MS = 250;

  private final Vertx vertx;
  private final ClusterManagerMembers cluster;
  private final StickySelector selector; // null on a bus that is not clustered
  private final Map<String, Address> addresses = new ConcurrentHashMap<>(); // the selector reads it on any thread
  private final OwnConsumers own; // this and the next are null on a bus that is not clustered
  private final CachedRoutes routes;
  private Context context; // guarded by this; null until an address is served
  private RegistrationRepair repair; // guarded by this, as is the next field; null while nobody wants it
  private int repairUsers;

  /** Takes the messages of an address. */
  public interface Receiver {
    /** Says what is served. The receivers of one address must agree. */
    String serves();

    /** Returns false when another receiver, if there is one, should take the message. */
    boolean wants(Message<?> message);

    /** Takes a message; also after its removal, if it was the last receiver and the message was on its way. */
    void receive(Message<?> message);
  }

  private SharedConsumers(Vertx vertx) {
    this.vertx = vertx;
    this.cluster = new ClusterManagerMembers(vertx);
    this.own = cluster.isAlone() ? null : new OwnConsumers(vertx.eventBus(), cluster, this::isWithdrawn);
    this.routes = cluster.isAlone() ? null : new CachedRoutes(vertx.eventBus());
    this.selector = cluster.isAlone() ? null
        : StickySelector.install(vertx.eventBus(), cluster.ownNodeId(), addresses::containsKey);
  }

  /** Returns the consumers of a Vert.x. Any thread. */
  public static SharedConsumers of(Vertx vertx) {
    return vertx.sharedData().<String, SharedConsumers>getLocalMap("borough.perVertx")
        .computeIfAbsent(SharedConsumers.class.getName(), name -> new SharedConsumers(vertx));
  }

  /** Returns the context of the consumers, which is on the event loop of the first caller. Any thread. */
  public synchronized Context context() {
    if (context == null) {
      context = Contexts.createLastingBeside(vertx.getOrCreateContext());
    }
    return context;
  }

  /** {@linkplain RegistrationRepair Heals} a clustered bus until the returned task is run. Any thread. */
  public synchronized Runnable keepHealed() {
    if (cluster.isAlone()) {
      return () -> { };
    }
    if (repairUsers++ == 0) {
      repair = new RegistrationRepair(vertx, cluster, own, routes);
    }
    AtomicBoolean released = new AtomicBoolean();
    return () -> {
      if (!released.getAndSet(true)) {
        releaseRepair();
      }
    };
  }

  /** Does as {@link #keepHealed()}, and keeps an address even if Vert.x hides its consumers. Any thread. */
  Runnable keepHealed(String address) {
    Runnable repairs = keepHealed();
    Runnable named = own == null ? () -> { } : own.name(address);
    return () -> {
      named.run();
      repairs.run();
    };
  }

  private synchronized void releaseRepair() {
    if (--repairUsers == 0) {
      repair.close();
      repair = null;
    }
  }

  private boolean isWithdrawn(String address, RegistrationInfo entry) {
    Address served = addresses.get(address);
    return served != null && served.withdrawn.contains(entry);
  }

  /** Adds a receiver, and completes when the cluster manager has the address. */
  public Future<Void> add(String address, Receiver receiver) {
    return addresses.computeIfAbsent(address, name -> new Address(name, receiver)).add(receiver);
  }

  /**
   * Directs further messages to other receivers and other processes, and completes when they go there. Vert.x's own
   * way to unregister removes the consumer first, and so loses what others send until they learn of that.
   */
  public Future<Void> withdraw(String address, Receiver receiver) {
    Address served = addresses.get(address);
    return served == null ? Future.succeededFuture() : served.withdraw(receiver);
  }

  /** Removes a receiver, and with the last one the consumer. */
  public Future<Void> remove(String address, Receiver receiver) {
    Address served = addresses.get(address);
    return served == null ? Future.succeededFuture() : served.remove(receiver);
  }

  private final class Address {
    private final String name;
    private final MessageConsumer<Object> consumer;
    private final List<Receiver> active = new ArrayList<>();
    private final List<Receiver> leaving = new ArrayList<>();
    private Receiver last; // takes the messages when none is active
    private volatile List<RegistrationInfo> withdrawn = List.of(); // the repair reads it on its own thread
    private Future<Void> changed; // the last change in the cluster manager, for which the next one waits
    private long remoteCount;

    Address(String name, Receiver first) {
      this.name = name;
      this.last = first;
      this.consumer = Contexts.call(context(), () -> vertx.eventBus().consumer(name, this::receive));
      this.changed = consumer.completion();
      MessageInternals.onDiscard(consumer, this::receive);
    }

    Future<Void> add(Receiver receiver) {
      if (!active.isEmpty() && !active.get(0).serves().equals(receiver.serves())) {
        return Future.failedFuture(Failures.received(
            ErrorCode.INVALID_ARGUMENT.failure("the address " + name + " already serves " + active.get(0).serves())));
      }
      active.add(receiver);
      changed = changed.compose(before -> {
        List<RegistrationInfo> again = withdrawn;
        withdrawn = List.of();
        return Future.all(again.stream().map(each -> cluster.publish(context(), name, each)).toList()).mapEmpty();
      });
      return changed;
    }

    Future<Void> withdraw(Receiver receiver) {
      if (!active.remove(receiver)) {
        return Future.succeededFuture();
      }
      leaving.add(receiver);
      last = receiver;
      if (!active.isEmpty() || cluster.isAlone()) {
        return Future.succeededFuture();
      }
      changed = changed.compose(before -> cluster.ownRegistrations(context(), name)).compose(found -> {
        withdrawn = found.size() == 1 ? found : List.of(); // one of several would be the application's own consumer
        return withdrawn.isEmpty() ? Future.<Void>succeededFuture() : cluster.withdraw(context(), name, found.get(0));
      }).otherwiseEmpty(); // unregistering the consumer tries again
      return changed.compose(done -> awaitQuiet());
    }

    private Future<Void> awaitQuiet() {
      long before = remoteCount;
      return Contexts.timer(context(), QUIET_MS)
          .compose(over -> remoteCount == before || !active.isEmpty() ? Future.succeededFuture() : awaitQuiet());
    }

    Future<Void> remove(Receiver receiver) {
      active.remove(receiver);
      leaving.remove(receiver);
      last = leaving.isEmpty() ? receiver : leaving.get(0);
      if (!active.isEmpty() || !leaving.isEmpty()) {
        return Future.succeededFuture();
      }
      addresses.remove(name);
      return consumer.unregister();
    }

    private void receive(Message<?> message) {
      String sender = MessageInternals.remoteSender(message);
      remoteCount += sender == null ? 0 : 1;
      if (message.isSend() || selector == null || sender == null && !active.isEmpty()) {
        receiverOf(message).receive(message);
        return;
      }
      Promise<String> taker = Contexts.promise(vertx.getOrCreateContext()); // each consumer has got a published message
      selector.selectFor(sender == null ? cluster.ownNodeId() : sender, name, taker);
      taker.future().onComplete(found -> {
        if (found.result() == null || found.result().equals(cluster.ownNodeId())) {
          receiverOf(message).receive(message);
        }
      });
    }

    private Receiver receiverOf(Message<?> message) {
      for (Receiver receiver : active) {
        if (receiver.wants(message)) {
          return receiver;
        }
      }
      return active.isEmpty() ? last : active.get(0);
    }
  }
}
