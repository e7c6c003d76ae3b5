package io.borough.verticles.shard.read;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The voters of a configuration, of which a majority decides; in the transition from one configuration to the next, a
 * majority of each.
 *
 * @param current peer ids
 * @param previous the voters of the configuration before while the transition lasts, otherwise none
 * @param index of the configuration's entry; negative while it is not logged
 */
public record Quorum(List<String> current, List<String> previous, long index) {
  /** Returns whether the configuration is committed and no transition lasts. */
  public boolean isSettled(long commitIndex) {
    return previous.isEmpty() && index >= 0 && index <= commitIndex;
  }

  /** Returns all voters, in a set that the caller may change. */
  public Set<String> all() {
    Set<String> all = new HashSet<>(current);
    all.addAll(previous);
    return all;
  }

  /** Returns all voters but one. */
  Set<String> except(String self) {
    Set<String> others = all();
    others.remove(self);
    return others;
  }

  /** Returns whether the voters that meet the test are a majority. */
  public boolean isMajority(Predicate<String> test) {
    return isMajority(current, test) && (previous.isEmpty() || isMajority(previous, test));
  }

  private static boolean isMajority(List<String> voters, Predicate<String> test) {
    return voters.stream().filter(test).count() > voters.size() / 2;
  }

  /** Returns the other voters that have replied to a leader, if they are a majority without it; otherwise none. */
  public Set<String> successors(String leader, Predicate<String> hasReplied) {
    Set<String> replied = except(leader);
    replied.removeIf(hasReplied.negate());
    return isMajority(replied::contains) ? replied : Set.of();
  }
}
