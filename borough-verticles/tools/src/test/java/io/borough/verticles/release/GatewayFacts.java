package io.borough.verticles.release;

import io.vertx.core.json.DecodeException;
import io.vertx.core.json.Json;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/** Asks a running node as curl, scripts and Prometheus do, and describes the answers. */
final class GatewayFacts {
  /** The fields of JSON whose values are the same in every run. Of other fields only the type is. */
  private static final Set<String> STABLE_FIELDS =
      Set.of("key", "value", "code", "number", "status", "state", "role", "name", "id", "clusterName");

  private static final Set<String> FRAMING_HEADERS = Set.of("content-length", "transfer-encoding", "connection");
  private static final Pattern LABEL = Pattern.compile("[{,](\\w+)=\"");

  private final HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private final String url;
  private final String nodeId;

  GatewayFacts(int httpPort, String nodeId) {
    this.url = "http://127.0.0.1:" + httpPort;
    this.nodeId = nodeId;
  }

  /** Sends each request, in order. A line is {@code METHOD PATH [Header:value]... [< BODY]}. */
  Facts responses(List<String> requests) throws IOException, InterruptedException {
    Facts facts = new Facts();
    for (String line : requests) {
      HttpResponse<String> response = send(line);
      Consumer<String> fact = text -> facts.add(line, text);
      fact.accept("status " + response.statusCode());
      response.headers().map().keySet().stream().map(name -> name.toLowerCase(Locale.ROOT))
          .filter(name -> !FRAMING_HEADERS.contains(name)).forEach(name -> fact.accept("header " + name));
      response.headers().firstValue("content-type").ifPresent(type -> fact.accept("type " + type.split(";")[0]));
      if (!line.equals("GET /metrics")) {
        describeBody(response.body(), fact);
      }
    }
    return facts;
  }

  /** Runs each command, in order. A line has the arguments, with spaces between them. */
  Facts outputs(CommandRunner runner, List<String> commands) throws IOException, InterruptedException {
    Facts facts = new Facts();
    for (String line : commands) {
      CommandRunner.Result run =
          runner.run(Map.of("BOROUGH_URL", url), List.of(line.replace("{node}", nodeId).split(" ")));
      facts.add(line, "exit code " + run.exitCode());
      if (line.contains("-o json") || line.matches("(get|scan|request|partitions) .*")) { // not tables or revisions
        describeBody(run.out(), text -> facts.add(line, text));
      }
    }
    return facts;
  }

  /** Describes Borough's own metrics: their types, and the names of their samples and labels. */
  Facts metrics() throws IOException, InterruptedException {
    Facts facts = new Facts();
    for (String line : send("GET /metrics").body().lines().sorted().toList()) {
      if (line.startsWith("# TYPE borough_")) {
        facts.add(line.split(" ")[2], line.split(" ")[3]);
      } else if (line.startsWith("borough_")) {
        String name = line.split("[{ ]")[0];
        facts.add(name, "sample");
        LABEL.matcher(line).results().forEach(label -> facts.add(name, "label " + label.group(1)));
      }
    }
    return facts;
  }

  private HttpResponse<String> send(String line) throws IOException, InterruptedException {
    String[] headAndBody = line.replace("{node}", nodeId).split(" < ", 2);
    String[] words = headAndBody[0].split(" ");
    HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(url + words[1])).timeout(Duration.ofSeconds(30))
        .method(words[0], headAndBody.length == 1 ? BodyPublishers.noBody() : BodyPublishers.ofString(headAndBody[1]));
    for (int i = 2; i < words.length; i++) {
      request.header(words[i].split(":", 2)[0], words[i].split(":", 2)[1]);
    }
    return http.send(request.build(), BodyHandlers.ofString());
  }

  private static void describeBody(String body, Consumer<String> fact) {
    List<String> lines = body.lines().toList();
    for (int i = 0; i < lines.size(); i++) {
      String line = "line " + (i + 1) + " of " + lines.size() + " ";
      try {
        describe(line + "$", true, Json.decodeValue(lines.get(i)), fact);
      } catch (DecodeException noJson) {
        fact.accept(line + "is " + lines.get(i));
      }
    }
  }

  private static void describe(String path, boolean stable, Object value, Consumer<String> fact) {
    if (value instanceof JsonObject object) {
      object.forEach(field ->
          describe(path + "." + field.getKey(), STABLE_FIELDS.contains(field.getKey()), field.getValue(), fact));
    } else if (value instanceof JsonArray array) {
      fact.accept(path + " is an array");
      array.forEach(element -> describe(path + "[]", stable, element, fact));
    } else if (stable || value == null || value instanceof Boolean) {
      fact.accept(path + " is " + Json.encode(value));
    } else {
      fact.accept(path + (value instanceof Number ? " is a number" : " is a string"));
    }
  }
}
