package io.borough.verticles.simulation.workload;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.Change;
import io.borough.ChangeCursor;
import io.borough.ChangeOptions;
import io.borough.Entry;
import io.borough.Partition;
import io.borough.error.ErrorCode;
import io.borough.error.Failures;
import io.borough.verticles.kit.history.Mirror;
import io.borough.verticles.kit.history.RandomWrites;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Two readers mirror random writes. One stays with its client, and the other resumes from its cursor on node after
 * node. Each gets the writes of a partition in order, once and without a hole, and ends with what a scan finds.
 */
final class Feeds implements Workload {

  private static final String NAME = "feed";

  private final Map<String, NavigableSet<Long>> puts = new TreeMap<>(); // the acknowledged revisions by partition
  private final List<List<Change>> runs = new ArrayList<>(); // what the moving reader got after each snapshot
  private RandomWrites writes;
  private Mirror staying;
  private Mirror moving;
  private Mirror.Position stored; // of the moving reader; null when it needs a snapshot

  @Override
  public void start(Users users) {
    writes = new RandomWrites(NAME, users.random());
    users.await(node -> {
      staying = new Mirror(node.changes(NAME + "/", new ChangeOptions().setSnapshot(true).setStartOver(true)),
          Map.of());
      return open(node);
    });
    users.repeat("change", 250, (node, id) -> writes.write(node));
    users.repeat("put", 150, (node, id) -> {
      Partition partition = writes.partition(node);
      return partition.put(Buffer.buffer("k"), Buffer.buffer("v" + id)).map(revision -> {
        puts.computeIfAbsent(partition.name(), first -> new TreeSet<>()).add(revision);
        return partition.name() + " at revision " + revision;
      });
    });
    users.repeat("reader's move", 2_000, (node, id) -> move(node));
  }

  private Future<Void> move(Borough node) {
    close();
    return open(node);
  }

  private Future<Void> open(Borough node) {
    if (stored == null) {
      runs.add(new ArrayList<>());
      moving = new Mirror(node.changes(NAME + "/", new ChangeOptions().setSnapshot(true)), Map.of());
    } else {
      moving = new Mirror(node.changes(NAME + "/", new ChangeOptions().setAfter(ChangeCursor.parse(stored.cursor()))),
          stored.entries());
    }
    return Future.succeededFuture();
  }

  /** Closes the moving reader, which keeps what it had after its last whole write. */
  private void close() {
    List<Mirror.Position> positions = moving.positions();
    if (!positions.isEmpty()) {
      stored = positions.get(positions.size() - 1);
      runs.get(runs.size() - 1).addAll(moving.changes().subList(0, stored.changes()));
    }
    Throwable failure = moving.check();
    if (failure != null) {
      ErrorCode code = Failures.of(failure).code();
      assertThat(code).as("the end of a feed: %s", failure).isIn(ErrorCode.COMPACTED, ErrorCode.STOPPED);
      stored = code == ErrorCode.COMPACTED ? null : stored;
    }
    moving.close();
  }

  @Override
  public String verify(Users users) {
    users.eventually(() -> assertThat(users.await(writes::scan)).matches(RandomWrites::areLasting, "has expired"));
    Map<String, Map<Buffer, Entry>> scanned = users.await(writes::scan);
    users.await(this::move);
    users.eventually(() -> {
      if (moving.check() != null) {
        users.await(this::move);
      }
      assertThat(staying.check()).as("the failure of a feed that starts over").isNull();
      assertThat(staying.entries()).as("the mirror of the reader that stays").isEqualTo(scanned);
      assertThat(moving.entries()).as("the mirror of the reader that moves").isEqualTo(scanned);
    });
    close();
    staying.close();
    runs.add(staying.changes());
    runs.forEach(this::checkWhole);
    return runs.stream().mapToInt(List::size).sum() + " changes in " + runs.size() + " runs";
  }

  /** Equal entries would hide a hole that was overwritten. */
  private void checkWhole(List<Change> run) {
    run.stream().filter(Change::last)
        .collect(Collectors.groupingBy(Change::partition, Collectors.mapping(Change::revision, Collectors.toList())))
        .forEach((partition, revisions) -> {
          assertThat(revisions).as("the revisions of %s in a feed", partition).isSorted().doesNotHaveDuplicates();
          assertThat(puts.getOrDefault(partition, new TreeSet<>()).subSet(revisions.get(0), Collections.max(revisions)))
              .as("the puts to %s, of which a feed must skip none", partition).isSubsetOf(revisions);
        });
  }
}
