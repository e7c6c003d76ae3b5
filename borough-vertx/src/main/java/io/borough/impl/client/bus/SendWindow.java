package io.borough.impl.client.bus;

import static io.borough.impl.invariant.Invariants.broken;

import io.borough.impl.async.Contexts;
import io.borough.impl.async.Ticker;
import io.vertx.core.Context;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Decides which partition of an address sends next. Each open send has a place, and the partitions take the common
 * places in turns. Their number shrinks while leaders refuse sends and the others take a third of their time, and
 * while sends succeed only in the last quarter of their time. Other slow sends are no overload.
 *
 * <p>Stuck partitions can hold all common places until their deadlines, so there are two small reserves beyond them.
 * One is for <i>prompt</i> partitions, whose last send has ended in time. The other gives a <i>trial</i> of one send to
 * a partition that has none open and is not known to be late, the most recently used one first. Trials that stay open
 * are spaced so that their reserve lasts until the first of them times out. There are none while sends in common places
 * succeed: their leader is only busy, and further sends would wait there until their deadlines.
 *
 * <p>Thread: the endpoint's.
 */
final class SendWindow {
  private static final int LEAST_COMMON_PLACES = 64;
  /** With both reserves, sends take 15/16 of a leader's slots. */
  private static final int COMMON_PER_TRIAL = 6;
  private static final int COMMON_PER_PROMPT = 12;
  /** The part of the memory that the sends in common places may take. */
  private static final double COMMON_BYTES = 7.0 / 8;
  /** A send takes a reserve's place only if so many of its size, and its partition's open ones, would still fit. */
  private static final int RESERVE_FITS = 4;
  /** The common places are stuck when none of their sends has succeeded for so long. */
  private static final long STUCK_MS = 250;

  private final Context context;
  private final Ticker ticker;
  private final SendMemory.Address memory;
  private final long timeoutMs;
  private final int maxCommonPlaces;
  private final Set<Claim> ready = new LinkedHashSet<>(); // these wait only for a place
  private final Set<Claim> readyAndPrompt = new LinkedHashSet<>();
  private final NavigableMap<Long, Claim> readyForTrial = new TreeMap<>(); // by their last use
  private final Deque<Place> trials = new ArrayDeque<>(); // the latest last
  private int commonPlaces;
  private int commonTaken;
  private int promptTaken;
  private long uses;
  private long movedNanos; // when a send in a common place has last succeeded, or the first one was taken
  private boolean awaitsTrial; // a timer is set

  private enum Kind { COMMON, PROMPT, TRIAL }

  private enum Standing { UNTRIED, PROMPT, LATE }

  /**
   * Creates the window of an address.
   *
   * @param maxInFlight the slots of a leader, of which the common places leave a quarter to requests
   * @param timeoutMs of the address's sends
   */
  SendWindow(Context context, Ticker ticker, SendMemory.Address memory, int maxInFlight, long timeoutMs) {
    this.context = context;
    this.ticker = ticker;
    this.memory = memory;
    this.timeoutMs = timeoutMs;
    this.maxCommonPlaces = Math.max(1, maxInFlight / 4 * 3);
    this.commonPlaces = maxCommonPlaces;
  }

  /** Returns the claim of a partition, whose next send is begun by {@code sendNext}. */
  Claim claim(Consumer<Place> sendNext) {
    return new Claim(sendNext);
  }

  /** Changes the number of common places, within its bounds. */
  void resize(int change) {
    commonPlaces = Math.min(maxCommonPlaces, Math.max(LEAST_COMMON_PLACES, commonPlaces + change));
  }

  /** Gives the free places to the partitions that are ready. */
  void proceed() {
    for (Place place = nextPlace(); place != null; place = nextPlace()) {
      place.claim.setIdle();
      place.claim.sendNext.accept(place);
    }
  }

  private Place nextPlace() {
    if (ready.isEmpty()) {
      return null;
    }
    Claim first = ready.iterator().next();
    if (commonTaken == 0 || commonTaken < commonPlaces && memory.mayOpen(first.nextBytes, COMMON_BYTES)) {
      return new Place(first, Kind.COMMON);
    }
    Place prompt = nextPrompt();
    return prompt != null ? prompt : nextTrial();
  }

  /** A partition takes at most half of the places that the others have left, because it may get stuck too. */
  private Place nextPrompt() {
    int free = commonPlaces / COMMON_PER_PROMPT - promptTaken;
    while (free > 0 && !readyAndPrompt.isEmpty()) {
      Claim claim = readyAndPrompt.iterator().next();
      readyAndPrompt.remove(claim);
      if (claim.promptTaken < free && fitsReserve(claim)) {
        return new Place(claim, Kind.PROMPT);
      }
    }
    return null;
  }

  private Place nextTrial() {
    int places = commonPlaces / COMMON_PER_TRIAL;
    if (readyForTrial.isEmpty() || trials.size() >= places) {
      return null;
    }
    int unspaced = places / 4;
    long waitMs = Math.max(STUCK_MS - msSince(movedNanos),
        trials.size() <= unspaced ? 0 : timeoutMs / (places - unspaced) - msSince(trials.getLast().takenNanos));
    if (waitMs > 0) {
      proceedAfter(waitMs);
      return null;
    }
    while (!readyForTrial.isEmpty()) {
      Claim claim = readyForTrial.pollLastEntry().getValue();
      if (fitsReserve(claim)) {
        return new Place(claim, Kind.TRIAL);
      }
    }
    return null;
  }

  private long msSince(long nanos) {
    return TimeUnit.NANOSECONDS.toMillis(ticker.nanos() - nanos);
  }

  private boolean fitsReserve(Claim claim) {
    return memory.mayOpen((RESERVE_FITS + claim.taken) * claim.nextBytes, 1);
  }

  private void proceedAfter(long ms) {
    if (!awaitsTrial) {
      awaitsTrial = true;
      Contexts.setTimer(context, ms, over -> {
        awaitsTrial = false;
        proceed();
      });
    }
  }

  /** What the window knows of one partition. */
  final class Claim {
    private final Consumer<Place> sendNext;
    private Standing standing = Standing.UNTRIED;
    private long nextBytes;
    private long lastUse = -1;
    private int taken; // places of all kinds
    private int promptTaken;

    private Claim(Consumer<Place> sendNext) {
      this.sendNext = sendNext;
    }

    /** Notes that the partition has a send of some bytes that waits only for a place. */
    void setReady(long bytes) {
      nextBytes = bytes;
      ready.add(this);
      if (standing == Standing.PROMPT) {
        readyAndPrompt.add(this);
      } else {
        readyAndPrompt.remove(this);
      }
      readyForTrial.remove(lastUse);
      if (taken == 0 && standing != Standing.LATE) {
        lastUse = uses++;
        readyForTrial.put(lastUse, this);
      }
    }

    /** Notes that the partition wants no place. */
    void setIdle() {
      readyAndPrompt.remove(this);
      readyForTrial.remove(lastUse);
      ready.remove(this);
    }

    /** Notes whether the partition's latest attempt has finished its send in time. */
    void setPrompt(boolean prompt) {
      standing = prompt ? Standing.PROMPT : Standing.LATE;
    }

    boolean isPrompt() {
      return standing == Standing.PROMPT;
    }

    /** Returns how many places the partition has. */
    int taken() {
      return taken;
    }
  }

  /** The place of one open send, or of a partition that waits to try again. */
  final class Place {
    private final Claim claim;
    private final Kind kind;
    private final long takenNanos = ticker.nanos();

    private Place(Claim claim, Kind kind) {
      this.claim = claim;
      this.kind = kind;
      count(1);
      if (kind == Kind.TRIAL) {
        trials.add(this);
      } else if (kind == Kind.COMMON && commonTaken == 1) {
        movedNanos = takenNanos;
      }
    }

    /** Notes that the place's send has succeeded. */
    void succeeded() {
      if (kind == Kind.COMMON) {
        movedNanos = ticker.nanos();
      }
    }

    /** Gives the place back, once. */
    void free() {
      count(-1);
      if (kind == Kind.TRIAL) {
        trials.removeLastOccurrence(this);
      }
      assert claim.taken >= 0 && commonTaken >= 0 && promptTaken >= 0 || broken("a send's place was freed twice");
    }

    private void count(int change) {
      claim.taken += change;
      if (kind == Kind.COMMON) {
        commonTaken += change;
      } else if (kind == Kind.PROMPT) {
        promptTaken += change;
        claim.promptTaken += change;
      }
    }
  }
}
