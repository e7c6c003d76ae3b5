package io.borough.verticles.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.testing.Certificates;
import io.borough.testing.ProcessTest;
import io.borough.verticles.kit.ForkedNode;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.RocksDB;
import org.rocksdb.util.Environment;

/** A node in a container whose only folder that can be written is the data folder, which may have any name. */
@ProcessTest
class ReadOnlyRootTest {
  @TempDir
  private Path folder;

  /** As the launcher has it: the native library lies beside the jars, and nothing need be unpacked, also for TLS. */
  @Test
  void aNodeNeedsNoTemporaryFolder() throws IOException {
    String name = Environment.getJniLibraryFileName("rocksdb");
    try (InputStream library = RocksDB.class.getResourceAsStream("/" + name)) {
      Files.copy(library, folder.resolve(name));
    }
    try (ForkedNode node = node("-Djava.library.path=" + folder)) {
      JsonObject options = JsonObject.of("security", new Certificates(folder.resolve("ca")).issue("node").toJson());
      node.launch("--config", Files.writeString(folder.resolve("borough.json"), options.encode()).toString())
          .awaitReady();
      assertThat(node.stop()).isZero();
    }
  }

  /** Without the library it must be unpacked: the message says where that failed and what to set. */
  @Test
  void aNodeThatCannotUnpackItsLibraryNamesTheSetting() {
    try (ForkedNode node = node("-Djava.library.path=" + folder)) {
      assertThat(node.launch().await()).isEqualTo(1);
      assertThat(node.errors().lines().filter(line -> line.startsWith("borough node: "))).singleElement().asString()
          .contains("RocksDB's native library cannot be loaded", "java.io.tmpdir, which is " + folder);
      assertThat(node.data()).doesNotExist();
    }
  }

  /** Tests run as root, whom no mode keeps from writing: but nobody can make a folder below a file. */
  private ForkedNode node(String jvmFlag) {
    try {
      Path file = Files.createFile(folder.resolve("file"));
      // Netty would fall back on /tmp
      String netty = "-Dorg.apache.ratis.thirdparty.io.netty.native.workdir=" + file.resolve("tmp");
      return new ForkedNode(folder, List.of("-Xmx128m", jvmFlag, netty), List.of("--http-port", "0"))
          .unpacking(file.resolve("tmp")).keeping(folder.resolve("a, ${b} folder"));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
