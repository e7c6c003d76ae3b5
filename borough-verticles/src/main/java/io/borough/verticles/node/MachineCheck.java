package io.borough.verticles.node;

import com.sun.management.OperatingSystemMXBean;
import com.sun.management.UnixOperatingSystemMXBean;
import io.borough.error.ErrorCode;
import io.borough.impl.memory.MemoryPlan;
import io.borough.options.BoroughOptions;
import io.borough.options.StorageOptions;
import io.borough.verticles.shard.replica.ShardResources;
import java.lang.management.ManagementFactory;

/** Refuses a machine or a container on which a node would start and later fail. */
final class MachineCheck {
  /** A node opens some 150 files before it holds data: its jars, ports, logs and databases. */
  private static final long MIN_FILES = 512;

  /** Classes, threads and the buffers of Raft and Netty took 200 MiB and more in a node under load. */
  private static final long JVM_BYTES = 192 << 20;

  private MachineCheck() {}

  /**
   * Checks the limits of this process.
   *
   * @throws io.borough.error.RejectedException {@code INVALID_ARGUMENT}, which names the limit and the options
   */
  static void check(StorageOptions storage) {
    if (ManagementFactory.getOperatingSystemMXBean() instanceof OperatingSystemMXBean system) {
      long files = system instanceof UnixOperatingSystemMXBean unix ? unix.getMaxFileDescriptorCount() : -1;
      check(files, system.getTotalMemorySize(), MemoryPlan.ofJvm().heapBytes(), storage);
    }
  }

  static void check(long files, long machineBytes, long heapBytes, StorageOptions storage) {
    if (files >= 0 && files < MIN_FILES) {
      throw ErrorCode.INVALID_ARGUMENT.failure("this process may open only " + files + " files, and a node needs "
          + MIN_FILES + " or more: raise the limit (ulimit -n)");
    }
    long bytes = heapBytes + storage.getBlockCacheBytes() + storage.getWriteBufferBytes();
    if (bytes + JVM_BYTES > machineBytes) {
      throw ErrorCode.INVALID_ARGUMENT.failure("the heap (-Xmx), storage.blockCacheBytes and storage.writeBufferBytes "
          + "are " + mib(bytes) + " MiB together, the JVM and Raft need " + mib(JVM_BYTES)
          + " MiB more, and this machine or container has " + mib(machineBytes) + " MiB of memory: lower one of them");
    }
  }

  /**
   * Checks that a new node could hold all shards, as the founder of a cluster does.
   *
   * @param directBytes the JVM's limit of direct memory, of which connections need a quarter
   */
  static void checkShards(BoroughOptions options, long directBytes) {
    long bytes = (options.getShards() + 1L) * options.getRaft().getMaxEntryBytes();
    if (options.getShards() >= ShardResources.maxReplicas(options.getRaft(), directBytes)) {
      throw ErrorCode.INVALID_OPTION.failure("shards: each replica takes raft.maxEntryBytes of direct memory, "
          + mib(bytes) + " MiB for all, which is more than three quarters of this JVM's " + mib(directBytes)
          + " MiB: lower one of the two options, or raise -Xmx or -XX:MaxDirectMemorySize");
    }
  }

  private static long mib(long bytes) {
    return bytes >> 20;
  }
}
