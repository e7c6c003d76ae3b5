package io.borough.impl.node;

import io.borough.Borough;
import io.borough.error.ErrorCode;
import io.borough.options.BoroughOptions;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.shareddata.Shareable;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/** Holds the shared node of one Vert.x. Thread: any. */
public final class SharedNode implements Shareable {
  private Borough node; // guarded by this, as the options are; null until the first use
  private Map<String, Object> options;
  private final List<Use> uses = new ArrayList<>(); // guarded by this, as their fields are
  private Future<Void> undeployed; // guarded by this; the stop by the last verticle, or null
  private final Queue<Runnable> pendingUses = new ConcurrentLinkedQueue<>(); // no lock: event loops use both queues
  private final Queue<Use> failedUses = new ConcurrentLinkedQueue<>();

  private SharedNode() {}

  /** Returns the shared node for an instance of a {@link io.borough.BoroughVerticle}. */
  static Use use(Vertx vertx, BoroughOptions options) {
    return holder(vertx).beginUse(vertx, checkedCopy(options));
  }

  /** Notes the task that calls {@link #use} for a verticle. Whoever asks for the node runs it first, perhaps again. */
  static void addPendingUse(Vertx vertx, Runnable task) {
    holder(vertx).pendingUses.add(task);
  }

  static void removePendingUse(Vertx vertx, Runnable task) {
    holder(vertx).pendingUses.remove(task);
  }

  private SharedNode afterPendingUses() {
    for (Runnable task : pendingUses) {
      task.run();
      pendingUses.remove(task);
    }
    return this;
  }

  /** Ends the uses of failed deployments, whose rollback Vert.x may have left unfinished. */
  static Future<Void> endFailedUses(Vertx vertx) {
    List<Future<Void>> ends = holder(vertx).failedUses.stream().map(Use::end).toList();
    return Future.join(ends).<Void>mapEmpty().otherwiseEmpty();
  }

  private static BoroughOptions checkedCopy(BoroughOptions options) {
    try {
      return new BoroughOptions(options).validate();
    } catch (IllegalArgumentException e) {
      throw ErrorCode.INVALID_OPTION.failure(e.getMessage(), e);
    }
  }

  /** Does what {@link Borough#shared(Vertx)} says. */
  public static Borough of(Vertx vertx) {
    return holder(vertx).afterPendingUses().get();
  }

  private static SharedNode holder(Vertx vertx) {
    return PerVertx.get(Objects.requireNonNull(vertx, "vertx"), SharedNode.class, SharedNode::new);
  }

  private synchronized Borough getOrCreate(Vertx vertx, BoroughOptions wanted) {
    Map<String, Object> values = ApplicationConfig.flatten(wanted.toJson());
    if (node == null) {
      node = BoroughFactory.create(vertx, wanted);
      options = values;
      if (node instanceof AbstractNode own) {
        own.share();
        own.interceptors().share();
      }
    }
    List<String> different = values.keySet().stream().filter(name -> !values.get(name).equals(options.get(name)))
        .toList();
    if (!different.isEmpty()) { // without the values, which may be secrets
      throw ErrorCode.INVALID_OPTION.failure(String.join(", ", different) + ": the shared node of this Vert.x was"
          + " created with another value. Give each BoroughVerticle the same options, or find that node by"
          + " Borough.shared(vertx), or create a second node by Borough.create");
    }
    return node;
  }

  private synchronized Borough get() {
    if (node == null) {
      throw ErrorCode.NOT_STARTED.failure("this Vert.x has no shared node yet: deploy a BoroughVerticle first");
    }
    return node;
  }

  private synchronized Use beginUse(Vertx vertx, BoroughOptions wanted) {
    if (!uses.isEmpty() && uses.stream().allMatch(each -> each.ending)) { // the node would never lead again
      throw ErrorCode.UNAVAILABLE.failure("the BoroughVerticle of this Vert.x is being undeployed: wait for that");
    }
    if (undeployed != null && undeployed.isComplete() && !ApplicationConfig.flatten(wanted.toJson()).equals(options)
        && node instanceof AbstractNode former && !former.isOpen()) {
      former.unshare();
      node = null;
    }
    Use use = new Use(getOrCreate(vertx, wanted), VertxCloseHook.of(vertx));
    undeployed = null;
    uses.add(use);
    return use;
  }

  /** One verticle's use of the node. The last one stops the node, unless the close of its Vert.x does that. */
  final class Use {
    private final Borough used;
    private final VertxCloseHook closeHook;
    private boolean ending;

    private Use(Borough used, VertxCloseHook closeHook) {
      this.used = used;
      this.closeHook = closeHook;
    }

    Borough node() {
      return used;
    }

    /** Transfers the leaderships if all verticles are being undeployed, since their handlers stop before them. */
    Future<Void> prepareEnd(boolean hasFailed) {
      synchronized (SharedNode.this) {
        if (hasFailed && uses.contains(this)) {
          failedUses.add(this);
        }
        ending = true;
        return uses.contains(this) && uses.stream().allMatch(each -> each.ending) && used instanceof AbstractNode own
            ? own.prepareStop() : Future.succeededFuture();
      }
    }

    Future<Void> end() {
      boolean isClosing = closeHook.isClosing();
      synchronized (SharedNode.this) {
        failedUses.remove(this);
        if (!uses.remove(this) || !uses.isEmpty() || isClosing) {
          return Future.succeededFuture();
        }
        undeployed = used.stop();
        return undeployed;
      }
    }
  }
}
