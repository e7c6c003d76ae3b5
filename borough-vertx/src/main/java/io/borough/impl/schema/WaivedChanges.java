package io.borough.impl.schema;

import io.borough.Entry;
import io.borough.impl.schema.Shape.MapOf;
import io.borough.impl.schema.ShapeComparison.Effect;
import io.borough.impl.schema.ShapeComparison.Finding;
import io.borough.impl.service.ActorCalls.DeclaredState;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * The unsafe changes of state that {@code SchemaComparison} lets pass, because a migration may convert them. Values and
 * tables are named by their stored keys, {@code :NAME} and {@code :NAME/}. Pure.
 */
public final class WaivedChanges {
  private final List<ActorSchema> history;
  private final ActorSchema now;
  private final Set<String> concerned = new HashSet<>();
  private final Set<Renaming> renamings = new LinkedHashSet<>();
  private final NavigableMap<Integer, List<Rewrite>> rewrites = new TreeMap<>();

  /**
   * A change that no decoding shows, such as two components of a key that have changed places.
   *
   * @param key of the value, or the prefix of the table
   * @param heirs the new values or tables that would begin empty, if this one is gone
   * @param problem with its place
   * @param harms tests an entry that no migration has touched; null if the change harms each one
   */
  public record Rewrite(String key, List<String> heirs, String problem, Predicate<Entry> harms) {
    boolean isOf(Buffer entryKey) {
      return isTable(key) ? entryKey.toString().startsWith(key) : entryKey.toString().equals(key);
    }

    /** Returns whether migrations that have written or walked some values and tables may have made this change. */
    public boolean isAmong(Set<String> touched) {
      return touched.contains(key) || !heirs.isEmpty() && touched.containsAll(heirs);
    }
  }

  /** Finds the changes, in schemas that are in the order of their deployments. */
  WaivedChanges(List<ActorSchema> history, ActorSchema now, List<DeclaredState> state) {
    this.history = history;
    this.now = now;
    for (int i = 0; i < history.size(); i++) {
      ActorSchema other = history.get(i);
      if (other.version() > now.version()) {
        addNewer(other);
      } else if (isMigrated(history, other, now)) {
        addOlder(other, history.subList(i + 1, history.size()));
        rewrites.put(other.version(), rewritesOf(other, state)); // the most recent schema of a version counts
      }
    }
  }

  static String keyOf(DeclaredState state) {
    return state.storedKey().toString();
  }

  /** Returns whether the entries of a value or table may have another form. */
  boolean concerns(String key) {
    return concerned.contains(key);
  }

  Set<Renaming> renamings() {
    return renamings;
  }

  /** A partition whose version has no schema passes through the next one that has. */
  List<Rewrite> rewrites(int origin) {
    return rewrites.tailMap(origin).values().stream().findFirst().orElse(List.of());
  }

  /** Returns whether a partition passes a migration between two schemas. */
  static boolean isMigrated(List<ActorSchema> history, ActorSchema was, ActorSchema to) {
    return to.migrates() && was.version() < to.version() || history.stream()
        .anyMatch(each -> each.migrates() && was.version() < each.version() && each.version() <= to.version());
  }

  private void addOlder(ActorSchema was, List<ActorSchema> later) {
    stateOf(was).keySet().forEach(key -> findings(key, was, now).stream()
        .filter(each -> each.isHarmful() || each.effect() == Effect.UNSET)
        .filter(each -> later.stream().noneMatch(next -> hasAccepted(was, next, key, each))).forEach(each -> {
          concerned.add(key);
          if (!each.heirs().isEmpty()) {
            renamings.add(new Renaming(each.lostField(), each.heirs()));
          }
        }));
  }

  /** Returns whether a later schema has only removed a field, or was deployed despite a change without a migration. */
  private boolean hasAccepted(ActorSchema was, ActorSchema next, String key, Finding change) {
    return was.version() <= next.version() && next.version() <= now.version() && findings(key, was, next).stream()
        .anyMatch(each -> each.path().equals(change.path())
            && (change.lostField() == null ? each.equals(change) : change.lostField().equals(each.lostField()))
            && (!each.isHarmful() || !isMigrated(history, was, next)));
  }

  /** The view of an older node also meets the partitions that newer nodes have migrated. */
  private void addNewer(ActorSchema newer) {
    stateOf(now).keySet().forEach(key -> findings(key, now, newer).forEach(each -> each.heirs().forEach(heir -> {
      concerned.add(key);
      renamings.add(new Renaming(heir, Set.of(each.lostField())));
    })));
  }

  private List<Rewrite> rewritesOf(ActorSchema was, List<DeclaredState> state) {
    List<Rewrite> found = new ArrayList<>();
    for (String key : stateOf(was).keySet()) {
      keyFindings(key, was, now).stream().filter(Finding::hidden)
          .forEach(each -> found.add(rewriteOf(key, "the key of " + describe(key), each)));
      valueFindings(key, was, now).stream().filter(each -> each.hidden() && each.effect() != Effect.MERGED)
          .forEach(each -> found.add(rewriteOf(key, describe(key), each)));
      List<String> heirs = stateOf(now).containsKey(key) ? List.of() : heirsOf(key, was);
      if (!heirs.isEmpty()) {
        found.add(new Rewrite(key, heirs, describe(key) + ": it is gone, and "
            + String.join(" and ", heirs.stream().map(WaivedChanges::describe).toList()) + " would begin empty", null));
      }
    }
    ActorSchema accepted = history.stream().filter(each -> was.version() <= each.version()
        && !isMigrated(history, was, each)).reduce(was, (earlier, later) -> later);
    Hazards.ofState(was, accepted, now, state).forEach(each -> found.add(new Rewrite(each.name(), List.of(),
        each.place() + ": " + each.problem(), each::harms)));
    return found;
  }

  private static Rewrite rewriteOf(String key, String place, Finding change) {
    return new Rewrite(key, List.of(), place + change.path() + ": " + change.problem(), null);
  }

  /** Returns the declarations that came when one went, and have a similar name or could read its entries. */
  private List<String> heirsOf(String key, ActorSchema was) {
    ActorSchema last = was;
    ActorSchema next = null;
    for (ActorSchema each : history) {
      if (was.version() < each.version() && each.version() <= now.version()) {
        last = stateOf(each).containsKey(key) ? each : last;
        next = last == each ? null : next == null ? each : next;
      }
    }
    Set<String> added = new HashSet<>(stateOf(next == null ? now : next).keySet());
    added.removeAll(stateOf(last).keySet());
    return stateOf(now).keySet().stream().filter(added::contains).filter(heir ->
        Renaming.areAlike(nameOf(key), nameOf(heir)) || isTable(key) == isTable(heir)
            && ShapeComparison.of(was, stateOf(was).get(key), now, stateOf(now).get(heir)).stream()
                .noneMatch(each -> each.effect() == Effect.UNREADABLE || each.effect() == Effect.RENAMED)).toList();
  }

  private static List<Finding> findings(String key, ActorSchema was, ActorSchema reader) {
    List<Finding> found = new ArrayList<>(keyFindings(key, was, reader));
    found.addAll(valueFindings(key, was, reader));
    return found;
  }

  private static List<Finding> keyFindings(String key, ActorSchema was, ActorSchema reader) {
    MapOf table = isTable(key) ? reader.tables().get(nameOf(key)) : null;
    return table == null ? List.of()
        : ShapeComparison.of(was, was.tables().get(nameOf(key)).keys(), reader, table.keys());
  }

  private static List<Finding> valueFindings(String key, ActorSchema was, ActorSchema reader) {
    Shape read = stateOf(reader).get(key);
    return read == null ? List.of() : ShapeComparison.of(was, stateOf(was).get(key), reader, read);
  }

  /** Returns the shapes of the values, and those of the tables' rows. */
  private static Map<String, Shape> stateOf(ActorSchema schema) {
    Map<String, Shape> state = new TreeMap<>();
    schema.values().forEach((name, shape) -> state.put(":" + name, shape));
    schema.tables().forEach((name, table) -> state.put(":" + name + "/", table.values()));
    return state;
  }

  /** Returns whether a key is the prefix of a table. */
  public static boolean isTable(String key) {
    return key.endsWith("/");
  }

  private static String nameOf(String key) {
    return key.substring(1, key.length() - (isTable(key) ? 1 : 0));
  }

  private static String describe(String key) {
    return (isTable(key) ? "the table " : "the value ") + nameOf(key);
  }
}
