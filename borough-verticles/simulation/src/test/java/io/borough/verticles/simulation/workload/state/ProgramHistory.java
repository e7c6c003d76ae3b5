package io.borough.verticles.simulation.workload.state;

import static io.borough.verticles.simulation.workload.state.StateModel.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Entry;
import io.borough.ScanOptions;
import io.borough.verticles.simulation.workload.Restored;
import io.borough.verticles.simulation.workload.state.StateModel.Row;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.BiConsumer;

/**
 * The calls to one partition, and their check. A program that writes also puts its number into the partition's journal.
 * So the journal tells which executions have taken effect, also of calls without an answer, and their revisions tell in
 * which order.
 */
final class ProgramHistory {
  private static final String JOURNAL = "!";

  final String partition;
  private final List<Call> calls = new ArrayList<>();
  private final List<Call> owners = new ArrayList<>(); // of the programs, by their numbers
  private final List<Program> programs = new ArrayList<>();
  private long events; // orders the beginnings and ends of calls

  /** One call, which may execute its program several times. */
  final class Call {
    final int id;
    private final long seed;
    private final long begunMs;
    private final long begun = ++events;
    private long ended = Long.MAX_VALUE; // stays so while the outcome is unknown
    private long endedMs = Long.MAX_VALUE;
    private Program answered;
    private boolean refused;
    private boolean mayBeStale;
    private int position; // the number of the writes up to and with this call

    Call(int id, long seed, long nowMs) {
      this.id = id;
      this.seed = seed;
      this.begunMs = nowMs;
      calls.add(this);
    }

    Program execute() {
      owners.add(this);
      programs.add(new Program(programs.size(), seed));
      return programs.get(programs.size() - 1);
    }

    /** Notes the execution whose result the caller has got. */
    void answer(int number, long nowMs) {
      assertThat(owners.get(number)).as("the call of the program that has answered %s", this).isSameAs(this);
      answered = programs.get(number);
      ended = ++events;
      endedMs = nowMs;
    }

    /** Notes that no execution may take effect. */
    void refuse() {
      refused = true;
    }

    /** Notes that the call may see any earlier state. */
    void allowStale() {
      mayBeStale = true;
    }

    @Override
    public String toString() {
      return "call " + id + " to " + partition;
    }
  }

  ProgramHistory(String partition) {
    this.partition = partition;
  }

  static Buffer journalKey(Program program) {
    return bytes(JOURNAL + program.number);
  }

  /** Ends a program with its entry in the journal, if it writes. */
  static void sign(Program program, BiConsumer<Buffer, Buffer> put) {
    if (program.writes()) {
      put.accept(journalKey(program), Buffer.buffer());
    }
  }

  /** Checks that the calls are linearizable, given all entries of the partition. Returns the number of writes. */
  int verify(List<Entry> entries) {
    List<Entry> journal = journalOf(entries);
    List<StateModel> states = replay(journal, entries, Long.MAX_VALUE, Long.MAX_VALUE);
    for (Call call : calls) {
      int least =
          calls.stream().filter(each -> each.ended < call.begun).mapToInt(each -> each.position).max().orElse(0);
      if (call.position > 0) {
        assertThat(call.position).as("the place of %s among the writes", call).isGreaterThan(least);
      } else if (call.answered != null) {
        call.position = placeOfRead(call, call.mayBeStale ? 0 : least, journal, states);
      }
    }
    return journal.size();
  }

  /** Checks that a restored partition is one of the states that the partition had within the restore's bounds. */
  void verifyRestored(List<Entry> entries, Restored restored) {
    replay(journalOf(entries), entries, restored.fromMs(), restored.toMs());
  }

  private static List<Entry> journalOf(List<Entry> entries) {
    return entries.stream().filter(entry -> entry.key().toString().startsWith(JOURNAL))
        .sorted(Comparator.comparingLong(Entry::revision)).toList();
  }

  private static int numberOf(Entry signed) {
    return Integer.parseInt(signed.key().toString().substring(JOURNAL.length()));
  }

  /** Replays the writes, which must explain the entries, and returns the states before, between and after them. */
  private List<StateModel> replay(List<Entry> journal, List<Entry> entries, long fromMs, long toMs) {
    List<StateModel> states = new ArrayList<>(List.of(new StateModel()));
    calls.forEach(call -> call.position = 0);
    for (Entry signed : journal) {
      Program program = programs.get(numberOf(signed));
      Call call = owners.get(program.number);
      StateModel model = states.get(states.size() - 1).copy(signed.revision());
      model.require("the place of an earlier effect", call.position, 0);
      model.require("whether it was refused", call.refused, false);
      model.require("whether it began after the restored time", call.begunMs > toMs, false);
      model.require("the execution with effect", program, call.answered == null ? program : call.answered);
      program.replay(model);
      assertThat(model.difference()).as("%s at revision %d", call, signed.revision()).isNull();
      model.commit();
      call.position = states.size();
      states.add(model);
    }
    assertThat(calls.stream().filter(call -> call.endedMs < fromMs && call.answered.writes() && call.position == 0))
        .as("lost writes").isEmpty();
    assertThat(entries.stream().map(Row::of).filter(row -> !row.key().startsWith(JOURNAL)).toList())
        .as("the entries of %s", partition).isEqualTo(states.get(journal.size()).range(new ScanOptions()));
    return states;
  }

  /** Returns the earliest state that explains a call without writes, among those that existed during the call. */
  private int placeOfRead(Call call, int least, List<Entry> journal, List<StateModel> states) {
    List<String> differences = new ArrayList<>();
    long most = journal.stream().takeWhile(signed -> owners.get(numberOf(signed)).begun < call.ended).count();
    for (int at = least; at <= most; at++) {
      StateModel model = states.get(at).copy(at < journal.size() ? journal.get(at).revision() : Long.MAX_VALUE);
      call.answered.replay(model);
      if (model.difference() == null) {
        return at;
      }
      differences.add("after write " + at + ", " + model.difference());
    }
    throw new AssertionError("no state explains " + call + ": " + String.join("\n", differences));
  }
}
