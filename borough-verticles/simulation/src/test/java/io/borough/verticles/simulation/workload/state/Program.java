package io.borough.verticles.simulation.workload.state;

import static io.borough.verticles.simulation.workload.state.StateModel.bytes;
import static io.borough.verticles.simulation.workload.state.StateModel.text;

import io.borough.Entry;
import io.borough.EntryIterator;
import io.borough.EntryStream;
import io.borough.KeyRange;
import io.borough.Listing;
import io.borough.ScanOptions;
import io.borough.error.UnavailableException;
import io.borough.verticles.simulation.workload.Users;
import io.borough.verticles.simulation.workload.state.StateModel.Row;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * One execution of a random sequence of operations on a partition. Each operation is called for real, and leaves a
 * step that does the same to a {@link StateModel} and compares the results.
 */
final class Program {
  /** The key of a declared value. Ranges begin at or after it, and so never reach the journal or the count. */
  static final String DECLARED = ":v";
  static final List<String> KEYS = List.of(DECLARED, "a", "a\0", "ab", "b", "long key one", "long key two",
      "long key\u00e9one", "long\u00e9key one", "\u0080", "\u00ff", "\u00ff\u00ff");
  static final Duration LONG_TTL = Duration.ofDays(30);

  final int number;
  final Random random;
  private final List<Consumer<StateModel>> steps = new ArrayList<>();
  private final boolean sparesDeclared;
  private String lastKey;
  private boolean writes;
  private boolean overwritesBuffers;

  /** The writes that turns, transactions and batches have in common. */
  record Writer(BiConsumer<Buffer, Buffer> put, BiConsumer<Buffer, Buffer> putExpiring, Consumer<Buffer> delete,
      Consumer<KeyRange> clear) {}

  Program(int number, long seed) {
    this(number, seed, false);
  }

  private Program(int number, long seed, boolean sparesDeclared) {
    this.number = number;
    this.random = new Random(seed);
    this.sparesDeclared = sparesDeclared;
  }

  /**
   * Returns a program whose steps come here, whenever it runs. It spares the declared value, which changes at the
   * moment of a call.
   */
  Program nested() {
    Program inner = new Program(number, random.nextLong(), true);
    inner.overwritesBuffers = overwritesBuffers;
    change(inner::replay);
    return inner;
  }

  /** Lets the program overwrite each buffer that it has passed or received, as an actor may. */
  void overwriteBuffers() {
    overwritesBuffers = true;
  }

  boolean writes() {
    return writes;
  }

  void replay(StateModel model) {
    steps.forEach(step -> step.accept(model));
  }

  void check(Consumer<StateModel> step) {
    steps.add(step);
  }

  void change(Consumer<StateModel> step) {
    writes = true;
    steps.add(step);
  }

  /** Checks the result of an operation. The operation has ended if the program has, awaited or not. */
  <T> Future<T> check(String what, Future<T> found, BiConsumer<StateModel, T> step) {
    check(model -> {
      if (found.succeeded()) {
        step.accept(model, found.result());
      } else if (!(found.cause() instanceof UnavailableException)) {
        model.require(what, found.isComplete() ? found.cause().toString() : "no end", "a result");
      }
    });
    return found;
  }

  /** Calls some operations. It awaits some of them before the next one, and perhaps all at the end. */
  Future<Void> run(Users users, Supplier<Future<?>> operation) {
    List<Future<?>> all = new ArrayList<>();
    double awaited = oneOf(List.of(0.0, 0.3, 1.0));
    Future<Void> last = Future.succeededFuture();
    for (int left = random.nextInt(1, 10); left > 0; left--) {
      last = last.compose(before -> {
        Future<?> called = operation.get();
        all.add(called);
        return random.nextDouble() < awaited ? users.perhapsLater(called).mapEmpty() : Future.succeededFuture();
      });
    }
    return random.nextBoolean() ? last : last.compose(called -> Future.all(all).mapEmpty());
  }

  <T> T oneOf(List<T> all) {
    return all.get(random.nextInt(all.size()));
  }

  /** Returns a key, often the one of the last operation. */
  private String key() {
    lastKey = lastKey != null && random.nextInt(3) == 0 ? lastKey : oneOf(KEYS);
    return lastKey;
  }

  String writableKey() {
    return Stream.generate(this::key).filter(key -> !sparesDeclared || !key.equals(DECLARED)).findFirst().orElseThrow();
  }

  /** Returns a new value. Some need a second byte for their length, or count in the memory budget. */
  String value() {
    int padding = random.nextInt(20) == 0 ? 1_100 : random.nextInt(4) == 0 ? random.nextInt(100, 125) : 0;
    return random.nextInt(20) == 0 ? "" : number + "." + random.nextInt(1_000) + "-".repeat(padding);
  }

  private KeyRange range(String from) {
    KeyRange range = random.nextInt(3) == 0 ? KeyRange.all().gt(bytes(from)) : KeyRange.all().gte(bytes(from));
    return switch (random.nextInt(5)) {
      case 0 -> range.lt(bytes(oneOf(KEYS)));
      case 1, 2 -> range.lte(bytes(oneOf(KEYS.subList(KEYS.indexOf(from), KEYS.size()))));
      case 3 -> range.withPrefix(bytes(from.substring(0, 1)));
      default -> range;
    };
  }

  ScanOptions options() {
    return new ScanOptions().setRange(range(random.nextBoolean() ? DECLARED : oneOf(KEYS)))
        .setReverse(random.nextBoolean()).setLimit(random.nextBoolean() ? -1 : random.nextInt(6))
        .setPageSize(oneOf(List.of(1, 2, 3, 256)));
  }

  private ScanOptions partialOptions() {
    return options().setKeys(random.nextInt(5) > 0).setValues(random.nextInt(5) > 0);
  }

  /** Returns the text of a buffer that the program needs no longer. */
  private String consume(Buffer used) {
    String text = text(used);
    if (overwritesBuffers && used != null && used.length() > 0) {
      used.setByte(0, (byte) '?');
    }
    return text;
  }

  private Row consume(Entry entry) {
    return entry == null ? null
        : new Row(consume(entry.key()), consume(entry.value()), entry.revision(), entry.expiresAt() != null);
  }

  Future<?> write(Writer writer) {
    String key = writableKey();
    String value = value();
    Buffer keyBytes = bytes(key);
    Buffer valueBytes = bytes(value);
    int kind = random.nextInt(12);
    if (kind < 2) {
      KeyRange range = range(key);
      writer.clear().accept(range);
      change(model -> model.clear(range));
    } else if (kind < 4) {
      writer.delete().accept(keyBytes);
      change(model -> model.clear(KeyRange.all().gte(bytes(key)).lte(bytes(key))));
    } else {
      boolean expires = kind < 6 && !key.equals(DECLARED);
      (expires ? writer.putExpiring() : writer.put()).accept(keyBytes, valueBytes);
      change(model -> model.put(key, value, expires));
    }
    consume(keyBytes);
    consume(valueBytes);
    return Future.succeededFuture();
  }

  Future<?> get(Function<Buffer, Future<Buffer>> get) {
    return get(get, key());
  }

  Future<?> get(Function<Buffer, Future<Buffer>> get, String key) {
    Buffer asked = bytes(key);
    Future<String> found = get.apply(asked).map(this::consume);
    consume(asked);
    return check("get", found, (model, value) -> model.require("get " + key, value, model.value(key)));
  }

  Future<?> getMany(Function<List<Buffer>, Future<List<Buffer>>> getMany) {
    List<String> keys = Stream.generate(this::key).limit(random.nextInt(5)).toList();
    List<Buffer> asked = keys.stream().map(StateModel::bytes).toList();
    Future<List<String>> found = getMany.apply(asked).map(values -> values.stream().map(this::consume).toList());
    asked.forEach(this::consume);
    return check("getMany", found,
        (model, values) -> model.require("getMany " + keys, values, keys.stream().map(model::value).toList()));
  }

  /**
   * Lists a range.
   *
   * @param exactCut false for a transaction, which does not depend on the entries that follow a cut list
   */
  Future<?> list(Function<ScanOptions, Future<List<Entry>>> list, boolean exactCut) {
    ScanOptions options = options();
    Future<Listing<Row>> found = list.apply(options).map(entries -> Listing.map(entries, this::consume));
    return check("list", found, (model, rows) -> {
      List<Row> all = model.range(options);
      model.requireRows("list " + options, rows, first(all, options.getLimit()), options);
      model.require("the cut of " + options, rows.isCut(), all.size() > rows.size() || !exactCut && rows.isCut());
    });
  }

  private static List<Row> first(List<Row> all, long limit) {
    return limit < 0 ? all : all.stream().limit(limit).toList();
  }

  /** Reads a stream, perhaps entry by entry, and perhaps closes it early. */
  Future<?> scan(Function<ScanOptions, EntryStream> open) {
    ScanOptions options = partialOptions();
    boolean paced = random.nextBoolean();
    int wanted = random.nextInt(4) == 0 ? random.nextInt(1, 4) : -1;
    List<Row> rows = new ArrayList<>();
    Promise<List<Row>> found = Promise.promise();
    EntryStream scan = open.apply(options).pause();
    scan.exceptionHandler(found::fail).endHandler(end -> found.complete(rows)).handler(entry -> {
      rows.add(consume(entry));
      if (rows.size() == wanted) {
        scan.close().map(rows).onComplete(found);
      } else if (paced) {
        scan.fetch(1);
      }
    });
    if (paced) {
      scan.fetch(1);
    } else {
      scan.resume();
    }
    return check("scan", found.future(), (model, all) -> model.requireRows("scan " + options, all,
        first(first(model.range(options), options.getLimit()), wanted), options));
  }

  /** Takes some entries from an iterator, and jumps before some of them. */
  Future<?> iterate(Function<ScanOptions, EntryIterator> open) {
    ScanOptions options = partialOptions();
    List<String> jumps =
        Stream.generate(() -> random.nextInt(3) == 0 ? oneOf(KEYS) : null).limit(random.nextInt(1, 8)).toList();
    List<Row> rows = new ArrayList<>();
    EntryIterator iterator = open.apply(options);
    Future<?> last = Future.succeededFuture();
    for (String jump : jumps) {
      last = last.compose(before -> (jump == null ? iterator : iterator.seek(bytes(jump))).next())
          .map(entry -> rows.add(consume(entry)));
    }
    return check("iterator", last.compose(all -> iterator.close()), (model, closed) -> model.requireRows(
        "iterator " + options + " with " + jumps, rows, walk(model.range(options), options, jumps), options));
  }

  private static List<Row> walk(List<Row> all, ScanOptions options, List<String> jumps) {
    List<Row> given = new ArrayList<>();
    int direction = options.isReverse() ? -1 : 1;
    long at = 0;
    long count = 0;
    for (String jump : jumps) {
      at = jump == null ? at : all.stream().filter(row -> direction * row.key().compareTo(jump) < 0).count();
      boolean ended = at == all.size() || count == options.getLimit();
      given.add(ended ? null : all.get((int) at++));
      count += ended ? 0 : 1;
    }
    return given;
  }
}
