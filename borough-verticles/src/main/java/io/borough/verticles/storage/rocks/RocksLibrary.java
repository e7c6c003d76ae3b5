package io.borough.verticles.storage.rocks;

import io.borough.error.ErrorCode;
import io.borough.impl.error.Failures;
import org.rocksdb.RocksDB;
import org.rocksdb.util.Environment;

/** Loads RocksDB's native library, once in a process. Thread: any. */
public final class RocksLibrary {
  private static final Throwable LIBRARY_FAILURE = loadLibrary(); // one attempt: a second one may block for ever

  private RocksLibrary() {}

  /**
   * Loads RocksDB's native library, so that a failure is known before anything is opened. Blocks on the disk.
   *
   * @throws io.borough.error.RejectedException {@code UNSUPPORTED}; the message says what to set
   */
  public static void prepare() {
    if (LIBRARY_FAILURE != null) {
      if (!jarHasLibrary()) {
        throw ErrorCode.UNSUPPORTED.failure("RocksDB's jar has no native library for this platform, "
            + System.getProperty("os.name") + " on " + System.getProperty("os.arch")
            + ". Use a distribution that was built on this platform, or with -Dnatives=all", LIBRARY_FAILURE);
      }
      Throwable root = LIBRARY_FAILURE.getCause() == null ? LIBRARY_FAILURE : LIBRARY_FAILURE.getCause();
      throw ErrorCode.UNSUPPORTED.failure("RocksDB's native library cannot be loaded: " + Failures.messageOf(root)
          + ". It is unpacked into java.io.tmpdir, which is " + System.getProperty("java.io.tmpdir")
          + ": set that to a folder which can be written and may hold programs", LIBRARY_FAILURE);
    }
  }

  private static boolean jarHasLibrary() {
    try {
      return RocksDB.class.getResource("/" + Environment.getJniLibraryFileName("rocksdb")) != null;
    } catch (UnsupportedOperationException e) { // RocksDB does not know the platform
      return false;
    }
  }

  private static Throwable loadLibrary() {
    try {
      RocksDB.loadLibrary();
      return null;
    } catch (RuntimeException | LinkageError e) {
      return e;
    }
  }
}
