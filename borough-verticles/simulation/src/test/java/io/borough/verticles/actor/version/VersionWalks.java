package io.borough.verticles.actor.version;

import static java.util.Collections.frequency;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.KeyRange;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.command.Command.Mutation;
import io.borough.impl.message.MembershipMessages.LeaderHint;
import io.borough.impl.schema.OldForms;
import io.borough.impl.topology.ShardId;
import io.borough.testing.Ids;
import io.borough.testing.ManualTicker;
import io.borough.verticles.metrics.MetricValues;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Takes random steps with what a node remembers of migrations and with a step's effects, and compares with a model. */
public final class VersionWalks {
  private static final BoroughException FAILURE = ErrorCode.ACTIVATION_FAILED.failure("a step of a random walk");

  private enum Event { STEPPED, ENDED, SERVED, UNFINISHED, FAILED, REFUSED, SHRUNK, CHECKED, MOVED, WAITED }

  private VersionWalks() {}

  public static void run(Random random) {
    troubles(random);
    for (int round = 0; round < 40; round++) {
      effects(random);
    }
  }

  /** A trouble is reported until its partition is served, its shard has moved, or 15 minutes have passed. */
  private static void troubles(Random random) {
    ManualTicker ticker = new ManualTicker(random.nextLong());
    VersionTroubles troubles = new VersionTroubles(ticker);
    LeaderHint leader = new LeaderHint(ShardId.of(1), Ids.nodeId("n1"), 1);
    List<Event> events = new ArrayList<>();
    Event reported = null;
    int minutes = 0; // since the report
    int steps = 0;
    int rows = StepSizes.MAX_ROWS;
    Map<Buffer, Buffer> checked = Map.of();
    for (int step = 0; step < 150; step++) {
      Event event = Event.values()[random.nextInt(Event.values().length)];
      events.add(event);
      switch (event) {
        case STEPPED, ENDED -> troubles.stepped("p", event == Event.ENDED);
        case SERVED -> troubles.forget("p");
        case UNFINISHED -> troubles.unfinished(leader.shard(), "p", FAILURE.getMessage());
        case FAILED -> troubles.failed(leader.shard(), "p", FAILURE);
        case REFUSED -> troubles.refused(leader.shard(), "p", FAILURE);
        case SHRUNK -> {
          int had = Math.min(rows, random.nextInt(10));
          assertThat(troubles.sizes().shrink("p", had)).as("whether a step of %d rows shrinks", had).isEqualTo(had > 1);
          rows = had > 1 ? Math.max(1, had / 4) : rows;
        }
        case CHECKED -> {
          checked = Map.of(Buffer.buffer(), Buffer.buffer("" + step));
          troubles.checked().keep("p", leader, OldForms.NONE, checked);
        }
        case MOVED -> troubles.forgetShard(leader.shard());
        default -> {
          troubles.forgetShard(ShardId.of(2));
          ticker.advance(Duration.ofMinutes(8));
          minutes += 8;
        }
      }
      if (event == Event.UNFINISHED || event == Event.FAILED || event == Event.REFUSED) {
        reported = event;
        minutes = 0;
      } else if (event == Event.ENDED || event == Event.SERVED || event == Event.MOVED || minutes > 15
          || event == Event.STEPPED && reported != Event.UNFINISHED) {
        reported = null;
      }
      boolean over = event == Event.ENDED || event == Event.SERVED || event == Event.FAILED;
      steps = over ? 0 : steps + (event == Event.STEPPED ? 1 : 0);
      rows = over ? StepSizes.MAX_ROWS : rows;
      checked = over || event == Event.STEPPED ? Map.of() : checked;
      assertThat(List.of(troubles.failedPartitions().count() > 0, troubles.refusedPartitions().count() > 0,
          troubles.sizes().of("p"), troubles.checked().of("p", leader, OldForms.NONE)))
          .as("a migration after %s", events).isEqualTo(List.of(reported != null && reported != Event.REFUSED,
              reported == Event.REFUSED, new StepSizes.Size(steps, rows, 0), checked));
      assertThat(List.of(troubles.checked().of("p", leader, null),
          troubles.checked().of("p", new LeaderHint(leader.shard(), Ids.nodeId("n1"), 2), OldForms.NONE)))
          .as("the rows that other code or another term has checked").allMatch(Map::isEmpty);
    }
    assertThat(Stream.of("migrations", "migrations.failed", "versions.refused")
        .map(name -> (int) MetricValues.valueOf(troubles, "borough." + name + ".total")).toList()).as("the counts")
        .isEqualTo(Stream.of(Event.ENDED, Event.FAILED, Event.REFUSED).map(each -> frequency(events, each)).toList());
  }

  /** The effects of two steps differ if the states after them do, and otherwise at most in their clears. */
  private static void effects(Random random) {
    List<Mutation> one = Stream.generate(() -> write(random)).limit(random.nextInt(4)).toList();
    List<Mutation> other = Stream.concat(one.stream().skip(random.nextInt(2)), Stream.of(write(random))).toList();
    Map<String, String> found = new StepEffects(one, List.of()).differencesTo(new StepEffects(List.of(), other),
        key -> Future.succeededFuture(storedAt(key))).result();
    List<Buffer> keys = IntStream.range(0, 4).mapToObj(key -> Buffer.buffer("" + key)).toList();
    boolean differ = keys.stream()
        .anyMatch(key -> !Objects.equals(after(one, key, storedAt(key)), after(other, key, storedAt(key))));
    assertThat(differ ? !found.isEmpty() : !found.containsKey("keys")).as("%s and %s differ in %s", one, other, found)
        .isTrue();
    Mutation write = write(random);
    KeyRange range = KeyRange.all().gte(key(random, 1, 2)).lt(key(random, 2, 4));
    assertThat(StepEffects.changes(write, range)).as("whether %s changes %s", write, range).isEqualTo(
        keys.stream().filter(range::contains).anyMatch(key -> after(List.of(write), key, key) != key));
  }

  private static Mutation write(Random random) {
    return switch (random.nextInt(4)) {
      case 0 -> new Mutation.Clear(key(random, 0, 4), random.nextInt(4) == 0 ? null : key(random, 0, 4));
      case 1 -> new Mutation.Delete(key(random, 0, 4));
      default -> new Mutation.Put(key(random, 0, 4), key(random, 0, 2));
    };
  }

  private static Buffer key(Random random, int from, int to) {
    return Buffer.buffer("" + random.nextInt(from, to));
  }

  private static Buffer storedAt(Buffer key) {
    return key.getByte(0) % 2 == 0 ? Buffer.buffer("0") : null;
  }

  private static Buffer after(List<Mutation> writes, Buffer key, Buffer stored) {
    Buffer value = stored;
    for (Mutation write : writes) {
      if (write instanceof Mutation.Put put && put.key().equals(key)) {
        value = put.value();
      } else if (write.equals(new Mutation.Delete(key))
          || write instanceof Mutation.Clear clear && KeyRange.all().gte(clear.from()).lt(clear.to()).contains(key)) {
        value = null;
      }
    }
    return value;
  }
}
