package io.borough.verticles.cli.data;

import io.borough.impl.log.Escapes;
import io.borough.verticles.backup.store.Manifest;
import io.borough.verticles.cli.shell.CommandException;
import io.borough.verticles.cli.shell.Console;
import io.borough.verticles.cli.shell.ProgressLines;
import io.borough.verticles.cli.shell.ScratchFlag;
import io.borough.verticles.cli.shell.TimeFlag;
import io.borough.verticles.offline.ScratchFolder;
import io.borough.verticles.offline.WriteSearch;
import io.borough.verticles.offline.Written;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.LongConsumer;

/** Prints what a {@link WriteSearch} finds as a {@link NameList}, shard by shard. One thread; blocks. */
final class WrittenNames {
  private final Console console;
  private final boolean json;
  private long count;

  WrittenNames(Console console, boolean json) {
    this.console = console;
    this.json = json;
  }

  /** Returns the number of names. A failure of stdout is an {@link UncheckedIOException}. */
  long print(WriteSearch search, List<Manifest.Shard> shards, ScratchFlag scratch) throws CommandException {
    ProgressLines lines = new ProgressLines(console);
    OutputStream out = console.output();
    try (ScratchFolder folder = new ScratchFolder(scratch.folder())) {
      for (int i = 0; i < shards.size(); i++) {
        LongConsumer progress = !console.errTerminal() ? bytes -> { }
            : lines.adding("shard " + (i + 1) + " of " + shards.size() + ", " + count + " found, read");
        search.run(shards.get(i), folder.path(), progress, written -> print(written, out));
        flush(out);
      }
    } catch (IOException e) {
      throw scratch.unusable(e);
    }
    return count;
  }

  private void print(Written written, OutputStream out) {
    String line = !json ? NameList.lineOf(written.partition())
        : Escapes.line(JsonObject.of("partition", written.partition(), "first", TimeFlag.text(written.firstMs()),
            "last", TimeFlag.text(written.lastMs()), "writes", written.writes()).encode());
    try {
      out.write((line + "\n").getBytes(StandardCharsets.UTF_8)); // in one call, so that no failure leaves half a name
      count++;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void flush(OutputStream out) {
    try {
      out.flush();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
