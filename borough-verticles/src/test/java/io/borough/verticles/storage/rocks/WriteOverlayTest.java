package io.borough.verticles.storage.rocks;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.error.StorageException;
import io.borough.impl.async.Environment;
import io.borough.impl.async.Ticker;
import io.borough.impl.memory.MemoryPlan;
import io.borough.options.StorageOptions;
import io.borough.testing.ManualTicker;
import io.borough.testing.Seeds;
import io.borough.testing.UnitTest;
import io.borough.verticles.storage.batch.RawWriteBatch;
import java.lang.reflect.Field;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.Snapshot;

/** Batches that wait in an overlay seem written, and RocksDB gets them whole and in their order. */
@UnitTest
class WriteOverlayTest {
  private static final String INDEX = "index";
  private static final long HEAP_BYTES = 8 << 20; // one overlay gets arrays of 64 KiB

  @TempDir
  Path folder;

  private final Machine machine = new Machine();
  private final RocksSettings settings = new RocksSettings(new StorageOptions(), machine);
  private final List<GuardedRocksDb> opened = new ArrayList<>();

  /** A small heap, a time that the test advances, and an overlays' thread that works when the test says so. */
  private static final class Machine implements Ticker, Environment {
    private final ManualTicker time = new ManualTicker();
    private final LinkedBlockingQueue<Runnable> waiting = new LinkedBlockingQueue<>();

    @Override
    public long nanos() {
      return time.nanos();
    }

    @Override
    public Environment environment() {
      return this;
    }

    @Override
    public long heapBytes() {
      return HEAP_BYTES;
    }

    @Override
    public ExecutorService newPool(String name, int threads, int maxWaiting) {
      return new ThreadPoolExecutor(0, 1, 0, TimeUnit.SECONDS, waiting) {
        @Override
        public void execute(Runnable task) {
          waiting.add(task);
        }
      };
    }

    void work() {
      for (Runnable next = waiting.poll(); next != null; next = waiting.poll()) {
        next.run();
      }
    }
  }

  @AfterEach
  void close() {
    opened.forEach(GuardedRocksDb::close);
    settings.close();
  }

  private GuardedRocksDb create() {
    opened.add(GuardedRocksDb.create(settings, folder.resolve("db" + opened.size())));
    return opened.get(opened.size() - 1);
  }

  private static byte[] bytes(String text) {
    return text.getBytes(ISO_8859_1);
  }

  private static String text(byte[] bytes) {
    return bytes == null ? null : new String(bytes, ISO_8859_1);
  }

  private void write(GuardedRocksDb database, Consumer<RawWriteBatch> changes) {
    database.use("write", db -> {
      RawWriteBatch batch = new RawWriteBatch(0);
      changes.accept(batch);
      batch.writeTo(db, settings.writes());
      return null;
    });
  }

  private void put(GuardedRocksDb database, String key, String value) {
    write(database, batch -> batch.put(bytes(key), bytes(value)));
  }

  private static String get(GuardedRocksDb database, String key) {
    return text(database.use("get", db -> db.get(bytes(key))));
  }

  private static Map<String, String> contents(ReadableDb db) throws RocksDBException {
    Map<String, String> all = new TreeMap<>();
    RangeIterator.forEach(db, new byte[] {1}, new byte[] {-1}, each -> all.put(text(each.key()), text(each.value())));
    return all;
  }

  private static Object field(Object owner, String name) throws ReflectiveOperationException {
    Field field = owner.getClass().getDeclaredField(name);
    field.setAccessible(true);
    return field.get(owner);
  }

  /** Returns what a crash could leave: the records that RocksDB itself has. */
  private static Map<String, String> written(GuardedRocksDb database) throws Exception {
    return contents(new ReadOnlyRocksDb((RocksDB) field(database, "db")));
  }

  private static List<byte[]> arraysOf(GuardedRocksDb database) throws ReflectiveOperationException {
    Object overlay = field(database, "overlay");
    List<Object> all = new ArrayList<>((Collection<?>) field(overlay, "spares"));
    all.addAll(Arrays.asList(field(overlay, "active"), field(overlay, "sealed")));
    List<byte[]> arrays = new ArrayList<>();
    for (Object each : all) {
      if (each != null) {
        arrays.add((byte[]) field(each, "bytes"));
      }
    }
    return arrays;
  }

  /** Returns one of some hundred keys, which begin alike, end in zeros, and have bytes with and without a sign. */
  private static String key(Random random) {
    return List.of("\u0001", "\u0090abcde", "\u0090abcd\0", "k".repeat(130)).get(random.nextInt(4))
        + "\0".repeat(random.nextInt(4)) + (random.nextInt(9) == 0 ? "" : (char) (random.nextInt(16) * 16));
  }

  private void writeRandomly(GuardedRocksDb database, NavigableMap<String, String> model, Random random, int index) {
    write(database, batch -> {
      for (int i = random.nextInt(30); i > 0; i--) {
        String key = key(random);
        int kind = random.nextInt(3_000);
        if (kind == 0) {
          batch.deleteRange(bytes(key), bytes(key + "\u00ff"));
          model.subMap(key, key + "\u00ff").clear();
        } else if (kind % 4 == 0) {
          batch.delete(bytes(key));
          model.remove(key);
        } else {
          String value = kind % 9 == 0 ? "" : index + "v".repeat(kind == 1 ? 70_000 : random.nextInt(300));
          batch.put(bytes(key), bytes(value));
          model.put(key, value);
        }
      }
      batch.put(bytes(INDEX), bytes("" + index));
      model.put(INDEX, "" + index);
    });
  }

  private static void comparePoints(OverlaidRocksDb db, ReadOptions options, Map<String, String> model, Random random)
      throws RocksDBException {
    List<String> keys = List.of(key(random), key(random), key(random), INDEX);
    assertThat(db.multiGetAsList(options, keys.stream().map(WriteOverlayTest::bytes).toList()))
        .map(WriteOverlayTest::text).isEqualTo(keys.stream().map(model::get).toList());
    String value = model.get(keys.get(0));
    assertThat(text(db.get(options, bytes(keys.get(0))))).isEqualTo(value);
    byte[] header = new byte[2];
    assertThat(db.get(options, bytes(keys.get(0)), header)).isEqualTo(value == null ? -1 : value.length());
    assertThat(header).isEqualTo(Arrays.copyOf(bytes(value == null ? "" : value), 2));
  }

  @Test
  void readsSeeEveryBatchWhileRocksDbIsAsItWasAfterAnEarlierOne() throws Exception {
    Random random = new Random(Seeds.forTest());
    GuardedRocksDb database = create();
    NavigableMap<String, String> model = new TreeMap<>();
    List<Map<String, String>> history = new ArrayList<>(List.of(Map.of()));
    Snapshot snapshot = database.pin();
    int pinnedAt = 0;
    int timesBehind = 0;
    for (int index = 1; index <= 1_500; index++) {
      writeRandomly(database, model, random, index);
      history.add(new TreeMap<>(model));
      switch (random.nextInt(200)) {
        case 0 -> assertThat(database.<Map<String, String>>use("scan", WriteOverlayTest::contents)).isEqualTo(model);
        case 1 -> {
          database.release(snapshot);
          snapshot = database.pin();
          pinnedAt = index;
        }
        case 2, 3, 4 -> machine.time.advanceMs(1_000);
        case 5, 6, 7, 8, 9, 10 -> machine.work();
        default -> { }
      }
      OverlaidRocksDb overlaid = database.use("read", db -> db);
      try (ReadOptions now = new ReadOptions(); ReadOptions pinned = new ReadOptions().setSnapshot(snapshot)) {
        comparePoints(overlaid, now, model, random);
        comparePoints(overlaid, pinned, history.get(pinnedAt), random);
      }
      Map<String, String> written = written(database);
      int writtenIndex = Integer.parseInt(written.getOrDefault(INDEX, "0"));
      assertThat(written).isEqualTo(history.get(writtenIndex));
      timesBehind += writtenIndex < index ? 1 : 0;
    }
    assertThat(timesBehind).isGreaterThan(1_000);

    database.close();
    opened.add(GuardedRocksDb.open(settings, database.folder()));
    assertThat(written(opened.get(1))).isEqualTo(model);
  }

  @Test
  void aKeyIsWrittenOnceASecondAndOnTheOverlaysThread() throws Exception {
    GuardedRocksDb database = create();
    RocksDB rocks = (RocksDB) field(database, "db");
    long sequence = rocks.getLatestSequenceNumber();
    for (int i = 1; i <= 100; i++) {
      put(database, "k", "v" + i);
    }
    machine.time.advanceMs(1_000);
    put(database, "k", "later");
    assertThat(written(database)).isEmpty();

    machine.work();

    assertThat(written(database)).isEqualTo(Map.of("k", "v100"));
    assertThat(rocks.getLatestSequenceNumber()).isEqualTo(sequence + 1);
    assertThat(database.countNewRecords()).as("with the format").isEqualTo(102);
  }

  @Test
  void noReaderGoesBackWhileArraysAreWritten() {
    GuardedRocksDb database = create();
    int last = 20_000;
    AtomicInteger acknowledged = new AtomicInteger();
    put(database, INDEX, "0");
    List<Runnable> others = List.of(machine::work, () -> {
      int least = acknowledged.get();
      assertThat(Integer.parseInt(get(database, INDEX))).isGreaterThanOrEqualTo(least);
    }, () -> {
      int least = acknowledged.get();
      Map<String, String> all = database.use("scan", WriteOverlayTest::contents);
      assertThat(Integer.parseInt(all.get(INDEX))).isGreaterThanOrEqualTo(least);
      assertThat(all.getOrDefault("copy", "0")).isEqualTo(all.get(INDEX));
    });
    List<CompletableFuture<Void>> threads = others.stream().map(each -> CompletableFuture.runAsync(() -> {
      while (acknowledged.get() < last) {
        each.run();
        Thread.yield();
      }
    }, task -> new Thread(task).start())).toList();
    try {
      for (int i = 1; i <= last; i++) {
        byte[] index = bytes("" + i);
        write(database, batch -> List.of(INDEX, "copy").forEach(key -> batch.put(bytes(key), index)));
        acknowledged.set(i);
        machine.time.advanceMs(200);
      }
    } finally {
      acknowledged.set(last);
    }
    threads.forEach(CompletableFuture::join);
  }

  @Test
  void theRangeDeletionOfAnErasureWipesBothArrays() throws Exception {
    GuardedRocksDb database = create();
    put(database, "k1", "secret");
    machine.time.advanceMs(1_000);
    put(database, "k2", "secret");
    assertThat(arraysOf(database)).hasSize(2).allMatch(each -> text(each).contains("secret"));

    write(database, batch -> batch.deleteRange(bytes("k"), bytes("l")));

    assertThat(arraysOf(database)).hasSize(2).allSatisfy(each -> assertThat(each).containsOnly(0));
    assertThat(get(database, "k2")).isNull();
  }

  @Test
  void anIdleOverlayGivesUpItsArraysWhenAnotherDatabaseOpens() throws Exception {
    for (int count = 1; count <= 4; count++) {
      GuardedRocksDb database = create();
      machine.work();
      for (int i = 0; i < 300; i++) {
        put(database, "k" + i, "v".repeat(1_000));
      }
      long bytes = 0;
      for (GuardedRocksDb each : opened) {
        bytes += arraysOf(each).stream().mapToLong(array -> array.length).sum();
        assertThat(get(each, "k299")).hasSize(1_000);
      }
      assertThat(bytes).as("without indexes and sorted copies").isPositive()
          .isLessThanOrEqualTo(new MemoryPlan(HEAP_BYTES).overlayBytes() / 2);
    }
  }

  @Test
  void aWriteThatFailsOnTheOverlaysThreadIsReported() {
    GuardedRocksDb database = create();
    List<BoroughException> failures = new ArrayList<>();
    database.onWriteFailure(failures::add);
    put(database, "k", "first");
    machine.time.advanceMs(1_000);
    put(database, "k", "second");
    settings.writes().setSync(true); // which RocksDB refuses without its log

    machine.work();

    assertThat(failures).map(BoroughException::code).containsExactly(ErrorCode.STORAGE_FAILED);
  }

  @Test
  void afterAFailedWriteTheChangesStayReadableAndTheNextBatchFails() {
    GuardedRocksDb database = create();
    put(database, "k", "first");
    machine.time.advanceMs(1_000);
    put(database, "other", "second");
    settings.writes().setSync(true); // which RocksDB refuses without its log

    machine.work();

    assertThatThrownBy(() -> put(database, "k", "third")).isInstanceOf(StorageException.class);
    assertThatThrownBy(database::pin).isInstanceOf(StorageException.class);
    assertThat(get(database, "k")).isEqualTo("first");
    settings.writes().setSync(false);
    assertThat(database.<Map<String, String>>use("scan", WriteOverlayTest::contents))
        .isEqualTo(Map.of("k", "first", "other", "second"));
  }
}
