package io.borough.verticles.simulation.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.impl.command.erasure.OpenErasure;
import io.borough.verticles.io.FileProblem;
import io.borough.verticles.kit.LocalCluster;
import io.borough.verticles.statemachine.ShardStore;
import io.borough.verticles.storage.format.KeyLayout;
import io.borough.verticles.storage.format.KeyLayout.Expiring;
import io.borough.verticles.storage.rocks.RangeIterator;
import io.borough.verticles.storage.rocks.ReadOnlyRocksDb;
import io.borough.verticles.storage.stopped.StoreVerifier;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.rocksdb.Options;
import org.rocksdb.RocksDBException;

/**
 * Checks that a store has no record outside its arc, and that its counts and indexes equal its records. A split's trim
 * is checked as soon as it ends, because messages, timers and stale pointers soon go by themselves.
 */
public final class StoreAudit {
  private StoreAudit() {}

  /** Checks a store whose trim has just ended, through a checkpoint in a folder that does not exist. */
  static void verifyTrimmed(String what, ShardStore store, Path checkpoint) {
    assertThat(store.erasures().stream().filter(OpenErasure::isOfSplit)).as("the purges of splits in %s", what)
        .hasSizeLessThan(2);
    assertThat(store.erasures()).as("the open erasures of %s", what)
        .allMatch(each -> each.isOfSplit() || store.arc().contains(each.partition()));
    store.checkpoint(checkpoint);
    verify(what, checkpoint);
    LocalCluster.delete(checkpoint);
  }

  /** Checks a checkpoint. */
  public static void verify(String what, Path checkpoint) {
    List<FileProblem> problems = new ArrayList<>();
    new StoreVerifier(problems::add, file -> true).verify(checkpoint);
    assertThat(problems).as("the problems of %s", what).isEmpty();
    try (Options options = new Options().setMaxFileOpeningThreads(1);
        ReadOnlyRocksDb db = ReadOnlyRocksDb.open(options, checkpoint)) {
      for (Expiring kind : Expiring.values()) {
        RangeIterator.forEach(db, kind.records().prefix(), each -> {
          long expiresMs = KeyLayout.expiresMs(each.value());
          if (expiresMs > 0 && db.get(kind.pointer(expiresMs, each.key())) == null) {
            throw new AssertionError(what + " has " + kind + " of " + KeyLayout.partition(each.key())
                + " that its index by time lacks");
          }
        });
      }
    } catch (RocksDBException e) {
      throw new AssertionError(e);
    }
  }
}
