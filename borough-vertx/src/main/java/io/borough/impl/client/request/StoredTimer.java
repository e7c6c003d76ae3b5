package io.borough.impl.client.request;

import io.borough.Cron;
import io.borough.Payload;
import io.borough.Principal;
import io.borough.Timer;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.async.Backoff;
import io.borough.impl.command.Command.Mutation;
import io.borough.impl.message.HandlerMessages.PayloadParts;
import io.borough.impl.probe.Probes;
import io.borough.impl.wire.WireFormatException;
import io.borough.impl.wire.WireReader;
import io.borough.impl.wire.WireWriter;
import io.vertx.core.buffer.Buffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.random.RandomGenerator;

/**
 * A timer as the store keeps it beside its id and the time at which it runs next. Encoded: the format (1 byte), the
 * fields in their order, texts and the payload as in messages. The last two fields are left out when they are
 * null, but before a {@link StoredPrincipal} two empty texts stand for no cron. A client of level 10 reads neither
 * field: it sees a timer by cron as one that runs once, at the next time.
 *
 * @param dueMs when it was to run first; 0 while it has not failed, and then it is the time beside it
 * @param everyMs the time between two runs; 0 when it runs once or by cron
 * @param failures of its turns in a row
 * @param lastFailure their last message, or null
 * @param cron null for other timers
 * @param principal that of the turn which has set the timer, or null
 */
public record StoredTimer(long dueMs, long everyMs, int failures, String lastFailure, PayloadParts payload,
    CronText cron, Principal principal) {
  /** The most bytes of an id. */
  public static final int MAX_ID_BYTES = 64;
  /** The most bytes of an encoded payload. */
  public static final int MAX_PAYLOAD_BYTES = 64 * 1_024;
  /** The shortest time between two runs. */
  static final long MIN_EVERY_MS = 100;

  private static final Backoff BACKOFF = new Backoff(1_000, 600_000);
  private static final CronText NO_CRON = new CronText("", "");
  private static final int VERSION = 1;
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

  /** Makes a timer without a principal. */
  public StoredTimer(long dueMs, long everyMs, int failures, String lastFailure, PayloadParts payload, CronText cron) {
    this(dueMs, everyMs, failures, lastFailure, payload, cron, null);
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
    return new StoredTimer(0, everyMs, 0, null, parts);
  }

  /** Returns this timer with a schedule. */
  public StoredTimer by(CronText schedule) {
    return new StoredTimer(dueMs, everyMs, failures, lastFailure, payload, schedule, principal);
  }

  /** Returns this timer with a principal, which may be null. */
  public StoredTimer onBehalfOf(Principal other) {
    return new StoredTimer(dueMs, everyMs, failures, lastFailure, payload, cron, other);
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
              next.principal).toBuffer();
    } catch (WireFormatException e) { // the store takes any bytes as a timer
      return null;
    }
  }

  public Buffer toBuffer() {
    WireWriter wire = new WireWriter().int8(VERSION).int64(dueMs).int64(everyMs).int32(failures)
        .nullableText(lastFailure).message(payload);
    CronText schedule = cron == null && principal != null ? NO_CRON : cron;
    if (schedule != null) {
      wire.text(schedule.expression()).text(schedule.zone());
    }
    return Buffer.buffer(StoredPrincipal.write(wire, principal).toBytes());
  }

  /** Returns whether the bytes are a timer as callers set it: not yet run, for nobody, with a valid period. */
  public static boolean isNew(Buffer stored) {
    try {
      StoredTimer timer = of(stored);
      return timer.dueMs == 0 && timer.failures == 0 && timer.principal == null && timer.payload.streams().isEmpty()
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
        readCron(wire), StoredPrincipal.read(wire));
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
   */
  public Mutation succeeded(Buffer id, long atMs, long nowMs) {
    if (cron != null) {
      return new Mutation.SetTimer(id, new StoredTimer(0, 0, 0, null, payload, cron, principal).toBuffer(),
          cron.parse().next(Instant.ofEpochMilli(Math.max(nowMs, dueMs(atMs)))).toEpochMilli());
    } else if (everyMs == 0) {
      return new Mutation.RemoveTimer(id, atMs);
    }
    long due = dueMs(atMs);
    long passed = Math.max(0, nowMs - due) / everyMs;
    return new Mutation.SetTimer(id, new StoredTimer(0, everyMs, 0, null, payload, null, principal).toBuffer(),
        due + (passed + 1) * everyMs);
  }

  /** Returns what becomes of the timer when its turn has failed: it runs again after a pause, which grows. */
  public Mutation failed(Buffer id, long atMs, String failure, RandomGenerator random) {
    StoredTimer next =
        new StoredTimer(dueMs(atMs), everyMs, failures + 1, shortened(failure), payload, cron, principal);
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
