package io.borough.examples.notes;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.Page;
import io.borough.junit5.BoroughCluster;
import io.borough.junit5.BoroughTest;
import io.borough.junit5.TestClock;
import io.borough.testing.NodeTest;
import io.borough.testing.SmokeTest;
import java.time.Duration;
import org.junit.jupiter.api.Test;

@NodeTest
class NotesTest {
  @Test
  @SmokeTest
  @BoroughTest(strict = true, callSeconds = 60)
  void aNoteIsAddedAndExtended(Borough borough) {
    borough.deployService("notes/*", Notes.class, NotesActor::new).await();
    Notes notes = borough.service(Notes.class, "notes/ada");
    notes.append(notes.add("buy"), " tea");

    assertThat(notes.newest(null, 1).values()).containsExactly("buy tea");
  }

  @Test
  @BoroughTest(nodes = 3, strict = true, callSeconds = 60)
  void notesArePagedFromTheNewestAfterAFailOverAndADay(Borough borough, BoroughCluster cluster, TestClock clock) {
    borough.deployService("notes/*", Notes.class, NotesActor::new).await();
    Notes notes = borough.service(Notes.class, "notes/ada");
    notes.append(notes.add("buy"), " tea");
    notes.add("call Bob");
    Page<Long, String> first = notes.newest(null, 1);

    cluster.leaderOf("notes/ada").crash();
    clock.advance(Duration.ofDays(1));

    assertThat(first.values()).containsExactly("call Bob");
    assertThat(notes.newest(first.cursor(), 1).values()).containsExactly("buy tea");
  }
}
