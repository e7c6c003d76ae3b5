package io.borough.examples.peers.runner;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@EnabledOnOs(OS.LINUX)
class ChildrenTest {
  private static final long SECONDS = 60;
  /** Spins until its shell has had a tenth of a second in user mode. */
  private static final String WORK =
      "while read -r line </proc/$$/stat; set -- $line; [ ${14} -lt 10 ]; do :; done; echo worked; read -r line";

  @TempDir
  Path folder;

  /** PostgreSQL's first process does next to nothing itself. */
  @Test
  void theProcessorTimeOfAServersChildrenCountsAlsoWhenTheyHaveEnded() throws IOException, InterruptedException {
    try (Children children = new Children(folder)) {
      Child server = children.start("server", List.of("sh", "-c", "sh -c \"$0\"; echo ended; read -r line", WORK));

      assertEquals("worked", server.readLine(SECONDS));
      assertTrue(Cost.cpuSeconds(List.of(server)) >= 0.09);
      server.say("end");
      assertEquals("ended", server.readLine(SECONDS));
      assertTrue(Cost.cpuSeconds(List.of(server)) >= 0.09);
    }
  }

  @Test
  void aServerWithAnEndSignalCanCleanUp() throws IOException, InterruptedException {
    Path cleaned = folder.resolve("cleaned");
    Child server;
    try (Children children = new Children(folder)) {
      server = children.start("server",
          List.of("sh", "-c", "trap ': >\"$0\"; exit' TERM; echo up; read -r line", cleaned.toString()), "TERM");
      server.readLine(SECONDS);
    }

    assertTrue(Files.exists(cleaned));
    assertFalse(server.handle().isAlive());
  }
}
