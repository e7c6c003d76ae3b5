package io.borough.verticles.schema;

import io.borough.impl.schema.ActorSchema;
import io.borough.impl.schema.ActorSchema.Signature;
import io.borough.impl.schema.Difference;
import io.borough.impl.schema.Difference.Kind;
import io.borough.impl.schema.Hazard;
import io.borough.impl.schema.Hazards;
import io.borough.impl.schema.Shape;
import io.borough.impl.schema.ShapeComparison;
import io.borough.impl.schema.ShapeComparison.Effect;
import io.borough.impl.schema.ShapeComparison.Finding;
import io.borough.impl.schema.WaivedChanges;
import io.borough.impl.topology.NamePattern;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Decides which harm a new schema would do to the state and the calls of earlier ones. Pure. */
public final class SchemaComparison {
  private static final String OR_MIGRATE = ". Or raise ActorOptions.setVersion and override migrateState";
  private static final String OR_ADD_METHOD = ". Or add a method of another name for the new form";
  private static final String OR_DRAIN = " until \"borough pending\" counts nothing for it";

  private final String pattern; // null when the methods are tasks
  private final ActorSchema was;
  private final ActorSchema now;
  private final Judged judged;
  private final List<Difference> found = new ArrayList<>();

  /** The places of more recent schemas, each with its highest version, and the stored fields that only go now. */
  private record Judged(Map<String, Integer> places, Set<String> removed) {
    Judged() {
      this(new HashMap<>(), new HashSet<>());
    }
  }

  private SchemaComparison(String pattern, ActorSchema was, ActorSchema now, Judged judged) {
    this.pattern = pattern;
    this.was = was;
    this.now = now;
    this.judged = judged;
  }

  /** Compares the schemas of two whole applications, also where partitions pass from one pattern to another. */
  public static List<Difference> ofApp(AppSchema before, AppSchema now) {
    List<Difference> found = new ArrayList<>();
    List<Hazard> hazards = new ArrayList<>(Hazards.of(null, List.of(before.taskTypes()), now.taskTypes(), List.of()));
    Set<String> patterns = new TreeSet<>(before.actors().keySet());
    patterns.addAll(now.actors().keySet());
    List<String> added = patterns.stream().filter(each -> serving(before, each) == null).toList();
    for (String pattern : patterns) {
      ActorSchema was = serving(before, pattern);
      ActorSchema successor = serving(now, pattern);
      if (was != null && successor != null) {
        found.addAll(ofActor(pattern, List.of(was), successor));
        hazards.addAll(Hazards.of(pattern, List.of(was), successor, List.of()));
      } else if (was != null && added.isEmpty()) {
        found.add(new Difference(Kind.STRANDS_PENDING, pattern, null, "the pattern",
            "it is gone, so its timers and messages would never run", "Keep it" + OR_DRAIN));
      } else if (was != null) {
        found.add(new Difference(Kind.MISREADS_STATE, pattern, null, "the pattern",
            "it is gone, and the new " + String.join(" and ", added) + " would not have its partitions",
            "Keep the pattern, or remove it in a deployment that adds none"));
      }
    }
    before.tasks().stream().filter(task -> !now.tasks().contains(task))
        .forEach(task -> found.add(taskGone(task, before.taskTypes())));
    found.addAll(ofTasks(List.of(before.taskTypes()), now.taskTypes(), now.tasks()));
    if (found.stream().allMatch(each -> each.kind() == Kind.WARNING || each.kind() == Kind.NEEDS_VERSION)) {
      // Beside any other difference, the hazards would repeat it.
      hazards.forEach(each -> found.add(each.withoutData()));
    }
    return found;
  }

  /**
   * Compares the types of the tasks of interfaces, as {@link #ofActor} does those of methods.
   *
   * @param names of all tasks that there are now; {@link #taskGone} is for the others
   */
  public static List<Difference> ofTasks(List<ActorSchema> earlier, ActorSchema now, Set<String> names) {
    return ofActor(null, earlier, now).stream().filter(each -> names.contains(each.name())).toList();
  }

  /** Returns the schema of the longest pattern that matches all that a given pattern matches, or null. */
  private static ActorSchema serving(AppSchema schema, String pattern) {
    String longest = NamePattern.longest(schema.actors().keySet(), pattern);
    return longest == null ? null : schema.actors().get(longest);
  }

  /** Returns the difference for a stored name of tasks that no function has any more. */
  public static Difference taskGone(String name, ActorSchema formerTypes) {
    int dot = name.lastIndexOf('.');
    String renaming = !formerTypes.methods().containsKey(name)
        ? "Give a renamed task TaskOptions.setStoredName(\"" + name + "\")"
        : "Give a renamed interface TaskOptions.setStoredName(\"" + name.substring(0, dot)
            + "\"), mark a renamed method @MethodName(\"" + name.substring(dot + 1) + "\")";
    return new Difference(Kind.STRANDS_PENDING, null, name, "the task " + name,
        "it is gone, so its pending tasks would never run", renaming + ", or keep the task" + OR_DRAIN);
  }

  /**
   * Compares a deployment's schema with those that may have written its partitions. A misreading that the most recent
   * of these already had was accepted then, and is not reported again.
   *
   * @param earlier in the order of their deployments, the most recent one last
   * @return the differences, the gravest kind first
   */
  public static List<Difference> ofActor(String pattern, List<ActorSchema> earlier, ActorSchema now) {
    Set<Difference> found = new LinkedHashSet<>();
    Judged judged = new Judged();
    int last = earlier.size() - 1;
    for (int i = last; i >= 0; i--) {
      List<Difference> differences = new SchemaComparison(pattern, earlier.get(i), now, judged).compare(earlier);
      if (i < last && !differences.isEmpty()) {
        List<Difference> accepted =
            new SchemaComparison(pattern, earlier.get(i), earlier.get(last), new Judged()).compare(earlier);
        // Pending work is counted by name, so that of a method which still exists says nothing of its former forms.
        differences.removeIf(each -> accepted.contains(each)
            && (each.kind() != Kind.STRANDS_PENDING || now.methods().containsKey(each.name())));
      }
      found.addAll(differences);
    }
    return found.stream().sorted(Comparator.comparing(Difference::kind)).toList();
  }

  private List<Difference> compare(List<ActorSchema> history) {
    if (now.version() < was.version()) {
      add(Kind.WARNING, null, Difference.VERSION, "it has fallen from " + was.version() + " to " + now.version()
          + ", so this code serves no migrated partition", "To go back, give the old code a higher version");
    } else if (!migrates(now)) {
      if (history.stream().noneMatch(this::migrates)) {
        compareState();
      } else if (ofActor(pattern, List.of(was), now).stream()
          .anyMatch(each -> each.name() == null && each.kind() != Kind.WARNING)) {
        add(Kind.WARNING, null, "the migration", "it is gone, so partitions of version " + was.version()
            + " would be misread", "Keep it until \"borough migrate\" counts none");
      }
    }
    was.methods().forEach((name, overloads) -> overloads.forEach(each -> compareMethod(name, each)));
    return found;
  }

  /**
   * Returns whether a schema's code migrates the older schema's partitions to a version that the newer one serves. What
   * it converts shows only when it runs: see {@link WaivedChanges}.
   */
  private boolean migrates(ActorSchema schema) {
    return schema.migrates() && was.version() < schema.version() && schema.version() <= now.version();
  }

  private void compareState() {
    List<String> added = declarations(now).filter(each -> declarations(was).noneMatch(each::equals)).toList();
    if (isMostRecent("the declarations")) {
      declarations(was).filter(each -> declarations(now).noneMatch(each::equals)).forEach(gone -> {
        if (added.isEmpty()) {
          add(Kind.WARNING, null, gone, "it is gone, and its entries stay stored", "Delete them in a migration");
        } else {
          add(Kind.MISREADS_STATE, null, gone, "it is gone, and " + String.join(" and ", added) + " would begin empty",
              "Keep the declared name, or remove it in a deployment that adds no state" + OR_MIGRATE);
        }
      });
    }
    was.values().forEach((name, shape) -> {
      if (now.values().containsKey(name)) {
        compareStored("the value " + name, shape, now.values().get(name));
      }
    });
    was.tables().forEach((name, table) -> {
      if (now.tables().containsKey(name)) {
        compareStored("the key of the table " + name, table.keys(), now.tables().get(name).keys());
        compareStored("the table " + name, table.values(), now.tables().get(name).values());
      }
    });
  }

  private static Stream<String> declarations(ActorSchema schema) {
    return Stream.concat(schema.values().keySet().stream().map(name -> "the value " + name),
        schema.tables().keySet().stream().map(name -> "the table " + name));
  }

  private void compareStored(String place, Shape written, Shape read) {
    for (Finding each : findings(place, ShapeComparison.of(was, written, now, read))) {
      String at = place + each.path();
      if (each.effect() == Effect.REDUCED && each.lostField() != null) {
        judged.removed().add(at + "." + each.lostField());
      }
      switch (each.effect()) {
        case UNKNOWN, NARROWED -> add(Kind.WARNING, null, at, each.problem(), each.remedy()); // see Hazards
        case EXTENDED, LOSSY, REDUCED -> {
          if (now.version() == was.version()) { // otherwise older code never reads what the newer one writes
            addForOlderCode(at, each);
          }
        }
        case MERGED -> add(Kind.MERGES, null, at, each.problem(), each.remedy() + OR_MIGRATE);
        default -> add(Kind.MISREADS_STATE, null, at, each.problem(), each.remedy() + OR_MIGRATE);
      }
    }
  }

  private void addForOlderCode(String at, Finding change) {
    String raise = "the actors with ActorOptions.setVersion(" + (now.version() + 1L) + "), so that older code"
        + " leaves their partitions alone";
    if (change.effect() == Effect.EXTENDED) {
      add(Kind.WARNING, null, at, change.problem(), change.remedy() + ". Or raise ActorOptions.setVersion");
    } else if (change.effect() == Effect.REDUCED) {
      add(Kind.NEEDS_VERSION, null, at, change.problem(), change.remedy() + ". Or deploy " + raise);
    } else {
      add(Kind.NEEDS_VERSION, null, at, change.problem(), "Deploy " + raise
          + ". A stored value reads a new field as null or 0, which its constructor must accept");
    }
  }

  private void compareMethod(String name, Signature before) {
    String method = (pattern == null ? "the task " : "the method ") + name;
    int count = before.arguments().size();
    Signature after = now.methods().getOrDefault(name, List.of()).stream()
        .filter(each -> each.arguments().size() >= count).findFirst().orElse(null);
    if (!now.methods().containsKey(name) && pattern == null) {
      add(Kind.STRANDS_PENDING, name, method, "it is no longer of an interface", "Keep the interface" + OR_DRAIN);
    } else if (!now.methods().containsKey(name) && was.isTimer(name)) {
      add(Kind.STRANDS_PENDING, name, "the timer " + name, "it is no longer declared, so its timers would never run",
          "Keep its declaration, which for a workflow is that of a version," + OR_DRAIN);
    } else if (!now.methods().containsKey(name)) {
      add(Kind.STRANDS_PENDING, name, method, "it is gone, so its pending timers and messages would never run",
          "Mark a renamed method @MethodName(\"" + name + "\"), or keep the method" + OR_DRAIN);
    } else if (after == null) {
      add(Kind.STRANDS_PENDING, name, method, "it no longer takes argument " + count,
          "Keep an overload with the previous parameters" + OR_DRAIN);
    } else if (after.arguments().size() > count) {
      add(Kind.STRANDS_PENDING, name, method, "it now needs argument " + (count + 1) + ", which older calls lack",
          "Mark each new last parameter @AddedParameter, or keep an overload with the previous ones" + OR_DRAIN);
    } else {
      for (int i = 0; i < count; i++) {
        compareSent(name, count, "argument " + (i + 1) + " of " + method, before.arguments().get(i),
            after.arguments().get(i), Kind.STRANDS_PENDING);
      }
      if (!before.result().equals(Shape.VOID)) {
        compareSent(name, count, "the result of " + method, before.result(), after.result(),
            pattern == null ? Kind.STRANDS_PENDING : Kind.WARNING); // a pending task has chosen its callback
      }
    }
  }

  private void compareSent(String name, int overload, String place, Shape written, Shape read, Kind unreadable) {
    boolean requested = pattern != null && unreadable != Kind.WARNING // an argument of a method, and not of a task
        && !now.methods().get(name).stream().allMatch(Signature::internal);
    boolean startsRun = name.equals("start") && now.methods().containsKey("stepEnded"); // a workflow has no other
    for (Finding each : findings(place + "/" + overload, requested
        ? ShapeComparison.ofArgument(was, written, now, read) : ShapeComparison.of(was, written, now, read))) {
      Kind kind = switch (each.effect()) {
        case RENAMED, MISREAD, REQUIRED -> Kind.MISREADS_CALLS;
        // Each call of an older node has both of two merged fields, while it need not have a key or an alias.
        case MERGED -> each.path().endsWith("[key]") || each.lostField() != null ? Kind.MERGES : Kind.MISREADS_CALLS;
        case UNREADABLE, UNSET -> unreadable;
        default -> Kind.WARNING;
      };
      boolean isNew = each.effect() == Effect.EXTENDED || each.effect() == Effect.LOSSY;
      if (!isNew || unreadable != Kind.WARNING) { // an older caller needs no new field
        add(kind, name, place + (each.path().isEmpty() ? "" : ", at " + each.path()), each.problem(),
            each.remedy() + (kind == Kind.WARNING || startsRun ? "" : OR_ADD_METHOD));
      }
    }
  }

  private List<Finding> findings(String place, List<Finding> all) {
    boolean mostRecent = isMostRecent(place);
    return all.stream().filter(each -> each.effect() != Effect.CONFIRMED)
        .filter(each -> mostRecent || each.isHarmful() && each.effect() != Effect.RENAMED
            || each.effect() == Effect.RENAMED
                && judged.removed().contains(place + each.path() + "." + each.lostField()))
        .toList();
  }

  /** A removal and a later addition are no renaming, so an older form counts only for a field that goes now. */
  private boolean isMostRecent(String place) {
    boolean mostRecent = judged.places().getOrDefault(place, -1) < was.version();
    judged.places().merge(place, was.version(), Math::max);
    return mostRecent;
  }

  private void add(Kind kind, String name, String place, String problem, String remedy) {
    found.add(new Difference(kind, pattern, name, place, problem, remedy));
  }
}
