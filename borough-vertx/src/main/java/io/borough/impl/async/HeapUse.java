package io.borough.impl.async;

import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;
import java.lang.management.MemoryUsage;
import java.util.List;

/**
 * What the garbage collector knows of the objects that live long: those of the old generation, or of the whole heap if
 * it has no generations.
 *
 * @param liveBytes what the last collection of these objects has left; 0 before the first
 * @param heldBytes the same, and what has grown old since; some of it may be garbage
 * @param maxBytes the most that these objects may take
 */
public record HeapUse(long liveBytes, long heldBytes, long maxBytes) {
  /** Of a heap that is never full. */
  public static final HeapUse NONE = new HeapUse(0, 0, Long.MAX_VALUE);

  private static final List<MemoryPoolMXBean> POOLS =
      ManagementFactory.getMemoryPoolMXBeans().stream().filter(pool -> pool.getType() == MemoryType.HEAP).toList();
  /** The pools of young objects are always filling up, so they support no threshold. */
  private static final MemoryPoolMXBean OLD =
      POOLS.stream().filter(MemoryPoolMXBean::isUsageThresholdSupported).reduce((first, last) -> last).orElse(null);

  static HeapUse ofJvm() {
    MemoryUsage collected = OLD == null ? null : OLD.getCollectionUsage();
    if (collected == null) {
      return NONE;
    }
    MemoryUsage now = OLD.getUsage();
    return new HeapUse(collected.getUsed(), POOLS.size() > 1 ? now.getUsed() : collected.getUsed(),
        now.getMax() > 0 ? now.getMax() : Runtime.getRuntime().maxMemory());
  }
}
