package io.borough.impl.client.call;

import io.borough.impl.async.CallerContext;
import io.borough.impl.async.Contexts;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * Keeps a caller's writes to a partition behind one that may have to be sent again. A line begins with such a write,
 * and lasts until all its writes have ended, so that none is overtaken by one that is sent from another thread.
 *
 * <p>Thread: any.
 */
final class WriteLines {
  private final Map<Key, Line> lines = new ConcurrentHashMap<>();

  /** The caller is a context, or a thread that has none. */
  private record Key(Object caller, String partition) {
    static Key of(String partition) {
      Context context = Vertx.currentContext();
      return new Key(context == null ? Thread.currentThread() : Contexts.original(context), partition);
    }
  }

  private record Write(boolean holds, Supplier<Future<Long>> send, Promise<Long> result) {}

  /** Returns whether the caller's next write to a partition must join a line. */
  boolean has(String partition) {
    return !lines.isEmpty() && lines.containsKey(Key.of(partition));
  }

  /**
   * Sends a write after the caller's earlier ones.
   *
   * @param holds whether later writes wait for its end
   */
  Future<Long> join(Context caller, String partition, boolean holds, Supplier<Future<Long>> send) {
    Write write = new Write(holds, send, CallerContext.promise(caller));
    Key key = Key.of(partition);
    Line line;
    do {
      line = lines.computeIfAbsent(key, _ -> new Line(key, caller));
    } while (!line.add(write));
    return write.result.future();
  }

  /** Its fields are guarded by itself. */
  private final class Line {
    private final Key key;
    private final Context first;
    private final Queue<Write> waiting = new ArrayDeque<>(2);
    private Context sender; // of the writes that have waited; it outlasts the caller's verticle
    private int open;
    private boolean isHeld;
    private boolean isClosed;

    Line(Key key, Context first) {
      this.key = key;
      this.first = first;
    }

    /** Returns false if the line has ended. */
    boolean add(Write write) {
      synchronized (this) {
        if (isClosed) {
          return false;
        } else if (open++ > 0) {
          waiting.add(write);
          goOn();
          return true;
        }
        isHeld = true; // the first write is sent from the caller's thread, which the others must not overtake
      }
      send(write, true);
      return true;
    }

    private void goOn() {
      if (!isHeld && !waiting.isEmpty()) {
        sender = sender != null ? sender : Contexts.createLastingBeside(first);
        if (!CallerContext.runLater(sender, this::sendWaiting)) { // Vert.x is closed, so each write fails at once
          sendWaiting();
        }
      }
    }

    private void sendWaiting() {
      for (Write write = next(); write != null; write = next()) {
        send(write, write.holds);
      }
    }

    private synchronized Write next() {
      Write write = isHeld ? null : waiting.poll();
      isHeld |= write != null && write.holds;
      return write;
    }

    private void send(Write write, boolean holds) {
      Future.succeededFuture().compose(_ -> write.send.get()).onComplete(ended -> {
        end(holds);
        write.result.handle(ended);
      });
    }

    private synchronized void end(boolean hasHeld) {
      if (--open == 0) {
        isClosed = true;
        lines.remove(key);
      } else if (hasHeld) {
        isHeld = false;
        goOn();
      }
    }
  }
}
