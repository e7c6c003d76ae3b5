package io.borough.impl.options;

import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** The options that releases had, so that a configuration which still has one is told what to do. Thread: any. */
public final class DeletedOptions {
  private static final List<Deleted> ALL = List.of(
      new Deleted("refuseSpentSources", "every spent source is refused"),
      new Deleted("yieldingUploads", "uploads always yield to small writes"),
      new Deleted("failRefusedExchanges", "a refused exchange always asks again until its timeout"),
      new Deleted("rehearseMigrations", "a migration always gives the right result or changes nothing"),
      new Deleted("sameInstance", "one instance always takes the sends of a partition"),
      new Deleted("generatedProxies", "a @ProxyGen service is always served as its generated handler would"));

  private record Deleted(String name, String behaviour) {}

  private DeletedOptions() {}

  /**
   * Returns the refusal of a name that is no option's.
   *
   * @param name a key, a variable or a flag, with or without its group; it begins the result
   */
  public static String refusalOf(String name) {
    return name + ": " + stepOf(name).orElse("there is no such option");
  }

  /** Returns what to do about a name in any spelling, if it is that of a deleted option. */
  public static Optional<String> stepOf(String name) {
    return ALL.stream().filter(deleted -> letters(name).endsWith(letters(deleted.name()))).findFirst()
        .map(deleted -> "this option was deleted, because " + deleted.behaviour() + ". Remove it");
  }

  /** Returns what to do about a value of an option, if it is a deleted one. */
  public static Optional<String> stepOfValue(String name, String value) {
    return name.equals("schemaCheck") && letters(value).equals("strict")
        ? Optional.of("this value was deleted, because the default refuses all that it refused. Remove the option")
        : Optional.empty();
  }

  private static String letters(String name) {
    return name.toLowerCase(Locale.ROOT).replaceAll("[^a-z]", "");
  }
}
