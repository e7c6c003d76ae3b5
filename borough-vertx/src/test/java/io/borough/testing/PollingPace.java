package io.borough.testing;

import java.time.Duration;
import org.awaitility.Awaitility;
import org.awaitility.pollinterval.IterativePollInterval;
import org.junit.platform.launcher.LauncherSession;
import org.junit.platform.launcher.LauncherSessionListener;

/**
 * Has every wait for a condition look at once, and then after 5 ms, 10 ms and so on, up to every 100 ms. Awaitility's
 * own pace is 100 ms also before the first look, which most of the suite's waits would spend on what is true already.
 * A wait without a limit of its own ends after {@link Futures#PATIENCE}.
 *
 * <p>A wait does not fail by what any other thread of the JVM throws, unless its test asks for that: classes run side
 * by side, and Vert.x's workers throw when they end after their Vert.x has closed.
 *
 * <p>Registered in META-INF/services.
 */
public final class PollingPace implements LauncherSessionListener {
  private static final Duration FIRST = Duration.ofMillis(5);
  private static final Duration LONGEST = Duration.ofMillis(100);

  @Override
  public void launcherSessionOpened(LauncherSession session) {
    Awaitility.setDefaultTimeout(Futures.PATIENCE);
    Awaitility.setDefaultPollDelay(Duration.ZERO);
    Awaitility.setDefaultPollInterval(IterativePollInterval.iterative(PollingPace::next, FIRST));
    Awaitility.doNotCatchUncaughtExceptionsByDefault();
  }

  private static Duration next(Duration last) {
    Duration twice = last.multipliedBy(2);
    return twice.compareTo(LONGEST) < 0 ? twice : LONGEST;
  }
}
