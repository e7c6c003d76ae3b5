package io.borough.impl.flow;

import io.borough.ItemStream;
import io.borough.impl.async.Contexts;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import io.vertx.core.streams.ReadStream;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.LinkedList;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The items of an {@link Iterable} or a {@link Stream}, which an {@link IteratingThread} takes from it.
 *
 * <p>The sizes of the items are unknown. So the stream asks for one item at first, then for twice as many while its
 * reader does not pause, and for half as many when it does. What waits here is then about what the reader takes at a
 * time, and small items still share a switch between the threads.
 *
 * <p>Thread: as {@link PullStream}.
 */
public final class IteratedStream<T> extends QueuedStream<T, T> implements FedStream {
  private static final int MAX_REQUEST = 256;
  /** These collections and their views are in memory, and must not be read while their owner changes them. */
  private static final Set<Class<?>> COPIED = Set.of(ArrayList.class, LinkedList.class, ArrayDeque.class, Arrays.class,
      HashSet.class, LinkedHashSet.class, TreeSet.class, HashMap.class, LinkedHashMap.class, TreeMap.class);

  private final IteratingThread<T> thread;
  private final Queue<T> arrived = new ArrayDeque<>(0);
  private volatile boolean paused; // since the last request
  private int lastRequest;
  private int expected; // the items of the last request that have not arrived

  private IteratedStream(Context context, IteratingThread.Source<T> source, Object resource) {
    super(context);
    this.thread = new IteratingThread<>(this, source, resource instanceof AutoCloseable own ? own : null,
        context != null && Contexts.isDeployment(context) ? context : null);
  }

  /** Returns a stream on the current context. */
  public static <T> ItemStream<T> over(Iterable<? extends T> given) {
    Iterable<? extends T> items = given instanceof Collection<? extends T> all
        && COPIED.contains(all.getClass().getNestHost()) ? new ArrayList<>(all) : given;
    return new IteratedStream<T>(Vertx.currentContext(), (taker, closer) -> {
      Iterator<? extends T> iterator = items.iterator();
      if (iterator instanceof AutoCloseable own && own != items) {
        closer.accept(own);
      }
      while (iterator.hasNext()) {
        taker.accept(iterator.next());
      }
    }, items);
  }

  /** Returns a stream on the current context. The stream's own iterator would hold all that a {@code flatMap} gives. */
  public static <T> ItemStream<T> over(Stream<? extends T> items) {
    return new IteratedStream<T>(Vertx.currentContext(), (taker, _) -> items.sequential().forEach(taker), items);
  }

  /** Has the context take what the thread has left for it. Returns false when the context takes no more tasks. */
  boolean wake() {
    return runLater(this::receive);
  }

  private void receive() {
    IteratingThread.Batch<T> batch = thread.take();
    arrived.addAll(batch.items());
    while (!arrived.isEmpty()) { // while a handler awaits, a later task continues this loop
      expected--;
      add(arrived.remove());
    }
    if (batch.isLast()) {
      end(batch.failure());
    }
  }

  @Override
  public ReadStream<T> pause() {
    paused = true;
    return super.pause();
  }

  @Override
  protected T open(T next) {
    return next;
  }

  @Override
  protected void refill() {
    if (expected == 0 && isWanted()) {
      lastRequest = Math.clamp(Math.min(demand(), paused ? lastRequest / 2 : 2L * lastRequest), 1, MAX_REQUEST);
      paused = false;
      expected = lastRequest;
      thread.request(expected);
    }
  }

  @Override
  protected void released(Throwable cause) {
    thread.cancel(cause);
  }
}
