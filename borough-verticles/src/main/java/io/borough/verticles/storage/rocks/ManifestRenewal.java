package io.borough.verticles.storage.rocks;

import io.borough.error.ErrorCode;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.nio.file.Files;
import java.nio.file.Path;
import org.rocksdb.MutableDBOptions;

/**
 * Makes an open database begin a new manifest. A manifest has the first and the last key of every table that was
 * written since it began, also of those that are gone. Blocks; one thread at a time for each database.
 */
public final class ManifestRenewal {
  private static final String[] BOUNDS = {"max_manifest_file_size", "max_manifest_space_amp_pct"};
  private static final String USUAL_GROWTH_PERCENT = "500"; // RocksDB's default
  private static final byte[] UNUSED_KEY = {0};

  private ManifestRenewal() {}

  /** Begins a manifest that names only the present tables. RocksDB deletes the previous one in the background. */
  public static void renew(GuardedRocksDb database, RocksSettings settings) throws IOException {
    Path previous = current(database);
    database.use("renew the manifest of " + database.folder(), db -> {
      try {
        db.setDBOptions(bounds("1", "0"));
        db.delete(settings.writes(), UNUSED_KEY); // the bounds are checked when a table is added
        database.flush();
      } finally {
        db.setDBOptions(bounds(Long.toString(settings.existing().maxManifestFileSize()), USUAL_GROWTH_PERCENT));
      }
      return null;
    });
    if (current(database).equals(previous)) {
      throw new IOException("RocksDB has not replaced " + previous);
    }
  }

  /** Returns the manifest that is in use. */
  public static Path current(GuardedRocksDb database) throws IOException {
    return database.folder().resolve(Files.readString(database.folder().resolve("CURRENT")).strip());
  }

  /** RocksDB lets an open database change these two options, but its builder for Java does not list them. */
  private static MutableDBOptions bounds(String... values) {
    try {
      Constructor<MutableDBOptions> options =
          MutableDBOptions.class.getDeclaredConstructor(String[].class, String[].class);
      options.setAccessible(true);
      return options.newInstance(BOUNDS, values);
    } catch (ReflectiveOperationException e) {
      throw ErrorCode.INTERNAL.failure("this version of RocksDB takes options in another way", e);
    }
  }
}
