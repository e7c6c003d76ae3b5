package io.borough.verticles.simulation.workload.state;

import static io.borough.verticles.simulation.workload.state.StateModel.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.Entry;
import io.borough.Partition;
import io.borough.Payload;
import io.borough.ScanOptions;
import io.borough.WriteBatch;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.error.RejectedException;
import io.borough.error.UnavailableException;
import io.borough.options.ActorOptions;
import io.borough.options.Consistency;
import io.borough.options.ReadOptions;
import io.borough.verticles.simulation.workload.Restored;
import io.borough.verticles.simulation.workload.Users;
import io.borough.verticles.simulation.workload.Workload;
import io.borough.verticles.simulation.workload.state.ProgramActor.Ending;
import io.borough.verticles.simulation.workload.state.ProgramHistory.Call;
import io.borough.verticles.simulation.workload.state.StateModel.Row;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Random programs read and write the same few keys: as turns and reads of an actor, as transactions, as conditional
 * batches and as direct reads. Each program takes effect atomically, once or never, at one moment of its call. All its
 * results and revisions are those of a {@link StateModel} at that moment. A call that has failed ends as promised when
 * it is repeated without faults, so no program hangs or fails by itself.
 */
public final class Programs implements Workload {
  private static final int REPEATED = 12; // of the failed calls
  private static final int ATTEMPTS = 5; // leaders may still move

  private final List<ProgramHistory> histories =
      List.of(new ProgramHistory("program/0"), new ProgramHistory("program/1"));
  private final List<Call> calls = new ArrayList<>();
  private final List<Function<Borough, Future<?>>> failed = new ArrayList<>();
  private Users users;
  private Random random;

  @Override
  public void prepare(Users given) {
    users = given;
    random = given.random();
  }

  @Override
  public Future<?> deploy(Borough node, Vertx vertx) {
    return node.deployActor("program/*",
        () -> new ProgramActor(users, payload -> calls.get(Integer.parseInt(payload.body())).execute()),
        new ActorOptions().setIdleMs(2_000));
  }

  @Override
  public void start(Users given) {
    users.repeat("programs", 450, (node, id) -> {
      ProgramHistory history = histories.get(random.nextInt(histories.size()));
      int first = calls.size();
      int turnsInTen = List.of(0, 5, 10, 10).get(random.nextInt(4)); // a direct write ends the actor and its cache
      return call(node, history, this::readAll).compose(revisions -> Future.join(
          Stream.generate(() -> callAny(node, history, turnsInTen, revisions)).limit(random.nextInt(1, 8)).toList()))
          .compose(burst -> call(node, history, (target, call) -> request(target, call, null)))
          .map(done -> "calls from " + first + " to " + history.partition);
    }, ErrorCode.TURN_FAILED, ErrorCode.ACTIVATION_FAILED);
  }

  /** Calls a program. Several of them at once form pipelines of turns, and share entries of the log. */
  private Future<?> callAny(Borough node, ProgramHistory history, int turnsInTen, Map<String, Long> revisions) {
    if (random.nextInt(10) < turnsInTen) {
      Ending ending = random.nextInt(6) > 0 ? Ending.REPLY : Ending.values()[random.nextInt(Ending.values().length)];
      return call(node, history, (target, call) -> request(target, call, ending));
    }
    return switch (random.nextInt(7)) {
      case 0 -> call(node, history, (target, call) -> request(target, call, null));
      case 1 -> call(node, history, this::readDirectly);
      case 2, 3 -> call(node, history, (target, call) -> writeBatch(target, call, revisions));
      default -> call(node, history, (target, call) -> transact(target, call,
          () -> call(target.node(), history, (same, rival) -> writeBatch(same, rival, Map.of()))));
    };
  }

  /** A partition as one node reaches it. */
  private record Target(Borough node, Partition partition) {}

  private <T> Future<T> call(Borough node, ProgramHistory history, BiFunction<Target, Call, Future<T>> action) {
    return call(node, history, random.nextLong(), action);
  }

  private <T> Future<T> call(Borough node, ProgramHistory history, long seed,
      BiFunction<Target, Call, Future<T>> action) {
    Call call = history.new Call(calls.size(), seed, users.nowMs());
    calls.add(call);
    return action.apply(new Target(node, node.partition(history.partition)), call).onFailure(cause -> {
      if (!(cause instanceof BoroughException)) { // the failure of another call of the burst would hide it
        users.cluster().world().fail(new AssertionError(call + ": " + cause, cause));
      } else if (cause instanceof UnavailableException) {
        call.refuse();
      }
      failed.add(again -> call(again, history, seed, action));
    });
  }

  /** Requests a turn, or a read when the ending is null. */
  private Future<Void> request(Target target, Call call, Ending ending) {
    ErrorCode promised = ending == null ? null : ending.failure;
    if (promised != null) {
      call.refuse();
    }
    return target.node().request(target.partition().name(), Payload.of(Integer.toString(call.id)),
        users.deadline().setRead(ending == null).addHeader(ProgramActor.ENDING, String.valueOf(ending))).compose(
            reply -> {
              assertThat(promised).as("the failure of %s", ending).isNull();
              call.answer(Integer.parseInt(reply.body()), users.nowMs());
              return Future.succeededFuture();
            },
            cause -> cause instanceof BoroughException known && ending != null && ending.explains(known.code())
                ? Future.succeededFuture() : Future.failedFuture(cause));
  }

  /** Returns the revisions of all keys. */
  private Future<Map<String, Long>> readAll(Target target, Call call) {
    Program program = call.execute();
    return target.partition().getEntries(Program.KEYS.stream().map(StateModel::bytes).toList()).map(entries -> {
      List<Row> rows = entries.stream().map(Row::of).toList();
      program.check(model -> model.require("all entries", rows, Program.KEYS.stream().map(model::row).toList()));
      call.answer(program.number, users.nowMs());
      Map<String, Long> revisions = new LinkedHashMap<>();
      Program.KEYS.forEach(key -> revisions.put(key, 0L));
      rows.stream().flatMap(Stream::ofNullable).forEach(row -> revisions.put(row.key(), row.revision()));
      return revisions;
    });
  }

  private Future<?> readDirectly(Target target, Call call) {
    Program program = call.execute();
    Future<?> read = switch (program.random.nextInt(4)) {
      case 0 -> program.list(target.partition()::list, true);
      case 1 -> program.scan(target.partition()::scan);
      case 2 -> program.iterate(target.partition()::iterator);
      default -> {
        call.allowStale();
        yield program.get(key -> target.partition().get(key, new ReadOptions().setConsistency(Consistency.LOCAL)));
      }
    };
    return read.onSuccess(found -> call.answer(program.number, users.nowMs()));
  }

  /** Writes a batch that may expect some of the revisions that keys have lately had. */
  private Future<?> writeBatch(Target target, Call call, Map<String, Long> revisions) {
    Program program = call.execute();
    WriteBatch batch = target.partition().batch();
    Map<String, Long> expected = new LinkedHashMap<>();
    for (int left = revisions.isEmpty() ? 0 : program.random.nextInt(4); left > 0; left--) {
      String key = program.oneOf(Program.KEYS);
      expected.put(key, program.random.nextInt(4) == 0 ? Partition.PRESENT : revisions.get(key));
    }
    expected.forEach((key, revision) -> batch.expect(bytes(key), revision));
    program.check(model -> model.require("the mismatch of " + expected, mismatchOf(expected, model), null));
    for (int left = program.random.nextInt(expected.isEmpty() ? 1 : 0, 4); left > 0; left--) {
      program.write(new Program.Writer(batch::put, (key, value) -> batch.put(key, value, Program.LONG_TTL),
          batch::delete, batch::clear));
    }
    if (program.random.nextBoolean()) {
      batch.expect(ProgramHistory.journalKey(program), 0); // a second application would be refused
    }
    ProgramHistory.sign(program, batch::put);
    return batch.write().transform(written -> {
      if (written.succeeded()) {
        program.check(model ->
            model.require("the revision", written.result(), program.writes() ? model.next() : written.result()));
        call.answer(program.number, users.nowMs());
      } else if (written.cause() instanceof RejectedException refusal && refusal.currentRevision().isPresent()) {
        Program check = call.execute();
        check.check(model -> model.require("the mismatch of " + expected, refusal.currentRevision().orElseThrow(),
            mismatchOf(expected, model)));
        call.answer(check.number, users.nowMs());
      } else {
        return Future.failedFuture(written.cause());
      }
      return Future.succeededFuture();
    });
  }

  /** Returns the revision of the first key that is not as expected, or null. */
  private static Long mismatchOf(Map<String, Long> expected, StateModel model) {
    return expected.keySet().stream().filter(key -> expected.get(key) == Partition.PRESENT ? model.revision(key) == 0
        : model.revision(key) != expected.get(key)).findFirst().map(model::revision).orElse(null);
  }

  /** Runs a transaction. Rival writes are sent just before its first commit, so that they share its log entry. */
  private Future<?> transact(Target target, Call call, Runnable rival) {
    int[] rivals = {random.nextInt(3)};
    return target.partition().transact(transaction -> {
      Program program = call.execute();
      Program.Writer writer = new Program.Writer(transaction::put,
          (key, value) -> transaction.put(key, value, Program.LONG_TTL), transaction::delete, transaction::clear);
      return program.run(users, () -> switch (program.random.nextInt(5)) {
        case 0 -> program.get(transaction::get);
        case 1, 2 -> program.list(transaction::list, false);
        default -> program.write(writer);
      }).map(called -> {
        ProgramHistory.sign(program, transaction::put);
        for (; rivals[0] > 0; rivals[0]--) {
          rival.run();
        }
        return program.number;
      });
    }).onSuccess(number -> call.answer(number, users.nowMs()));
  }

  @Override
  public String verify(Users given) {
    List<Function<Borough, Future<?>>> repeated = new ArrayList<>(failed);
    Collections.shuffle(repeated, random);
    repeated.stream().limit(REPEATED).forEach(this::repeat);
    for (Ending ending : Ending.values()) { // under faults a failure may have other causes
      long seed = random.nextLong();
      repeat(node -> call(node, histories.get(0), seed, (target, call) -> request(target, call, ending)));
    }
    int writes = histories.stream().mapToInt(history -> history.verify(entriesOf(history, users))).sum();
    assertThat(writes).as("the programs that have written").isPositive();
    return calls.size() + " programs, " + writes + " of them with writes, " + failed.size() + " failed";
  }

  private void repeat(Function<Borough, Future<?>> call) {
    for (int attempt = 1;; attempt++) {
      Throwable failure = users.await(node -> call.apply(node).transform(done -> Future.succeededFuture(done.cause())));
      if (failure == null) {
        return;
      } else if (attempt == ATTEMPTS) {
        throw new AssertionError("a program fails without faults: " + failure, failure);
      }
      users.cluster().runFor(Duration.ofSeconds(1));
    }
  }

  private static List<Entry> entriesOf(ProgramHistory history, Users at) {
    return at.await(node -> node.partition(history.partition).list(new ScanOptions()));
  }

  @Override
  public void verifyResting(Restored restored) {
    histories.forEach(history -> history.verifyRestored(entriesOf(history, restored.users()), restored));
  }
}
