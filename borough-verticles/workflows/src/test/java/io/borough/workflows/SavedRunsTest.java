package io.borough.workflows;

import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.borough.testing.UnitTest;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A damaged export must not pass as a run with fewer steps, which any code would fit. */
@UnitTest
class SavedRunsTest {
  private static final String HEADER = """
      {"type":"header","format":"borough-export","version":1,"partition":"nap/1","omittedMessages":0,"omittedTasks":0}
      """;
  private static final String RUN = """
      {"type":"entry","key":":input","value":"\\"ada\\""}
      {"type":"entry","key":":run","value":"{\\"format\\":1,\\"id\\":\\"a\\",\\"version\\":1,\\"number\\":1,\
      \\"state\\":\\"RUNNING\\",\\"started\\":\\"2030-01-01T00:00:00Z\\"}"}
      """;
  private static final String STEP = """
      {"type":"entry","key":":steps/0001","value":"{\\"name\\":\\"nap\\",\\"kind\\":\\"SLEEP\\",\\"state\\":\\"OPEN\\",\
      \\"began\\":\\"2030-01-01T00:00:00Z\\",\\"revision\\":7,\\"until\\":\\"2030-01-01T01:00:00Z\\"}"}
      """;
  private static final String END = "{\"type\":\"end\",\"count\":3}\n";
  private static final String EXPORT = HEADER + RUN + STEP + END;

  @TempDir
  private Path folder;

  private static WorkflowDeclaration<String, Void> sleeping(String step) {
    return WorkflowDeclaration.named(String.class, Void.class,
        (flow, input) -> flow.sleep(step, Duration.ZERO).await());
  }

  private void assertFails(String file, String problem) throws IOException {
    Files.writeString(folder.resolve("run.jsonl"), file);
    assertThatThrownBy(() -> Workflows.assertReplays(sleeping("nap"), folder)).isInstanceOf(AssertionError.class)
        .hasMessageContainingAll("1 of the 1 runs", "run.jsonl: ", problem);
  }

  @Test
  void anExportIsReadAsWindowsSavesIt() throws IOException {
    String windows = "\uFEFF" + EXPORT.replace("\n", "\r\n\r\n");
    Files.write(folder.resolve("narrow.jsonl"), windows.getBytes(UTF_8));
    Files.write(folder.resolve("wide.jsonl"), windows.getBytes(UTF_16LE));

    Workflows.assertReplays(sleeping("nap"), folder);
    assertThatThrownBy(() -> Workflows.assertReplays(sleeping("rest"), folder))
        .hasMessageContainingAll("2 of the 2 runs", "narrow.jsonl: CHANGED_CODE", "wide.jsonl: CHANGED_CODE");
  }

  @Test
  void aDamagedFileIsNamedWithItsFault() throws IOException {
    assertFails("", "its last line, of the type end, is missing");
    assertFails(HEADER + RUN, "its last line, of the type end, is missing");
    assertFails(HEADER + RUN + END, "line 4: it counts 3 lines, and not 2");
    assertFails(HEADER + RUN.substring(0, 20), "line 2: ");
    assertFails(RUN + STEP + END, "line 1: a file has one export");
    assertFails(EXPORT + EXPORT, "line 6: a file has one export");
    assertFails(EXPORT.replace("\"key\"", "\"kay\""), "line 2: the entry has no key");
    assertFails(EXPORT.replace("0001", "0002"), "UNREADABLE_STATE: the run cannot be read: the run lacks its step 1");
    assertFails(EXPORT.replace("\"entry\"", "null"), "line 2: it has no type");
    assertFails(EXPORT.replace(":input", ":other"), "UNREADABLE_STATE: the run cannot be read: it lacks its input");
    assertFails(HEADER + END.replace('3', '0'), "the exported partition has no run");
  }

  @Test
  void aFolderWithoutRunsFails() throws IOException {
    Files.writeString(folder.resolve("run.json"), EXPORT);
    assertThatThrownBy(() -> Workflows.assertReplays(sleeping("nap"), folder))
        .isInstanceOf(AssertionError.class).hasMessageContaining("has no saved runs, which are files *.jsonl");
    assertThatThrownBy(() -> Workflows.assertReplays(sleeping("nap"), folder.resolve("missing")))
        .isInstanceOf(UncheckedIOException.class).hasMessageContaining("missing");
  }
}
