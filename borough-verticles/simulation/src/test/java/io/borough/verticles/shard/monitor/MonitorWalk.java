package io.borough.verticles.shard.monitor;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.impl.message.RaftMessages.Digest;
import io.borough.impl.topology.BusId;
import io.borough.verticles.shard.read.Quorum;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** Gives the monitors of a node random histories that a cluster rarely has, and compares them with their rules. */
public final class MonitorWalk {
  private static final int STEPS = 500;
  private static final long MS = 1_000_000;

  private MonitorWalk() {}

  /** Runs all walks. */
  public static void run(RandomGenerator random) {
    stalls(random);
    for (int step = 0; step < STEPS; step++) {
      List<String> voters = IntStream.range(0, random.nextInt(1, 7)).mapToObj(each -> "n" + each).toList();
      digests(random, voters);
      successors(random, voters);
    }
  }

  /** A stall counts the time in which its key was watched with one symptom, without a repair or a pause of the node. */
  private static void stalls(RandomGenerator random) {
    StallTimer<String> timer = new StallTimer<>(3, 2);
    long nowMs = 0;
    long stalledMs = -1; // -1 while the key is not watched
    String symptom = null;
    boolean repairs = false;
    for (int step = 0; step < STEPS; step++) {
      long passedMs = random.nextInt(15) == 0 ? 4 : random.nextInt(1, 4);
      nowMs += passedMs;
      boolean isWatched = random.nextInt(12) > 0;
      timer.begin(isWatched ? List.of("key") : List.of(), nowMs * MS);
      stalledMs = !isWatched ? -1 : stalledMs < 0 || passedMs > 3 ? 0 : stalledMs + passedMs;
      assertThat(timer.hasExpired("key", nowMs * MS)).as("whether %d ms are a stall", stalledMs)
          .isEqualTo(stalledMs > 6);
      boolean next = isWatched && random.nextInt(12) == 0;
      assertThat(timer.setRepairing("key", next)).isEqualTo(isWatched && next != repairs);
      repairs = next;
      String seen = !isWatched || random.nextInt(12) == 0 ? null : random.nextInt(12) == 0 ? "rare" : "usual";
      if (isWatched) {
        boolean lasts = seen != null && seen.equals(symptom) && !repairs;
        assertThat(timer.isStuck("key", seen)).isEqualTo(lasts && stalledMs > 6);
        stalledMs = lasts && stalledMs <= 6 ? stalledMs : 0;
      }
      symptom = seen;
    }
  }

  /** The newest index that a majority knows decides, and only a majority of all voters accuses a replica. */
  private static void digests(RandomGenerator random, List<String> voters) {
    Map<BusId, List<Digest>> known = new LinkedHashMap<>();
    voters.forEach(voter -> known.put(new BusId(voter), LongStream.of(1, 2).filter(index -> random.nextInt(3) > 0)
        .mapToObj(index -> new Digest(index, random.nextInt(3) / 2)).toList()));
    List<Digest> decisive = LongStream.of(2, 1).mapToObj(index -> known.values().stream().flatMap(List::stream)
        .filter(each -> each.index() == index).toList()).filter(all -> all.size() > voters.size() / 2)
        .findFirst().orElse(List.of());
    ConsistencyChecker.Verdict verdict = ConsistencyChecker.compare(known, voters.size());
    assertThat(verdict != null).as("whether %s differ", known).isEqualTo(Set.copyOf(decisive).size() > 1);
    if (verdict != null) {
      Digest common = decisive.stream().filter(each -> Collections.frequency(decisive, each) > voters.size() / 2)
          .findFirst().orElse(null);
      assertThat(verdict.majority()).isEqualTo(common);
      assertThat(verdict.odd()).hasSameElementsAs(known.keySet().stream()
          .filter(each -> common != null && ConsistencyChecker.differs(known.get(each), common)).toList());
    }
  }

  /** Successors need a majority of the old and of the new voters, and take turns, the silent ones first. */
  private static void successors(RandomGenerator random, List<String> voters) {
    List<String> previous = voters.subList(0, random.nextInt(voters.size()));
    List<String> replied = voters.stream().skip(1).filter(each -> random.nextInt(4) > 0).toList();
    boolean canElect = Stream.of(voters, previous)
        .allMatch(all -> all.isEmpty() || 2 * all.stream().filter(replied::contains).count() > all.size());
    assertThat(new Quorum(voters, previous, 1).successors("n0", replied::contains))
        .hasSameElementsAs(canElect ? replied : List.of());
    int last = random.nextInt(voters.size());
    List<String> inTurn = new ArrayList<>(voters);
    Collections.rotate(inTurn, -last - 1);
    inTurn.sort(Comparator.comparing(replied::contains));
    assertThat(Successors.inTurn(voters, replied::contains, voters.get(last))).isEqualTo(inTurn);
  }
}
