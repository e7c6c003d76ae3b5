package io.borough.verticles.simulation.workload;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.error.UnavailableException;
import io.vertx.core.Future;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** What callers were told of their writes, by the ids of the writes. */
public final class Outcomes {

  private final Set<Long> acknowledged = new TreeSet<>();
  private final Map<Long, Integer> attempts = new HashMap<>(); // that may have taken effect

  /** Notes an attempt at a write. */
  public <T> Future<T> note(long id, Future<T> attempt) {
    attempts.merge(id, 1, Integer::sum);
    return attempt.andThen(ended -> {
      if (ended.succeeded()) {
        acknowledged.add(id);
      } else if (ended.cause() instanceof UnavailableException) {
        attempts.merge(id, -1, Integer::sum);
      }
    });
  }

  public List<Long> acknowledged() {
    return List.copyOf(acknowledged);
  }

  /** Checks the writes that have taken effect: none twice, all that were acknowledged, and none that was refused. */
  public void check(String what, List<Long> found) {
    Set<Long> seen = new HashSet<>();
    assertThat(acknowledged).as("acknowledged %s", what).isNotEmpty();
    assertThat(found.stream().filter(id -> !seen.add(id)).toList()).as("%s that took effect twice", what).isEmpty();
    assertThat(acknowledged.stream().filter(id -> !seen.contains(id))).as("lost %s", what).isEmpty();
    assertThat(found.stream().filter(id -> attempts.getOrDefault(id, 0) == 0))
        .as("%s that took effect although they were refused", what).isEmpty();
  }
}
