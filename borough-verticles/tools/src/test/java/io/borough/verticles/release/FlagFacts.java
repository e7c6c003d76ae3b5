package io.borough.verticles.release;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads the commands, flags, arguments and exit codes from what {@code --help} prints. */
final class FlagFacts {
  /** Begins the fact of a flag or an argument without which a command does not run. */
  static final String REQUIRES = "requires ";

  private static final Pattern FLAG = Pattern.compile("(?m)^  (?:(-\\w), |    )(--[\\w-]+)(=(\\S+))?");
  private static final Pattern ARGUMENT = Pattern.compile("(?m)^ {6}(\\[?)[A-Z<]");
  private static final Pattern EXIT_CODE = Pattern.compile("(?m)^ {2,3}(\\d+) {2}");
  private static final Pattern SUBCOMMAND = Pattern.compile("(?m)^  ([a-z][\\w-]*)");
  private static final Pattern SYNOPSIS = Pattern.compile("Usage: .*(\\n +\\S.*)*");

  private FlagFacts() {}

  static Facts offered(CommandRunner runner) throws IOException, InterruptedException {
    Facts facts = new Facts();
    add(facts, runner, List.of());
    return facts;
  }

  private static void add(Facts facts, CommandRunner runner, List<String> command)
      throws IOException, InterruptedException {
    String subject = String.join(" ", "borough", String.join(" ", command)).strip();
    String help = runner.run(Map.of(), with(command, "--help")).out().replace("\r", "");
    FLAG.matcher(help).results().forEach(flag -> {
      String value = flag.group(3) == null ? "" : " VALUE";
      facts.add(subject, flag.group(2) + value);
      if (flag.group(1) != null) {
        facts.add(subject, flag.group(1) + value);
      }
      if (value.length() > 0 && flag.group(4).matches("\\w+(\\|\\w+)+")) {
        List.of(flag.group(4).split("\\|")).forEach(choice -> facts.add(subject, flag.group(2) + " " + choice));
      }
    });
    Matcher argument = ARGUMENT.matcher(help);
    for (int position = 1; argument.find(); position++) {
      facts.add(subject, "argument " + position);
      if (argument.group(1).isEmpty()) {
        facts.add(subject, REQUIRES + "argument " + position);
      }
    }
    requiredFlags(help).forEach(flag -> facts.add(subject, REQUIRES + flag));
    EXIT_CODE.matcher(help).results().forEach(code -> facts.add(subject, "exit code " + code.group(1)));
    int list = help.indexOf("\nCommands:\n");
    if (list >= 0) {
      Matcher name = SUBCOMMAND.matcher(help.substring(list).split("\n\n")[0]);
      while (name.find()) {
        add(facts, runner, with(command, name.group(1)));
      }
    }
  }

  /** Returns the flags that the synopsis has outside of brackets. */
  private static List<String> requiredFlags(String help) {
    String synopsis = SYNOPSIS.matcher(help).results().findFirst().orElseThrow().group();
    String before;
    do {
      before = synopsis;
      synopsis = synopsis.replaceAll("\\[[^\\[\\]]*]", "");
    } while (!synopsis.equals(before));
    // The records know a required choice by its second flag. A further alternative requires nothing new.
    synopsis = synopsis.replaceAll("(\\([^()|]*\\|[^()|]*)\\|[^()]*\\)", "$1)");
    return Pattern.compile("(?<=\\s)--?\\w[\\w-]*").matcher(synopsis).results().map(flag -> flag.group()).toList();
  }

  private static List<String> with(List<String> words, String last) {
    List<String> all = new ArrayList<>(words);
    all.add(last);
    return all;
  }
}
