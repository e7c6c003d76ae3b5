package io.borough.verticles.storage.feed;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.KeyRange;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.async.Environment;
import io.borough.impl.async.Ticker;
import io.borough.impl.command.Command;
import io.borough.impl.command.Command.Mutation;
import io.borough.impl.memory.MemoryPlan;
import io.borough.impl.message.feed.ChangeReader;
import io.borough.impl.message.feed.FeedMessages.FeedPage;
import io.borough.impl.message.feed.FeedMessages.FeedPoll;
import io.borough.impl.message.feed.FeedMessages.FeedScope;
import io.borough.impl.topology.BusId;
import io.borough.impl.topology.ShardId;
import io.borough.impl.transport.Inbound;
import io.borough.impl.wire.WireMessage;
import io.borough.options.FeedOptions;
import io.borough.verticles.entry.CommandBatch;
import io.borough.verticles.entry.LogEntry;
import io.borough.verticles.storage.format.AppliedState;
import io.borough.verticles.storage.format.KeyLayout;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/**
 * Compares a feed server with a list of changes, under random writes, erasures, snapshots and polls. A page has exactly
 * the changes of its revisions. A poll waits for as long as it may and has no change, and is refused only if the
 * replica lacks its history. The metrics equal the model's counts. The workers' tasks run when the walk chooses.
 */
public final class FeedWalk implements Ticker, Environment {
  private static final int STEPS = 400;
  private static final int CAPACITY = 8 << 10;
  private static final int MAX_POLLS = 20;
  private static final List<String> NAMES = List.of("a", "ab", "abc", "b");

  private final Random random;
  private final boolean hasFiles;
  private final Queue<Runnable> tasks = new ArrayDeque<>();
  private final FeedServer server;
  private final List<Replica> replicas = new ArrayList<>();
  private final Queue<Held> held = new ArrayDeque<>(); // the records in all windows, the oldest first
  private final List<Poll> polls = new ArrayList<>();
  private final Map<String, Long> counts = new TreeMap<>(); // by the names of their metrics
  private long unrefreshedBytes;
  private long nowMs;

  private record Written(long revision, String partition, String key) {}

  private record Held(Replica replica, long revision, long bytes) {}

  private static final class Replica {
    private final List<Written> changes = new ArrayList<>();
    private FeedWindow window;
    private long head;
    private long floor;
    private long filesFloor;
    private long refreshed; // no poll with an earlier cursor waits
  }

  private FeedWalk(Random random) {
    this.random = random;
    hasFiles = random.nextInt(3) == 0;
    server = new FeedServer(new FeedOptions().setWindowBytes(CAPACITY).setHistoryBytes(hasFiles ? 16 << 20 : 0),
        MemoryPlan.ofJvm(), 0, this);
  }

  public static void run(Random random, Path folder) throws IOException {
    FeedWalk walk = new FeedWalk(random);
    try {
      for (int shard = 1; shard <= 2; shard++) {
        Replica replica = new Replica();
        Path root = Files.createDirectories(folder.resolve("feed" + shard));
        replica.window = walk.server.windows().open(ShardId.of(shard), root, 0, () -> null, List.of(), 0);
        walk.replicas.add(replica);
      }
      for (int step = 0; step < STEPS; step++) {
        walk.step(walk.replicas.get(random.nextInt(2)));
      }
    } finally {
      walk.replicas.forEach(replica -> replica.window.close());
    }
    walk.runTasks();
    assertThat(walk.polls).as("the polls of closed windows").isEmpty();
    assertThat(walk.server.windows().bytes()).as("the bytes of closed windows").isZero();
  }

  /** Returns the pages of all changes in a window that has evicted none. */
  public static String historyOf(FeedServer server, ShardId shard) {
    FeedWindow window = server.windows().find(shard);
    FeedScope all = new FeedScope(shard, 0, -1, "", true, Buffer.buffer(), null, true, true);
    Buffer pages = Buffer.buffer();
    for (long after = 0; after < window.head();) {
      FeedPage page = PageBuilder.pageOf(new FeedPoll(all, after, 0, 1_000, true, false), after, window.after(after));
      assertThat(page.revision()).as("the end of a page").isGreaterThan(after);
      pages.appendBuffer(page.changes());
      after = page.revision();
    }
    return pages.toString(StandardCharsets.ISO_8859_1);
  }

  private void step(Replica replica) throws IOException {
    int choice = random.nextInt(200);
    if (choice == 0) {
      replica.window.scrub(null);
    } else if (choice < 4) {
      installSnapshot(replica);
    } else if (choice < 25) {
      nowMs += 100;
      runTasks();
      server.releaseDue();
      runTasks();
      assertThat(polls).as("the polls after a sweep").allMatch(poll -> nowMs < poll.untilMs()
          && !(poll.message().progress() && poll.message().after() < poll.replica().head));
    } else if (choice < 110) {
      append(replica);
    } else if (polls.size() < MAX_POLLS) {
      poll(replica);
    }
    if (random.nextInt(3) > 0) {
      runTasks();
    }
  }

  private void installSnapshot(Replica replica) {
    replica.head += random.nextInt(1, 4);
    replica.floor = replica.head;
    replica.filesFloor = replica.head;
    held.removeIf(each -> each.replica() == replica);
    replica.window.continueAt(replica.head);
  }

  private <T> T any(List<T> values) {
    return values.get(random.nextInt(values.size()));
  }

  /** Appends an entry of which some commands are refused, some change no entry, and some erase. */
  private void append(Replica replica) {
    int commands = random.nextInt(5);
    FeedRecord.Builder builder = new FeedRecord.Builder(replica.head, commands);
    List<Command> all = IntStream.range(0, commands).mapToObj(each -> Command.of(any(NAMES), anyMutation())).toList();
    byte[] entry = new CommandBatch(0, all.stream().map(each -> new CommandBatch.Item(null, each.toBytes())).toList())
        .toBytes();
    for (int at = 0; at < commands; at += random.nextInt(1, 3)) {
      String partition = all.get(at).partition();
      builder.applied(LogEntry.of(entry).commands().get(at), ++replica.head);
      if (all.get(at).mutations().get(0) instanceof Mutation.Put put) {
        replica.changes.add(new Written(replica.head, partition, put.key().toString()));
      } else if (all.get(at).mutations().get(0) instanceof Mutation.Drop) {
        replica.window.hide(partition, replica.head);
        replica.changes.removeIf(each -> each.partition().equals(partition));
        replica.changes.add(new Written(replica.head, partition, null));
      }
    }
    if (commands == 0) {
      Written expired = new Written(++replica.head, any(NAMES), any(NAMES));
      builder.expired(KeyLayout.key(KeyLayout.prefix(expired.partition()), Buffer.buffer(expired.key())), false);
      replica.changes.add(expired);
    }
    FeedRecord record = builder.build(entry, new AppliedState(1, 1, replica.head, 0, 0), 0);
    replica.window.append(record);
    if (record.hasChanges()) {
      hold(new Held(replica, replica.head, record.heldBytes()));
    }
  }

  private Mutation anyMutation() {
    int choice = random.nextInt(20);
    return choice == 0 ? new Mutation.Drop() : choice < 3 ? new Mutation.Purge()
        : new Mutation.Put(Buffer.buffer(any(NAMES)), Buffer.buffer(new byte[random.nextInt(150)]));
  }

  private void hold(Held record) {
    held.add(record);
    counts.merge("recorded.bytes.total", record.bytes(), Long::sum);
    while (held.stream().mapToLong(Held::bytes).sum() > CAPACITY) {
      held.element().replica().floor = held.remove().revision();
    }
    unrefreshedBytes += record.bytes();
    if (unrefreshedBytes >= CAPACITY / 4) {
      unrefreshedBytes = 0;
      replicas.forEach(each -> each.refreshed = each.head);
    }
  }

  private void poll(Replica replica) {
    FeedScope scope = new FeedScope(ShardId.of(1 + replicas.indexOf(replica)), 0, -1, any(NAMES), random.nextBoolean(),
        Buffer.buffer(any(List.of("", "", "ab"))), any(Arrays.asList(null, null, Buffer.buffer("b"))), true, true);
    long after = any(List.of(replica.head, replica.head, replica.floor + 1, replica.filesFloor)) - random.nextInt(3);
    FeedPoll request = new FeedPoll(scope, Math.max(0, Math.min(after, replica.head)), 100 * random.nextInt(4),
        random.nextInt(50, 400), random.nextBoolean(), random.nextBoolean());
    polls.add(new Poll(this, replica, request, nowMs + request.waitMs()));
    server.poll(polls.get(polls.size() - 1));
  }

  private void runTasks() {
    while (!tasks.isEmpty()) {
      tasks.remove().run();
    }
    assertThat(polls).as("the waiting polls").allMatch(poll -> poll.changesUpTo(Long.MAX_VALUE).isEmpty()
        && poll.message().after() >= Math.max(poll.replica().refreshed, poll.replica().filesFloor));
    counts.put("window.bytes", held.stream().mapToLong(Held::bytes).sum());
    counts.put("window.max.bytes", (long) CAPACITY);
    counts.put("polls.open", (long) polls.size());
    server.registerMetrics((name, description, value) -> {
      String own = name.substring("borough.feed.".length());
      if (!own.equals("history.bytes") && !replicas.get(0).window.isClosed()
          && value.getAsLong() != counts.getOrDefault(own, 0L)) {
        throw new AssertionError(name + " is " + value.getAsLong() + ", and the model has " + counts);
      }
    });
  }

  private record Poll(FeedWalk ticker, Replica replica, FeedPoll message, long untilMs) implements Inbound<FeedPoll> {
    List<Written> changesUpTo(long revision) {
      FeedScope scope = message.scope();
      return replica.changes.stream().filter(each -> each.revision() > message.after() && each.revision() <= revision
          && scope.has(each.partition()) && (each.key() == null || each.key().compareTo(scope.from().toString()) >= 0
          && (scope.to() == null || each.key().compareTo(scope.to().toString()) < 0))).toList();
    }

    @Override
    public void reply(WireMessage reply) {
      FeedPage page = (FeedPage) reply;
      List<Written> changes = new ArrayList<>();
      new ChangeReader(page.changes(), KeyRange.all()).forEachRemaining(each -> changes.add(
          new Written(each.revision(), each.partition(), each.key() == null ? null : each.key().toString())));
      assertThat(changes).as("the page of %s", message).isEqualTo(changesUpTo(page.revision()));
      boolean moves = page.revision() > message.after();
      boolean mayStay = page.revision() == message.after() && (message.after() < replica.head ? !message.mayExceed()
          : ticker.nowMs >= untilMs || replica.window.isClosed());
      assertThat((moves || mayStay) && page.revision() <= replica.head && page.applied() == replica.head
          && (page.changes().length() <= message.maxBytes() || message.mayExceed() && changes.size() == 1)
          && (message.after() >= replica.filesFloor || page.revision() < replica.filesFloor))
          .as("%s may answer %s at revision %d", page, message, replica.head).isTrue();
      ticker.counts.merge("sent.bytes.total", (long) page.changes().length(), Long::sum);
      end("pages.total");
    }

    @Override
    public void fail(BoroughException failure) {
      if (!replica.window.isClosed()) {
        assertThat(failure.code()).as("%s: %s", message, failure).isEqualTo(ErrorCode.COMPACTED);
        assertThat(message.after()).as("a cursor without history")
            .isLessThan(ticker.hasFiles ? replica.filesFloor : replica.floor);
      }
      end("compacted.total");
    }

    private void end(String metric) {
      assertThat(ticker.polls.remove(this)).as("%s is answered once", message).isTrue();
      ticker.counts.merge(metric, 1L, Long::sum);
    }

    @Override
    public BusId from() {
      return new BusId("reader.1");
    }

    @Override
    public long deadlineNanos() {
      return TimeUnit.HOURS.toNanos(1);
    }
  }

  @Override
  public long nanos() {
    return TimeUnit.MILLISECONDS.toNanos(nowMs);
  }

  @Override
  public Environment environment() {
    return this;
  }

  @Override
  public ExecutorService newPool(String name, int threads, int maxWaiting) {
    return new ThreadPoolExecutor(1, 1, 0, TimeUnit.SECONDS, new LinkedBlockingQueue<>()) {
      @Override
      public void execute(Runnable task) {
        tasks.add(task);
      }
    };
  }
}
