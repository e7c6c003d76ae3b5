package io.borough.verticles.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.Change;
import io.borough.Change.Kind;
import io.borough.ChangeOptions;
import io.borough.KeyRange;
import io.borough.Partition;
import io.borough.ScanOptions;
import io.borough.View;
import io.borough.ViewFunction;
import io.borough.ViewPage;
import io.borough.ViewRow;
import io.borough.testing.NodeTest;
import io.borough.verticles.kit.FeedRecorder;
import io.borough.verticles.kit.history.ViewWorkload;
import io.borough.verticles.simulation.Scenario;
import io.borough.verticles.simulation.cluster.SimulatedCluster;
import io.borough.verticles.simulation.cluster.SimulatedNode;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Feeds of a client, while the leader that serves them is cut off or paused. */
@NodeTest
class SimulatedFeedsTest {
  private static final Duration LIMIT = Duration.ofSeconds(60);
  private static final Buffer END = Buffer.buffer("z");

  @RegisterExtension
  private final Scenario scenario = new Scenario();

  private SimulatedCluster cluster;
  private Borough borough;

  @BeforeEach
  void start() {
    cluster = scenario.cluster()
        .options(options -> options.setRequestTimeoutMs(LIMIT.toMillis()).getFeed().setWindowBytes(4 << 20)).start(3);
    borough = scenario.borough(cluster.addClient());
  }

  /** The quiet reader's first cursor is out of every window by then. */
  @Test
  void aQuietReaderLeavesALeaderThatIsCutOffAndALostSnapshotBeginsAgain() {
    Partition partition = borough.partition("cut/1");
    FeedRecorder waits =
        FeedRecorder.started(scenario, partition.changes(new ChangeOptions().setRange(KeyRange.prefix(END))));
    List<Long> written = new ArrayList<>();
    for (int i = 0; i < 16; i++) {
      Buffer page = Buffer.buffer(new byte[300_000]);
      written.add(scenario.await(partition.put(Buffer.buffer("k" + i % 4), page)));
      if (i >= 8) { // a reader that stalls for a whole window is rightly COMPACTED
        long earlier = written.get(i - 8);
        waits.until(read -> read.feed().cursor().includes(partition.name(), earlier));
      }
    }
    try (waits;
        FeedRecorder scans =
            new FeedRecorder(scenario, partition.changes(new ChangeOptions().setSnapshot(true)).pause())) {
      scans.feed().fetch(2);
      scans.until(read -> read.items().size() == 2);
      SimulatedNode cut = cluster.leaderOf(partition.name());
      cluster.network().isolate(cut);
      scenario.until(() -> cluster.leaderOf(partition.name()) != null && cluster.leaderOf(partition.name()) != cut);
      long revision = scenario.await(partition.put(END, END));
      assertThat(waits.untilWrite(partition.name(), revision).changes()).extracting(Change::key).containsExactly(END);

      cut.crash();
      scans.feed().resume();
      assertThat(scans.untilWrite(partition.name(), revision).kinds())
          .filteredOn(kind -> kind != Kind.PUT)
          .containsExactly(Kind.SNAPSHOT_BEGIN, Kind.SNAPSHOT_BEGIN, Kind.SNAPSHOT_END);
      assertThat(FeedRecorder.replay(scans.changes())).isEqualTo(FeedRecorder.scan(scenario, borough, "cut/"));
    }
  }

  /** The paused node also keeps the view and reads a feed, and resumes with what it believed before. */
  @Test
  void feedsAndAViewLoseAndRepeatNothingWhileTheLeaderIsPausedAndAfterItResumes() {
    Partition partition = borough.partition("hung/1");
    ViewFunction byValue = (name, entry) -> List.of(new ViewRow(entry.value(), entry.key()));
    SimulatedNode leader = cluster.leaderOf(partition.name());
    scenario.await(scenario.borough(leader).view("hung", 1, "hung/*", byValue).awaitCurrent(LIMIT));
    cluster.nodes().stream().filter(node -> node != leader) // which can take over
        .forEach(node -> scenario.borough(node).view("hung", 1, "hung/*", byValue));
    View view = borough.view("hung");
    try (FeedRecorder ofClient = FeedRecorder.started(scenario, partition.changes(new ChangeOptions()));
        FeedRecorder ofLeader =
            FeedRecorder.started(scenario, scenario.borough(leader).changes("hung/", new ChangeOptions()))) {
      List<Future<Long>> writes = new ArrayList<>();
      IntConsumer put = i -> writes.add(partition.put(Buffer.buffer("k" + i % 25), Buffer.buffer("v" + i)));
      IntStream.range(0, 20).forEach(put);
      scenario.await(writes.get(0));

      leader.pause(); // while writes, polls and a step of the view may be open
      IntStream.range(20, 40).forEach(put);
      ofClient.untilWrite(partition.name(), Collections.max(revisions(writes)));
      assertHasARowForEachEntry(view, partition);

      leader.resume();
      IntStream.range(40, 60).forEach(put);
      revisions(writes);
      cluster.awaitSettled();
      put.accept(60);
      List<Long> revisions = revisions(writes);
      List<String> written = IntStream.range(0, revisions.size()).boxed().sorted(Comparator.comparing(revisions::get))
          .map(i -> revisions.get(i) + " v" + i).toList();
      for (FeedRecorder reader : List.of(ofClient, ofLeader)) {
        assertThat(reader.untilWrite(partition.name(), revisions.get(60)).changes())
            .map(change -> change.revision() + " " + change.value()).isEqualTo(written);
      }
      assertHasARowForEachEntry(view, partition);
    }
    scenario.await(view.remove());
  }

  private List<Long> revisions(List<Future<Long>> writes) {
    return writes.stream().map(scenario::await).toList();
  }

  private void assertHasARowForEachEntry(View view, Partition partition) {
    scenario.await(view.awaitCurrent(LIMIT));
    assertThat(scenario.await(ViewWorkload.list(view, new ScanOptions()))).containsExactlyInAnyOrderElementsOf(
        scenario.await(partition.list(new ScanOptions())).stream()
            .map(entry -> new ViewPage.Row(entry.value(), entry.key(), partition.name(), entry.key())).toList());
  }
}
