package io.borough.workflows.impl.engine;

import com.fasterxml.jackson.core.JsonParser;
import io.borough.Entry;
import io.borough.Partition;
import io.borough.ScanOptions;
import io.borough.workflows.WorkflowFailure;
import io.borough.workflows.impl.Blockage;
import io.borough.workflows.impl.Inbox;
import io.borough.workflows.impl.RunRow;
import io.borough.workflows.impl.StepRow;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import io.vertx.core.json.jackson.JacksonCodec;
import io.vertx.core.streams.ReadStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;

/** Reads the entries of a run, by their keys, from its partition or from an export. Thread: any. */
public final class SavedRuns {
  private static final String INPUT_KEY = ":" + Run.INPUT;
  private static final String AFTER_STEPS = StepRow.KEYS + ":"; // the character after the digits

  private SavedRuns() {}

  /** Reads one snapshot of a partition. */
  public static Future<SortedMap<String, Buffer>> read(Partition partition) {
    SortedMap<String, Buffer> entries = new TreeMap<>();
    ScanOptions range = new ScanOptions().setGte(Buffer.buffer(INPUT_KEY)).setLt(Buffer.buffer(AFTER_STEPS));
    return collect(partition.scan(range), entries).map(entries);
  }

  public static Future<Void> collect(ReadStream<Entry> scan, SortedMap<String, Buffer> entries) {
    Promise<Void> read = Promise.promise();
    scan.exceptionHandler(read::tryFail).endHandler(read::tryComplete)
        .handler(entry -> keep(entry.key(), entry.value(), entries));
    return read.future();
  }

  /** Reads a file that {@code borough export} has written. Throws {@link IllegalArgumentException} for any other. */
  public static SortedMap<String, Buffer> read(Path export) throws IOException {
    SortedMap<String, Buffer> entries = new TreeMap<>();
    long count = 0; // of the lines that are not blank
    boolean ended = false;
    JsonParser parser = JacksonCodec.createParser(Buffer.buffer(Files.readAllBytes(export)));
    try {
      while (parser.nextToken() != null) {
        JsonObject line = scalarsOf(parser);
        String type = Objects.requireNonNull(line.getString("type"), "it has no type");
        if (ended || type.equals("header") != (count == 0)) {
          throw new IllegalArgumentException("a file has one export, from its header to its end");
        } else if (type.equals("entry")) {
          keep(bytesOf(line, "key"), bytesOf(line, "value"), entries);
        } else if (type.equals("end") && line.getLong("count", -1L) != count - 1) {
          throw new IllegalArgumentException("it counts " + line.getLong("count") + " lines, and not " + (count - 1));
        }
        ended = type.equals("end");
        count++;
      }
    } catch (IOException | RuntimeException e) { // also for a field of another type
      throw new IllegalArgumentException("line " + parser.currentLocation().getLineNr() + ": " + e.getMessage(), e);
    } finally {
      parser.close();
    }
    if (!ended) {
      throw new IllegalArgumentException("its last line, of the type end, is missing");
    }
    return entries;
  }

  /** Reads the object that begins at the parser's token, and keeps its texts and whole numbers. */
  private static JsonObject scalarsOf(JsonParser parser) throws IOException {
    if (!parser.isExpectedStartObjectToken()) {
      throw new IllegalArgumentException("it is no JSON object");
    }
    JsonObject line = new JsonObject();
    for (String field = parser.nextFieldName(); field != null; field = parser.nextFieldName()) {
      switch (parser.nextToken()) {
        case VALUE_STRING -> line.put(field, parser.getText());
        case VALUE_NUMBER_INT -> line.put(field, parser.getNumberValue());
        default -> parser.skipChildren();
      }
    }
    return line;
  }

  private static Buffer bytesOf(JsonObject line, String field) {
    String text = line.getString(field);
    return text != null ? Buffer.buffer(text) : Buffer.buffer(Base64.getDecoder()
        .decode(Objects.requireNonNull(line.getString(field + "Base64"), "the entry has no " + field)));
  }

  private static void keep(Buffer key, Buffer value, SortedMap<String, Buffer> entries) {
    String text = key.toString();
    if (text.equals(INPUT_KEY) || text.equals(RunRow.KEY) || text.startsWith(StepRow.KEYS)
        || text.startsWith(Inbox.KEYS)) {
      entries.put(text, value);
    }
  }

  public static List<StepRow> stepsIn(SortedMap<String, Buffer> entries) {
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

  /** Returns what {@link Run#check} finds for the run that some entries hold. */
  public static <I, R> WorkflowFailure check(WorkflowCode<I, R> code, Map<Class<?>, String> storedNames,
      SortedMap<String, Buffer> entries) {
    Run<I, R> run;
    try {
      RunRow row = RunRow.read(entries.get(RunRow.KEY));
      Buffer input = Objects.requireNonNull(entries.get(INPUT_KEY), "it lacks its input");
      run = new Run<>(code, () -> code.input().codec().decode(input), row, entries);
    } catch (RuntimeException e) { // also for a field of another type
      return Blockage.UNREADABLE_STATE.at(null, "the run cannot be read: " + e.getMessage());
    }
    return run.withStoredNames(storedNames::get).check();
  }
}
