package io.borough.examples.faults;

import io.borough.verticles.backup.store.BackupStore;
import io.borough.verticles.backup.store.BackupStoreProvider;
import io.borough.verticles.backup.store.BackupStores;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;

/**
 * Folders as targets of backups, whose calls a test can stop or fail. The URI is {@code stepped://NODE/folder}, and
 * {@code ?BYTES} after it limits the space for files.
 */
public final class SteppedStores implements BackupStoreProvider {
  private static final AtomicReference<Trap> TRAP = new AtomicReference<>();
  private static volatile Thread hanging;

  /**
   * What happens at the next call that matches.
   *
   * @param call such as {@code put files/}, {@code has put backups/} or {@code delete files/}
   * @param failure what the call throws; null for a call that hangs until its node ends
   * @param reached gets the index of the calling node
   */
  private record Trap(String call, IOException failure, CompletableFuture<Integer> reached) {}

  /** Has the next matching call hang, and returns its node. */
  static CompletableFuture<Integer> hangAt(String call) {
    return failAt(call, null);
  }

  /** Has the call that hangs fail. */
  static void release() {
    hanging.interrupt();
  }

  static CompletableFuture<Integer> failAt(String call, IOException failure) {
    Trap next = new Trap(call, failure, new CompletableFuture<>());
    TRAP.set(next);
    return next.reached();
  }

  @Override
  public String scheme() {
    return "stepped";
  }

  @Override
  public BackupStore open(URI uri) {
    return new Stepped(Integer.parseInt(uri.getAuthority()), BackupStores.open("backup.to", uri.getPath()),
        uri.getQuery() == null ? Long.MAX_VALUE : Long.parseLong(uri.getQuery()));
  }

  private record Stepped(int node, BackupStore folder, long maxBytes) implements BackupStore {
    private void pass(String call) throws IOException {
      Trap trap = TRAP.get();
      if (trap != null && call.startsWith(trap.call()) && TRAP.compareAndSet(trap, null)) {
        hanging = Thread.currentThread();
        trap.reached().complete(node);
        while (trap.failure() == null && !Thread.currentThread().isInterrupted()) {
          LockSupport.park();
        }
        throw trap.failure() != null ? trap.failure() : new IOException("the node has ended");
      }
    }

    @Override
    public void put(String name, long bytes, Content content) throws IOException {
      pass("put " + name);
      if (bytes > 0 && folder.list("files/").values().stream().reduce(bytes, Long::sum) > maxBytes) {
        throw new IOException("No space left on device");
      }
      folder.put(name, bytes, content);
      pass("has put " + name);
    }

    @Override
    public InputStream get(String name) throws IOException {
      pass("get " + name);
      return folder.get(name);
    }

    @Override
    public SortedMap<String, Long> list(String prefix) throws IOException {
      pass("list " + prefix);
      return folder.list(prefix);
    }

    @Override
    public void delete(String name) throws IOException {
      pass("delete " + name);
      folder.delete(name);
    }

    @Override
    public void close() {
      folder.close();
    }
  }
}
