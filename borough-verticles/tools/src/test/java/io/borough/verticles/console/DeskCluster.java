package io.borough.verticles.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.verticles.access.AccessRole;
import io.borough.verticles.access.Grant;
import io.borough.verticles.access.Tokens;
import io.borough.verticles.kit.ForkedCluster;
import io.borough.verticles.kit.ForkedNode;
import io.borough.verticles.kit.HttpApi;
import io.vertx.core.json.JsonArray;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.stream.Stream;
import org.awaitility.Awaitility;

/** Three processes of {@link DeskNode}, with tokens and a folder for backups. */
final class DeskCluster implements AutoCloseable {
  private static final String PATIENT = "timeoutMs=14000";

  private final Path tokens;
  private final String everything;
  private final String reader;
  private final String prefixed;
  private final ForkedCluster forked;

  DeskCluster(Path folder) throws IOException {
    tokens = folder.resolve("tokens");
    everything = add(new Grant("<i>operator</i>", EnumSet.allOf(AccessRole.class), List.of()));
    reader = add(new Grant("reader", EnumSet.of(AccessRole.READER), List.of()));
    prefixed = add(new Grant("shelves", EnumSet.of(AccessRole.WRITER), List.of("shelf/")));
    forked = new ForkedCluster(folder.resolve("nodes"), "--tokens", tokens.toString(),
        "--actor", "desk/*=" + DeskNode.DeskActor.class.getName(),
        "--backup-to", Files.createDirectories(folder.resolve("backups")).toString()).onSockets();
  }

  void start() {
    forked.start(Stream.generate(() -> forked.make().withMain(DeskNode.class).askedWith(everything)).limit(3).toList());
  }

  private String add(Grant grant) throws IOException {
    String token = Tokens.create();
    Tokens.append(tokens, Tokens.line(token, grant));
    return token;
  }

  /** Returns a token with every role. */
  String everything() {
    return everything;
  }

  String reader() {
    return reader;
  }

  /** Returns the token of a writer of {@code shelf/}. */
  String prefixed() {
    return prefixed;
  }

  /** Removes the token with a name from the nodes' file. */
  void revoke(String name) throws IOException {
    Files.write(tokens, Files.readAllLines(tokens).stream().filter(line -> !line.contains('"' + name + '"')).toList());
  }

  ForkedCluster forked() {
    return forked;
  }

  /** Returns the node whose console the tests open. */
  ForkedNode gateway() {
    return forked.node(0);
  }

  /** Sends a request to a partition that must succeed, with every role, and returns the body of its response. */
  String send(String method, String path, String body, String... headers) {
    HttpApi.Answer answer = gateway().api().send(method, path + (path.contains("?") ? "&" : "?") + PATIENT, body,
        headers);
    assertThat(answer.status()).as(answer.body()).isBetween(200, 299);
    return answer.body();
  }

  void put(String partition, String key, String value) {
    send("PUT", entry(partition, key), value);
  }

  HttpApi.Answer get(String partition, String key) {
    return gateway().api().send("GET", entry(partition, key) + "?" + PATIENT, null);
  }

  /** Returns a list below a partition, such as its {@code tasks}. */
  JsonArray list(String partition, String kind) {
    return new JsonArray(send("GET", "/partitions/" + encoded(partition) + "/" + kind, null));
  }

  /** Calls {@code clutter}, and waits until the dead letter is there and the task has failed. */
  void clutter(String partition, String text) {
    send("POST", "/partitions/" + encoded(partition) + "/requests", JsonArray.of(text).encode(),
        "Borough-Method", "clutter", "Content-Type", "application/json");
    Awaitility.await().pollDelay(Duration.ZERO).atMost(Duration.ofMinutes(1)).until(() ->
        !list(partition, "dead-letters").isEmpty() && list(partition, "tasks").encode().contains("lastFailure"));
  }

  /** Drops the dead letter of a partition, because the first page names only one such partition for each node. */
  void dropLetter(String partition) {
    String number = list(partition, "dead-letters").getJsonObject(0).getString("number");
    send("DELETE", "/partitions/" + encoded(partition) + "/dead-letters/" + number, null);
  }

  static String entry(String partition, String key) {
    return "/partitions/" + encoded(partition) + "/entries/" + encoded(key);
  }

  static String encoded(String text) {
    return URLEncoder.encode(text, UTF_8).replace("+", "%20");
  }

  @Override
  public void close() {
    forked.close();
  }
}
