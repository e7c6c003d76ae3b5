package io.borough.verticles.raft.server;

import io.borough.impl.reflect.PrivateFields;
import io.borough.verticles.logging.EscapingLogger;
import java.lang.management.ManagementFactory;
import java.lang.reflect.Field;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.ratis.metrics.MetricRegistries;
import org.apache.ratis.metrics.MetricRegistryInfo;
import org.apache.ratis.metrics.Timekeeper;
import org.apache.ratis.metrics.impl.MetricRegistriesImpl;
import org.apache.ratis.metrics.impl.MetricRegistryFactoryImpl;
import org.apache.ratis.metrics.impl.RatisMetricRegistryImpl;
import org.slf4j.Logger;

/**
 * Switches off the timers of Ratis's metrics, which Borough does not read. Each entry would pass some ten of them on
 * each replica, and each keeps a thousand samples in order. Counters and gauges stay, and so do the timers of a server
 * that the application runs itself.
 *
 * <p>Ratis's public way is a service provider of {@link MetricRegistries}, of which it uses the first on the class path
 * for the whole JVM. One of Borough's would compete with Ratis's own and with the application's, and Ratis would warn
 * of that at each start. So this class replaces the factory within Ratis's own provider. Thread: any.
 */
final class RatisTimers {
  private static final Logger LOG = EscapingLogger.of(RatisTimers.class);
  private static final Set<String> UNTIMED = ConcurrentHashMap.newKeySet(); // the peer ids of running servers

  static {
    Module own = RatisTimers.class.getModule();
    if (setsFinalFieldsQuietly(Runtime.version().feature(), ManagementFactory.getRuntimeMXBean().getInputArguments(),
        PrivateFields.nameOf(own))) {
      replaceFactory();
    } else {
      LOG.info("Ratis keeps the timers of its metrics, which slow writes a little, unless Java is started with {}",
          PrivateFields.flagToSetFinal(own));
    }
  }

  private RatisTimers() {}

  /** Ratis has its factory in a final field. The saving is not worth the warning that Java gives from version 26 on. */
  static boolean setsFinalFieldsQuietly(int javaVersion, List<String> jvmFlags, String module) {
    return javaVersion < 26 || jvmFlags.contains("--illegal-final-field-mutation=allow")
        || jvmFlags.stream().filter(flag -> flag.startsWith("--enable-final-field-mutation="))
            .anyMatch(flag -> List.of(flag.split("[=,]")).contains(module));
  }

  private static void replaceFactory() {
    try {
      if (MetricRegistries.global() instanceof MetricRegistriesImpl registries) {
        Field factory = MetricRegistriesImpl.class.getDeclaredField("factory");
        factory.setAccessible(true);
        factory.set(registries, new Factory());
      }
    } catch (ReflectiveOperationException | RuntimeException e) {
      LOG.warn("This version of Ratis keeps the timers of its metrics, which slow writes a little: {}", e.toString());
    } catch (LinkageError e) { // the application has other metrics
      LOG.debug("Ratis keeps its timers", e);
    }
  }

  /** Leaves the groups that a server opens from now on without timers. */
  static void switchOff(String peerId) {
    UNTIMED.add(peerId);
  }

  /** Forgets a server that has closed. */
  static void forget(String peerId) {
    UNTIMED.remove(peerId);
  }

  private static final class Factory extends MetricRegistryFactoryImpl {
    @Override
    public RatisMetricRegistryImpl create(MetricRegistryInfo info) {
      if (UNTIMED.stream().noneMatch(peerId -> info.getPrefix().startsWith(peerId + "@"))) {
        return super.create(info);
      }
      return new RatisMetricRegistryImpl(info) {
        @Override
        public Timekeeper timer(String name) {
          return () -> () -> 0;
        }
      };
    }
  }
}
