package io.borough.testing;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.launcher.LauncherSession;
import org.junit.platform.launcher.LauncherSessionListener;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.TestPlan;

/**
 * Keeps what a JVM prints in a file for each test class, and names the file and the seed when a test fails. Surefire's
 * own files would not do: it gives what an event loop prints to the class that has started last.
 *
 * <p>The build sets two properties. {@code borough.testLogs} is the folder, without which this class does nothing. With
 * {@code borough.quietTests} the output goes nowhere else. Surefire then reports no single class, so this class prints
 * the stack traces of failures, and the classes that are skipped.
 *
 * <p>Registered in META-INF/services. Thread-safe: unit test classes run side by side.
 */
public final class TestLogs implements LauncherSessionListener, TestExecutionListener {
  /** Reaches Maven's console, whatever a test or this class has made of {@code System.err}. */
  static final PrintStream CONSOLE = new PrintStream(new FileOutputStream(FileDescriptor.err), true, UTF_8);

  private static final String FOLDER = System.getProperty("borough.testLogs");
  private static final boolean QUIET = Boolean.getBoolean("borough.quietTests");
  private static final AtomicReference<ClassLogs> LOGS = new AtomicReference<>();

  private volatile TestPlan plan; // null before the first

  /** Adds another process's log, which is about to be deleted, to the files of the classes that run. */
  public static void keep(Path log) {
    ClassLogs logs = LOGS.get();
    if (logs != null && Files.exists(log)) {
      try {
        logs.write(("---- " + log + "\n").getBytes(UTF_8));
        Files.copy(log, logs);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  @Override
  public void launcherSessionOpened(LauncherSession session) {
    if (FOLDER != null) {
      session.getLauncher().registerTestExecutionListeners(this);
    }
  }

  /** Surefire has replaced the streams by now, and may start a plan for each class. */
  @Override
  public void testPlanExecutionStarted(TestPlan started) {
    plan = started;
    if (LOGS.compareAndSet(null, new ClassLogs(Path.of(FOLDER)))) {
      System.setOut(logged(System.out));
      System.setErr(logged(System.err));
    }
  }

  @Override
  public void executionStarted(TestIdentifier test) {
    if (test.equals(outermost(test))) {
      LOGS.get().begin(nameOf(test));
    } else if (test.isTest()) {
      new PrintStream(LOGS.get(), true, UTF_8).print("---- " + titleOf(test) + "\n");
    }
  }

  @Override
  public void executionSkipped(TestIdentifier test, String reason) {
    if (QUIET && test.isContainer()) {
      CONSOLE.println("Skipped " + titleOf(test) + ": " + reason);
    }
  }

  @Override
  public void executionFinished(TestIdentifier test, TestExecutionResult result) {
    TestIdentifier outermost = outermost(test);
    if (result.getStatus() == TestExecutionResult.Status.FAILED) {
      StringWriter stack = new StringWriter();
      result.getThrowable().ifPresent(failure -> failure.printStackTrace(new PrintWriter(stack)));
      String report = "FAILED " + titleOf(test) + "\n" + (QUIET ? stack : "") + "Seed: " + Seeds.asFlag() + "\n";
      new PrintStream(LOGS.get(), true, UTF_8).print(report);
      CONSOLE.println(report + "Log: " + (outermost == null ? FOLDER : LOGS.get().fileOf(nameOf(outermost))) + "\n");
    }
    if (test.equals(outermost)) {
      LOGS.get().end(nameOf(test));
    }
  }

  private static PrintStream logged(PrintStream console) {
    return new PrintStream(new OutputStream() {
      @Override
      public void write(int oneByte) throws IOException {
        write(new byte[] {(byte) oneByte});
      }

      @Override
      public void write(byte[] bytes, int offset, int length) throws IOException {
        LOGS.get().write(bytes, offset, length);
        if (!QUIET) {
          console.write(bytes, offset, length);
        }
      }
    }, true, UTF_8);
  }

  /** Returns the class that lies right below the engine, or null for an engine. */
  private TestIdentifier outermost(TestIdentifier test) {
    TestIdentifier parent = plan.getParent(test).orElse(null);
    return parent == null ? null : plan.getParent(parent).isEmpty() ? test : outermost(parent);
  }

  private String titleOf(TestIdentifier test) {
    return plan.getParent(test).filter(parent -> parent.getParentId().isPresent())
        .map(parent -> titleOf(parent) + " > ").orElse("") + test.getDisplayName();
  }

  private static String nameOf(TestIdentifier testClass) {
    return testClass.getSource().orElse(null) instanceof ClassSource source ? source.getClassName()
        : testClass.getLegacyReportingName();
  }
}
