package io.borough.verticles.simulation.workload.feed;

import io.borough.Borough;
import io.borough.Change;
import io.borough.Change.Kind;
import io.borough.ChangeOptions;
import io.borough.KeyRange;
import io.borough.Partition;
import io.borough.Payload;
import io.borough.Turn;
import io.borough.WriteBatch;
import io.borough.error.ErrorCode;
import io.borough.error.UnavailableException;
import io.borough.impl.error.Failures;
import io.borough.impl.message.HandlerMessages.HandlerReply;
import io.borough.verticles.simulation.workload.Users;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.stream.Stream;

/** Makes writes of every kind, and knows which changes each of them has in a feed. */
public final class FeedWrites {

  static final String PREFIX = "feed/";
  /** Some names begin with others. */
  static final List<String> PARTITIONS = List.of("feed/1", "feed/10", "feed/2", "feed/3", "feed/11", "feed/4");
  /** The time to live of the entries that outlast a run. The others have less than a second. */
  public static final Duration LONG_LIFE = Duration.ofDays(10);

  private static final int DROPPED = 3; // the first partitions; turns need the replies that a drop would remove
  private static final int KEYS = 8;

  private final List<Write> writes = new ArrayList<>();
  private final Users users;
  private final Random random;

  /** One change of a write. A clear has the keys from {@code key} up to {@code end}, which may be null. */
  record Step(Kind kind, String key, String end, String value, boolean expires, String requestId) {

    static Step of(Change change) {
      boolean clears = change.kind() == Kind.CLEAR;
      return new Step(change.kind(), textOf(clears ? change.range().startInclusive() : change.key()),
          clears ? textOf(change.range().endExclusive()) : null, textOf(change.value()), change.expiresAt() != null,
          change.requestId());
    }

    private static String textOf(Buffer bytes) {
      return bytes == null ? null : bytes.toString();
    }

    private KeyRange range() {
      return KeyRange.all().gte(Buffer.buffer(key)).lt(end == null ? null : Buffer.buffer(end));
    }

    /** Returns this change as a feed has it, or null. */
    private Step seenWith(ChangeOptions options, String id) {
      if (kind == Kind.CLEAR) {
        String from = Stream.of(key, textOf(options.getRange().startInclusive())).max(String::compareTo).orElseThrow();
        String to = Stream.of(end, textOf(options.getRange().endExclusive())).filter(Objects::nonNull)
            .min(String::compareTo).orElse(null);
        return to != null && from.compareTo(to) >= 0 ? null : new Step(kind, from, to, null, false, id);
      }
      return kind != Kind.DROPPED && !options.getRange().contains(Buffer.buffer(key)) ? null
          : new Step(kind, key, null, options.isValues() ? value : null, expires, id);
    }
  }

  /** A write that has begun. */
  static final class Write {
    final String partition;
    final int index;
    final List<Step> steps;
    long revision; // 0 until it is acknowledged
    boolean refused;
    private String requestId;

    private Write(String partition, int index, List<Step> steps) {
      this.partition = partition;
      this.index = index;
      this.steps = steps;
    }

    List<Step> seenWith(ChangeOptions options) {
      return steps.stream().map(step -> step.seenWith(options, requestId)).filter(Objects::nonNull).toList();
    }
  }

  FeedWrites(Users users) {
    this.users = users;
    this.random = users.random();
  }

  List<Write> all() {
    return writes;
  }

  /** Returns the range of a feed, whose bounds are keys that are written. */
  KeyRange range() {
    return clear(random.nextInt(KEYS)).range();
  }

  private Step clear(int first) {
    int end = random.nextInt(first + 1, KEYS + 1);
    return new Step(Kind.CLEAR, "k" + first, end == KEYS ? null : "k" + end, null, false, null);
  }

  private Step step() {
    int key = random.nextInt(KEYS);
    int kind = random.nextInt(10);
    return kind == 0 ? clear(key) : kind == 1 ? new Step(Kind.DELETE, "k" + key, null, null, false, null)
        : new Step(Kind.PUT, "k" + key, null, "v" + writes.size() + "-".repeat(random.nextInt(60)), kind < 5, null);
  }

  private Write add(String partition, List<Step> steps) {
    Write write = new Write(partition, writes.size(), steps);
    writes.add(write);
    return write;
  }

  private Write addRandom(String partition) {
    return add(partition, Stream.generate(this::step).limit(random.nextBoolean() ? 1 : 1 + random.nextInt(6)).toList());
  }

  private Duration life() {
    return random.nextInt(4) == 0 ? LONG_LIFE : Duration.ofMillis(100 + 200 * random.nextInt(3));
  }

  /** Makes a random write. */
  Future<?> write(Borough node) {
    int number = random.nextInt(PARTITIONS.size());
    Partition partition = node.partition(PARTITIONS.get(number));
    int kind = random.nextInt(20);
    if (kind == 0) { // no feed may have this write
      return partition.compareAndPut(Buffer.buffer("k1"), Buffer.buffer("refused"), Long.MAX_VALUE - 1).recover(cause ->
          Failures.of(cause).code() == ErrorCode.REVISION_MISMATCH ? Future.succeededFuture()
              : Future.failedFuture(cause));
    } else if (kind > 8 || number < DROPPED) {
      return kind == 1 ? drop(node, partition.name()) : direct(node, addRandom(partition.name()));
    } else if (kind == 1) { // the turns of timers that fire together are linked by stored replies
      return Future.join(Stream.generate(() -> addRandom(partition.name())).limit(2).map(write ->
          partition.setTimer("t" + write.index, Instant.EPOCH, Payload.of("" + write.index))).toList()).mapEmpty();
    }
    Write write = addRandom(partition.name());
    return note(write, node.request(write.partition, Payload.of("" + write.index),
            kind % 2 == 0 ? users.deadline() : users.deadline().setRequestId("write-" + write.index))
        .map(reply -> Long.valueOf(reply.headers().get(HandlerReply.REVISION))));
  }

  Future<Long> put(Borough node, String partition, String key, String value) {
    return direct(node, add(partition, List.of(new Step(Kind.PUT, key, null, value, false, null))));
  }

  Future<Long> drop(Borough node, String partition) {
    return note(add(partition, List.of(new Step(Kind.DROPPED, null, null, null, false, null))),
        node.partition(partition).drop());
  }

  private Future<Long> direct(Borough node, Write write) {
    WriteBatch batch = node.partition(write.partition).batch();
    for (Step step : write.steps) {
      Buffer key = Buffer.buffer(step.key);
      batch = step.kind == Kind.CLEAR ? batch.clear(step.range()) : step.kind == Kind.DELETE ? batch.delete(key)
          : step.expires ? batch.put(key, Buffer.buffer(step.value), life())
          : batch.put(key, Buffer.buffer(step.value));
    }
    return note(write, batch.write());
  }

  /** Makes the write that a request, a timer or a message names, and some that are no changes. */
  Future<Payload> turn(Turn turn) {
    Write write = writes.get(Integer.parseInt(turn.payload().body(String.class)));
    write.requestId = turn.timer() == null && turn.sender() == null ? turn.id() : null;
    for (Step step : write.steps) {
      Buffer key = Buffer.buffer(step.key);
      if (step.kind == Kind.CLEAR) {
        turn.clear(step.range());
      } else if (step.kind == Kind.DELETE) {
        turn.delete(key);
      } else if (step.expires) {
        turn.put(key, Buffer.buffer(step.value), life());
      } else {
        turn.put(key, Buffer.buffer(step.value));
      }
    }
    turn.cancelTimer("absent").cancelTask("absent");
    int next = random.nextInt(8);
    if (next == 0) {
      turn.setTimer("after " + write.index, Duration.ZERO, Payload.of("" + addRandom(write.partition).index));
    } else if (next == 1) {
      turn.send(write.partition, Payload.of("" + addRandom(write.partition).index));
    }
    return users.perhapsLater(Future.succeededFuture(Payload.of(null)));
  }

  private static Future<Long> note(Write write, Future<Long> revision) {
    return revision.andThen(ended -> {
      write.revision = ended.succeeded() ? ended.result() : 0;
      write.refused = ended.cause() instanceof UnavailableException;
    });
  }
}
