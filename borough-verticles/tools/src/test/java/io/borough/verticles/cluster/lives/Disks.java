package io.borough.verticles.cluster.lives;

import io.borough.options.Transport;
import io.borough.verticles.kit.PowerCutDisk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The disks of all clusters of a test class, one after the other: file systems of their own where that is possible. */
final class Disks implements AutoCloseable {
  private static final long DISK_BYTES = 256 << 20; // holes, mostly

  private final Path folder;
  private final List<Machine.Disk> disks = new ArrayList<>();
  private int clusters;

  Disks(Path folder) {
    this.folder = folder;
    try {
      for (int i = 0; i < LivesModel.MAX_NODES; i++) {
        Path mounted = folder.resolve("disk-" + i);
        PowerCutDisk powerCut = PowerCutDisk.of(mounted, DISK_BYTES).orElse(null);
        disks.add(new Machine.Disk(Files.createDirectories(mounted), powerCut));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns a cluster without nodes. The one before it is closed. */
  LivingCluster newCluster(Transport transport) {
    return new LivingCluster(folder.resolve("cluster-" + clusters++), disks, transport);
  }

  @Override
  public void close() {
    disks.stream().filter(disk -> disk.powerCut() != null).forEach(disk -> disk.powerCut().close());
  }
}
