package io.borough.examples.peers.runner;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class CompilersTest {
  @TempDir
  private Path process;

  private void thread(int id, String name, int userTicks, int systemTicks) throws IOException {
    Files.writeString(Files.createDirectories(process.resolve("task/" + id)).resolve("stat"),
        id + " (" + name + ") S 1 1 1 0 -1 64 9 0 0 0 " + userTicks + " " + systemTicks + " 7 7 20 0\n");
  }

  @Test
  void theTimeOfACompilerThreadThatHasEndedStaysInTheSum() throws IOException {
    Compilers compilers = new Compilers(List.of(process, process.resolve("ended")));
    thread(1, "vert.x-eventloo", 900, 900);
    thread(2, "C1 CompilerThre", 90, 10);
    thread(3, "C2 CompilerThre", 300, 0);
    assertEquals(4, compilers.cpuSeconds());

    Files.delete(process.resolve("task/3/stat"));
    Files.delete(process.resolve("task/3"));
    thread(2, "C1 CompilerThre", 180, 20);
    assertEquals(5, compilers.cpuSeconds());

    thread(3, "C2 CompilerThre", 50, 0);
    assertEquals(5.5, compilers.cpuSeconds());
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void theCompilersOfARealJvmAreFound() {
    assertTrue(new Compilers(List.of(Path.of("/proc/self"))).cpuSeconds() > 0);
  }
}
