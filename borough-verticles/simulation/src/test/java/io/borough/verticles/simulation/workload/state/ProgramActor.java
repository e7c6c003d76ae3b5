package io.borough.verticles.simulation.workload.state;

import static io.borough.verticles.simulation.workload.state.StateModel.bytes;
import static io.borough.verticles.simulation.workload.state.StateModel.text;

import io.borough.EntryIterator;
import io.borough.KeyRange;
import io.borough.PartitionActor;
import io.borough.Payload;
import io.borough.ReadTurn;
import io.borough.ScanOptions;
import io.borough.Turn;
import io.borough.TypedTurn;
import io.borough.Value;
import io.borough.codec.Codec;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.error.HandlerException;
import io.borough.impl.error.Failures;
import io.borough.verticles.simulation.workload.Users;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Executes a {@link Program} in each turn and read, with the operations that only an actor has. */
final class ProgramActor extends PartitionActor {
  static final String ENDING = "ending";
  private static final String COUNT = ":c";
  private static final int TOO_LONG = 65_537; // for a key, whatever the options

  private final Value<Buffer> declared = declareValue("v", Codec.buffer(), null);
  private final Value<String> count = declareValue("c", Codec.string(), "0"); // increments are valid in any order
  private final Users users;
  private final Function<Payload, Program> programs;

  /** How a turn ends after its program, and the failure that its caller gets. A turn that fails writes nothing. */
  enum Ending {
    REPLY(null),
    REPLY_IN_SCAN(null),
    LEAVE_ITERATOR_OPEN(null),
    USE_AFTER_END(null),
    THROW(ErrorCode.TURN_FAILED),
    REJECT(ErrorCode.HANDLER_REFUSED),
    ABORT(ErrorCode.HANDLER_REFUSED),
    IGNORE_LONG_KEY(ErrorCode.KEY_TOO_LARGE),
    IGNORE_NULL_RANGE(ErrorCode.INVALID_ARGUMENT),
    IGNORE_EXPIRING_VALUE(ErrorCode.INVALID_ARGUMENT),
    IGNORE_NULL_MESSAGE(ErrorCode.INVALID_ARGUMENT),
    IGNORE_FAILED_READ(ErrorCode.TURN_FAILED),
    IGNORE_FAILED_SCAN(ErrorCode.TURN_FAILED),
    FAIL_SCAN_AFTER_REPLY(ErrorCode.TURN_FAILED),
    THROW_IN_SCAN(ErrorCode.TURN_FAILED),
    THROW_IN_MAPPING(ErrorCode.TURN_FAILED),
    THROW_IN_UPDATE(ErrorCode.TURN_FAILED),
    UPDATE_LONG_KEY(ErrorCode.TURN_FAILED);

    final ErrorCode failure;

    Ending(ErrorCode failure) {
      this.failure = failure;
    }

    /** Returns whether a turn may end with a failure. After a refused write, an update that is still open throws. */
    boolean explains(ErrorCode code) {
      return code == failure
          || code == ErrorCode.TURN_FAILED && failure != null && failure != ErrorCode.HANDLER_REFUSED;
    }
  }

  ProgramActor(Users users, Function<Payload, Program> programs) {
    this.users = users;
    this.programs = programs;
  }

  @Override
  public Future<Payload> read(ReadTurn read) {
    Program program = begin(read, false);
    if (program.random.nextBoolean()) { // finds every stale value of the cache
      return Future.all(Program.KEYS.stream().map(key -> program.get(read::get, key)).toList()).map(replyOf(program));
    }
    return program.run(users, () -> read(read, program)).map(replyOf(program));
  }

  @Override
  public Future<Payload> turn(Turn turn) {
    Program program = begin(turn, true);
    turn.onCommit(revision -> program.check(
        model -> model.require("the committed revision", revision, program.writes() ? model.next() : 0L)));
    return program.run(users, () -> operate(turn, program, 0)).compose(called -> {
      Ending ending = Ending.valueOf(turn.payload().headers().get(ENDING));
      for (String key : ending == Ending.REPLY ? List.<String>of() : List.of("a", "b")) { // for the endings' scans
        turn.put(bytes(key), bytes(key));
        program.change(model -> model.put(key, key, false));
      }
      ProgramHistory.sign(program, turn::put);
      return end(turn, program, ending).map(replyOf(program));
    });
  }

  private Program begin(ReadTurn call, boolean isTurn) {
    Program program = programs.apply(call.payload());
    long revision = call.revision();
    String counted = count.get();
    program.overwriteBuffers();
    program.check(model -> {
      model.beginCall(revision, isTurn);
      model.require("the count", counted, countOf(model));
    });
    return program;
  }

  private static String countOf(StateModel model) {
    return model.value(COUNT) == null ? "0" : model.value(COUNT);
  }

  private static String increment(String count) {
    return Integer.toString(Integer.parseInt(count) + 1);
  }

  private static Payload replyOf(Program program) {
    return Payload.of(Integer.toString(program.number));
  }

  private Future<?> read(ReadTurn read, Program program) {
    return switch (program.random.nextInt(12)) {
      case 0, 1 -> program.getMany(read::getMany);
      case 2, 3 -> program.list(options -> read.list(new ScanOptions(options).setKeys(false).setValues(false)), true);
      case 4, 5 -> program.scan(read::scan);
      case 6 -> program.iterate(read::iterator);
      case 7 -> program.random.nextInt(3) == 0 ? readWrongly(read, program)
          : program.get(read.as(Codec.buffer(), Codec.buffer())::get);
      default -> program.get(read::get);
    };
  }

  private Future<?> readWrongly(ReadTurn read, Program program) {
    int kind = program.random.nextInt(8);
    Future<?> refused = switch (kind) {
      case 0 -> read.get(tooLong());
      case 1 -> read.getMany(List.of(bytes("a"), tooLong()));
      case 2 -> read.get(null);
      case 3 -> read.getMany(null);
      case 4 -> read.getMany(Arrays.asList(bytes("a"), null));
      case 5 -> read.list(null);
      case 6 -> read.scan(null).collect(Collectors.toList());
      default -> read.iterator(null).next();
    };
    return program.check("a wrong read", codeOf(refused), (model, code) ->
        model.require("wrong read " + kind, code, kind < 2 ? ErrorCode.KEY_TOO_LARGE : ErrorCode.INVALID_ARGUMENT));
  }

  private static Buffer tooLong() {
    return Buffer.buffer(new byte[TOO_LONG]);
  }

  private static Future<ErrorCode> codeOf(Future<?> refused) {
    return refused.<ErrorCode>mapEmpty().otherwise(cause -> Failures.of(cause).code());
  }

  /** Calls one operation of a turn, within as many updates as the depth says. */
  private Future<?> operate(Turn turn, Program program, int depth) {
    TypedTurn<Buffer, Buffer> typed = turn.as(Codec.buffer(), Codec.buffer());
    int kind = program.random.nextInt(16);
    if (kind < 3 && depth < 2) {
      return update(turn, program, depth);
    } else if (kind == 3) {
      count.in(turn).update(ProgramActor::increment);
      program.change(model -> model.put(COUNT, increment(countOf(model)), false));
      return Future.succeededFuture();
    } else if (kind == 4 && depth == 0) {
      String value = text(declared.in(turn).get());
      program.check(model -> model.require("the declared value", value, model.value(Program.DECLARED)));
      return Future.succeededFuture();
    }
    return kind >= 10 ? read(turn, program) : program.write(new Program.Writer(
        typed::put, (key, value) -> typed.put(key, value, Program.LONG_TTL), typed::delete, turn::clear));
  }

  private Future<?> update(Turn turn, Program program, int depth) {
    String key = program.writableKey();
    String next = program.value();
    Program inner = program.nested();
    Future<Buffer> updated = turn.as(Codec.buffer(), Codec.buffer()).update(bytes(key), found -> {
      String former = text(found);
      inner.check(model -> model.require("the value that " + key + " is updated from", former, model.value(key)));
      for (int left = inner.random.nextInt(4); left > 0; left--) {
        operate(turn, inner, depth + 1);
      }
      return bytes(next);
    });
    program.change(model -> model.put(key, next, false));
    return program.check("update", updated.map(StateModel::text),
        (model, value) -> model.require("the result of an update", value, next));
  }

  private Future<?> end(Turn turn, Program program, Ending ending) {
    TypedTurn<Buffer, Buffer> typed = turn.as(Codec.buffer(), Codec.buffer());
    ScanOptions all = new ScanOptions().setGte(bytes("a")).setPageSize(1);
    ScanOptions wrong = new ScanOptions().setGte(tooLong());
    Promise<Void> reply = Promise.promise();
    switch (ending) {
      case REPLY_IN_SCAN -> {
        List<Buffer> found = new ArrayList<>();
        turn.scan(all).handler(entry -> {
          found.add(entry.key());
          reply.tryComplete();
        });
        program.check(model -> model.require("the entries up to a reply", found, List.of(bytes("a"))));
        return reply.future();
      }
      case LEAVE_ITERATOR_OPEN -> {
        return turn.iterator(all).next();
      }
      case USE_AFTER_END -> {
        EntryIterator open = turn.iterator(all);
        turn.onCommit(revision -> useAfterEnd(turn, program, open));
      }
      case THROW -> fail();
      case REJECT -> throw new HandlerException(409, "NO", "the program rejects its call");
      case ABORT -> turn.abort(new HandlerException(409, "NO", "the program aborts its turn"));
      case IGNORE_NULL_MESSAGE -> ignore(() -> turn.send("program/nowhere", null), program);
      case IGNORE_LONG_KEY -> ignore(() -> turn.put(tooLong(), Buffer.buffer()), program);
      case IGNORE_NULL_RANGE -> ignore(() -> turn.clear(null), program);
      case IGNORE_EXPIRING_VALUE ->
          ignore(() -> turn.put(bytes(Program.DECLARED), Buffer.buffer(), Program.LONG_TTL), program);
      case IGNORE_FAILED_READ -> turn.get(null);
      case IGNORE_FAILED_SCAN -> turn.scan(wrong).handler(entry -> { });
      case FAIL_SCAN_AFTER_REPLY -> turn.scan(wrong).exceptionHandler(cause -> { }).handler(entry -> { });
      case THROW_IN_SCAN -> turn.scan(all).exceptionHandler(cause -> { }).handler(entry -> fail());
      case THROW_IN_MAPPING -> turn.scan(all).map(entry -> fail()).exceptionHandler(cause -> { }).handler(entry -> { });
      case THROW_IN_UPDATE -> typed.update(bytes(program.writableKey()), found -> fail());
      case UPDATE_LONG_KEY -> typed.update(tooLong(), found -> Buffer.buffer());
      default -> { }
    }
    return Future.succeededFuture();
  }

  private static Buffer fail() {
    throw new IllegalStateException("the program fails on purpose");
  }

  /** Calls a write that must be refused at once, and continues as if it were not. */
  private void ignore(Runnable write, Program program) {
    try {
      write.run();
    } catch (BoroughException refusal) {
      return;
    }
    users.cluster().world().fail(new AssertionError("program " + program.number + " has made an invalid write"));
  }

  private void useAfterEnd(Turn turn, Program program, EntryIterator open) {
    Buffer key = bytes("a");
    List<Supplier<Future<?>>> uses = List.of(() -> turn.get(key), () -> turn.getMany(List.of(key)),
        () -> turn.list(new ScanOptions()), () -> turn.scan(new ScanOptions()).collect(Collectors.toList()),
        () -> turn.iterator(new ScanOptions()).next(), () -> Future.succeededFuture(declared.in(turn).get()),
        () -> turn.as(Codec.buffer(), Codec.buffer()).update(key, found -> key),
        () -> Future.succeededFuture(turn.put(key, key)), () -> Future.succeededFuture(turn.clear(KeyRange.all())),
        () -> Future.succeededFuture(turn.onCommit(again -> { })),
        () -> Future.succeededFuture().andThen(now -> turn.abort(new HandlerException(409, "NO", "too late"))));
    for (Supplier<Future<?>> use : uses) {
      codeOf(Future.succeededFuture().compose(now -> use.get())).onSuccess(code ->
          program.check(model -> model.require("late use " + uses.indexOf(use), code, ErrorCode.TURN_OVER)));
    }
    open.next().onSuccess(entry -> program.check(model -> model.require("a late iterator", "open", "closed")));
  }
}
