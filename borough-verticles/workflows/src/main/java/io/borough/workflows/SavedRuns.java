package io.borough.workflows;

import io.borough.Entry;
import io.borough.Partition;
import io.borough.ScanOptions;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import io.vertx.core.streams.ReadStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** Reads the entries of a run, by their keys, from its partition or from an export. Thread: any. */
final class SavedRuns {
  private static final String INPUT_KEY = ":" + Run.INPUT;
  private static final String AFTER_STEPS = StepRow.KEYS + ":"; // the character after the digits

  private SavedRuns() {}

  /** Reads one snapshot of a partition. */
  static Future<SortedMap<String, Buffer>> read(Partition partition) {
    SortedMap<String, Buffer> entries = new TreeMap<>();
    ScanOptions range = new ScanOptions().setGte(Buffer.buffer(INPUT_KEY)).setLt(Buffer.buffer(AFTER_STEPS));
    return collect(partition.scan(range), entries).map(entries);
  }

  static Future<Void> collect(ReadStream<Entry> scan, SortedMap<String, Buffer> entries) {
    Promise<Void> read = Promise.promise();
    scan.exceptionHandler(read::tryFail).endHandler(read::tryComplete)
        .handler(entry -> keep(entry.key(), entry.value(), entries));
    return read.future();
  }

  /** Reads a file that {@code borough export} has written. Throws {@link RuntimeException} for any other. */
  static SortedMap<String, Buffer> read(Path export) throws IOException {
    SortedMap<String, Buffer> entries = new TreeMap<>();
    String type = null;
    for (String line : Files.readString(export).replace("\uFEFF", "").strip().split("\\s*\n")) {
      JsonObject json = new JsonObject(line);
      type = json.getString("type");
      if ("entry".equals(type)) {
        keep(bytesOf(json, "key"), bytesOf(json, "value"), entries);
      }
    }
    if (!"end".equals(type)) {
      throw new IllegalArgumentException("the export lacks its last line");
    }
    return entries;
  }

  private static Buffer bytesOf(JsonObject line, String field) {
    return line.containsKey(field) ? Buffer.buffer(line.getString(field))
        : Buffer.buffer(Base64.getDecoder().decode(line.getString(field + "Base64")));
  }

  private static void keep(Buffer key, Buffer value, SortedMap<String, Buffer> entries) {
    String text = key.toString();
    if (text.equals(INPUT_KEY) || text.equals(RunRow.KEY) || text.startsWith(StepRow.KEYS)
        || text.startsWith(Inbox.KEYS)) {
      entries.put(text, value);
    }
  }

  static List<StepRow> stepsIn(SortedMap<String, Buffer> entries) {
    List<StepRow> steps = new ArrayList<>();
    entries.subMap(StepRow.KEYS, AFTER_STEPS).forEach((key, value) -> {
      int number = steps.size() + 1;
      if (!key.equals(StepRow.KEYS + StepRow.keyOf(number))) {
        throw new IllegalArgumentException("the run lacks its step " + number);
      }
      steps.add(StepRow.read(number, value));
    });
    return steps;
  }

  /** Returns why a workflow's code would block the run that some entries hold, or null. */
  static <I, R> WorkflowFailure check(WorkflowDeclaration<I, R> declaration, SortedMap<String, Buffer> entries) {
    Run<I, R> run;
    try {
      run = new Run<>(declaration, () -> declaration.input.codec().decode(entries.get(INPUT_KEY)),
          RunRow.read(entries.get(RunRow.KEY)), entries);
    } catch (RuntimeException e) { // also for a field of another type
      return Blockage.UNREADABLE_STATE.at(null, "the run cannot be read: " + e.getMessage());
    }
    return run.check();
  }
}
