package io.borough.verticles.cluster.lives;

import io.borough.verticles.kit.ForkedNode;
import io.borough.verticles.kit.PowerCutDisk;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Where one node runs: its process, its port and its disk, which may change places with that of another one. */
final class Machine {
  private static final String HOST = "127.0.0.1";

  private final ForkedNode node;
  private int port = freePort();
  private Disk disk;
  private boolean isReady;

  /**
   * A disk with the data folder and, perhaps, a copy of it.
   *
   * @param powerCut null where the machine cannot make file systems: then a power cut is a kill, and no disk is full
   */
  record Disk(Path folder, PowerCutDisk powerCut) {
    Path data() {
      return folder.resolve("data");
    }

    Path copy() {
      return folder.resolve("copy");
    }

    private Path ballast() {
      return folder.resolve("ballast");
    }

    /** Leaves so many bytes free. */
    void fill(long freeBytes) {
      if (powerCut == null) {
        return;
      }
      try (RandomAccessFile file = new RandomAccessFile(ballast().toFile(), "rw")) {
        byte[] block = new byte[1 << 20];
        while (Files.getFileStore(folder).getUsableSpace() > freeBytes) {
          file.write(block);
        }
      } catch (IOException e) {
        if (freeBytes > 0) {
          throw new UncheckedIOException(e);
        }
      }
    }

    /** Brings all that was done to its files to the disk, so that a later power cut does not undo it. */
    void sync() {
      try {
        new ProcessBuilder("sync", "-f", folder.toString()).inheritIO().start().waitFor();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      } catch (InterruptedException e) {
        throw new IllegalStateException(e);
      }
    }

    void free() {
      try {
        Files.deleteIfExists(ballast());
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  /** A machine with an empty disk. */
  Machine(Path folder, Path options, Disk disk) {
    this.node = new ForkedNode(folder, List.of("-Xmx256m"),
        List.of("--http-port", "0", "--config", options.toString()));
    this.disk = disk;
    for (String left : List.of("data", "copy", "aside")) { // by the cluster before
      DataFiles.delete(disk.folder().resolve(left));
    }
    disk.free();
    disk.sync(); // or a power cut brings the former node's folder back
  }

  static int freePort() {
    try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getByName(HOST))) {
      return socket.getLocalPort();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  ForkedNode node() {
    return node;
  }

  Disk disk() {
    return disk;
  }

  String address() {
    return HOST + ":" + port;
  }

  void changePort() {
    port = freePort();
  }

  void swapDisks(Machine other) {
    Disk own = disk;
    disk = other.disk;
    other.disk = own;
  }

  /** Begins to start its node; returns without waiting for it. */
  void launch(List<String> others) {
    List<String> flags = new ArrayList<>(List.of("--port", Integer.toString(port)));
    if (!others.isEmpty()) {
      flags.addAll(List.of("--base", String.join(",", others)));
    }
    isReady = false;
    node.keeping(disk.data()).launch(flags.toArray(String[]::new));
  }

  /** Waits until the node that was launched serves. */
  void awaitReady() {
    if (!isReady) {
      node.awaitReady();
      isReady = true;
    }
  }

  /** Waits until the node that was launched serves, has ended, or has had so long; returns whether it serves. */
  boolean isReadyWithin(long seconds) {
    try {
      CompletableFuture.runAsync(this::awaitReady, task -> new Thread(task, "await-damaged").start())
          .get(seconds, TimeUnit.SECONDS);
      return true;
    } catch (ExecutionException | TimeoutException e) {
      return false;
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  boolean isReady() {
    return isReady && node.isAlive();
  }

  void kill() {
    isReady = false;
    node.kill();
  }

  int stop() {
    isReady = false;
    return node.stop();
  }
}
