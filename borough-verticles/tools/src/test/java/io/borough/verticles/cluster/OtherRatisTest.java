package io.borough.verticles.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.testing.ProcessTest;
import io.borough.verticles.kit.ForkedNode;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An application's build may choose another version of Ratis than Borough's. */
@ProcessTest
class OtherRatisTest {
  @TempDir
  private Path folder;

  @Test
  void aNodeWithAnotherRatisIsRefusedBeforeItTouchesItsFolder() throws IOException {
    Path jar = folder.resolve("other-ratis");
    Path facts = Files.createDirectories(jar.resolve("META-INF/maven/org.apache.ratis/ratis-common"));
    Files.writeString(facts.resolve("pom.properties"), "version=3.1.3\n");
    try (ForkedNode node = new ForkedNode(folder, List.of("-Xmx128m"), List.of())
        .running(jar + File.pathSeparator + System.getProperty("java.class.path"))) {
      assertThat(node.launch().await()).isEqualTo(1);
      assertThat(node.errors().lines().filter(line -> line.startsWith("borough node: "))).singleElement().asString()
          .contains("ratis-common 3.1.3", "3.3.1");
      assertThat(node.data()).doesNotExist();
    }
  }
}
