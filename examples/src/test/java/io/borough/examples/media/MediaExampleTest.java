package io.borough.examples.media;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.testing.ProcessTest;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import io.vertx.junit5.VertxExtension;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** The whole example under Vert.x's launcher, with {@code --conf} and with {@code --cluster} on Hazelcast. */
@ProcessTest
@ExtendWith(VertxExtension.class)
class MediaExampleTest {
  @Test
  void nothingAcknowledgedIsLostByAKillWithinAStream(Vertx vertx, @TempDir Path folder) throws Exception {
    List<String> printed = new CopyOnWriteArrayList<>();
    StringBuilder logs = new StringBuilder();
    long began = System.nanoTime();
    try {
      MediaExample.run(vertx, folder, line -> {
        System.out.println((System.nanoTime() - began) / 1_000_000 + " ms: " + line);
        printed.add(line);
      });
    } finally {
      try (DirectoryStream<Path> files = Files.newDirectoryStream(folder, "*.log")) {
        for (Path file : files) {
          logs.append(file).append('\n').append(Files.readString(file));
        }
      }
      System.out.println(logs);
    }
    assertThat(Files.readString(Path.of("..", "docs", "guide", "handlers.md")))
        .contains("MediaExample\n" + String.join("\n", printed) + "\n```");
    assertThat(logs).doesNotContain("cleanly", "serves nothing", "not used, because", "base: ");
    assertThat(Files.readString(folder.resolve("garden.log"))).as("the process without a node")
        .doesNotContain("io.borough.verticles");
    assertHasTheOptionsOfTheGuide(new JsonObject(Files.readString(folder.resolve("node-1.json"))));
  }

  /** Only the folder and the ports differ. The nodes could not have met at these ports without sockets. */
  private static void assertHasTheOptionsOfTheGuide(JsonObject config) throws IOException {
    String page = Files.readString(Path.of("..", "docs", "guide", "embedding.md"));
    int start = page.indexOf('{', page.indexOf("$ cat sockets.json"));
    String shown = page.substring(start, page.indexOf("```", start));
    JsonObject options = config.getJsonObject("borough");
    for (int i = 0; i < Launchers.COUNT; i++) {
      shown = shown.replace("127.0.0.1:700" + (i + 1), options.getJsonArray("base").getString(i));
    }
    JsonObject ofGuide = new JsonObject(shown.replace("7001", options.getString("port"))).getJsonObject("borough")
        .put("dataDir", options.getString("dataDir"));
    assertThat(options.getMap()).containsAllEntriesOf(ofGuide.getMap());
  }
}
