package io.borough.verticles.cli.data;

import io.borough.verticles.cli.shell.Console;
import io.borough.verticles.cli.shell.ExitCodes;
import io.borough.verticles.cli.shell.Output;
import io.borough.verticles.io.SystemErrors;
import io.borough.verticles.offline.history.PlanFolder;
import io.borough.verticles.offline.history.PlanFolder.Item;
import io.borough.verticles.offline.history.PlanFolder.Verdict;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;

/** Lists the partitions of a plan. It needs no cluster. */
@Command(name = "list", mixinStandardHelpOptions = true,
    description = "Lists the partitions of a plan, with the verdict on each and its reasons.")
final class ListRewindsCommand implements Callable<Integer> {
  @ParentCommand
  private Supplier<Console> borough;

  @Parameters(index = "0", paramLabel = "PLAN", description = RewindsCommand.FOLDER)
  private Path folder;

  @Parameters(index = "1", arity = "0..1", paramLabel = "VERDICT",
      description = "Prints only the names of the partitions with this verdict, in the format that --list reads.")
  private Verdict verdict;

  @Option(names = {"-o", "--output"}, paramLabel = "json|text", description = "The output format; text by default.")
  private Output output = Output.TEXT;

  @Override
  public Integer call() throws IOException {
    try (PlanFolder plan = PlanFolder.open(folder, false); PlanFolder.Items items = plan.items();
        OutputStream out = borough.get().output()) {
      for (Item item = items.next(); item != null; item = items.next()) {
        if (verdict == null || item.verdict() == verdict) {
          out.write((lineOf(item) + "\n").getBytes(StandardCharsets.UTF_8));
        }
      }
    } catch (IOException e) {
      if (!SystemErrors.isBrokenPipe(e)) { // as after head
        throw e;
      }
    }
    return ExitCodes.DONE;
  }

  private String lineOf(Item item) {
    return output == Output.JSON ? item.describe().encode()
        : verdict != null ? NameList.lineOf(item.partition()) : item.verdict() + "  " + withReasons(item);
  }

  static String withReasons(Item item) {
    return NameList.lineOf(item.partition()) + (item.reasons().isEmpty() ? "" : "  ")
        + String.join(", ", item.reasons());
  }
}
