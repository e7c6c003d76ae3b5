package io.borough.verticles.schema;

import io.borough.impl.schema.ActorSchema;
import io.borough.impl.schema.Difference;
import io.borough.impl.schema.Hazard;
import io.borough.impl.schema.Hazards;
import io.borough.impl.topology.NamePattern;
import io.borough.info.PendingWork;
import io.borough.verticles.logging.EscapingLogger;
import io.vertx.core.Context;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.slf4j.Logger;

/**
 * Compares one candidate with what its cluster remembers, and asks the cluster which of the differences do harm. It
 * counts pending work and looks for partitions only when a difference depends on them. Thread: the given context.
 */
final class Review {
  private static final Logger LOG = EscapingLogger.of(Review.class);
  private static final long WALK_MS = 30_000;
  private static final int PAGE_NAMES = 100;
  private static final String RENAMED = " Other nodes are running and may make more such calls. If nothing was renamed,"
      + " add the new one in one roll and remove the old one in the next.";
  private static final String WAY_BACK = " existing data, and was not compared with the code that wrote it. If you are"
      + " going back to that code, deploy it unchanged with the option schemaCheck set to WARN once, and apply none of"
      + " the remedies below, which would misread that data. Then repair what the remembered code has written.";

  private final SchemaHost host;
  private final Context context;
  private final SchemaStore store;
  private final OfferedCode candidate;
  private final DigestList served;
  private final BooleanSupplier wanted;
  private final Set<String> patterns = new HashSet<>(); // the present and the previous ones
  private final Set<String> objections = new LinkedHashSet<>();
  private final List<Suspect> suspects = new ArrayList<>();
  private final List<Hazard> hazards = new ArrayList<>();

  /**
   * A difference that does harm while certain work is pending.
   *
   * @param growing whether other nodes probably create such work, so that a count of 0 proves nothing
   */
  private record Suspect(String text, Predicate<PendingWork.Row> strands, boolean growing) {}

  /**
   * Prepares a review.
   *
   * @param served what this node has served before
   * @param wanted false when the node has stopped
   */
  Review(SchemaHost host, Context context, SchemaStore store, OfferedCode candidate, DigestList served,
      BooleanSupplier wanted) {
    this.host = host;
    this.context = context;
    this.store = store;
    this.candidate = candidate;
    this.served = served;
    this.wanted = wanted;
    patterns.addAll(candidate.actors().keySet());
  }

  /** Returns a line with its remedy for each harmful difference of some parts, and logs the other differences. */
  Future<List<String>> objections(List<String> subjects) {
    return SchemaStore.inOrder(subjects, subject -> subject.equals(OfferedCode.OUTLINE)
            ? store.read(subject, Outline::of).compose(this::compareOutline) : compare(subject, subject, subject))
        .compose(compared -> countPending())
        .compose(counted -> searchForHazards())
        .compose(searched -> withWaysBack(subjects));
  }

  /** Reads data only for a candidate that nothing else refuses. A longer pattern may run on other nodes alone. */
  private Future<?> searchForHazards() {
    host.liveNodes().all().forEach(node -> patterns.addAll(node.turns()));
    return hazards.isEmpty() || !objections.isEmpty() ? Future.succeededFuture()
        : new HazardSearch(host, store, candidate, patterns, hazards)
            .objections(pattern -> runsElsewhere(List.of(pattern)))
            .map(objections::addAll);
  }

  /**
   * Returns the objections, preceded by advice if the candidate may be a rollback. Old code writes a pattern's data
   * while the cluster remembers no schema. New code then stores the first schema. When the old code returns, it looks
   * like an unsafe change, and the usual remedies would misread its data.
   */
  private Future<List<String>> withWaysBack(List<String> subjects) {
    List<String> lines = new ArrayList<>();
    List<String> refused = subjects.stream().filter(subject -> !subject.equals(OfferedCode.OUTLINE)
        && objections.stream().anyMatch(each -> each.startsWith(subject + ", "))).toList();
    return SchemaStore.inOrder(refused, pattern -> store.metData(pattern).compose(met ->
        (met != null ? Future.succeededFuture(met) : store.read(pattern, SchemaJson::readActor)).map(schemas -> {
          if (!schemas.isEmpty() && mayPrecede(pattern, schemas.get(0))) {
            lines.add("The first schema that the cluster remembers of " + pattern
                + (met != null ? " met" : " may have met") + WAY_BACK);
          }
          return null;
        }))).map(done -> Stream.concat(lines.stream(), objections.stream()).toList());
  }

  private boolean mayPrecede(String pattern, ActorSchema first) {
    ActorSchema now = candidate.actors().get(pattern);
    return now.version() <= first.version() && SchemaComparison.ofActor(pattern, List.of(first), now).stream()
        .anyMatch(each -> each.kind() != Difference.Kind.WARNING);
  }

  /** Compares the actors that had some partitions by one pattern with those that get them by the same or another. */
  private Future<Void> compare(String partitions, String from, String to) {
    ActorSchema now = candidate.actors().getOrDefault(to, ActorSchema.EMPTY);
    String moved = from.equals(to) ? "" : "The pattern " + to + " takes over partitions of " + from + ". ";
    return store.read(from, SchemaJson::readActor).compose(earlier -> earlier.isEmpty() ? Future.succeededFuture()
        : context.executeBlocking(() -> SchemaComparison.ofActor(partitions, earlier, now), false).compose(found ->
            (moved.isEmpty() || found.isEmpty() ? Future.succeededFuture(true) : exist(partitions, null)).map(any -> {
              if (any) {
                found.forEach(each -> weigh(moved + each, each, from, last(earlier), now));
              }
              return null;
            })).compose(weighed -> addHazards(partitions, earlier, now, to)));
  }

  private Future<Void> addHazards(String partitions, List<ActorSchema> earlier, ActorSchema now, String to) {
    return context.executeBlocking(() -> {
      Hazards.leftToMigration(partitions, last(earlier), now).forEach(each ->
          LOG.warn("The migration of {} must convert {}: {}", partitions, each.place(), each.problem()));
      return Hazards.of(partitions, earlier, now, candidate.state().getOrDefault(to, List.of()));
    }, false).map(hazards::addAll).mapEmpty();
  }

  private void weigh(String text, Difference difference, String from, ActorSchema last, ActorSchema now) {
    switch (difference.kind()) {
      case WARNING -> LOG.warn("The deployment has changed: {}", text);
      case STRANDS_PENDING -> suspects.add(new Suspect(text,
          row -> row.pattern().equals(difference.pattern()) && difference.name().equals(row.name())
              && row.kind() != PendingWork.Kind.TASK && row.kind() != PendingWork.Kind.TASK_RESULT,
          isReplaced(difference.name(), last, now) && runsElsewhere(List.of(from))));
      case MERGES -> { } // the search for hazards decides
      default -> objections.add(text);
    }
  }

  /**
   * Returns whether a method is replaced in one step, as by a rename. Nodes that still run the previous code then know
   * only the old method, and may go on calling it. Declared timers succeed each other, as the versions of a workflow
   * do, so one is replaced only if the two codes share none, or if a new one takes the place of the newest version,
   * which the previous code gives to new runs.
   */
  private static boolean isReplaced(String method, ActorSchema last, ActorSchema now) {
    if (last.isTimer(method)) {
      List<String> timers = now.methods().keySet().stream().filter(now::isTimer).toList();
      return !timers.stream().allMatch(last::isTimer)
          && (timers.stream().noneMatch(last::isTimer) || method.equals(newestVersionOf(last)));
    }
    return last.methods().containsKey(method) && (now.methods().containsKey(method)
        ? now.methods().get(method).size() >= last.methods().get(method).size()
        : now.methods().keySet().stream().anyMatch(name -> !now.isTimer(name) && !last.methods().containsKey(name)));
  }

  /** Returns the timer of a workflow's highest version, or null for another actor. */
  private static String newestVersionOf(ActorSchema actor) {
    return actor.methods().keySet().stream().filter(name -> actor.isTimer(name) && name.matches("version-[0-9]+"))
        .max(Comparator.comparingInt(String::length).thenComparing(Comparator.naturalOrder())).orElse(null);
  }

  /**
   * Compares the outline with this node's previous one. A new node has none, and is compared with the last outline that
   * shares a pattern with it. Nodes may deploy different things, so a name that a new node lacks counts as removed only
   * if that node also brings a name which no outline has had.
   */
  private Future<Void> compareOutline(List<Outline> earlier) {
    Outline now = candidate.outline();
    Outline own = last(earlier.stream()
        .filter(each -> served.has(OfferedCode.digestOf(OfferedCode.OUTLINE, each.toJson()))).toList());
    Outline before = own != null ? own
        : last(earlier.stream().filter(each -> !Collections.disjoint(each.patterns(), now.patterns())).toList());
    if (before == null) {
      return Future.succeededFuture();
    }
    patterns.addAll(before.patterns());
    patterns.addAll(now.patterns());
    boolean newTasks = !without(now.tasks(), earlier.stream().flatMap(each -> each.tasks().stream()).toList())
        .isEmpty();
    if (own != null || newTasks) {
      without(before.tasks(), now.tasks()).forEach(name -> suspects.add(new Suspect(
          SchemaComparison.taskGone(name, before.taskTypes()).toString(),
          row -> row.kind() == PendingWork.Kind.TASK && name.equals(row.name()),
          newTasks && runsElsewhere(before.patterns()))));
    }
    compareTaskTypes(earlier, before);
    if (now.patterns().isEmpty()) { // they are deployed after the start
      return Future.succeededFuture();
    }
    List<String> added = without(now.patterns(), earlier.stream().flatMap(each -> each.patterns().stream()).toList());
    List<String> gone = own != null || !added.isEmpty() ? without(before.patterns(), now.patterns()) : List.of();
    return SchemaStore.inOrder(added, pattern -> compareAdded(pattern, before))
        .compose(compared -> SchemaStore.inOrder(gone, pattern -> compareGone(pattern, added)));
  }

  private void compareTaskTypes(List<Outline> earlier, Outline before) {
    Outline now = candidate.outline();
    List<ActorSchema> typed =
        earlier.stream().map(Outline::taskTypes).filter(each -> !each.equals(ActorSchema.EMPTY)).toList();
    for (Difference each : SchemaComparison.ofTasks(typed, now.taskTypes(), Set.copyOf(now.tasks()))) {
      switch (each.kind()) {
        case WARNING -> LOG.warn("The deployment has changed: {}", each);
        case STRANDS_PENDING -> suspects.add(new Suspect(each.toString(),
            row -> row.kind() == PendingWork.Kind.TASK && each.name().equals(row.name()),
            isReplaced(each.name(), before.taskTypes(), now.taskTypes()) && runsElsewhere(before.patterns())));
        case MERGES -> suspects.add(new Suspect(each.toString(), // the search for hazards reads no tasks
            row -> (row.kind() == PendingWork.Kind.TASK || row.kind() == PendingWork.Kind.TASK_RESULT)
                && each.name().equals(row.name()), false));
        default -> objections.add(each.toString());
      }
    }
    hazards.addAll(Hazards.of(null, typed, now.taskTypes(), List.of()));
  }

  private Future<Void> compareAdded(String pattern, Outline before) {
    String shadowed = NamePattern.longest(before.patterns(), pattern);
    return shadowed == null ? Future.succeededFuture() : store.read(pattern, Function.identity())
        .compose(deployed -> deployed.isEmpty() ? compare(pattern, shadowed, pattern) : Future.succeededFuture());
  }

  private Future<Void> compareGone(String pattern, List<String> added) {
    String heir = NamePattern.longest(candidate.outline().patterns(), pattern);
    if (heir != null) {
      return compare(pattern, pattern, heir);
    }
    suspects.add(new Suspect("The pattern " + pattern + " is gone. Deploy it until nothing is pending for it.",
        row -> row.pattern().equals(pattern), false));
    return added.isEmpty() ? Future.succeededFuture() : exist(pattern, null).map(any -> {
      if (any) {
        objections.add("The pattern " + pattern + " is gone and " + String.join(", ", added) + " is new, but partitions"
            + " keep their names. Keep the pattern, or remove it in a roll that adds no other.");
      }
      return null;
    });
  }

  /** Returns whether a partition exists whose longest pattern is the given one. */
  private Future<Boolean> exist(String pattern, String after) {
    int limit = after == null ? 1 : PAGE_NAMES;
    return host.cluster().partitions(pattern.replace("*", ""), after, limit, WALK_MS).compose(names -> {
      boolean any = names.stream().anyMatch(name -> pattern.equals(NamePattern.longest(patterns, name)));
      return any || names.size() < limit ? Future.succeededFuture(any) : exist(pattern, last(names));
    });
  }

  private Future<Void> countPending() {
    return suspects.isEmpty() ? Future.succeededFuture()
        : host.cluster().sweeps().pending("*", patterns, WALK_MS, wanted).map(pending -> {
          suspects.forEach(suspect -> judge(suspect, pending));
          return null;
        });
  }

  private void judge(Suspect suspect, PendingWork pending) {
    List<String> stranded = pending.rows().stream().filter(suspect.strands())
        .map(row -> row.count() + " of kind " + row.kind() + ", as in partition " + row.example()).toList();
    if (!stranded.isEmpty()) {
      objections.add(suspect.text() + " Pending: " + String.join("; ", stranded) + ".");
    } else if (suspect.growing()) {
      objections.add(suspect.text() + RENAMED);
    } else if (pending.omitted() > 0) {
      objections.add(suspect.text() + " The pending work has too many names to rule this one out.");
    } else {
      LOG.info("Nothing is pending that this change would strand: {}", suspect.text());
    }
  }

  private boolean runsElsewhere(List<String> anyOf) {
    return host.liveNodes().all().stream()
        .anyMatch(node -> !node.node().nodeId().equals(host.nodeId()) && !Collections.disjoint(node.turns(), anyOf));
  }

  private static List<String> without(List<String> names, List<String> others) {
    return names.stream().filter(name -> !others.contains(name)).toList();
  }

  private static <T> T last(List<T> list) {
    return list.isEmpty() ? null : list.get(list.size() - 1);
  }
}
