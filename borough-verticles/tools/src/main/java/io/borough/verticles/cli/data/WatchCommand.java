package io.borough.verticles.cli.data;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.borough.impl.error.Failures;
import io.borough.impl.http.feed.FeedResponse;
import io.borough.impl.log.Escapes;
import io.borough.verticles.cli.http.ClientCommand;
import io.borough.verticles.cli.http.GatewayClient;
import io.borough.verticles.cli.http.GatewayRequest;
import io.borough.verticles.cli.http.RequestUri;
import io.borough.verticles.cli.shell.CommandException;
import io.borough.verticles.cli.shell.ExitCodes;
import io.borough.verticles.cli.shell.FlagValues;
import io.borough.verticles.cli.shell.StopSignals;
import io.borough.verticles.io.SystemErrors;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Prints the changes of a partition, or of all partitions with a prefix, as they happen. */
@Command(name = "watch", description = {
  "Prints a line for each change of a partition, or of all partitions whose names begin with --prefix.",
  "Its fields are the partition, the revision, the kind, the key and the value, escaped as those of scan are.",
  "With -o json a line is a write with its cursor. Ctrl-C and a closed pipe end the command with exit code 0.",
  "--timeout-ms limits only the start of the feed, and is 15000 by default."
})
public final class WatchCommand extends ClientCommand {
  private static final String NAME = "borough watch";
  /** After a signal, the time to finish a line. A reader of stdout that has stalled must not keep the command. */
  private static final long FINISH_MS = 1_000;

  @Parameters(index = "0", arity = "0..1", paramLabel = "PARTITION", description = "The partition's name.")
  private String partition;

  @Option(names = "--prefix", paramLabel = "TEXT", description = {
    "In place of PARTITION: the beginning of the partitions' names; '' for all. With PARTITION: as --key-prefix."
  })
  private String prefix;

  @Option(names = "--after", paramLabel = "CURSOR", description = "Begins after this cursor; by default now.")
  private String after;

  @Option(names = "--snapshot", description = {
    "Without --after: begins with all entries, between the lines snapshot and snapshot-end."
  })
  private boolean snapshot;

  @Option(names = "--interleaved", description = {
    "Prints new changes between the entries of a snapshot, so that even a large snapshot completes while"
        + " writes continue."
  })
  private boolean interleaved;

  @Option(names = "--start-over", description = "Prints a new snapshot when the history no longer has the cursor.")
  private boolean startOver;

  @Mixin
  private RangeFlags range;

  @Option(names = "--key-prefix", paramLabel = "BYTES", description = "Only keys with this prefix.")
  private String keyPrefix;

  @Option(names = "--keys-only", description = "Omits values.")
  private boolean keysOnly;

  @Option(names = "--limit", paramLabel = "COUNT",
      description = "Ends after this many writes or entries of a snapshot.")
  private long limit = Long.MAX_VALUE;

  @Option(names = "--encoding", paramLabel = "utf8|base64", description = {
    "The encoding of keys and values; utf8 by default."
  })
  private TextEncoding encoding = TextEncoding.UTF8;

  @Option(names = "--reconnect-ms", paramLabel = "MS", converter = FlagValues.Millis.class, description = {
    "How long to keep trying to reconnect, in milliseconds or with a unit, such as 10m; 60000 by default, 0 for never."
  })
  private long reconnectMs = 60_000;

  private volatile String printedCursor; // of the last line that has reached stdout; null before the first

  @Override
  protected int run(GatewayClient gateway) throws IOException, CommandException {
    if (limit < 1 || reconnectMs < 0) {
      throw new CommandException(ExitCodes.FAILED,
          limit < 1 ? "--limit: " + limit + " is less than 1" : "--reconnect-ms: " + reconnectMs + " is negative");
    }
    RequestUri uri = uri();
    FeedLines feed = new FeedLines(
        cursor -> send(gateway, GatewayRequest.get(uri).header(FeedResponse.LAST_EVENT_ID, cursor)), reconnectMs,
        warning -> console().warn(NAME, warning));
    untilSignal(() -> {
      print(feed);
      return null;
    });
    return ExitCodes.DONE;
  }

  @Override
  protected long defaultTimeoutMs() {
    return FeedResponse.START_TIMEOUT_MS;
  }

  private RequestUri uri() throws CommandException {
    if (partition == null && prefix == null) {
      throw new CommandException(ExitCodes.FAILED, "give a PARTITION, or the beginning of names as --prefix");
    }
    if (partition != null && prefix != null && keyPrefix != null) {
      throw new CommandException(ExitCodes.FAILED, "with a PARTITION, give either --prefix or --key-prefix");
    }
    RequestUri uri = partition == null
        ? RequestUri.of("/changes").parameter("prefix", prefix).parameter("keyPrefix", keyPrefix)
        : RequestUri.ofPartition(partition).segment("changes".getBytes(UTF_8))
            .parameter("prefix", prefix == null ? keyPrefix : prefix);
    uri = uri.parameter("after", after)
        .parameter("snapshot", snapshot ? true : null)
        .parameter("interleaved", interleaved ? true : null)
        .parameter("startOver", startOver ? true : null);
    return withTimeout(range.addTo(uri)
        .parameter("values", keysOnly ? false : null)
        .parameter("encoding", encoding.parameter()));
  }

  /** Runs the work on a thread of its own until it ends, or until SIGINT or SIGTERM. */
  private void untilSignal(Callable<Void> work) throws IOException, CommandException {
    FutureTask<Void> task = new FutureTask<>(work);
    Thread thread = new Thread(task, "watch");
    thread.setDaemon(true); // a write to stdout cannot be interrupted
    StopSignals signals = StopSignals.onSignal(() -> task.cancel(true));
    try {
      thread.start();
      try {
        task.get();
      } catch (CancellationException e) {
        thread.join(FINISH_MS);
        if (printedCursor != null) {
          console().err().println(NAME + ": continue with --after " + Escapes.line(printedCursor));
        }
      }
    } catch (InterruptedException e) {
      task.cancel(true);
      Thread.currentThread().interrupt();
    } catch (ExecutionException e) {
      if (e.getCause() instanceof CommandException failure) {
        throw failure;
      } else if (!SystemErrors.isBrokenPipe(e.getCause())) { // its reader, such as head, has all that it wants
        throw new IOException(Failures.messageOf(e.getCause()), e.getCause());
      }
    } finally {
      signals.restore();
    }
  }

  private void print(FeedLines feed) throws IOException, CommandException, InterruptedException {
    try (OutputStream out = stdout()) {
      long left = limit;
      while (left > 0 && !Thread.currentThread().isInterrupted()) {
        List<FeedLines.Line> lines = feed.next();
        JsonObject last = lines.get(lines.size() - 1).event();
        Object type = last.getValue("type");
        String cursor = last.getString("cursor");
        if (!"progress".equals(type) || json() && !cursor.equals(printedCursor)) {
          for (FeedLines.Line line : lines) {
            out.write((json() ? line.text() + "\n" : text(line)).getBytes(UTF_8));
          }
          out.flush();
        }
        printedCursor = cursor;
        left -= "write".equals(type) ? 1 : 0;
      }
    }
  }

  private static String text(FeedLines.Line line) throws CommandException {
    JsonObject event = line.event();
    try {
      if (!event.containsKey("changes")) {
        return ScanCommand.escaped(event.getString("type", "")) + "\n";
      }
      StringBuilder text = new StringBuilder();
      JsonArray changes = event.getJsonArray("changes");
      for (int i = 0; i < changes.size(); i++) {
        JsonObject change = changes.getJsonObject(i);
        String kind = change.getString("kind");
        List<String> fields = new ArrayList<>(List.of(event.getString("partition"), event.getString("revision"), kind));
        for (String name : kind.equals("clear") ? List.of("gte", "lt") : List.of("key", "value")) {
          String field = field(change, name);
          if (field != null) {
            fields.add(field);
          }
        }
        text.append(fields.stream().map(ScanCommand::escaped).collect(Collectors.joining("\t", "", "\n")));
      }
      return text.toString();
    } catch (ClassCastException | IllegalArgumentException e) {
      throw FeedLines.notAnEvent(line.text(), e);
    }
  }

  /** Returns a field as text, with U+FFFD for bytes that are not UTF-8; null when it is absent. */
  private static String field(JsonObject change, String name) {
    String base64 = change.getString(name + "Base64");
    return base64 == null ? change.getString(name) : new String(Base64.getDecoder().decode(base64), UTF_8);
  }
}
