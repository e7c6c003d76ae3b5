package io.borough.impl.flow;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.error.Failures;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.file.AsyncFile;
import io.vertx.core.streams.ReadStream;
import io.vertx.core.streams.WriteStream;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * A call's claim to a source, open from when the call gets the source until it reads no more. Of the calls whose claims
 * are open at once, the first that {@linkplain #take takes} the source reads it, and the others have lost: they must
 * not touch the source any more. All wrappers of a source count as that source.
 *
 * <p>The call must hold its claim, because one that nothing holds counts as closed. Thread: any.
 */
public final class SourceClaim {
  private static final WeakStreamMap<Claims> CLAIMS = new WeakStreamMap<>(); // by the innermost stream

  private final ReadStream<?> source;
  private final Claims claims;
  private volatile boolean reads;
  private volatile boolean lost;
  private volatile boolean shared;
  private volatile Runnable rivalLeft = () -> { };

  /** The claims to one source, and the lock for their changes. It refers to that source only weakly. */
  private static final class Claims {
    private final List<WeakReference<SourceClaim>> open = new ArrayList<>(1); // one for each call, until it has lost
    private final Object preparation = new Object(); // a lock of its own, which a source's handlers never wait for
    private WeakReference<Future<Void>> examination = new WeakReference<>(null);

    /** Waits for whoever has found the source unread, and still pauses it or sets its handlers. */
    void awaitPreparation() {
      prepare(() -> false, null);
    }

    boolean prepare(BooleanSupplier allowed, Runnable change) {
      synchronized (preparation) {
        boolean runs = allowed.getAsBoolean();
        if (runs) {
          change.run();
        }
        return runs;
      }
    }

    synchronized List<SourceClaim> matching(Predicate<SourceClaim> test) {
      List<SourceClaim> found = new ArrayList<>(0);
      for (WeakReference<SourceClaim> each : open) {
        SourceClaim claim = each.get();
        if (claim != null && test.test(claim)) {
          found.add(claim);
        }
      }
      return found;
    }

    synchronized boolean remove(SourceClaim claim) {
      return open.removeIf(each -> each.refersTo(claim) || each.refersTo(null));
    }

    /** Returns the examination that is under way, or null. */
    synchronized Future<Void> examination() {
      Future<Void> last = examination.get();
      return last == null || last.isComplete() ? null : last;
    }
  }

  private SourceClaim(ReadStream<?> source) {
    this.source = source;
    this.claims = CLAIMS.getOrPut(Sources.innermost(source), Claims::new);
  }

  /** Opens a claim, without touching the source. It is lost at once when another call reads the source. */
  public static SourceClaim open(ReadStream<?> source) {
    SourceClaim claim = new SourceClaim(source);
    synchronized (claim.claims) {
      for (SourceClaim rival : claim.rivals()) {
        rival.shared = true;
        claim.shared = true;
        claim.lost |= rival.reads;
      }
      if (!claim.lost) {
        claim.claims.open.add(new WeakReference<>(claim));
      }
    }
    return claim;
  }

  /** Returns the failure of a call that has lost its source. */
  public static BoroughException refusal() {
    return Failures.received(ErrorCode.INVALID_ARGUMENT.failure(
        "the stream is read by another call, and a source has one reader: each call needs its own stream"));
  }

  /** Returns whether a call reads or examines a source, so that no other may pause it or set its handlers. */
  public static boolean isRead(ReadStream<?> source) {
    return has(source, claim -> claim.reads);
  }

  /** Pauses a source or sets its handlers, and no call begins to read meanwhile. Returns false if one reads it. */
  public static boolean unlessRead(ReadStream<?> source, Runnable change) {
    return CLAIMS.getOrPut(Sources.innermost(source), Claims::new).prepare(() -> !isRead(source), change);
  }

  /** Returns whether a call reads a source or may yet do so, so that no other may release it. */
  public static boolean isOpen(ReadStream<?> source) {
    return has(source, claim -> true);
  }

  private static boolean has(ReadStream<?> source, Predicate<SourceClaim> test) {
    Claims claims = CLAIMS.get(Sources.innermost(source));
    return claims != null && (claims.examination() != null || !claims.matching(test).isEmpty());
  }

  /** Examines a file that no call reads, or joins the examination that is under way. No call takes it meanwhile. */
  static Future<Void> examine(AsyncFile file, Supplier<Future<Void>> examination) {
    Claims claims = CLAIMS.getOrPut(file, Claims::new);
    Promise<Void> examined = Promise.promise();
    synchronized (claims) {
      Future<Void> begun = claims.examination();
      if (begun != null) {
        return begun;
      } else if (isRead(file)) {
        return Future.failedFuture(refusal());
      }
      claims.examination = new WeakReference<>(examined.future());
    }
    claims.awaitPreparation();
    Future.succeededFuture().compose(now -> examination.get()).onComplete(examined);
    return examined.future();
  }

  private List<SourceClaim> rivals() {
    return claims.matching(other -> other != this);
  }

  /** Makes this call the source's reader before it first reads, and returns false when it has lost instead. */
  public boolean take() {
    boolean taken = takeInHandler();
    claims.awaitPreparation();
    return taken;
  }

  /** As {@link #take}, for a handler of the source, which may hold the source's lock. */
  public boolean takeInHandler() {
    synchronized (claims) {
      if (reads || lost) {
        return !lost;
      } else if (claims.examination() != null) {
        lose();
        return false;
      }
      reads = true;
      rivals().forEach(SourceClaim::lose);
    }
    return true;
  }

  /** Gives the source up to another call, also if that has ended since. */
  public void lose() {
    lost = true;
    claims.remove(this);
  }

  public boolean isLost() {
    return lost;
  }

  /** Returns whether another call would lose if this one took the source now. */
  public boolean hasRival() {
    return !lost && !rivals().isEmpty();
  }

  /** Returns whether another call has had the source too, and so may have replaced this call's handlers. */
  public boolean wasShared() {
    return shared;
  }

  /** Sets what runs, on any thread, when another call has left the source unread. */
  public void onRivalLeft(Runnable task) {
    rivalLeft = task;
  }

  /** Returns whether the call, whose claim is closed, is the one to release the source. */
  public boolean mayRelease() {
    return !lost && (reads ? rivals().stream().noneMatch(rival -> rival.reads) : !isOpen(source));
  }

  /** Closes the claim of a call that has failed, and releases the source unless it is left to another call. */
  public void release(Throwable cause) {
    close();
    if (mayRelease()) {
      Sources.release(source, cause);
    }
  }

  /**
   * Takes the source and pipes it, unless it is spent. The destination is ended only when the source has ended.
   *
   * @param items the source
   * @param over completes when the destination takes nothing more
   */
  public <T> Future<Void> pipe(ReadStream<T> items, WriteStream<T> destination, Future<?> over) {
    if (lost) {
      return Future.failedFuture(refusal());
    }
    Reading reading;
    try {
      reading = Reading.of(source, "the stream");
    } catch (BoroughException spent) {
      return Future.failedFuture(spent);
    }
    if (reading.isDoubtfulFile()) {
      return reading.examine("the stream").compose(_ -> pipe(items, destination, over));
    } else if (!take()) {
      return Future.failedFuture(refusal());
    }
    reading.took(0); // a pipe reads at once, and does not show its items
    over.onComplete(done -> close());
    return items.pipe().endOnComplete(false).to(destination).andThen(done -> close()).compose(ended -> {
      reading.took(0);
      reading.ended();
      return destination.end();
    });
  }

  /** Notes that the call reads no more. May be called again. */
  public void close() {
    if (claims.remove(this) && !reads) {
      rivals().forEach(rival -> rival.rivalLeft.run());
    }
  }
}
