package io.borough.examples;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.ChangeCursor;
import io.borough.ChangeOptions;
import io.borough.ChangeStream;
import io.borough.KeyRange;
import io.borough.TypedChangeStream;
import io.borough.codec.Codec;
import io.borough.junit5.BoroughTest;
import io.borough.testing.NodeTest;
import io.borough.testing.SmokeTest;
import io.borough.web.FeedResponses;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServer;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Test;

/** The Java code of docs/guide/feeds.md. */
@NodeTest
@BoroughTest(nodes = 1, callSeconds = 60)
@SmokeTest
class FeedRecipeTest {
  private static final Buffer KEY = Buffer.buffer("status");

  private final List<String> log = new CopyOnWriteArrayList<>();

  @Test
  void aPartitionIsFollowedFromNow(Borough borough) {
    // snippet: feed-from-now
    ChangeStream feed = borough.partition("order/17").changes(new ChangeOptions())
        .exceptionHandler(failure -> log.add("the feed has ended: " + failure))
        .handler(change -> log.add(change.kind() + " " + change.key() + " " + change.value()));
    Future<Long> written = feed.started() // the feed has every write from here on
        .compose(started -> borough.partition("order/17").put(Buffer.buffer("status"), Buffer.buffer("paid")));
    // end
    await(written);
    soon().until(() -> log.equals(List.of("PUT status paid")));
    await(feed.close());
  }

  @Test
  void aCopyFollowsItsPartition(Borough borough) {
    await(borough.partition("settings").put(KEY, Buffer.buffer("old")));
    // snippet: feed-copy
    Map<String, String> copy = new ConcurrentHashMap<>();
    TypedChangeStream<String, String> feed = borough.partition("settings").as(Codec.string(), Codec.string())
        .changes(new ChangeOptions().setSnapshot(true).setStartOver(true))
        .handler(item -> {
          switch (item.kind()) {
            case PUT -> copy.put(item.key(), item.value());
            case DELETE, EXPIRED -> copy.remove(item.key());
            case CLEAR -> copy.keySet().removeIf(key -> item.change().range().contains(Buffer.buffer(key)));
            case DROPPED, SNAPSHOT_BEGIN -> copy.clear();
            default -> { }
          }
        });
    // end
    soon().until(() -> copy.equals(Map.of("status", "old")));
    await(borough.partition("settings").batch().clear(KeyRange.all()).put(Buffer.buffer("theme"), KEY).write());
    soon().until(() -> copy.equals(Map.of("theme", "status")));
    await(feed.close());
  }

  @Test
  void aReaderResumesAfterItsSavedCursor(Borough borough) {
    AtomicReference<String> saved = new AtomicReference<>();
    for (String name : List.of("invoice/1", "invoice/2")) {
      long revision = await(borough.partition(name).put(KEY, KEY));
      ChangeStream feed = resume(borough, saved);
      soon().until(() -> saved.get() != null && ChangeCursor.parse(saved.get()).includes(name, revision));
      await(feed.close());
    }
    assertThat(log).containsSubsequence("SNAPSHOT_BEGIN null", "PUT invoice/1", "SNAPSHOT_END null", "PUT invoice/2")
        .containsOnlyOnce("SNAPSHOT_BEGIN null", "PUT invoice/1");
  }

  @Test
  void aServerOfTheApplicationSendsAFeed(Borough borough) throws Exception {
    await(borough.partition("scores").put(Buffer.buffer("ada"), Buffer.buffer("7")));
    Vertx vertx = Vertx.vertx();
    int port = 0;
    try {
      // snippet: feed-pipe
      ChangeOptions options = new ChangeOptions().setSnapshot(true).setStartOver(true);
      Future<HttpServer> server = vertx.createHttpServer()
          .requestHandler(request -> FeedResponses.pipe(request, options, borough.partition("scores")::changes))
          .listen(port, "127.0.0.1");
      // end
      HttpRequest page = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + await(server).actualPort()))
          .header("Accept", "text/event-stream").version(HttpClient.Version.HTTP_1_1).build();
      try (Stream<String> lines = HttpClient.newHttpClient().send(page, BodyHandlers.ofLines()).body()) {
        assertThat(lines.takeWhile(line -> !line.equals("event: snapshot-end")).toList())
            .anyMatch(line -> line.matches("data: .*\"key\":\"ada\",\"value\":\"7\".*"));
      }
    } finally {
      await(vertx.close());
    }
  }

  private static ConditionFactory soon() {
    return Awaitility.await().atMost(Duration.ofMinutes(1));
  }

  private ChangeStream resume(Borough borough, AtomicReference<String> saved) {
    // snippet: feed-resume
    ChangeStream feed = borough.changes("invoice/", new ChangeOptions()
        .setAfter(saved.get() == null ? null : ChangeCursor.parse(saved.get()))
        .setSnapshot(true) // without a cursor
        .setProgress(true));
    feed.handler(change -> {
      log.add(change.kind() + " " + change.partition());
      if (change.last()) {
        saved.set(feed.cursor().toString());
      }
    });
    // end
    return feed;
  }
}
