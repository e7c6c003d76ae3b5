package io.borough.verticles.backup.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.nio.file.NoSuchFileException;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What every {@link BackupStore} does. Each kind of store has a subclass of this test. */
public abstract class BackupStoreContract {
  private static final int LARGE_BYTES = 300_001; // more than one buffer of any store

  private BackupStore store;

  /** Returns the target of a store that is empty, as a user names it. */
  protected abstract String emptyTarget() throws IOException;

  /** Returns bytes that differ with their number. */
  public static byte[] bytes(int count) {
    byte[] bytes = new byte[count];
    new Random(count).nextBytes(bytes);
    return bytes;
  }

  /** Stores an object. */
  public static void put(BackupStore store, String name, byte[] bytes) throws IOException {
    store.put(name, bytes.length, () -> new ByteArrayInputStream(bytes));
  }

  /** Returns the bytes of an object. */
  public static byte[] read(BackupStore store, String name) throws IOException {
    try (InputStream in = store.get(name)) {
      return in.readAllBytes();
    }
  }

  /** Returns a stream that has some bytes, and fails in place of its end. */
  public static InputStream failingAfter(int count, IOException failure) {
    return new FilterInputStream(new ByteArrayInputStream(bytes(count))) {
      @Override
      public int read() throws IOException {
        failAtEnd();
        return in.read();
      }

      @Override
      public int read(byte[] buffer, int offset, int length) throws IOException {
        failAtEnd();
        return in.read(buffer, offset, length);
      }

      private void failAtEnd() throws IOException {
        if (in.available() == 0) {
          throw failure;
        }
      }
    };
  }

  @BeforeEach
  final void open() throws IOException {
    store = BackupStores.open("backup.to", emptyTarget());
  }

  @AfterEach
  final void close() {
    store.close();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, LARGE_BYTES})
  void anObjectIsReadAsItWasPutInPlaceOfTheFormerOne(int count) throws IOException {
    put(store, "files/a-1/Object.0", bytes(7));
    put(store, "files/a-1/Object.0", bytes(count));

    assertThat(read(store, "files/a-1/Object.0")).isEqualTo(bytes(count));
    assertThat(store.list("files/")).isEqualTo(Map.of("files/a-1/Object.0", (long) count));
  }

  @Test
  void theLogAndErasuresAreWrittenReadAndPruned() throws IOException {
    StoredChain stored = new StoredChain(store);
    stored.moments(4, 1, 3);
    ErasureRecord erasure = new ErasureRecord(1, ErasureRecord.hashOf("a"), 2, 3_500, 4);
    stored.target().erasures().add(stored.id(1), erasure);
    assertThat(stored.verify(3, true).entries()).isEqualTo(3);

    stored.target().prune(stored.id(3), 1);

    assertThat(store.list("logs/")).hasSize(1);
    assertThat(stored.verify(3, true).problems()).isEmpty();
    assertThat(stored.target().erasures().list(stored.id(1))).containsExactly(erasure);
  }

  @Test
  void aListHasTheNamesAndSizesUnderItsPrefixAtAnyDepthInOrder() throws IOException {
    assertThat(store.list("files/")).isEmpty();
    for (String name : List.of("files/b/2", "files/a/1", "files/c", "files-x/3", "backups/4.json")) {
      put(store, name, bytes(name.length()));
    }

    assertThat(store.list("files/"))
        .containsExactly(Map.entry("files/a/1", 9L), Map.entry("files/b/2", 9L), Map.entry("files/c", 7L));
    assertThat(store.list("files/b/")).containsOnlyKeys("files/b/2");
    assertThat(store.list("none/")).isEmpty();
  }

  @Test
  void aDeletedObjectIsMissingAndMayBeDeletedAgain() throws IOException {
    store.delete("files/a/1");
    assertThatThrownBy(() -> store.get("files/a/1")).isInstanceOf(NoSuchFileException.class);
    put(store, "files/a/1", bytes(1));
    put(store, "files/b/2", bytes(2));

    store.delete("files/a/1");
    store.delete("files/a/1");

    assertThatThrownBy(() -> store.get("files/a/1")).isInstanceOf(NoSuchFileException.class);
    assertThat(store.list("files/")).containsOnlyKeys("files/b/2");
  }

  /** A backup that is abandoned, or a file that is damaged, ends its upload so. */
  @ParameterizedTest
  @ValueSource(ints = {0, LARGE_BYTES / 2, LARGE_BYTES - 1, LARGE_BYTES})
  void aContentThatFailsFailsThePutAtOnceAndChangesNothing(int intactBytes) throws IOException {
    IOException failure = new InterruptedIOException("the backup was abandoned");
    AtomicInteger opened = new AtomicInteger();
    put(store, "files/former", bytes(7));

    for (String name : List.of("files/former", "files/new")) {
      assertThatIOException().isThrownBy(() -> store.put(name, LARGE_BYTES, () -> {
        opened.incrementAndGet();
        return failingAfter(intactBytes, failure);
      })).isSameAs(failure);
    }

    assertThat(opened).hasValue(2);
    assertThat(read(store, "files/former")).isEqualTo(bytes(7));
    assertThatThrownBy(() -> store.get("files/new")).isInstanceOf(NoSuchFileException.class);
  }

  @Test
  void aContentThatCannotBeOpenedLeavesNoObject() throws IOException {
    assertThatIOException().isThrownBy(() -> store.put("files/a", 0, () -> {
      throw new IOException("gone");
    })).withMessage("gone");

    assertThat(store.list("files/")).isEmpty();
  }

  @Test
  void aPutReadsItsContentOnceAndClosesIt() throws IOException {
    AtomicInteger opened = new AtomicInteger();
    AtomicInteger closed = new AtomicInteger();

    store.put("files/a", LARGE_BYTES, () -> {
      opened.incrementAndGet();
      return new ByteArrayInputStream(bytes(LARGE_BYTES)) {
        @Override
        public void close() {
          closed.incrementAndGet();
        }
      };
    });

    assertThat(List.of(opened.get(), closed.get())).containsExactly(1, 1);
  }

  @Test
  void severalThreadsUseAStoreAtOnce() throws Exception {
    ExecutorService threads = Executors.newFixedThreadPool(4);
    try {
      for (Future<byte[]> each : threads.invokeAll(IntStream.range(0, 4).<Callable<byte[]>>mapToObj(i -> () -> {
        put(store, "files/a/same", bytes(50_000 + i));
        put(store, "files/a/" + i, bytes(i));
        return read(store, "files/a/same");
      }).toList())) {
        assertThat(each.get()).hasSizeBetween(50_000, 50_003).isEqualTo(bytes(each.get().length));
      }
    } finally {
      threads.shutdownNow();
    }

    assertThat(store.list("files/")).hasSize(5);
  }
}
