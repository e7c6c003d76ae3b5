package io.borough.verticles.cli;

import static java.util.Collections.frequency;
import static java.util.Comparator.comparing;
import static java.util.stream.Collectors.joining;

import io.borough.verticles.cli.http.ClientCommand;
import io.borough.verticles.cli.http.GatewayAccess;
import java.lang.reflect.Member;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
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

      After a build, the command is `borough-verticles/target/borough/bin/borough`; put its directory on your `PATH`.

      %s
      %s
      ## Exit codes
      Unless its section says otherwise, a command ends with one of these:

      | code | meaning |
      | --- | --- |
      %s
      ## Client flags
      The commands that call a node's gateway share these flags.

      %s
      ## Common arguments
      A command that takes one of these names it in its first line.

      %s""";

  /** An argument that so many commands describe in the same words is described only once on the page. */
  private static final int COMMON_FROM = 3;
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
    List<String> rows = commands.stream().flatMap(command -> own(command).stream()).map(CommandsPage::row).toList();
    List<String> common = rows.stream().distinct().filter(row -> frequency(rows, row) >= COMMON_FROM).toList();
    return HEAD.formatted(contents, wrap(markdown(root.usageMessage().footer())), exitCodes,
        table(client.args().stream().filter(CommandsPage::isShared).map(CommandsPage::row).toList()), table(common))
        + commands.stream().map(command -> section(command, common)).collect(joining());
  }

  private static Stream<CommandSpec> below(CommandSpec command) {
    return command.subcommands().values().stream().map(CommandLine::getCommandSpec)
        .flatMap(child -> Stream.concat(Stream.of(child), below(child)));
  }

  private static String link(CommandSpec command) {
    return "[" + command.qualifiedName().replaceFirst("borough ", "") + "](#" + command.qualifiedName("-") + ")";
  }

  /** Returns the arguments of a command, without the client flags and the flags of its help. */
  private static List<ArgSpec> own(CommandSpec command) {
    List<ArgSpec> own = new ArrayList<>(command.positionalParameters());
    command.options().stream().filter(flag -> !flag.usageHelp() && !flag.versionHelp() && !isShared(flag))
        .forEach(own::add);
    return own;
  }

  private static String section(CommandSpec command, List<String> common) {
    boolean isClient = command.userObject() instanceof ClientCommand;
    List<String> rows = own(command).stream().filter(each -> !setsOption(each)).map(CommandsPage::row)
        .filter(row -> !common.contains(row)).toList();
    String text = markdown(command.usageMessage().description());
    List<String> shared = command.options().stream().filter(CommandsPage::isShared)
        .map(flag -> "`" + flag.longestName() + "`").toList();
    if (!isClient && !shared.isEmpty()) {
      text += " Of the client flags it takes " + String.join(", ", shared) + ".";
    }
    List<String> options = own(command).stream().filter(CommandsPage::setsOption).map(OptionSpec.class::cast)
        .map(flag -> "`" + flag.longestName() + "`").toList();
    if (!options.isEmpty()) {
      text += " These flags set [options](options.md): " + String.join(", ", options) + ".";
    }
    return "\n## " + command.qualifiedName() + "\n"
        + wrap("`" + synopsis(command, common) + "`" + (isClient ? " with [client flags](#client-flags)" : ""))
        + "\n" + wrap(text) + (rows.isEmpty() ? "" : "\n" + table(rows));
  }

  /** Returns the command with its parameters, and its required and common flags. Others are only in the table. */
  private static String synopsis(CommandSpec command, List<String> common) {
    List<ArgSpec> own = own(command);
    Predicate<ArgSpec> isNamed = each -> each.isPositional() || each.required() || common.contains(row(each));
    List<String> words = new ArrayList<>(List.of(command.qualifiedName()));
    own.stream().filter(each -> each.group() == null && isNamed.test(each))
        .forEach(each -> words.add(each.required() ? label(each) : "[" + label(each) + "]"));
    command.argGroups().forEach(group -> words.add(group.synopsis().replace('=', ' ')));
    if (!own.stream().allMatch(isNamed)) {
      words.add("[FLAGS]");
    } else if (own.isEmpty() && !command.subcommands().isEmpty()) {
      words.add(String.join("|", command.subcommands().keySet()));
    }
    return String.join(" ", words);
  }

  private static boolean isShared(ArgSpec argument) {
    return argument.userObject() instanceof Member member && SHARED.contains(member.getDeclaringClass());
  }

  /** Says whether this is a flag of the node that the page of the options describes. */
  private static boolean setsOption(ArgSpec argument) {
    return argument.userObject() instanceof Member member
        && member.getDeclaringClass().getSimpleName().equals("NodeFlags");
  }

  private static String table(List<String> rows) {
    return "| argument | meaning |\n| --- | --- |\n" + String.join("", rows);
  }

  private static String row(ArgSpec argument) {
    return Stream.of("`" + label(argument) + "`", markdown(argument.description()))
        .map(cell -> cell.replace("|", "\\|")).collect(joining(" | ", "| ", " |\n"));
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
