package io.borough.verticles.simulation.cluster;

import io.borough.verticles.backup.store.BackupStore;
import io.borough.verticles.simulation.loop.World;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.NoSuchFileException;
import java.util.Arrays;
import java.util.Map;
import java.util.Random;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

/**
 * The faults of the target of backups, as all nodes see it. Either all deletions fail or none does, because real
 * threads make some of them, and the others come in the order of hashes that differ between runs.
 */
public final class SimulatedTarget {
  private final World world;
  private final Random random;
  private final Map<String, byte[]> deleted = new ConcurrentHashMap<>();
  private Health health = Health.WELL;
  private Runnable observer = () -> { };
  private boolean isObserverDue;

  /** How the target answers. */
  public enum Health {
    WELL,
    /** Every call fails. */
    AWAY,
    /** Some calls fail. A put that fails may have stored its object, or a part of it. */
    FLAKY,
    /** Half of the puts are refused, unless they are empty. */
    FULL,
    /** Nothing can be deleted. */
    APPEND_ONLY,
    /** Half of the files that hold data are lost although their puts succeed, as if they went to another place. */
    MISPLACING
  }

  SimulatedTarget(World world) {
    this.world = world;
    this.random = world.choices().of("the target of backups");
  }

  public void set(Health next) {
    health = next;
  }

  /** Sets what runs after each task that has put or deleted an object. */
  public void observe(Runnable next) {
    observer = next;
  }

  /** Returns the objects that the nodes have deleted, as a bucket with versions keeps them. */
  public Map<String, byte[]> deleted() {
    return deleted;
  }

  BackupStore wrap(BackupStore store) {
    return new Store(store);
  }

  private void changed() {
    if (world.current() != null && !isObserverDue) { // a thread that deletes has a task which waits for it
      isObserverDue = true;
      world.after(0, () -> {
        isObserverDue = false;
        observer.run();
      });
    }
  }

  private boolean strikes(Health kind, int oneIn) {
    return health == kind && random.nextInt(oneIn) == 0;
  }

  private static void failIf(boolean fails, String why) throws IOException {
    if (fails) {
      throw new IOException(why);
    }
  }

  private void reach() throws IOException {
    failIf(health == Health.AWAY || strikes(Health.FLAKY, 20), "the server does not answer");
  }

  private final class Store implements BackupStore {
    private final BackupStore real;

    Store(BackupStore real) {
      this.real = real;
    }

    @Override
    public void put(String name, long bytes, Content content) throws IOException {
      reach();
      changed();
      failIf(strikes(Health.FULL, 2) && bytes > 0, "quota exceeded");
      if (strikes(Health.FLAKY, 8) && bytes > 0) {
        real.put(name + ".torn.part", 1, () -> new ByteArrayInputStream(new byte[1]));
        throw new IOException("the connection was reset");
      }
      if (random.nextInt(8) == 0 && content.preview() != null) {
        try (InputStream ahead = content.preview().open(); InputStream sent = content.open()) {
          if (!Arrays.equals(ahead.readAllBytes(), sent.readAllBytes())) {
            world.fail(new AssertionError("the preview of " + name + " differs from its content"));
          }
        }
      }
      if (!strikes(Health.MISPLACING, 2) || !name.startsWith("files/") && !name.startsWith("logs/")) {
        real.put(name, bytes, content);
      }
      failIf(strikes(Health.FLAKY, name.endsWith(".json") ? 3 : 20), "the reply was lost");
    }

    @Override
    public InputStream get(String name) throws IOException {
      reach();
      return real.get(name);
    }

    @Override
    public SortedMap<String, Long> list(String prefix) throws IOException {
      reach();
      return real.list(prefix);
    }

    @Override
    public void delete(String name) throws IOException {
      failIf(health == Health.AWAY || health == Health.APPEND_ONLY, "the deletion is refused");
      changed();
      try (InputStream in = real.get(name)) {
        deleted.put(name, in.readAllBytes());
      } catch (NoSuchFileException e) {
        return;
      }
      real.delete(name);
    }

    @Override
    public void deleteUnfinished(String prefix, Predicate<String> hasEnded) throws IOException {
      reach();
      changed();
      real.deleteUnfinished(prefix, hasEnded);
    }

    @Override
    public void close() {
      real.close();
    }

    @Override
    public String toString() {
      return real.toString();
    }
  }
}
