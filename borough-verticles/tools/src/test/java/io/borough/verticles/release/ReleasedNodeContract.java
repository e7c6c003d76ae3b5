package io.borough.verticles.release;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.SoftAssertions.assertSoftly;

import io.borough.verticles.gateway.RawHttp;
import io.borough.verticles.io.DurableFiles;
import io.borough.verticles.raft.LogWorkers;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Each release's program runs a node of this build, on a data folder that the release left when it was killed. A
 * failure is corrected in the product, or in the program if the API has changed, and never in what the release read.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class ReleasedNodeContract {
  @TempDir
  private Path folder; // a new one for each test

  static {
    LogWorkers.closeSoon();
  }

  abstract List<Release> releases() throws IOException;

  List<Release> releasesWithReplies() throws IOException {
    return releases().stream().filter(release -> release.has("reply.zip")).toList();
  }

  List<Release> releasesWithBackups() throws IOException {
    return releases().stream().filter(Release::hasFiles).toList();
  }

  @ParameterizedTest
  @MethodSource("releases")
  void theFolderOpensIntactAndTheRecordedCallsAnswerAsInTheRelease(Release release) throws Exception {
    try (ReleasedProgram program = new ReleasedProgram(release)) {
      program.start(release.unpack(folder));
      Map<String, Facts> seen = new LinkedHashMap<>();
      seen.put("values.txt", program.values());
      seen.put("data.txt", program.read("read"));
      GatewayFacts gateway = program.gateway();
      if (release.has("requests.txt")) {
        seen.put("responses.txt", gateway.responses(release.script("requests.txt")));
      }
      if (release.has("commands.txt")) {
        seen.put("outputs.txt", gateway.outputs(CommandRunner.IN_PROCESS, release.script("commands.txt")));
      }
      if (release.has("metrics.txt")) {
        seen.put("metrics.txt", gateway.metrics());
      }
      if (release.facts("data.txt").subjects().contains("blob flushed")) { // the first release has no blobs
        assertRangeOfStoredBlob(gateway);
      }
      Map<String, Facts> recorded = new LinkedHashMap<>();
      for (String file : seen.keySet()) {
        recorded.put(file, release.facts(file));
      }
      assertSoftly(softly -> seen.forEach((file, facts) -> softly.assertThat(recorded.get(file).missingFrom(facts))
          .as(() -> file + "; this build has " + recorded.get(file).differencesIn(facts)).isEmpty()));
    }
  }

  private static void assertRangeOfStoredBlob(GatewayFacts gateway) {
    int port = URI.create(gateway.environment().get("BOROUGH_URL")).getPort();
    String path = "/partitions/blobs/blobs/flushed";
    assertThat(RawHttp.ask(port, "GET", path, "Range: bytes=200001-270000").body())
        .isEqualTo(Arrays.copyOfRange(RawHttp.ask(port, "GET", path).body(), 200_001, 270_001));
  }

  /** A request that is sent again after an upgrade would take effect a second time. */
  @ParameterizedTest
  @MethodSource("releasesWithReplies")
  void aStoredReplyIsReplayed(Release release) throws Exception {
    try (ReleasedProgram program = new ReleasedProgram(release)) {
      program.start(Zips.unpack(release.file("reply.zip"), folder.resolve("data")));
      release.facts("reply.txt").assertAmong(program.read("readReply"));
    }
  }

  @ParameterizedTest
  @MethodSource("releasesWithBackups")
  void aBackupIsRestoredAndItsMessagesTasksAndTimersResume(Release release) throws Exception {
    try (ReleasedProgram program = new ReleasedProgram(release)) {
      program.start(release.restore(CommandRunner.IN_PROCESS, folder));
      release.facts("restored.txt").assertAmong(program.read("readRestored"));
    }
  }

  @ParameterizedTest
  @MethodSource("releasesWithBackups")
  void aPartitionIsExportedFromABackupAsTheReleaseHasExportedIt(Release release) throws Exception {
    Path files = Zips.unpack(release.file("files.zip"), folder.resolve("files"));
    Path export = folder.resolve("export.jsonl");

    CommandRunner.IN_PROCESS.run(Map.of(), List.of("export", "counter/exported", export.toString(),
        "--from", files.resolve("backups").toString(), "--backup", newestBackup(files)));

    assertThat(export).hasSameBinaryContentAs(files.resolve("export.jsonl"));
  }

  @ParameterizedTest
  @MethodSource("releasesWithBackups")
  void aDroppedPartitionIsRewoundToTheReleasesBackup(Release release) throws Exception {
    Path files = Zips.unpack(release.file("files.zip"), folder.resolve("rewound"));
    try (ReleasedProgram program = new ReleasedProgram(release)) {
      program.start(release.unpack(folder));
      Map<String, String> environment = program.gateway().environment();
      CommandRunner.IN_PROCESS.run(environment, List.of("drop", "counter/exported"));

      assertThat(CommandRunner.IN_PROCESS.run(environment, List.of("rewind", "counter/exported", "--force",
          "--from", files.resolve("backups").toString(), "--backup", newestBackup(files),
          "--undo", folder.resolve("undo.jsonl").toString())).out()).contains("rewound;");

      String expiry = "\"expires\":\"[^\"]+"; // it moves when the started node records the lag of its log's clock
      assertThat(CommandRunner.IN_PROCESS.run(environment, List.of("export", "counter/exported")).out()
          .replaceAll(expiry, "")).isEqualTo(Files.readString(files.resolve("export.jsonl")).replaceAll(expiry, ""));
    }
  }

  /** Returns the id with the highest number. */
  private static String newestBackup(Path files) throws IOException {
    return DurableFiles.list(files.resolve("backups/backups")).stream()
        .map(manifest -> manifest.getFileName().toString().replace(".json", ""))
        .max(Comparator.comparingLong(id -> Long.parseLong(id.split("-")[1]))).orElseThrow();
  }
}
