package io.borough.verticles.handler.turn;

import io.borough.PartitionActor;
import io.borough.Payload;
import io.borough.ReadTurn;
import io.borough.Timer;
import io.borough.Turn;
import io.borough.error.ErrorCode;
import io.borough.error.Failures;
import io.borough.impl.topology.NamePattern;
import io.borough.impl.topology.PartitionHash;
import io.borough.impl.topology.ShardId;
import io.vertx.core.Future;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The actors deployed on this node, by the patterns of their partitions' names, and the patterns that request handlers
 * have taken. Any thread.
 */
public final class TurnHandlers {
  private static final long SETTLED_MS = 30_000; // an application has deployed its actors by then

  private final TurnMetrics numbers = new TurnMetrics();
  private final Map<String, Kind> kinds = new ConcurrentSkipListMap<>();
  private final Kind missing = new Kind("", Missing::new, 0, false);
  private volatile BiConsumer<List<String>, List<String>> listener = (turns, handlers) -> { };
  private final LongSupplier clock;
  private volatile long changedNanos;

  /** Creates the handlers of a node, without any. */
  public TurnHandlers() {
    this(System::nanoTime);
  }

  TurnHandlers(LongSupplier clock) {
    this.clock = clock;
    changedNanos = clock.getAsLong();
  }

  /**
   * One kind of actors. It takes requests when all of its runners have started: until then, and when one has stopped, a
   * partition could get two actors.
   */
  public static final class Kind {
    private final String pattern;
    private final Supplier<? extends PartitionActor> actor;
    private final int instances;
    private final boolean kept;
    private final List<TurnRunner> runners = new CopyOnWriteArrayList<>();

    Kind(String pattern, Supplier<? extends PartitionActor> actor, int instances, boolean kept) {
      this.kept = kept;
      this.pattern = pattern;
      this.actor = actor;
      this.instances = instances;
    }

    /** Returns the pattern of the partitions' names. */
    public String pattern() {
      return pattern;
    }

    /** Returns whether request handlers have the pattern: then there are no actors and no runners. */
    public boolean isHandler() {
      return actor == null;
    }

    /** Returns whether the node runs the turns on a context of its own. */
    public boolean isFunction() {
      return instances == 0;
    }

    /** Returns whether an actor without requests is kept for later ones: for its memory, or for reads beside turns. */
    public boolean isKept() {
      return kept;
    }

    /** Returns what makes an actor. */
    public Supplier<? extends PartitionActor> actor() {
      return actor;
    }

    void add(TurnRunner runner) {
      runners.add(runner);
    }

    /** Returns the runner of a partition, or null while a runner is missing. */
    public TurnRunner runnerOf(String partition) {
      if (runners.size() < instances) {
        return null;
      }
      long hash = PartitionHash.of(partition.getBytes(StandardCharsets.UTF_8));
      return runners.get((int) Long.remainderUnsigned(hash, instances));
    }
  }

  /**
   * Reserves a pattern.
   *
   * @param instances how many runners it will have; 0 for a function, whose runner belongs to the node
   * @throws io.borough.error.RejectedException {@code INVALID_ARGUMENT} when the pattern is malformed or taken
   */
  public Kind add(String pattern, Supplier<? extends PartitionActor> actor, int instances) {
    return add(pattern, actor, instances, true);
  }

  private Kind add(String pattern, Supplier<? extends PartitionActor> actor, int instances, boolean kept) {
    if (!NamePattern.isValid(pattern)) {
      throw Failures.received(ErrorCode.INVALID_ARGUMENT.failure("the pattern \"" + pattern
          + "\" is neither a name nor the beginning of names with a * behind it"));
    }
    Kind kind = new Kind(pattern, actor, instances, kept);
    if (kinds.putIfAbsent(pattern, kind) != null) {
      throw Failures.received(
          ErrorCode.INVALID_ARGUMENT.failure("the pattern \"" + pattern + "\" has actors or handlers already"));
    }
    tell();
    undeploy(pattern);
    return kind;
  }

  /** Reserves a pattern for request handlers, as {@link #add} does for actors. */
  public Kind addHandlers(String pattern) {
    return add(pattern, null, 0, false);
  }

  /** Removes a kind. Its runners are stopped by their verticles. */
  public void remove(Kind kind) {
    if (kinds.get(kind.pattern) == kind) {
      undeploy(kind.pattern); // before requests can reach the actors of a shorter pattern again
      kinds.remove(kind.pattern, kind);
      tell();
    }
  }

  /** Ends the actors whose partitions a pattern gets or gives back: the turns of others write what they do not know. */
  private void undeploy(String pattern) {
    kinds.values().forEach(kind -> kind.runners.forEach(runner -> runner.undeploy(pattern)));
  }

  /** Ends the deployed actors of a shard that this node does not lead any more, or leads in another term. */
  public void leadershipChanged(ShardId shard) {
    kinds.values().forEach(kind -> kind.runners.forEach(runner -> runner.leadershipChanged(shard)));
  }

  /** Returns what all actors have done. */
  public TurnMetrics numbers() {
    return numbers;
  }

  /** Sets who is told the patterns of turns and those of handlers, at once and whenever they change. */
  public void onChange(BiConsumer<List<String>, List<String>> next) {
    listener = next;
    tell();
  }

  private synchronized void tell() { // two threads that deploy must not tell the older patterns last
    changedNanos = clock.getAsLong();
    listener.accept(patterns(false), patterns(true));
  }

  private List<String> patterns(boolean ofHandlers) {
    return kinds.values().stream().filter(kind -> kind.isHandler() == ofHandlers).map(Kind::pattern).toList();
  }

  /** Returns the kind of actors or handlers for a partition, or null. */
  public Kind kindOf(String partition) {
    String pattern = kinds.isEmpty() ? null : NamePattern.longest(kinds.keySet(), partition);
    return pattern == null ? null : kinds.get(pattern);
  }

  /**
   * Returns whether a kind answers a partition's requests in the cluster: none of a longer pattern does.
   *
   * @param kind null for the request handlers without a pattern
   * @param wanted the longest pattern of the partition that any node has, or null
   */
  public static boolean answers(Kind kind, String wanted) {
    return wanted == null || kind != null && !NamePattern.isLonger(wanted, kind.pattern);
  }

  /**
   * Returns the kind of actors for the timers of a partition. When this node lacks the actors that the partition needs,
   * and its patterns have not changed for half a minute, returns one whose turns fail: so whoever looks at the timer
   * sees why it does not run, and it comes again after growing pauses. Until then returns null.
   *
   * @param wanted the longest pattern of the partition that any node has, or null
   */
  public Kind kindOfTimers(String partition, String wanted) {
    Kind kind = kindOf(partition);
    if (kind != null && !kind.isHandler() && answers(kind, wanted)) {
      return kind;
    }
    boolean settled = clock.getAsLong() - changedNanos > TimeUnit.MILLISECONDS.toNanos(SETTLED_MS);
    return settled ? missing : null;
  }

  /** Stands for the actors that nobody has deployed. */
  private static final class Missing extends PartitionActor {
    @Override
    public Future<Payload> turn(Turn turn) {
      return timer(turn, null).mapEmpty();
    }

    @Override
    public Future<Void> timer(Turn turn, Timer timer) {
      return Future.failedFuture(ErrorCode.NO_HANDLER.failure("the node that leads partition " + turn.partition()
          + " lacks the turns or actors for it"));
    }
  }

  /**
   * Reserves a pattern for functions, as {@link #add} does for actors.
   *
   * @param read null to refuse requests that only read
   */
  public void addFunctions(String pattern, Function<Turn, Future<Payload>> turn,
      Function<ReadTurn, Future<Payload>> read) {
    if (turn == null) {
      throw ErrorCode.INVALID_ARGUMENT.failure("the turn is null");
    }
    Supplier<PartitionActor> actor = () -> new PartitionActor() {
      @Override
      public Future<Payload> turn(Turn next) {
        return turn.apply(next);
      }

      @Override
      public Future<Payload> read(ReadTurn next) {
        return read == null ? super.read(next) : read.apply(next);
      }

      @Override
      public Future<Void> timer(Turn next, Timer timer) {
        return turn.apply(next).mapEmpty();
      }
    };
    add(pattern, actor, 0, read != null);
  }
}
