package io.borough.verticles.actor.version;

import io.borough.Entry;
import io.borough.KeyRange;
import io.borough.Listing;
import io.borough.ScanOptions;
import io.borough.error.ErrorCode;
import io.borough.impl.client.write.Overlay;
import io.borough.impl.command.Command.Mutation;
import io.borough.impl.error.Failures;
import io.borough.impl.probe.Probes;
import io.borough.impl.spi.TableWalks;
import io.borough.impl.spi.TableWalks.Rows;
import io.borough.verticles.actor.data.TurnData;
import io.borough.verticles.actor.data.TurnOrigin;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Chooses the rows that one run of a migration gets from each table, and remembers them for the checks of a step. A
 * run is a step, or a rehearsal whose writes are discarded. Thread: the actor's context.
 */
public final class StepRows implements TurnOrigin {
  private static final int MAX_BYTES = 256 * 1_024; // so that the rows may grow, and still fit one write
  private static final int FEW_ROWS_STEPS = 16; // after so many steps of few rows, the rows double

  private final Run run;
  private final StepSizes.Size size;
  private final List<Mutation> formerWrites; // which the run sees, and the store lacks
  private final Map<Buffer, List<KeyRange>> given; // by table, in the place of the rows behind the cursor
  private final Map<Buffer, Walk> walks = new LinkedHashMap<>(); // by table
  private final List<Unfinished> unfinished = new ArrayList<>();
  private final List<Mutation> outgoingOfActions = new ArrayList<>(); // the messages and tasks for values and rows
  private final Map<Buffer, ActionMemory> memories = new LinkedHashMap<>(); // by table
  private int limit;
  private boolean hasCalledOthers;
  private boolean writesBeforeResuming; // outside of actions, before a walk that a former step has begun
  private int writesOfActions; // how many puts, deletions, clears and timers the actions have made
  private int writesAfterActions; // how many of them the run had after the last action

  private enum Run {
    STEP,
    /** A rehearsal of the same step. */
    REPEATED,
    /** A rehearsal of the next step, in which each table seems to end. */
    LAST,
    /** A rehearsal of a step and the last one as one step. */
    BOTH
  }

  /**
   * What a run has got from one table.
   *
   * @param ahead the keys that a later step will walk; null at the table's end
   * @param seenWrites how many of the run's writes came before the rows were read
   */
  private record Walk(KeyRange passed, int rows, KeyRange ahead, int seenWrites) {}

  /** A table in which a walk has left rows, after so many of the run's writes. */
  private record Unfinished(Buffer table, int seenWrites) {}

  /** Creates the rows of a step. */
  public StepRows(StepSizes.Size size) {
    this(Run.STEP, size, List.of(), Map.of());
  }

  private StepRows(Run run, StepSizes.Size size, List<Mutation> formerWrites, Map<Buffer, List<KeyRange>> given) {
    this.run = run;
    this.size = size;
    this.limit = size.rows();
    this.formerWrites = formerWrites;
    this.given = given;
  }

  StepRows repeated() {
    return new StepRows(Run.REPEATED, size, List.of(), Map.of());
  }

  /** Returns the rows of a last step that follows these writes. It begins at what they have written ahead of a walk. */
  StepRows last(List<Mutation> writes) {
    Map<Buffer, List<KeyRange>> starts = new LinkedHashMap<>();
    walks.forEach((table, walk) -> writesAhead(walk, writes).map(StepEffects::keyOf).filter(key -> key != null)
        .min(Overlay.ORDER).ifPresent(key -> starts.put(table, List.of(KeyRange.prefix(table).gte(key)))));
    return new StepRows(Run.LAST, size, writes, starts);
  }

  /** Returns the rows of this run and of the last one, for one step. */
  StepRows with(StepRows last) {
    Map<Buffer, List<KeyRange>> both = new LinkedHashMap<>();
    Stream.of(this, last).forEach(each -> each.walks.forEach(
        (table, walk) -> both.computeIfAbsent(table, first -> new ArrayList<>()).add(walk.passed)));
    return new StepRows(Run.BOTH, size, List.of(), both);
  }

  /**
   * Begins with one row a step, for the test kit. The steps grow, so that a large table does not take minutes. The
   * first is compared with a whole small table.
   */
  public void useFewRows() {
    if (size.formerSteps() > 0 || !seemsToEnd()) {
      int steps = Probes.limit("the steps after which few rows double", FEW_ROWS_STEPS, 2);
      limit = (int) Math.min(limit, Math.pow(2, size.formerSteps() / steps));
    }
  }

  private boolean seemsToEnd() {
    return run == Run.LAST || run == Run.BOTH;
  }

  /** Lets the run's turn read its rows from here, and returns that turn. */
  public TurnData serve(TurnData turn) {
    turn.walkBy(new TableWalks() {
      @Override
      public Future<Rows> nextRows(Buffer table, Buffer after, List<?> holders) {
        memories.put(table, new ActionMemory(holders));
        return walk(turn, table, after);
      }

      @Override
      public void runAction(Runnable action) {
        runCounted(turn, action);
      }

      @Override
      public Future<Void> postponeRows(Buffer table, Buffer after) {
        return postpone(turn, table, after);
      }

      @Override
      public boolean clearsCall() {
        return StepRows.this.clearsCall();
      }
    });
    return turn;
  }

  private Future<Void> postpone(TurnData turn, Buffer table, Buffer after) {
    List<Mutation> seen = new ArrayList<>();
    turn.collectWrites(seen::addAll);
    return turn.list(new ScanOptions().setRange(KeyRange.prefix(table).gt(after)).setLimit(1)).map(waiting -> {
      if (!waiting.isEmpty()) {
        unfinished.add(new Unfinished(table, seen.size()));
      }
      return null;
    });
  }

  /** Fails a step that clears a whole table in which a walk has left rows. That walk would end without them. */
  public void requireNoEarlyClear(TurnData turn) {
    for (Unfinished each : unfinished) {
      KeyRange table = KeyRange.prefix(each.table);
      if (turn.mutations().stream().skip(each.seenWrites).anyMatch(write -> StepEffects.clears(write, table))) {
        throw ErrorCode.TURN_FAILED.failure("it clears from " + StepEffects.describe(each.table)
            + ", and would lose the rows that a forEachRow has not passed yet. Clear the table only when that walk"
            + " has completed with true");
      }
    }
  }

  private Future<Rows> walk(TurnData turn, Buffer table, Buffer after) {
    List<KeyRange> ranges = given.getOrDefault(table, List.of(KeyRange.prefix(table).gt(after)));
    return read(turn, table, ranges, replays(table) ? 2 * StepSizes.MAX_ROWS : limit).map(rows -> {
      if (after != null && walks.size() == 1) {
        turn.collectWrites(writes -> writesBeforeResuming = writes.size() > writesOfActions);
      }
      if (rows.more()) {
        unfinished.add(new Unfinished(table, walks.get(table).seenWrites));
      }
      return rows;
    });
  }

  /** Returns a turn's messages and tasks. */
  private static List<Mutation> outgoingOf(TurnData turn) {
    return !turn.hasMessagesOrTasks() ? List.of()
        : turn.command(1).mutations().stream().filter(write -> !StepEffects.subjectOf(write).isEmpty()).toList();
  }

  private void runCounted(TurnData turn, Runnable action) {
    List<Mutation> before = outgoingOf(turn);
    turn.collectWrites(writes -> writesOfActions -= writes.size());
    action.run();
    outgoingOfActions.addAll(StepEffects.without(outgoingOf(turn), before));
    turn.collectWrites(writes -> {
      writesOfActions += writes.size();
      writesAfterActions = writes.size();
    });
  }

  List<Mutation> outgoingBesideActions(TurnData turn) {
    return StepEffects.without(outgoingOf(turn), outgoingOfActions);
  }

  /** Returns whether a step that has left rows writes after its walk, or the next one may write before it again. */
  boolean repeatsWrites(TurnData turn, StepRows next) {
    int writes = turn.mutations().size();
    return writes > writesAfterActions || (next.walks.isEmpty() ? writes > writesOfActions : next.writesBeforeResuming);
  }

  boolean hasChangedMemory() {
    return memories.values().stream().anyMatch(memory -> memory.hasChangedApartFrom(List.of()));
  }

  /** Returns whether the end of this run would lose memory that it has changed, since another run has its own. */
  boolean losesMemory(StepRows other) {
    return memories.keySet().stream()
        .filter(table -> run == Run.STEP || walks.containsKey(table) && walks.get(table).ahead != null)
        .anyMatch(table -> memories.get(table).hasChangedApartFrom(other.memories.values()));
  }

  /** Returns whether the run gets all rows that two other runs have got from a table. */
  private boolean replays(Buffer table) {
    return run == Run.BOTH && given.containsKey(table);
  }

  private Future<Rows> read(TurnData turn, Buffer table, List<KeyRange> ranges, int most) {
    List<Mutation> seen = new ArrayList<>();
    turn.collectWrites(seen::addAll);
    List<Future<List<Entry>>> lists =
        ranges.stream().map(range -> turn.list(new ScanOptions().setRange(range).setLimit(most))).toList();
    Future<List<Entry>> last = lists.get(lists.size() - 1);
    return lists.get(0).compose(first -> last).compose(read -> {
      List<Entry> found = lists.stream().flatMap(list -> list.result().stream()).toList();
      int count = replays(table) ? found.size() : fitting(found);
      boolean more = count < found.size() || Listing.isCut(read);
      Buffer end = more ? found.get(count - 1).key() : null;
      walks.put(table,
          new Walk(ranges.get(0).lte(end), count, more ? KeyRange.prefix(table).gt(end) : null, seen.size()));
      return Future.succeededFuture(new Rows(withExpiries(turn, found.subList(0, count), seen), more && !seemsToEnd()));
    }, cause -> most > 1 && Failures.of(cause).code() == ErrorCode.BATCH_TOO_LARGE && ranges.size() == 1
        ? read(turn, table, ranges, Math.max(1, most / 10)) : Future.failedFuture(cause));
  }

  private static int fitting(List<Entry> rows) {
    int maxBytes = Probes.limit("the bytes of a migration's step", MAX_BYTES, 16);
    int count = 0;
    for (long bytes = 0; count < rows.size() && bytes < maxBytes; count++) {
      bytes += rows.get(count).key().length() + rows.get(count).value().length();
    }
    return count;
  }

  /** A turn reads its own puts without their expiry, which a later step would find. */
  private List<Entry> withExpiries(TurnData turn, List<Entry> rows, List<Mutation> seen) {
    StepEffects written = new StepEffects(formerWrites, seen);
    return rows.stream().map(row -> written.lastWrite(row.key()) instanceof Mutation.PutExpiring put
        ? new Entry(row.key(), row.value(), row.revision(), turn.now().plusMillis(put.ttlMs())) : inTimeOf(turn, row))
        .toList();
  }

  /** Converts a stored row's expiry from the log's clock to the turn's time. */
  private static Entry inTimeOf(TurnData turn, Entry row) {
    return row.expiresAt() == null ? row
        : new Entry(row.key(), row.value(), row.revision(), row.expiresAt().plusMillis(turn.clockLagMs()));
  }

  /** Returns the writes that a later step of a walk would see, and the same walk in one step would not. */
  List<Mutation> writesAhead(List<Mutation> writes) {
    return walks.values().stream().flatMap(walk -> writesAhead(walk, writes)).toList();
  }

  private static Stream<Mutation> writesAhead(Walk walk, List<Mutation> writes) {
    return walk.ahead == null ? Stream.empty()
        : writes.stream().skip(walk.seenWrites).filter(write -> StepEffects.changes(write, walk.ahead));
  }

  boolean hasPassed(Buffer key) {
    return walks.values().stream().anyMatch(walk -> walk.passed.contains(key));
  }

  /** Returns whether a walk has left rows for a later step. */
  public boolean hasMore() {
    return walks.values().stream().anyMatch(walk -> walk.ahead != null);
  }

  /** Returns the most rows that the run has got from one table. */
  public int mostRows() {
    return walks.values().stream().mapToInt(Walk::rows).max().orElse(0);
  }

  boolean hasCalledOthers() {
    return hasCalledOthers;
  }

  @Override
  public boolean clearsCall() {
    hasCalledOthers = true;
    return run == Run.STEP;
  }

  @Override
  public boolean isMigration() {
    return true;
  }
}
