package io.borough.verticles.release;

import io.vertx.core.json.DecodeException;
import io.vertx.core.json.Json;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublisher;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.awaitility.Awaitility;

/** Asks a running node as curl, scripts and Prometheus do, and describes the answers. */
final class GatewayFacts {
  /** The fields of JSON whose values are the same in every run. Of other fields only the type is. */
  private static final Set<String> STABLE_FIELDS =
      Set.of("key", "value", "code", "number", "status", "state", "role", "name", "id", "clusterName");

  /** As stable. Some records have only the types of these fields, so both the type and the value are described. */
  private static final Set<String> FURTHER_STABLE_FIELDS = Set.of("type", "kind", "partition", "receiver", "reason",
      "text", "base64", "format", "version", "size", "sourceKey", "keyBase64", "valueBase64", "gte", "lt", "entries",
      "timers", "pattern", "service", "returns", "roles", "severity");

  /** The commands whose text is for programs too. The others print tables or revisions. */
  private static final String COMMANDS_FOR_SCRIPTS = "(get|scan|request|partitions|watch|export) .*";

  private static final String DEADLINE_MS = "60000"; // of a call that names none
  private static final Duration TIMEOUT = Duration.ofSeconds(90);
  private static final Set<String> FRAMING_HEADERS = Set.of("content-length", "transfer-encoding", "connection");
  private static final Pattern LABEL = Pattern.compile("[{,](\\w+)=\"");

  private final HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private final String url;
  private final Map<String, String> placeholders;

  GatewayFacts(int httpPort, Map<String, String> placeholders) {
    this.url = "http://127.0.0.1:" + httpPort;
    this.placeholders = placeholders;
  }

  /** Returns the variables by which commands reach the gateway. */
  Map<String, String> environment() {
    return Map.of("BOROUGH_URL", url, "BOROUGH_TIMEOUT_MS", DEADLINE_MS);
  }

  /** Sends each request, in order. A call is {@code METHOD PATH [Header:value]... [< BODY | < @FILE]}. */
  Facts responses(List<String> requests) throws IOException, InterruptedException {
    Facts facts = new Facts();
    for (String line : requests) {
      ScriptLine script = ScriptLine.parse(line);
      HttpResponse<InputStream> response = send(script.call());
      List<String> body = lines(response, script);
      Consumer<String> fact = text -> facts.add(line, text);
      fact.accept("status " + response.statusCode());
      response.headers().map().keySet().stream().map(name -> name.toLowerCase(Locale.ROOT))
          .filter(name -> !FRAMING_HEADERS.contains(name)).forEach(name -> fact.accept("header " + name));
      response.headers().firstValue("content-type").ifPresent(type -> fact.accept("type " + type.split(";")[0]));
      if (script.call().startsWith("GET /metrics?")) {
        describeMetrics(body, (name, text) -> {
          if (script.markers().contains(name)) {
            fact.accept(name + ": " + text);
          }
        });
      } else if (script.describesBody()) {
        describeBody(body, script, fact);
      }
    }
    return facts;
  }

  /** Runs each command, in order. A call has the arguments, with spaces between them. */
  Facts outputs(CommandRunner runner, List<String> commands) throws IOException, InterruptedException {
    Facts facts = new Facts();
    for (String line : commands) {
      ScriptLine script = ScriptLine.parse(line);
      CommandRunner.Result run = run(runner, script);
      facts.add(line, "exit code " + run.exitCode());
      if (script.describesBody() && (line.contains("-o json") || line.matches(COMMANDS_FOR_SCRIPTS))) {
        describeBody(run.out().lines().toList(), script, text -> facts.add(line, text));
      }
    }
    return facts;
  }

  /** Runs each command, in order, and describes its text for people and scripts. */
  Facts tables(CommandRunner runner, List<String> commands) throws IOException, InterruptedException {
    Facts facts = new Facts();
    for (String line : commands) {
      ScriptLine script = ScriptLine.parse(line);
      CommandRunner.Result run = run(runner, script);
      facts.add(line, "exit code " + run.exitCode());
      TableFacts.describe(run.out().lines().toList(), placeholders.get("home"), script, text -> facts.add(line, text));
    }
    return facts;
  }

  /** Describes Borough's own metrics: their types, and the names of their samples and labels. */
  Facts metrics() throws IOException, InterruptedException {
    Facts facts = new Facts();
    ScriptLine script = ScriptLine.parse("GET /metrics");
    describeMetrics(lines(send(script.call()), script), facts::add);
    return facts;
  }

  private static void describeMetrics(List<String> lines, BiConsumer<String, String> fact) {
    for (String line : lines.stream().sorted().toList()) {
      if (line.startsWith("# TYPE borough_")) {
        fact.accept(line.split(" ")[2], line.split(" ")[3]);
      } else if (line.startsWith("borough_")) {
        String name = line.split("[{ ]")[0];
        fact.accept(name, "sample");
        LABEL.matcher(line).results().forEach(label -> fact.accept(name, "label " + label.group(1)));
      }
    }
  }

  private CommandRunner.Result run(CommandRunner runner, ScriptLine script) throws IOException, InterruptedException {
    List<String> words = Stream.of(script.call().split(" ")).map(word -> ScriptLine.fill(word, placeholders)).toList();
    return script.awaitsCluster()
        ? Awaitility.await(script.call()).atMost(TIMEOUT).pollInSameThread()
            .until(() -> runner.run(environment(), words), result -> !result.isUnavailable())
        : runner.run(environment(), words);
  }

  private HttpResponse<InputStream> send(String call) throws IOException, InterruptedException {
    String[] headAndBody = call.split(" < ", 2);
    String[] words = ScriptLine.fill(headAndBody[0], placeholders).split(" ");
    HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(url + withDeadline(words[1]))).timeout(TIMEOUT)
        .method(words[0], headAndBody.length == 1 ? BodyPublishers.noBody() : publisher(headAndBody[1]));
    for (int i = 2; i < words.length; i++) {
      request.header(words[i].split(":", 2)[0], words[i].split(":", 2)[1]);
    }
    return http.send(request.build(), BodyHandlers.ofInputStream());
  }

  /** Gives a request to a partition a deadline that a busy machine meets, unless it has one. */
  private static String withDeadline(String path) {
    return !path.startsWith("/partitions") || path.contains("timeoutMs=") ? path
        : path + (path.contains("?") ? "&" : "?") + "timeoutMs=" + DEADLINE_MS;
  }

  private BodyPublisher publisher(String body) throws IOException {
    String filled = ScriptLine.fill(body, placeholders);
    return body.startsWith("@") ? BodyPublishers.ofFile(Path.of(filled.substring(1))) : BodyPublishers.ofString(filled);
  }

  /** Reads a body to its end, or up to the line that the script names. */
  private static List<String> lines(HttpResponse<InputStream> response, ScriptLine script) throws IOException {
    List<String> lines = new ArrayList<>();
    long deadline = System.nanoTime() + TIMEOUT.toNanos(); // a response without an end is never silent for long
    try (BufferedReader body = new BufferedReader(new InputStreamReader(response.body(), StandardCharsets.UTF_8))) {
      for (String line = body.readLine(); line != null; line = body.readLine()) {
        lines.add(line);
        if (script.until().filter(line::contains).isPresent()) {
          break;
        }
        if (System.nanoTime() - deadline > 0) {
          throw new AssertionError(script.call() + " has not ended: " + lines);
        }
      }
    }
    return lines;
  }

  private static void describeBody(List<String> lines, ScriptLine script, Consumer<String> fact) {
    for (int i = 0; i < lines.size(); i++) {
      String text = lines.get(i);
      if (!script.hasEvents()) {
        describeLine("line " + (i + 1) + " of " + lines.size() + " ", text, script, fact);
      } else if (text.startsWith("id: ")) {
        fact.accept("an event has an id");
      } else if (text.startsWith("data: ")) {
        describeLine("an event's data ", text.substring("data: ".length()), script, fact);
      } else if (!text.isEmpty()) {
        describeLine("a line ", text, script, fact);
      }
    }
  }

  private static void describeLine(String place, String text, ScriptLine script, Consumer<String> fact) {
    try {
      describe(place + "$", null, Json.decodeValue(text), script, fact);
    } catch (DecodeException noJson) {
      fact.accept(place + "is " + text);
    }
  }

  /** Describes a value of JSON, which belongs to a field or, for null, is the whole line. */
  private static void describe(String path, String field, Object value, ScriptLine script, Consumer<String> fact) {
    if (field != null && script.varies(field)) {
      fact.accept(path + " is present");
    } else if (value instanceof JsonObject object) {
      object.forEach(each -> describe(path + "." + each.getKey(), each.getKey(), each.getValue(), script, fact));
    } else if (value instanceof JsonArray array) {
      fact.accept(path + " is an array");
      array.forEach(element -> describe(path + "[]", field, element, script, fact));
    } else if (field == null || STABLE_FIELDS.contains(field) || value == null || value instanceof Boolean) {
      fact.accept(path + " is " + Json.encode(value));
    } else {
      fact.accept(path + (value instanceof Number ? " is a number" : " is a string"));
      if (FURTHER_STABLE_FIELDS.contains(field)) {
        fact.accept(path + " is " + Json.encode(value));
      }
    }
  }
}
