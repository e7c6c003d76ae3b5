package io.borough.impl.client.timer;

import io.borough.Cron;
import io.borough.Payload;
import io.borough.Principal;
import io.borough.Timer;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.async.Backoff;
import io.borough.impl.client.outbox.StoredMessage;
import io.borough.impl.client.request.PayloadStreams;
import io.borough.impl.client.request.SizeLimits;
import io.borough.impl.client.request.StoredPrincipal;
import io.borough.impl.command.Cause;
import io.borough.impl.command.Command.Mutation;
import io.borough.impl.message.HandlerMessages.PayloadParts;
import io.borough.impl.probe.Probes;
import io.borough.impl.topology.PartitionHash;
import io.borough.impl.wire.WireFormatException;
import io.borough.impl.wire.WireReader;
import io.borough.impl.wire.WireWriter;
import io.vertx.core.buffer.Buffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.function.LongUnaryOperator;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * A timer as the store keeps it beside its id and the time at which it runs next. Encoded: the format (1 byte), the
 * fields in their order, texts and the payload as in messages. The last three fields are left out when they are
 * null, but before a {@link StoredPrincipal} two empty texts stand for no cron. A client of level 10 reads none of
 * them: it sees a timer by cron as one that runs once, at the next time.
 *
 * @param dueMs when it was to run first; 0 unless it was postponed, and then it is the time beside it
 * @param everyMs the time between two runs; 0 when it runs once or by cron
 * @param failures of its turns in a row
 * @param lastFailure their last message, or null
 * @param cron null for other timers
 * @param principal that of the turn which has set the timer, or null
 * @param origin null when it was set below feature level 12, by an earlier client, or beyond {@link #MAX_ORIGINS}
 */
public record StoredTimer(long dueMs, long everyMs, int failures, String lastFailure, PayloadParts payload,
    CronText cron, Principal principal, Origin origin) {
  /** The most bytes of an id. */
  public static final int MAX_ID_BYTES = 64;
  /** The most bytes of an encoded payload. */
  public static final int MAX_PAYLOAD_BYTES = 64 * 1_024;
  /**
   * How many timers of one write get an origin at once. Origins do not count towards {@code maxBatchBytes}, so that a
   * write fits at every feature level, and so many fit into the rest of a log entry. The others get one when they run.
   */
  public static final int MAX_ORIGINS = 512;
  /** The shortest time between two runs. */
  static final long MIN_EVERY_MS = 100;

  private static final Backoff BACKOFF = new Backoff(1_000, 600_000);
  private static final CronText NO_CRON = new CronText("", "");
  private static final int VERSION = 1;
  private static final long REPEATED_RUN_MS = 60_000; // in which the task of a run that comes again may end
  private static final int MAX_FAILURE_CHARACTERS = 1_000;
  private static final long MAX_MS = Duration.ofDays(365_000).toMillis(); // so that no sum of two times overflows

  /** A {@link Cron} as two texts, which also a JVM that does not know the zone can compare and pass on. */
  public record CronText(String expression, String zone) {
    public static CronText of(Cron cron) {
      return new CronText(cron.expression(), cron.zone().getId());
    }

    /** Returns the schedule, or throws {@code INVALID_ARGUMENT}. */
    public Cron parse() {
      try {
        return Cron.parse(expression, zone);
      } catch (BoroughException e) {
        // Level 11 has stored "0 0 30 2 */1" and the like, and ran it on each day of its months. It keeps those times.
        String eitherDay = expression.replaceFirst("( 0*3[01]\\S* \\S+ )(\\*[/,]\\S+)$", "$1" + "0,$2");
        if (eitherDay.equals(expression)) {
          throw e;
        }
        return Cron.parse(eitherDay, zone);
      }
    }
  }

  /**
   * Where a timer comes from.
   *
   * @param cause the same for all its runs
   * @param cluster the hash of the id of the cluster that has chosen its next time
   */
  public record Origin(Cause cause, long cluster) {}

  /** Makes a timer without a principal and an origin. */
  public StoredTimer(long dueMs, long everyMs, int failures, String lastFailure, PayloadParts payload, CronText cron) {
    this(dueMs, everyMs, failures, lastFailure, payload, cron, null, null);
  }

  /** Makes a timer that is not by cron. */
  public StoredTimer(long dueMs, long everyMs, int failures, String lastFailure, PayloadParts payload) {
    this(dueMs, everyMs, failures, lastFailure, payload, null);
  }

  /** Returns the failure of an invalid id, or null. */
  public static BoroughException refusalOf(String id) {
    if (id == null || id.isEmpty() || !StandardCharsets.UTF_8.newEncoder().canEncode(id)
        || id.getBytes(StandardCharsets.UTF_8).length > MAX_ID_BYTES) {
      return ErrorCode.INVALID_ARGUMENT.failure("a timer's id is UTF-8 of 1 to " + MAX_ID_BYTES + " bytes");
    }
    return null;
  }

  /** Returns a point in time as {@link Mutation.SetTimer} has it. What lies before 1970 is due at once. */
  public static long at(Instant due) {
    if (due == null) {
      throw ErrorCode.INVALID_ARGUMENT.failure("the timer's due time is null");
    }
    return due.isBefore(Instant.EPOCH) ? 1
        : due.isAfter(Instant.ofEpochMilli(MAX_MS)) ? MAX_MS : Math.max(1, due.toEpochMilli());
  }

  /** Returns a time from the write on as {@link Mutation.SetTimer} has it, rounded up. */
  public static long after(Duration delay) {
    if (delay == null || delay.isNegative()) {
      throw ErrorCode.INVALID_ARGUMENT.failure("the timer's delay is " + delay + ", and not 0 or more");
    }
    return -Math.max(1, Math.min(MAX_MS, SizeLimits.ttlMs(delay)));
  }

  /** Returns the milliseconds between two runs. */
  public static long every(Duration period) {
    if (period == null || period.compareTo(Duration.ofMillis(MIN_EVERY_MS)) < 0) {
      throw ErrorCode.INVALID_ARGUMENT.failure(
          "the timer's period is " + period + ", and not " + MIN_EVERY_MS + " ms or more");
    }
    return Math.min(MAX_MS, SizeLimits.ttlMs(period));
  }

  /**
   * Returns a new timer.
   *
   * @throws io.borough.error.RejectedException {@code PAYLOAD_TOO_LARGE}, or {@code INVALID_ARGUMENT} when the payload
   *     has streams or cannot be encoded
   */
  public static StoredTimer of(Payload payload, long everyMs) {
    Payload given = payload == null ? Payload.of(null) : payload;
    if (!given.streamNames().isEmpty()) {
      throw ErrorCode.INVALID_ARGUMENT.failure("the payload of a timer has streams");
    }
    PayloadParts parts = new PayloadStreams(null, null, MAX_PAYLOAD_BYTES).send(given);
    return new StoredTimer(0, everyMs, 0, null, PayloadStreams.withinDepth(given, parts));
  }

  /** Returns this timer with a schedule. */
  public StoredTimer by(CronText schedule) {
    return new StoredTimer(dueMs, everyMs, failures, lastFailure, payload, schedule, principal, origin);
  }

  /** Returns this timer with a principal, which may be null. */
  public StoredTimer onBehalfOf(Principal other) {
    return new StoredTimer(dueMs, everyMs, failures, lastFailure, payload, cron, other, origin);
  }

  /** Returns this timer with a cause that a cluster gives it; unchanged when the cluster's id is null. */
  public StoredTimer causedBy(Supplier<Cause> cause, String clusterId) {
    return clusterId == null ? this : new StoredTimer(dueMs, everyMs, failures, lastFailure, payload, cron, principal,
        new Origin(cause.get(), PartitionHash.of(clusterId)));
  }

  public StoredTimer withoutOrigin() {
    return new StoredTimer(dueMs, everyMs, failures, lastFailure, payload, cron, principal, null);
  }

  /** Returns the cause of the next run, given the time beside the timer; null without an origin. */
  public Cause causeOfRun(long atMs) {
    return origin == null ? null
        : cron == null && everyMs == 0 ? origin.cause : origin.cause.then("run", Long.toString(dueMs(atMs)));
  }

  /**
   * Returns a stored timer with the payload of one that is set, or null unless both have the same schedule. Replicas
   * decide by it, so it compares texts and needs no time zones.
   */
  public static Buffer continued(Buffer stored, Buffer set) {
    try {
      StoredTimer former = of(stored);
      StoredTimer next = of(set);
      return next.cron == null || !next.cron.equals(former.cron) ? null
          : new StoredTimer(former.dueMs, 0, former.failures, former.lastFailure, next.payload, next.cron,
              next.principal, former.origin).toBuffer();
    } catch (WireFormatException e) { // the store takes any bytes as a timer
      return null;
    }
  }

  public Buffer toBuffer() {
    WireWriter wire = new WireWriter().int8(VERSION).int64(dueMs).int64(everyMs).int32(failures)
        .nullableText(lastFailure).message(payload);
    CronText schedule = cron == null && (principal != null || origin != null) ? NO_CRON : cron;
    if (schedule != null) {
      wire.text(schedule.expression()).text(schedule.zone());
    }
    if (origin == null) {
      StoredPrincipal.write(wire, principal);
    } else {
      origin.cause.write(StoredPrincipal.writeBeforeMore(wire, principal)).int64(origin.cluster);
    }
    return Buffer.buffer(wire.toBytes());
  }

  /** Returns whether the bytes are a sound timer as callers set it: not yet run, and for nobody. */
  public static boolean isNew(Buffer stored) {
    StoredTimer timer = isSound(stored) ? of(stored) : null;
    return timer != null && timer.dueMs == 0 && timer.failures == 0 && timer.principal == null;
  }

  /** Returns whether the bytes are a timer that can run, and be written again. */
  public static boolean isSound(Buffer stored) {
    try {
      StoredTimer timer = of(stored);
      return timer.dueMs >= 0 && timer.failures >= 0 && timer.failures < Integer.MAX_VALUE / 2
          && timer.payload.streams().isEmpty()
          && (timer.everyMs == 0 || timer.cron == null && timer.everyMs >= MIN_EVERY_MS && timer.everyMs <= MAX_MS)
          && timer.toBuffer().equals(stored); // malformed text would grow when the timer is written again
    } catch (WireFormatException e) {
      return false;
    }
  }

  /** Reads a stored timer. */
  public static StoredTimer of(Buffer stored) {
    WireReader wire = new WireReader(stored.getBytes());
    wire.version(VERSION);
    return new StoredTimer(wire.int64(), wire.int64(), wire.int32(), wire.nullableText(), PayloadParts.readFrom(wire),
        readCron(wire), StoredPrincipal.read(wire),
        wire.remaining() == 0 ? null : new Origin(Cause.read(wire), wire.int64()));
  }

  private static CronText readCron(WireReader wire) {
    CronText read = wire.remaining() == 0 ? NO_CRON : new CronText(wire.text(), wire.text());
    return read.equals(NO_CRON) ? null : read;
  }

  /**
   * Returns the timer for the application.
   *
   * @param atMs the time beside it
   */
  public Timer toTimer(Buffer id, long atMs) {
    return toTimer(id, atMs, StoredMessage.decode(payload), cron == null ? null : cron.parse());
  }

  private Timer toTimer(Buffer id, long atMs, Payload decoded, Cron parsed) {
    return new Timer(
        id.toString(),
        Instant.ofEpochMilli(dueMs(atMs)),
        everyMs == 0 ? null : Duration.ofMillis(everyMs),
        decoded,
        failures,
        lastFailure,
        Instant.ofEpochMilli(atMs),
        parsed);
  }

  /** Returns the timer for a list, which one timer must not break: a body that cannot be decoded stays bytes. */
  public Timer toListed(Buffer id, long atMs) {
    return toTimer(id, atMs, StoredMessage.decodeOrKeep(payload), cronIfKnown());
  }

  private Cron cronIfKnown() {
    try {
      return cron == null ? null : cron.parse();
    } catch (BoroughException e) { // this JVM's time zones are older than those of the JVM that has set the timer
      return null;
    }
  }

  /** Returns when the timer was to run first, given the time beside it. */
  public long dueMs(long atMs) {
    return dueMs == 0 ? atMs : dueMs;
  }

  /**
   * Returns what becomes of the timer when its turn has succeeded: it is removed, or set to the next of its times that
   * is not past.
   *
   * <p>A run normally makes up for all times that were missed. But the first run in a restored cluster may repeat one
   * of the former cluster, under the same ids, so that the outside world ignores it. Therefore the last missed time
   * gets a run of its own, after a pause.
   *
   * @param mayBeBehind whether {@code nowMs} may lack an outage. Then the last missed time is not known yet, so the
   *     next run counts as a first one too
   * @param clusterId null without a ring
   */
  public Mutation succeeded(Buffer id, long atMs, long nowMs, boolean mayBeBehind, String clusterId) {
    if (cron == null && everyMs == 0) {
      return new Mutation.RemoveTimer(id, atMs);
    }
    long due = dueMs(atMs);
    Cron times = cron == null ? null : cron.parse();
    LongUnaryOperator after = ms -> times == null ? ms + everyMs - (ms - due) % everyMs
        : times.next(Instant.ofEpochMilli(ms)).toEpochMilli();
    long nextMs = after.applyAsLong(Math.max(nowMs, due));
    boolean isRestored = origin != null && clusterId != null && origin.cluster != PartitionHash.of(clusterId);
    long missedMs = isRestored ? lastTime(after, due, nowMs) : 0;
    StoredTimer next = new StoredTimer(missedMs, everyMs, 0, null, payload, cron, principal, origin);
    boolean hasCaughtUp = isRestored && !mayBeBehind;
    return new Mutation.SetTimer(id, (hasCaughtUp ? next.causedBy(origin::cause, clusterId) : next).toBuffer(),
        missedMs == 0 ? nextMs : nowMs + Math.min(REPEATED_RUN_MS, (nextMs - nowMs) / 2));
  }

  /** Returns the last of a timer's times after {@code fromMs} and up to {@code toMs}, or 0. Searches by halves. */
  private static long lastTime(LongUnaryOperator after, long fromMs, long toMs) {
    long last = 0;
    long low = fromMs;
    long high = toMs;
    while (low < high) {
      long middle = low + (high - low) / 2;
      long time = after.applyAsLong(middle);
      if (time <= toMs) {
        last = time;
        low = time;
      } else {
        high = middle;
      }
    }
    return last;
  }

  /** Returns what becomes of the timer when its turn has failed: it runs again after a pause, which grows. */
  public Mutation failed(Buffer id, long atMs, String failure, RandomGenerator random) {
    StoredTimer next =
        new StoredTimer(dueMs(atMs), everyMs, failures + 1, shortened(failure), payload, cron, principal, origin);
    return new Mutation.SetTimer(id, next.toBuffer(), -pauseMs(failures, random));
  }

  /** Returns the pause after a failed turn that had so many failures before it. */
  public static long pauseMs(int failures, RandomGenerator random) {
    return Probes.limit("the pause after a failed turn", pauseMs(BACKOFF, failures, random), 100);
  }

  /** Returns such a pause of another backoff. It is shorter by chance, so that many do not come back at once. */
  public static long pauseMs(Backoff backoff, int failures, RandomGenerator random) {
    long pauseMs = backoff.delayMs(failures);
    return pauseMs - random.nextLong(Math.max(1, pauseMs / 4));
  }

  /** Returns as much of a failure's message as is stored. */
  public static String shortened(String failure) {
    return failure.length() > MAX_FAILURE_CHARACTERS ? failure.substring(0, MAX_FAILURE_CHARACTERS) : failure;
  }
}
