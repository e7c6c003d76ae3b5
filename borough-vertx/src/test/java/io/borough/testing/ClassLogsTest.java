package io.borough.testing;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@UnitTest
class ClassLogsTest {
  @Test
  void eachClassHasWhatWasPrintedFromItsBeginningUntilTheFirstBeginningAfterItsEnd(@TempDir Path folder)
      throws IOException {
    ClassLogs logs = new ClassLogs(folder.resolve("logs"));

    logs.begin("First");
    logs.write('a');
    logs.begin("Beside");
    logs.write('b');
    logs.end("First");
    logs.write('c');
    logs.begin("Later");
    logs.write('d');

    assertThat(logs.fileOf("First")).hasContent("abc");
    assertThat(logs.fileOf("Beside")).hasContent("bcd");
    assertThat(logs.fileOf("Later")).hasContent("d");
  }
}
