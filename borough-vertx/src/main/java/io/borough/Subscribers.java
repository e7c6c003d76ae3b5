package io.borough;

import io.borough.error.ErrorCode;
import io.borough.error.HandlerException;
import io.borough.impl.flow.ForeignStream;
import io.borough.impl.flow.QueuedStream;
import io.borough.impl.flow.UnreadItems;
import io.borough.impl.payload.JsonLines;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.streams.ReadStream;
import java.lang.reflect.Type;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Flow;

/**
 * Publishes the same items to many readers, each with its own stream. An actor keeps it in a field to notify callers of
 * later turns.
 *
 * <pre>{@code
 * private final Subscribers<Message> readers = new Subscribers<>();
 *
 * public ReadStream<Message> news() {
 *   return readers.add();
 * }
 *
 * public void say(Message message) {
 *   turn().onCommit(revision -> readers.publish(message));
 *   ...
 * }
 * }</pre>
 *
 * <p>When the actor is evicted, Borough fails the streams of its replies with {@code STREAM_RESET}, and their readers
 * ask again, as {@link Borough#follow} does. A reader that has not read what was published, and for whom more than
 * {@code maxWaitingBytes} wait, is dropped with a failure, so that it holds up nobody. While the unread items of
 * the whole process take more than a sixteenth of its heap, at most 4 KiB may wait for a reader. If {@code
 * maxWaitingBytes} is itself above that sixteenth, it is the only bound.
 *
 * <p>Thread: the actor's context. Items are shared by all readers, and must not change after they were published.
 *
 * @param <T> {@link Buffer}, which readers get as it is and without a separator between two, or what a {@link
 *     ServiceActor}'s methods may have streams of
 */
public final class Subscribers<T> {
  /** 256 KiB: some seconds of a busy chat, and little enough for thousands of slow readers. */
  public static final int DEFAULT_MAX_WAITING_BYTES = 256 * 1_024;

  /**
   * The {@link HandlerException#reason} with which a stream fails when its reader may have missed more than it was
   * given: it asks again from the last item, as {@link Borough#follow} does at once.
   */
  public static final String MORE = "MORE";

  private static final int ITEM_BYTES = 64; // what a waiting item takes besides its bytes, roughly

  private final int maxWaitingBytes;
  private final UnreadItems unread;
  private final Set<Source> sources = new LinkedHashSet<>();
  private UnreadItems.Share share; // null before the first reader
  private Type declared; // of the items, as a service's interface has it; null before the first reader

  /** Makes an empty set, with {@link #DEFAULT_MAX_WAITING_BYTES}. */
  public Subscribers() {
    this(DEFAULT_MAX_WAITING_BYTES);
  }

  /**
   * Makes an empty set.
   *
   * @param maxWaitingBytes the most bytes that wait for one reader; 1 or more
   * @throws IllegalArgumentException when it is less
   */
  public Subscribers(int maxWaitingBytes) {
    this(maxWaitingBytes, UnreadItems.OF_JVM);
  }

  Subscribers(int maxWaitingBytes, UnreadItems unread) {
    if (maxWaitingBytes < 1) {
      throw new IllegalArgumentException("maxWaitingBytes: " + maxWaitingBytes + " is less than 1");
    }
    this.maxWaitingBytes = maxWaitingBytes;
    this.unread = unread.forBoundOf(maxWaitingBytes);
  }

  /**
   * Adds a reader.
   *
   * @return its stream, for a reply; it has what is published from now on. The reader is forgotten when the stream has
   *     ended on either side
   */
  public ReadStream<T> add() {
    return add(new Listing<>(List.of(), false), 1);
  }

  /**
   * Adds a reader that has missed something. Its stream begins with that, and goes on with what is published from now
   * on.
   *
   * <p>If it has missed more, the stream fails after these items with {@link #MORE}, so that the reader asks again
   * from the last one. That is so when the list was cut, when it has more items than the limit, and when they have more
   * bytes than half of what may wait for a reader.
   *
   * @param missed the first items that the reader does not have, in their order, as a {@link Listing}, which knows
   *     whether more follow. {@link Page#values} and {@link ReadTurn#list} return one, and {@link Listing#map} converts
   *     it
   * @param limit the most items with which one stream begins; 1 or more
   * @return its stream, for a reply
   * @throws IllegalArgumentException for an item without a JSON form, a list that is no listing, or a limit below 1
   */
  public ReadStream<T> add(List<T> missed, int limit) {
    if (limit < 1) {
      throw new IllegalArgumentException("limit: " + limit + " is less than 1");
    }
    if (!(missed instanceof Listing<T> listing)) {
      throw new IllegalArgumentException("the list of missed items cannot tell whether more follow, so a reader could"
          + " skip some: pass a page's values() as they are, convert them by Listing.map, or pass new Listing<>(items,"
          + " more)");
    }
    share = share != null ? share : unread.shareOf(this);
    int allowedBytes = unread.allowedBytes(maxWaitingBytes);
    Source source = new Source();
    for (T item : missed.subList(0, Math.min(limit, missed.size()))) {
      if (source.waitingBytes > allowedBytes / 2) {
        break;
      }
      source.put(new Published<>(item, declared));
    }
    // also after a large last item: with new items behind it, the reader would be dropped before it has read that item
    boolean more = listing.isCut() || missed.size() > limit || source.waitingBytes > allowedBytes / 2;
    if (more) {
      source.end(new HandlerException(503, MORE, "there is more: ask again from the last item"));
    } else {
      sources.add(source);
    }
    return source;
  }

  /**
   * Sends something to all readers.
   *
   * @param item not null
   * @throws IllegalArgumentException when it has no JSON form, or more than 1 MiB. Then the streams of all readers
   *     fail, because they would miss it
   */
  public void publish(T item) {
    if (sources.isEmpty()) {
      return;
    }
    List<Source> all = List.copyOf(sources);
    Published<T> next;
    try {
      next = new Published<>(item, declared);
    } catch (Throwable e) {
      all.forEach(source -> source.fail(JsonLines.unsendable(e)));
      throw e;
    }
    int allowedBytes = unread.allowedBytes(maxWaitingBytes);
    hold(next); // so that it is counted once, and not for each reader that takes it at once
    try {
      all.forEach(source -> source.offer(next, allowedBytes));
    } finally {
      letGo(next);
    }
  }

  private void hold(Published<T> item) {
    if (item.holders++ == 0) {
      share.count(item.bytes);
    }
  }

  private void letGo(Published<T> item) {
    if (--item.holders == 0) {
      share.count(-item.bytes);
    }
  }

  /**
   * Returns the number of readers.
   *
   * @return 0 or more
   */
  public int count() {
    return sources.size();
  }

  /** Forgets all readers. Their streams end when they have read what was published. */
  public void end() {
    List<Source> all = List.copyOf(sources);
    sources.clear();
    all.forEach(source -> source.end(null));
  }

  /** An item with its line, which all readers share. */
  private static final class Published<T> {
    private final T item;
    private final int bytes;
    private int holders; // the readers for which it waits, and its publisher
    private Type type; // of the line
    private Buffer line;

    Published(T item, Type declared) {
      this.item = Objects.requireNonNull(item, "item");
      this.bytes = ITEM_BYTES
          + (item instanceof Buffer all ? all : line(declared == null ? item.getClass() : declared)).length();
    }

    Buffer line(Type wanted) {
      if (!wanted.equals(type)) {
        line = JsonLines.line(item, wanted);
        type = wanted;
      }
      return line;
    }
  }

  /** The stream of one reader. */
  private final class Source extends QueuedStream<Published<T>, T> implements JsonLines.LineSource {
    private long waitingBytes;
    private Type lines; // as whose lines the reader gets the items; null for the items themselves

    private Source() {
      super(null);
    }

    @Override
    @SuppressWarnings("unchecked") // open returns them
    public ReadStream<Buffer> lines(Type type) {
      declared = type;
      lines = type;
      return (ReadStream<Buffer>) this;
    }

    /** A subscriber requests on any thread, and this stream belongs to the actor's context. */
    @Override
    public Flow.Publisher<T> toPublisher() {
      return new ForeignStream<>(this).toPublisher();
    }

    private void put(Published<T> next) {
      waitingBytes += next.bytes;
      hold(next);
      add(next);
    }

    private void offer(Published<T> next, int allowedBytes) {
      if (hasEnded()) {
        return;
      }
      put(next);
      if (waitingBytes > allowedBytes && !hasEnded()) {
        fail(ErrorCode.OVERLOADED.failure("the reader is too slow: more than " + allowedBytes + " bytes wait for it"));
      }
    }

    @Override
    @SuppressWarnings("unchecked") // a reader of lines has a stream of Buffers
    protected T open(Published<T> next) {
      waitingBytes -= next.bytes;
      letGo(next);
      if (lines == null) {
        return next.item;
      }
      try {
        return (T) next.line(lines);
      } catch (Throwable e) {
        throw JsonLines.unsendable(e);
      }
    }

    @Override
    protected void dropped(Published<T> item) {
      letGo(item);
    }

    @Override
    protected boolean isResult() {
      return true;
    }

    @Override
    protected void released(Throwable cause) {
      sources.remove(this);
    }
  }
}
