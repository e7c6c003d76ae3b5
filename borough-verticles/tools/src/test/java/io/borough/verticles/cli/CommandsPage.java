package io.borough.verticles.cli;

import static java.util.Comparator.comparing;
import static java.util.stream.Collectors.joining;

import io.borough.verticles.cli.http.ClientCommand;
import io.borough.verticles.cli.http.GatewayAccess;
import java.lang.reflect.Member;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Writes picocli's model of the commands as a page of Markdown. */
final class CommandsPage {
  private static final String HEAD = """
      # Commands
      <!-- Generated from the help texts by CommandsDocTest with -Dborough.rewriteDocs=true. -->

      After a build, the command is `borough-verticles/target/borough/bin/borough`; put that folder on your `PATH`.

      %s
      %s
      ## Exit codes
      Unless its section says otherwise, a command ends with one of these:

      | code | meaning |
      | --- | --- |
      %s
      ## Client flags
      The commands that call a node's gateway share these flags.

      %s""";
  private static final Set<Class<?>> SHARED = Set.of(ClientCommand.class, GatewayAccess.class);
  private static final Pattern QUOTED = Pattern.compile("(?<!\\w)'([^']+)'(?!\\w)");

  /** JSON, a flag, or a word with a character that Markdown would interpret. */
  private static final Pattern LITERAL = Pattern.compile(
      "\\[?\\{\\S*}]?|-o json|(?<![\\w-])--?[a-z][a-z0-9-]*|[^\\s(]*(?:[_*<\\\\$]|://)(?:\\S*[^\\s.,;:)])?");

  private CommandsPage() {}

  static String of(CommandSpec root) {
    List<CommandSpec> commands = below(root).toList();
    CommandSpec client = root.subcommands().get("get").getCommandSpec();
    String contents = commands.stream().sorted(comparing(CommandSpec::qualifiedName)).map(CommandsPage::link)
        .collect(joining(",\n", "", "\n"));
    String exitCodes = Stream.of(client.usageMessage().footer())
        .map(line -> "| " + line.strip().replaceFirst(" +", " | ") + " |\n").collect(joining());
    return HEAD.formatted(contents, wrap(markdown(root.usageMessage().footer())), exitCodes,
        table(client.args().stream().filter(CommandsPage::isShared).toList()))
        + commands.stream().map(CommandsPage::section).collect(joining());
  }

  private static Stream<CommandSpec> below(CommandSpec command) {
    return command.subcommands().values().stream().map(CommandLine::getCommandSpec)
        .flatMap(child -> Stream.concat(Stream.of(child), below(child)));
  }

  private static String link(CommandSpec command) {
    return "[" + command.qualifiedName().replaceFirst("borough ", "") + "](#" + command.qualifiedName("-") + ")";
  }

  private static String section(CommandSpec command) {
    boolean isClient = command.userObject() instanceof ClientCommand;
    List<ArgSpec> own = new ArrayList<>(command.positionalParameters());
    command.options().stream().filter(flag -> !flag.usageHelp() && !flag.versionHelp() && !isShared(flag))
        .forEach(own::add);
    String text = markdown(command.usageMessage().description());
    List<String> shared = command.options().stream().filter(CommandsPage::isShared)
        .map(flag -> "`" + flag.longestName() + "`").toList();
    if (!isClient && !shared.isEmpty()) {
      text += " Of the client flags it takes " + String.join(", ", shared) + ".";
    }
    return "\n## " + command.qualifiedName() + "\n`" + synopsis(command, own) + "`"
        + (isClient ? " with [client flags](#client-flags)" : "") + "\n\n" + wrap(text)
        + (own.isEmpty() ? "" : "\n" + table(own));
  }

  /** Returns the command with its parameters and required flags. Optional flags are only in the table. */
  private static String synopsis(CommandSpec command, List<ArgSpec> own) {
    List<String> words = new ArrayList<>(List.of(command.qualifiedName()));
    own.stream().filter(each -> each.group() == null && (each.isPositional() || each.required()))
        .forEach(each -> words.add(each.required() ? label(each) : "[" + label(each) + "]"));
    command.argGroups().forEach(group -> words.add(group.synopsis().replace('=', ' ')));
    if (own.stream().anyMatch(each -> each.isOption() && !each.required())) {
      words.add("[FLAGS]");
    } else if (own.isEmpty() && !command.subcommands().isEmpty()) {
      words.add(String.join("|", command.subcommands().keySet()));
    }
    return String.join(" ", words);
  }

  private static boolean isShared(ArgSpec argument) {
    return argument.userObject() instanceof Member member && SHARED.contains(member.getDeclaringClass());
  }

  private static String table(List<ArgSpec> arguments) {
    return arguments.stream()
        .map(each -> Stream.of("`" + label(each) + "`", markdown(each.description()))
            .map(cell -> cell.replace("|", "\\|")).collect(joining(" | ", "| ", " |\n")))
        .collect(joining("", "| argument | meaning |\n| --- | --- |\n", ""));
  }

  private static String label(ArgSpec argument) {
    String value = argument.arity().max() == 0 ? "" : argument.paramLabel();
    return argument instanceof OptionSpec flag ? (String.join(", ", flag.names()) + " " + value).strip()
        : value + (argument.isMultiValue() ? "..." : "");
  }

  /** Joins the lines of a help text, which are format strings, and sets what users type in code font. */
  private static String markdown(String[] lines) {
    String text = String.join(" ", lines).formatted().strip().replaceAll("\\s+", " ");
    String[] parts = QUOTED.matcher(text).replaceAll("`$1`").split("`", -1);
    for (int i = 0; i < parts.length; i += 2) {
      parts[i] = LITERAL.matcher(parts[i]).replaceAll("`$0`");
    }
    return String.join("`", parts);
  }

  private static String wrap(String text) {
    return text.replaceAll("(.{1,120})(?: |$)", "$1\n");
  }
}
