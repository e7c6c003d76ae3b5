package io.borough.examples.peers.runner;

import io.borough.examples.peers.harness.Counters;
import io.borough.examples.peers.harness.Work;
import io.borough.examples.peers.harness.Work.Operation;
import io.borough.examples.peers.runner.Setup.Kind;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * What is measured, and how long.
 *
 * @param systems in the order of the first round; each has a row that it supports
 * @param rows what they do; each has a system that supports it
 * @param coldRows what they do right after a start, each round in new processes; each has a system that supports it
 * @param rounds how often a row is measured unless it says otherwise; 1 or more
 * @param seconds how long a row takes in a round unless it says otherwise
 * @param warmUp how long each set of servers works before the first round
 * @param keys how many entries there are
 * @param storedCounters whether every counter of the services is written before the warm-up
 * @param roundTripMs what is added to each round trip between processes; 0 for plain loopback
 * @param data where the folder of the servers' data is made: the disk that is measured
 * @param postgres the folder of PostgreSQL's programs; null for Debian's
 * @param json where the report is written as JSON; null for nowhere
 * @param warnings a sentence for each flag that has no effect
 */
record Settings(List<Contender> systems, List<Row> rows, List<Row> coldRows, int rounds, double seconds,
    WarmUp.Limit warmUp, int keys, boolean storedCounters, double roundTripMs, Path data, Path postgres,
    Path json, List<String> warnings) {
  static final String BOROUGH = "borough";
  static final String USAGE = """
      Measures systems side by side; all flags are optional:
        --systems LIST    of borough,rheakv,pekko,pekko-async,dbos,pekko-single,pekko-single-async,dbos-single;
                          by default the first five, as far as they can do one of the works
        --work LIST       each is put, get, mixed, cas, turn, transfer, cart, count, pay or workflow, followed by
                            /64 for so many in flight, or /2000/s for arrivals at a fixed rate; and optionally
                            @1000 for so many partitions or actors instead of one,
                            +slow for a follower of Borough that is stopped half of the time,
                            :1x60 for its own rounds and seconds. By default
                          put/1,put/64,put/512,put/512@1000,get/1,get/64,get/512,mixed/64,
                          turn/1000/s@1000,turn/512@1000:1x60,turn/64:1x60,transfer/512@1000:1x60
        --rounds COUNT    how often each work is measured; 3 by default
        --seconds COUNT   how long, each time; 5 by default
        --max-warmup COUNT
                          each system works before until it is warm, but at most so many seconds; 600 by default
        --warmup COUNT    a fixed number of seconds instead
        --cold LIST       puts, turns or transfers that are measured right after a start, or none; one round of 100 s
                          unless a work says otherwise. By default the heaviest puts and turns of --work, and with
                          --warmup none
        --keys COUNT      how many entries there are; 100000 by default
        --counters WORD   stored, the default, writes every counter of a work count before the warm-up; new does not
        --shards COUNT    of every cluster of Borough; its default of 3 by default
        --borough FOLDER  a distribution or built checkout for the system "borough"; Maven's jars by default
        --before FOLDER   another one, measured as the system "before"
        --add NAME=BASE[,FLAG...]
                          a further system, made from a system or such a folder; may be repeated. Flags such as
                          --shards=16 go to Borough's nodes, and flags such as -Dname=value to each JVM
        --jvm LIST        flags for the JVMs of all systems, servers and drivers
        --round-trip MS   added between all processes, in a network namespace; needs root, python3 and ip
        --data FOLDER     where the servers keep their data meanwhile; target by default
        --postgres FOLDER the folder with initdb and postgres; the newest /usr/lib/postgresql/*/bin by default
        --json FILE       where the report goes as JSON too""";

  private static final String BEFORE = "before";
  private static final Set<String> FLAGS = Set.of("--systems", "--work", "--rounds", "--seconds", "--warmup", "--keys",
      "--shards", "--borough", "--before", "--add", "--jvm", "--data", "--postgres", "--json",
      "--max-warmup", "--cold", "--round-trip", "--counters");
  private static final String SYSTEMS = "borough,rheakv,pekko,pekko-async,dbos";
  private static final String WORKS = "put/1,put/64,put/512,put/512@1000,get/1,get/64,get/512,mixed/64,"
      + "turn/1000/s@1000,turn/512@1000:1x60,turn/64:1x60,transfer/512@1000:1x60";
  private static final int COLD_SECONDS = 100;
  private static final Set<Operation> COLD_OPERATIONS = // the others need entries, whose writing warms a system
      Set.of(Operation.PUT, Operation.TURN, Operation.TRANSFER);

  /**
   * Reads the command line.
   *
   * @throws IllegalArgumentException for a flag that is not known or a value that is not right
   */
  static Settings parse(String... arguments) {
    Map<String, String> flags = new HashMap<>();
    List<String> added = new ArrayList<>();
    List<String> warnings = new ArrayList<>();
    for (int i = 0; i < arguments.length; i += 2) {
      if (!FLAGS.contains(arguments[i]) || i + 1 == arguments.length) {
        throw new IllegalArgumentException(arguments[i] + " is no flag, or has no value\n" + USAGE);
      }
      if (arguments[i].equals("--add")) {
        added.add(arguments[i + 1]);
      } else if (flags.put(arguments[i], arguments[i + 1]) != null) {
        warnings.add(arguments[i] + " is repeated, and only its last value counts");
      }
    }
    int rounds = number(flags, "--rounds", "3", Integer::valueOf, 1);
    double seconds = number(flags, "--seconds", "5", Double::valueOf, 0.1);
    List<Row> asked = split(flags.getOrDefault("--work", WORKS)).stream()
        .map(text -> Row.parse(text, rounds, seconds)).distinct().toList();
    List<Contender> offered = systems(flags, added);

    // A default that nothing matches is left out; what the user has named must be measured.
    List<Contender> systems = offered.stream()
        .filter(system -> asked.stream().anyMatch(system::supports)).toList();
    List<Row> rows = asked.stream()
        .filter(row -> offered.stream().anyMatch(system -> system.supports(row))).toList();
    for (Contender system : offered) {
      if (!systems.contains(system) && (flags.containsKey("--systems") || !split(SYSTEMS).contains(system.name()))) {
        throw new IllegalArgumentException(system.name() + " can do none of the works");
      }
    }
    for (Row row : asked) {
      if (!rows.contains(row) && flags.containsKey("--work")) {
        throw new IllegalArgumentException("none of the systems can do " + row.name());
      }
    }
    for (String flag : List.of("--shards", "--borough")) {
      if (flags.containsKey(flag) && systems.stream().noneMatch(system -> system.setup().kind() == Kind.BOROUGH)) {
        warnings.add(flag + " has no effect, since no system is Borough");
      }
    }
    return new Settings(systems, rows, coldRows(flags, rows, systems), rounds, seconds, warmUp(flags),
        number(flags, "--keys", "100000", Integer::valueOf, 1), storedCounters(flags),
        number(flags, "--round-trip", "0", Double::valueOf, 0),
        Path.of(flags.getOrDefault("--data", "target")),
        path(flags.get("--postgres")),
        path(flags.get("--json")), warnings);
  }

  /** Returns the systems that can be measured with a row. */
  List<Contender> systemsOf(Row row) {
    return systems.stream().filter(system -> system.supports(row)).toList();
  }

  List<Setup> setups() {
    return systems.stream().map(Contender::setup).distinct().toList();
  }

  /** Returns whether a row has an operation. */
  boolean has(Operation operation) {
    return Stream.concat(rows.stream(), coldRows.stream()).anyMatch(row -> row.work().operation() == operation);
  }

  /** Returns the works whose carts or counters a setup writes before its warm-up: of each kind, that with the most. */
  List<Work> preparedBy(Setup setup) {
    return Stream.of(Operation.CART, Operation.COUNT).filter(operation -> operation == Operation.CART || storedCounters)
        .flatMap(operation -> rows.stream()
            .filter(row -> systemsOf(row).stream().anyMatch(system -> system.setup().equals(setup)))
            .map(Row::work).filter(work -> work.operation() == operation)
            .max(Comparator.comparingInt(Work::partitions)).stream())
        .toList();
  }

  private static boolean storedCounters(Map<String, String> flags) {
    String word = flags.getOrDefault("--counters", "stored");
    if (!word.equals("stored") && !word.equals("new")) {
      throw new IllegalArgumentException("--counters: " + word + " is neither stored nor new");
    }
    return word.equals("stored");
  }

  private static WarmUp.Limit warmUp(Map<String, String> flags) {
    if (!flags.containsKey("--warmup")) {
      return new WarmUp.Limit(number(flags, "--max-warmup", "600", Double::valueOf, 1), false);
    }
    if (flags.containsKey("--max-warmup")) {
      throw new IllegalArgumentException("--warmup is a fixed time, and --max-warmup a bound: give one of them");
    }
    return new WarmUp.Limit(number(flags, "--warmup", null, Double::valueOf, 0), true);
  }

  private static List<Row> coldRows(Map<String, String> flags, List<Row> rows, List<Contender> systems) {
    String list = flags.get("--cold");
    if ("none".equals(list) || list == null && flags.containsKey("--warmup")) {
      return List.of();
    }
    List<Row> cold = (list == null ? heaviest(rows) : split(list)).stream()
        .map(text -> Row.parse(text, 1, COLD_SECONDS)).distinct().toList();
    for (Row row : cold) {
      if (!COLD_OPERATIONS.contains(row.work().operation()) || row.slowFollower()) {
        throw new IllegalArgumentException("--cold: " + row.name() + " is none of plain puts, turns and transfers");
      }
      if (systems.stream().noneMatch(system -> system.supports(row))) {
        throw new IllegalArgumentException("--cold: none of the systems can do " + row.name());
      }
    }
    return cold;
  }

  /** Returns the puts and the turns that have the most in flight, and among those the most partitions. */
  private static List<String> heaviest(List<Row> rows) {
    return Stream.of(Operation.PUT, Operation.TURN)
        .flatMap(operation -> rows.stream().map(Row::warmUp).filter(work -> work.operation() == operation)
            .max(Comparator.comparingInt(Work::amount).thenComparingInt(Work::partitions)).stream())
        .map(Work::toString).toList();
  }

  private static List<Contender> systems(Map<String, String> flags, List<String> added) {
    List<String> jvm = flags.containsKey("--jvm") ? split(flags.get("--jvm")) : List.of();
    List<String> borough = new ArrayList<>(jvm);
    if (flags.containsKey("--shards")) {
      borough.add("--shards=" + number(flags, "--shards", null, Integer::valueOf, 1));
    }
    Map<String, Contender> known = new LinkedHashMap<>();
    know(known, new Setup(BOROUGH, Kind.BOROUGH, path(flags.get("--borough")), borough));
    know(known, new Setup("rheakv", Kind.RHEAKV, null, jvm));
    know(known, new Setup("pekko", Kind.PEKKO, null, jvm));
    know(known, new Setup("pekko-single", Kind.PEKKO_SINGLE, null, jvm));
    know(known, new Setup("dbos", Kind.DBOS, null, jvm));
    know(known, new Setup("dbos-single", Kind.DBOS_SINGLE, null, jvm));
    List<String> names = new ArrayList<>(split(flags.getOrDefault("--systems", SYSTEMS)));
    if (flags.containsKey("--before")) {
      know(known, new Setup(BEFORE, Kind.BOROUGH, path(flags.get("--before")), borough));
      names.add(BEFORE);
    }
    for (String text : added) {
      Contender system = added(text, known, borough);
      known.put(system.name(), system);
      names.add(system.name());
    }
    for (String name : names) {
      if (!known.containsKey(name)) {
        throw new IllegalArgumentException("--systems: " + name + " is none of " + known.keySet());
      }
    }
    return names.stream().distinct().map(known::get).toList();
  }

  private static void know(Map<String, Contender> known, Setup setup) {
    known.put(setup.name(), new Contender(setup.name(), setup, Counters.ORDINARY));
    if (setup.kind().isPekko()) {
      known.put(setup.name() + "-async", new Contender(setup.name() + "-async", setup, Counters.ASYNC));
    }
  }

  private static Contender added(String text, Map<String, Contender> known, List<String> boroughFlags) {
    String[] parts = text.split("=", 2);
    String name = parts[0];
    if (parts.length < 2 || !name.matches("[a-z][a-z0-9-]{0,31}") || known.containsKey(name)) {
      throw new IllegalArgumentException("--add " + text + ": it must begin with NAME=, where the name is new and has "
          + "up to 32 small letters, digits and dashes");
    }
    List<String> words = split(parts[1]);
    List<String> flags = words.subList(1, words.size());
    Contender base = known.get(words.get(0));
    if (base != null) {
      return new Contender(name, base.setup().with(name, flags), base.counterPrefix());
    }
    if (words.get(0).isEmpty() || !Files.isDirectory(Path.of(words.get(0)))) {
      throw new IllegalArgumentException("--add " + text + ": its base is no folder and none of " + known.keySet());
    }
    Setup setup = new Setup(name, Kind.BOROUGH, path(words.get(0)), boroughFlags);
    return new Contender(name, setup.with(name, flags), Counters.ORDINARY);
  }

  private static List<String> split(String list) {
    return Stream.of(list.split(",", -1)).toList();
  }

  private static Path path(String text) {
    return text == null ? null : Path.of(text).toAbsolutePath();
  }

  private static <T extends Number> T number(Map<String, String> flags, String flag, String otherwise,
      Function<String, T> parse, double least) {
    String text = flags.getOrDefault(flag, otherwise);
    try {
      T number = parse.apply(text);
      if (number.doubleValue() >= least) {
        return number;
      }
    } catch (NumberFormatException e) { // said below
    }
    throw new IllegalArgumentException(flag + ": " + text + " is no number of " + least + " or more");
  }
}
