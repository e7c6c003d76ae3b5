package io.borough.verticles.actor.data;

import static io.borough.impl.invariant.Invariants.broken;

import io.borough.impl.async.Contexts;
import io.vertx.core.Context;
import io.vertx.core.ThreadingModel;
import io.vertx.core.Vertx;
import java.util.ArrayDeque;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Runs the operations of one turn in the order of their calls. An operation runs at once unless an update before it is
 * still reading. What an update's function calls comes between the update's read and its write, in a queue of its own.
 *
 * <p>Thread: any. No lock is held while an operation runs, because a function may await on a virtual thread.
 */
final class OperationQueue {
  private final OperationQueue parent; // null in the turn's own queue
  private final OperationQueue root; // its lock guards the fields of all queues
  private final ArrayDeque<Runnable> waiting = new ArrayDeque<>(0);
  private OperationQueue update; // the queue of the update that this one waits for, or null
  private Thread function; // runs the function whose operations this queue takes, or null
  private Context functionContext; // belongs to that function alone; null unless the function may await
  private boolean running;
  private int size; // in the root: the waiting operations of all queues

  OperationQueue() {
    parent = null;
    root = this;
  }

  private OperationQueue(OperationQueue parent) {
    this.parent = parent;
    root = parent.root;
  }

  /** Returns the queue for an operation that the calling thread begins now. */
  OperationQueue current() {
    synchronized (root) {
      OperationQueue found = root;
      for (OperationQueue each = root.update; each != null; each = each.update) {
        if (each.function == Thread.currentThread()
            || each.functionContext != null && each.functionContext == Vertx.currentContext()) {
          found = each;
        }
      }
      return found;
    }
  }

  /** Returns a queue in which an operation passes none that was called before it, even within a function. */
  OperationQueue last() {
    return size() == 0 ? current() : root;
  }

  int size() {
    synchronized (root) {
      return root.size;
    }
  }

  /** Returns whether an operation would run at once. */
  boolean isFree() {
    synchronized (root) {
      return update == null && !running && waiting.isEmpty();
    }
  }

  /** Runs an operation after those before it. It must not throw. */
  void add(Runnable operation) {
    synchronized (root) {
      waiting.add(operation);
      root.size++;
    }
    proceed();
  }

  /** Begins an update after the operations before it. It gets its own queue, which it must {@link #close}. */
  void addUpdate(Consumer<OperationQueue> operation) {
    add(() -> {
      OperationQueue own = new OperationQueue(this);
      synchronized (root) {
        assert update == null || broken("an update begins before the update ahead of it has ended");
        update = own;
      }
      operation.accept(own);
    });
  }

  /**
   * Calls an update's function, and takes the operations that it begins. While it awaits, the handlers of its futures
   * run on other threads. A context of its own tells their operations from those that must wait for the update.
   */
  <T> T call(Context caller, Supplier<T> code) {
    Context own = caller.threadingModel() == ThreadingModel.VIRTUAL_THREAD ? Contexts.copy(caller) : null;
    synchronized (root) {
      function = Thread.currentThread();
      functionContext = own;
    }
    try {
      return own == null ? code.get() : Contexts.call(own, code);
    } finally {
      synchronized (root) {
        function = null;
        functionContext = null;
      }
    }
  }

  /** Ends an update after the operations of its function, and continues with those behind the update. */
  void close() {
    add(() -> {
      synchronized (root) {
        assert parent.update == this || broken("an update ends that its queue does not wait for");
        parent.update = null;
      }
      parent.proceed();
    });
  }

  private void proceed() {
    for (Runnable operation = next(false); operation != null; operation = next(true)) {
      operation.run();
    }
  }

  private Runnable next(boolean hasRun) {
    synchronized (root) {
      if (running && !hasRun) {
        return null; // the loop that is running continues
      }
      Runnable operation = update == null ? waiting.poll() : null;
      running = operation != null;
      root.size -= running ? 1 : 0;
      assert root.size >= waiting.size() || broken("a turn counts fewer waiting operations than one queue has");
      return operation;
    }
  }
}
