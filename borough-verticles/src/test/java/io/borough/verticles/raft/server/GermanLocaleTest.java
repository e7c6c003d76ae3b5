package io.borough.verticles.raft.server;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.borough.Borough;
import io.borough.error.BoroughException;
import io.borough.impl.topology.ShardId;
import io.borough.options.BoroughOptions;
import io.borough.options.StorageOptions;
import io.borough.options.Transport;
import io.borough.testing.ProcessTest;
import io.borough.verticles.raft.IdleListener;
import io.borough.verticles.storage.RocksStores;
import java.io.IOException;
import java.io.Reader;
import java.io.Writer;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The operating system words its errors in the language of the process. Skipped where it has no German. */
@ProcessTest
public class GermanLocaleTest {
  /** The environment of a process whose C library speaks German, without a generated locale. */
  public static final Map<String, String> GERMAN = Map.of("LC_ALL", "C.UTF-8", "LANGUAGE", "de");

  private static final Path ALWAYS_FULL = Path.of("/dev/full");
  private static final Properties OUTCOMES = new Properties();

  GermanLocaleTest() {}

  @BeforeAll
  static void meetErrorsInGerman(@TempDir Path folder) throws IOException, InterruptedException {
    assumeTrue(Files.isWritable(ALWAYS_FULL), "no device that is always full");
    Path output = folder.resolve("output");
    ProcessBuilder builder = new ProcessBuilder(Path.of(System.getProperty("java.home"), "bin", "java").toString(),
        "-XX:TieredStopAtLevel=1", "-Xmx256m", "-Djava.io.tmpdir=" + folder,
        "-cp", System.getProperty("java.class.path"), Errors.class.getName(), folder.toString());
    builder.environment().putAll(GERMAN);
    Process process = builder.redirectErrorStream(true).redirectOutput(output.toFile()).start();
    try {
      assertThat(process.waitFor(2, TimeUnit.MINUTES)).isTrue();
      assertThat(process.exitValue()).as(Files.readString(output)).isZero();
    } finally {
      process.destroyForcibly();
    }
    try (Reader outcomes = Files.newBufferedReader(folder.resolve("outcomes"))) {
      OUTCOMES.load(outcomes);
    }
    assumeTrue(OUTCOMES.getProperty("text").contains("Speicherplatz"), "the C library has no German");
  }

  @Test
  void aLogThatMetAFullDiskIsIntact() {
    assertThat(OUTCOMES.getProperty("damagedByFullDisk")).isEqualTo("false");
  }

  /** Only a store that is known to be damaged is rebuilt. */
  @Test
  void aStoreWithoutItsManifestIsDamaged() {
    assertThat(OUTCOMES.getProperty("missingFile")).isEqualTo("CORRUPT_DATA");
  }

  @Test
  void aTakenHttpPortIsInUse() {
    assertThat(OUTCOMES.getProperty("takenPort")).isEqualTo("ADDRESS_IN_USE");
  }

  /** Meets real errors of the operating system, and writes down how Borough has judged them. */
  static final class Errors {
    private Errors() {}

    public static void main(String[] args) throws IOException {
      Path folder = Path.of(args[0]);
      Properties outcomes = new Properties();
      GroupStateMachine replica = new GroupStateMachine(new IdleListener() { });
      try {
        Files.write(ALWAYS_FULL, new byte[1], StandardOpenOption.WRITE);
      } catch (IOException e) {
        outcomes.setProperty("text", e.getMessage());
        replica.notifyLogFailed(e, null);
      }
      outcomes.setProperty("damagedByFullDisk", String.valueOf(replica.health().isDamaged()));
      outcomes.setProperty("missingFile", openWithoutManifest(folder.resolve("store")));
      outcomes.setProperty("takenPort", startOnTakenPort(folder.resolve("node")));
      try (Writer file = Files.newBufferedWriter(folder.resolve("outcomes"))) {
        outcomes.store(file, null);
      }
      System.exit(0);
    }

    private static String openWithoutManifest(Path root) throws IOException {
      try (RocksStores stores = new RocksStores(new StorageOptions())) {
        stores.open(ShardId.of(1), root, null).close();
        Path database = root.resolve("db").resolve("db.1");
        Files.delete(database.resolve(Files.readString(database.resolve("CURRENT")).strip()));
        return codeOf(() -> stores.open(ShardId.of(1), root, null));
      }
    }

    private static String startOnTakenPort(Path data) throws IOException {
      try (ServerSocket stranger = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
        return codeOf(() -> await(Borough.create(new BoroughOptions().setDataDir(data.toString()).setShards(1)
            .setTransport(Transport.SOCKETS).setHttpPort(stranger.getLocalPort())).start()));
      }
    }

    private static String codeOf(Runnable call) {
      try {
        call.run();
        return "none";
      } catch (BoroughException e) {
        return e.code().name();
      }
    }
  }
}
