package io.borough.impl.flow;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.async.CallerContext;
import io.borough.impl.error.Failures;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.file.AsyncFile;
import io.vertx.core.streams.ReadStream;
import java.lang.ref.WeakReference;
import java.util.function.Function;

/**
 * One use of an application's source by a call. A source of which a call has taken something is <i>spent</i>: its rest
 * would pass for the whole. Later calls refuse it, unless it is a file that was moved back, which shows by giving more
 * than was left of it. A source is remembered only for as long as the application holds it.
 *
 * <p>Thread: any, one at a time.
 */
public final class Reading {
  /** A file's read length begins at the largest number, and no reading lowers it to this. */
  private static final long UNLIMITED = Long.MAX_VALUE / 2;
  private static final WeakStreamMap<Taken> SPENT = new WeakStreamMap<>();

  private final ReadStream<?> source;
  private final AsyncFile file; // that the source is or wraps; otherwise null
  private final Taken former; // of a file that has yet to show that it was moved back; otherwise null
  private final Taken taken = new Taken();
  private SourceClaim claim; // null unless the use has begun by the method use

  /** What a call has taken of a source. */
  private static final class Taken {
    private volatile boolean any;
    private volatile long bytes;
    private volatile long firstLength; // a file's read length before the call
    private volatile long readLength; // a file's, which reading only lowers
    private volatile boolean ended;
    private volatile boolean stopped;
    private volatile WeakReference<Future<Void>> release; // its listeners refer to the source; null before a use

    boolean isBeingRead() {
      return !ended && !stopped && !released().isComplete();
    }

    /** A call that nothing holds any more has released its source, even if it has never ended. */
    Future<Void> released() {
      Future<Void> held = release == null ? null : release.get();
      return held == null ? Future.succeededFuture() : held;
    }
  }

  private Reading(ReadStream<?> source, AsyncFile file, Taken former) {
    this.source = source;
    this.file = file;
    this.former = former;
    taken.firstLength = file == null ? 0 : file.getReadLength();
  }

  /**
   * Begins a use, without touching the source.
   *
   * @param name for messages, such as "the stream body"
   * @throws BoroughException {@code INVALID_ARGUMENT} when the source is refused
   */
  public static Reading of(ReadStream<?> source, String name) {
    ReadStream<?> inner = source;
    for (; inner instanceof Releasable own; inner = own.wrapped()) {
      if (SPENT.get(inner) != null) {
        throw spent(name);
      }
    }
    Taken former = inner == null ? null : SPENT.get(inner);
    if (inner instanceof AsyncFile file) {
      // A file whose call has failed before its end may hold a buffer of that range, which only examine drops.
      return new Reading(source, file, former == null || former.ended && hasNewRange(file, former) ? null : former);
    } else if (former != null) {
      throw spent(name);
    }
    return new Reading(source, null, null);
  }

  private static boolean hasNewRange(AsyncFile file, Taken former) {
    long length = file.getReadLength();
    return length > former.readLength || length < UNLIMITED && former.readLength >= UNLIMITED;
  }

  /** Calls a function with a new use of a source, unless it is spent or another call reads it. */
  public static <T> Future<T> use(ReadStream<?> source, Vertx vertx, Function<Reading, Future<T>> call) {
    Reading reading;
    try {
      reading = of(source, "the stream");
    } catch (BoroughException spent) {
      return CallerContext.failed(vertx, spent);
    }
    if (!reading.isDoubtfulFile()) {
      reading.claim = SourceClaim.open(source);
      if (!reading.claim.take()) {
        return CallerContext.failed(vertx, SourceClaim.refusal());
      }
      Promise<Void> released = Promise.promise(); // the call has no future before it has begun to read
      reading.lastsUntil(released.future());
      return call.apply(reading).andThen(done -> {
        reading.leave();
        released.complete();
      });
    }
    Promise<Void> checked = CallerContext.promise(vertx);
    reading.examine("the stream").onComplete(checked);
    return checked.future().compose(unspent -> use(source, vertx, call));
  }

  private static BoroughException spent(String name) {
    return Failures.received(ErrorCode.INVALID_ARGUMENT.failure(
        name + " was sent before, and what was read of it is gone: a retry needs a new stream"));
  }

  /** Notes that one of Borough's own streams was closed, so that it would never end again. */
  static void noteClosed(ReadStream<?> own) {
    SPENT.put(own, new Taken());
  }

  /** Notes an element of that many bytes. */
  public void took(int bytes) {
    if (!taken.any) {
      taken.any = true;
      for (ReadStream<?> each = source; each != null; each = each instanceof Releasable own ? own.wrapped() : null) {
        SPENT.put(each, taken);
      }
    }
    if (file != null && !taken.stopped) { // a retry may be comparing these with the file as it stood at its start
      taken.bytes += bytes;
      taken.readLength = file.getReadLength();
    }
  }

  /** Notes that the source has got a handler which may be removed. A file reads ahead then, and drops that later. */
  public void began() {
    if (file != null) {
      took(0);
    }
  }

  /**
   * Notes that the call may use the source until a future is complete, which can be after the call's own end. The call
   * must hold that future.
   */
  public void lastsUntil(Future<Void> released) {
    taken.release = new WeakReference<>(released);
  }

  /** Notes that the call reads no more, though it may have yet to release the source. */
  public void stopped() {
    taken.stopped = true;
  }

  /** Closes the claim of a {@link #use}, so that the source can be released or read by another call. */
  public void leave() {
    if (claim != null) {
      claim.close();
    }
  }

  /** Notes the source's end. */
  public void ended() {
    leave();
    taken.ended |= !taken.stopped;
    if (source instanceof Releasable) { // also an empty one ends only once
      noteClosed(source);
    }
  }

  private boolean beginsAgain(FileRest rest) {
    long length = file.getReadLength();
    if (hasNewRange(file, former) || !former.ended && length == former.firstLength) { // or no read has lowered it
      return true;
    }
    return (length >= rest.bytes() || former.ended && length > 0) && isMoreThanRest(rest.bytes(), rest.fileBytes());
  }

  /** A file has one read open, until it has read a buffer that nobody takes. */
  private boolean isIdle() {
    return former.ended || file.getReadLength() < former.readLength && !hasNewRange(file, former);
  }

  private boolean isMoreThanRest(long bytes, long fileBytes) {
    return bytes >= fileBytes || bytes > (former.ended ? 0 : Math.max(0, fileBytes - former.bytes));
  }

  /** Returns whether the source is a file that may be spent, which {@link #examine} finds out. */
  public boolean isDoubtfulFile() {
    return file != null && former != null;
  }

  /**
   * Finds out where a {@linkplain #isDoubtfulFile doubtful file} stands.
   *
   * @return fails with {@code INVALID_ARGUMENT} when the file is spent; otherwise it counts as new from then on
   */
  public Future<Void> examine(String name) {
    if (former.isBeingRead()) {
      return Future.failedFuture(spent(name));
    }
    return SourceClaim.examine(file, () -> measure(name));
  }

  private Future<Void> measure(String name) {
    return FileRest.measure(file, former.ended ? Future.succeededFuture() : former.released(), this::isIdle)
        .map(this::beginsAgain)
        .transform(movedBack -> {
          if (movedBack.failed() || !movedBack.result()) {
            return Future.failedFuture(spent(name));
          }
          SPENT.remove(file);
          return Future.succeededFuture();
        });
  }
}
