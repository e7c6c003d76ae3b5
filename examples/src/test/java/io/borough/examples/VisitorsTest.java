package io.borough.examples;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.examples.counter.Visitors;
import io.borough.testing.NodeTest;
import io.borough.testing.SmokeTest;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The README's first program. */
@NodeTest
@SmokeTest
class VisitorsTest {
  @Test
  void theCountGoesOnAtTheNextStart(@TempDir Path folder) {
    PrintStream before = System.out;
    ByteArrayOutputStream printed = new ByteArrayOutputStream();
    System.setOut(new PrintStream(printed, true));
    try {
      Visitors.main(new String[] {folder.toString()});
      Visitors.main(new String[] {folder.toString()});
    } finally {
      System.setOut(before);
    }
    assertThat(printed.toString().lines()).containsSubsequence("1", "2");
  }
}
