package io.borough.verticles.shard.outbox;

import io.borough.error.ErrorCode;
import io.borough.impl.client.routing.RoutingTable;
import io.borough.impl.command.outbox.MessageFloor;
import io.borough.impl.command.outbox.OutboxSweep;
import io.borough.impl.command.outbox.OutboxSweep.Mark;
import io.borough.impl.error.Failures;
import io.borough.impl.message.outbox.OutboxMessages.FloorRequest;
import io.borough.impl.message.outbox.OutboxMessages.QueueName;
import io.borough.impl.message.outbox.OutboxMessages.StoredMark;
import io.borough.impl.message.outbox.OutboxMessages.StoredMarks;
import io.borough.impl.message.outbox.OutboxMessages.StoredMarksRequest;
import io.borough.impl.probe.Probes;
import io.borough.impl.topology.Arc;
import io.borough.impl.topology.FeatureLevel;
import io.borough.impl.topology.PartitionHash;
import io.borough.impl.topology.Ring;
import io.borough.impl.topology.ShardId;
import io.borough.verticles.entry.LogEntry;
import io.borough.verticles.logging.EscapingLogger;
import io.borough.verticles.shard.term.LedTerm;
import io.borough.verticles.shard.term.TermDriver;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import org.slf4j.Logger;

/**
 * Removes the marks of one shard whose messages have left their senders' queues, during one term.
 *
 * <p>A <i>round</i> reads the marks page by page. It asks the shard of each sender once for its {@link MessageFloor},
 * and logs the marks that lie below it together with that floor. The replicas check each mark against their own floors,
 * so an entry may fail or come late without harm. Rounds follow each other until one finds no mark, and the next mark
 * begins them again.
 *
 * <p>Thread: the event loop. Bounds: one page of marks, one floor for each shard, and one entry in flight.
 *
 * @see "docs/internals/decisions/0012-messages.md"
 */
final class MarkSweep implements TermDriver.Work {
  private static final Logger LOG = EscapingLogger.of(MarkSweep.class);
  private static final long ROUND_PAUSE_MS = 10_000;
  private static final int PAGE_MARKS = 512;
  private static final long MARKS_PAUSE_MS = 5; // between pages, so that the shard's other writes have most of its time
  private static final int PAGE_QUEUES = 4_096;
  private static final long QUEUES_PAUSE_MS = 25; // for each shard of the ring, since all may read the same backlog
  private static final int NAMED_QUEUES = 64; // so many stuck queues between two shards hold back no other mark
  private static final int ENTRY_BYTES = 48 << 10; // with one more mark and its floor, less than any maxEntryBytes
  private static final int ITEM_BYTES = 32; // of a floor, a queue that it names, or a mark besides its names

  private final LedTerm led;
  private final RoutingTable routes;
  private final Courier courier;
  private final FeatureLevel features;
  private boolean busy; // a round is planned or under way
  private long examined = -1; // the store's revision of marks at the beginning of the last complete round
  private boolean foundNone; // whether that round has found no mark
  private long held;

  MarkSweep(LedTerm led, RoutingTable routes, Courier courier, FeatureLevel features) {
    this.led = led;
    this.routes = routes;
    this.courier = courier;
    this.features = features;
  }

  @Override
  public LedTerm led() {
    return led;
  }

  /** Returns how many marks the last round had to keep, although they are older than the round before it. */
  long held() {
    return held;
  }

  @Override
  public void poll() {
    if (!busy && !(foundNone && examined == led.store().markRevision())) {
      busy = true;
      led.after(Probes.limit("the milliseconds between sweeps of marks", ROUND_PAUSE_MS, 200), this::begin);
    }
  }

  @Override
  public void end() {} // the term drops the open reads and the timers

  private void begin() {
    if (led.mayBegin() && led.store().arc() != null) {
      new Round().read(null);
    } else {
      busy = false;
    }
  }

  /** A mark, and the floor above it. */
  private record Passed(Mark mark, MessageFloor floor) {}

  private final class Round {
    private final int pageMarks = Probes.limit("the marks of a sweep's page", PAGE_MARKS, 2);
    private final long revision = led.store().markRevision();
    private final Arc receivers = led.store().arc();
    private final Ring ring = routes.ring();
    private final Map<ShardId, Future<MessageFloor>> floors = new HashMap<>();
    private final Set<MessageFloor> logged = new HashSet<>();
    private long found;
    private long keptAgain;

    void read(Mark after) {
      led.<StoredMarks>ask(new StoredMarksRequest(led.shard(), after, pageMarks))
          .compose(page -> sweep(page.marks()).map(page.marks()))
          .onComplete(this::swept, cause -> {
            LOG.debug("shard {}: a sweep of marks has failed: {}", led.shard(), Failures.messageOf(cause));
            busy = false;
          });
    }

    private void swept(List<StoredMark> page) {
      found += page.size();
      if (page.size() == pageMarks) {
        Mark last = page.get(pageMarks - 1).name();
        led.after(MARKS_PAUSE_MS, () -> read(last));
        return;
      }
      examined = revision;
      foundNone = found == 0;
      held = keptAgain;
      busy = false;
    }

    /** Logs the marks of a page that lie below their floors. A shard that does not answer holds back only its own. */
    private Future<Void> sweep(List<StoredMark> page) {
      List<Future<MessageFloor>> asked = page.stream().map(mark -> floorOf(mark.name().sender())).toList();
      return Future.join(asked).transform(answered -> {
        Queue<Passed> passed = new ArrayDeque<>();
        for (int i = 0; i < page.size(); i++) {
          StoredMark mark = page.get(i);
          MessageFloor floor = asked.get(i).result();
          if (floor != null && isBelow(mark, floor)) {
            passed.add(new Passed(mark.name(), floor));
          } else if (mark.revision() <= examined) {
            keptAgain++;
          }
        }
        return log(passed);
      });
    }

    private static boolean isBelow(StoredMark mark, MessageFloor floor) {
      long sender = PartitionHash.of(mark.name().sender());
      return floor.covers(sender) && mark.number() < floor.numberOf(sender, PartitionHash.of(mark.name().receiver()));
    }

    private Future<MessageFloor> floorOf(String sender) {
      long point = PartitionHash.of(sender);
      return floors.computeIfAbsent(ring.shardAt(point).shard(),
          shard -> Future.future(floor -> readFloor(point, null, null, floor)));
    }

    /** Reads the pages of a shard's queues from one on. The result is null if they do not fit together. */
    private void readFloor(long point, QueueName after, MessageFloor soFar, Promise<MessageFloor> result) {
      int queues = Probes.limit("the queues of a floor's page", PAGE_QUEUES, 8);
      int named = Probes.limit("the queues that a floor names", NAMED_QUEUES, 1);
      led.resultOf(courier.floorAt(point, shard -> new FloorRequest(shard, point, receivers, after, queues, named)))
          .onComplete(page -> {
            MessageFloor next = page.floor();
            if (soFar != null && (soFar.first() != next.first() || soFar.last() != next.last())) {
              result.complete(); // the shard was split between two pages
              return;
            }
            MessageFloor floor = soFar == null ? next : soFar.and(next).naming(named);
            if (page.last() == null) {
              result.complete(floor);
            } else {
              led.after(QUEUES_PAUSE_MS * ring.shards().size(), () -> readFloor(point, page.last(), floor, result));
            }
          }, result::fail);
    }

    private Future<Void> log(Queue<Passed> passed) {
      if (passed.isEmpty()) {
        return Future.succeededFuture();
      } else if (!led.mayBegin()) {
        return Future.failedFuture(ErrorCode.UNAVAILABLE.failure("the shard takes no writes"));
      }
      List<MessageFloor> raised = new ArrayList<>();
      List<Mark> marks = new ArrayList<>();
      int maxBytes = Probes.limit("the bytes of a sweep's entry", ENTRY_BYTES, 200);
      for (int bytes = 0; bytes < maxBytes && !passed.isEmpty();) {
        Passed next = passed.remove();
        if (logged.add(next.floor())) {
          raised.add(next.floor());
          bytes += ITEM_BYTES * (1 + next.floor().open().size());
          Probes.reached("a floor passes a queue that has messages", !next.floor().open().isEmpty());
        }
        marks.add(next.mark());
        bytes += ITEM_BYTES + utf8Bytes(next.mark().receiver()) + utf8Bytes(next.mark().sender());
      }
      Probes.reached("marks are swept");
      int level = features.level();
      return led.propose(timeMs -> LogEntry.sweep(level, timeMs, new OutboxSweep(receivers, raised, marks)))
          .compose(ended -> log(passed));
    }

    private static int utf8Bytes(String name) {
      return name.getBytes(StandardCharsets.UTF_8).length;
    }
  }
}
