package io.borough.verticles.storage.rocks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.borough.error.StorageException;
import io.borough.impl.async.Ticker;
import io.borough.options.StorageOptions;
import io.borough.testing.UnitTest;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.FlushOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

@UnitTest
class TableVerifierTest {
  private static final int KEYS = 2_000;
  private static final int STEP = 97; // prime, so that each kind of block is hit in different places

  @TempDir
  private Path folder;

  /** A table's filter is small, and the checksums that RocksDB verifies leave out its partitions. */
  @Test
  void aFlippedByteInAnyPlaceOfATableIsFound() throws IOException, RocksDBException {
    try (RocksSettings settings = new RocksSettings(new StorageOptions(), Ticker.SYSTEM)) {
      Path table = write(settings);
      settings.tables().verify(table);
      byte[] whole = Files.readAllBytes(table);
      List<Integer> missed = new ArrayList<>();
      for (int at = 0; at < whole.length; at += STEP) {
        byte[] flipped = whole.clone();
        flipped[at] ^= 1;
        Files.write(table, flipped);
        try {
          settings.tables().verify(table);
          missed.add(at);
        } catch (StorageException found) {
          assertThat(found.getMessage()).contains(table.toString());
        }
      }
      assertThat(missed).as("unnoticed of " + whole.length + " bytes").isEmpty();
      Files.write(table, whole);
      assertThatCode(() -> settings.tables().verify(table)).doesNotThrowAnyException();
    }
  }

  private Path write(RocksSettings settings) throws IOException, RocksDBException {
    Path database = folder.resolve("db");
    try (RocksDB db = RocksDB.open(settings.fresh(), database.toString());
        FlushOptions flush = new FlushOptions()) {
      for (int key = 0; key < KEYS; key++) {
        byte[] bytes = ByteBuffer.allocate(8).putLong(key * 0x9E3779B97F4A7C15L).array();
        db.put(settings.writes(), bytes, bytes);
      }
      db.flush(flush);
    }
    try (Stream<Path> files = Files.list(database)) {
      return files.filter(file -> file.toString().endsWith(".sst")).findFirst().orElseThrow();
    }
  }
}
