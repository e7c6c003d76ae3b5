package io.borough.examples;

import static io.borough.examples.EventActor.SEATS;
import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.ChangeCursor;
import io.borough.ChangeOptions;
import io.borough.TypedChangeStream;
import io.borough.examples.Event.Seat;
import io.borough.junit5.BoroughTest;
import io.borough.testing.NodeTest;
import io.borough.testing.SmokeTest;
import io.borough.web.BoroughWeb;
import io.borough.web.FeedResponses;
import io.vertx.core.Vertx;
import io.vertx.ext.web.Router;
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
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** The Java code of docs/guide/feeds.md. */
@NodeTest
@BoroughTest(nodes = 1, callSeconds = 60)
@SmokeTest
class FeedRecipeTest {
  private final List<String> log = new CopyOnWriteArrayList<>();

  @BeforeAll
  static void deploy(Borough borough) {
    await(EventActor.deploy(borough));
  }

  @Test
  void aTableIsFollowedFromNow(Borough borough) {
    // snippet: feed-from-now
    TypedChangeStream<Long, Seat> feed = borough.partition("event/17").changes(SEATS, new ChangeOptions())
        .exceptionHandler(failure -> log.add("the feed has ended: " + failure))
        .handler(item -> log.add(item.kind() + " " + item.key() + " " + item.value())); // PUT 7 HELD
    feed.started().await(); // the feed has every write from here on
    borough.service(Event.class, "event/17").hold(7);
    // end
    soon().until(() -> log.equals(List.of("PUT 7 HELD")));
    await(feed.close());
  }

  @Test
  void aCopyFollowsItsTable(Borough borough) {
    Event event = borough.service(Event.class, "event/2");
    List.of(1L, 2L, 3L).forEach(event::hold);
    // snippet: feed-copy
    Map<Long, Seat> copy = new ConcurrentHashMap<>();
    TypedChangeStream<Long, Seat> feed = borough.partition("event/2")
        .changes(SEATS, new ChangeOptions().setSnapshot(true).setInterleaved(true).setStartOver(true))
        .handler(item -> {
          switch (item.kind()) {
            case PUT -> copy.put(item.key(), item.value());
            case DELETE, EXPIRED -> copy.remove(item.key());
            case CLEAR -> copy.keySet().removeIf(key -> SEATS.isCleared(item, key));
            case DROPPED, SNAPSHOT_BEGIN -> copy.clear();
            default -> { }
          }
        });
    // end
    soon().until(() -> copy.size() == 3);
    event.free(1, 2);
    soon().until(() -> copy.equals(Map.of(3L, Seat.HELD)));
    await(feed.close());
  }

  @Test
  void aReaderResumesAfterItsSavedCursor(Borough borough) {
    AtomicReference<String> saved = new AtomicReference<>();
    for (String name : List.of("event/jazz/1", "event/jazz/2")) {
      borough.service(Event.class, name).hold(1);
      TypedChangeStream<Long, Seat> feed = resume(borough, saved);
      soon().until(() -> log.contains("PUT " + name) && log.contains("SNAPSHOT_END null"));
      await(feed.close());
    }
    assertThat(log)
        .containsSubsequence("SNAPSHOT_BEGIN null", "PUT event/jazz/1", "SNAPSHOT_END null", "PUT event/jazz/2")
        .containsOnlyOnce("SNAPSHOT_BEGIN null", "PUT event/jazz/1");
  }

  @Test
  void aServerOfTheApplicationSendsAFeed(Borough borough) throws Exception {
    borough.service(Event.class, "event/1").hold(7);
    Vertx vertx = Vertx.vertx();
    try {
      int port = await(vertx.createHttpServer().requestHandler(routes(vertx, borough)).listen(0, "127.0.0.1"))
          .actualPort();
      HttpRequest page = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/seats"))
          .header("Accept", "text/event-stream").version(HttpClient.Version.HTTP_1_1).build();
      try (Stream<String> lines = HttpClient.newHttpClient().send(page, BodyHandlers.ofLines()).body()) {
        assertThat(lines.takeWhile(line -> !line.equals("event: snapshot-end")).toList())
            .anyMatch(line -> line.matches("data: .*\"key\":7,\"value\":\"HELD\".*"));
      }
    } finally {
      await(vertx.close());
    }
  }

  static Router routes(Vertx vertx, Borough borough) {
    Router router = Router.router(vertx);
    // snippet: feed-pipe
    router.get("/seats").handler(web -> FeedResponses.pipe(web.request(), borough.partition("event/1"), SEATS,
        new ChangeOptions().setSnapshot(true).setInterleaved(true).setStartOver(true)));
    router.get("/borough.js").handler(BoroughWeb.clientHandler());
    // end
    return router;
  }

  private static ConditionFactory soon() {
    return Awaitility.await().atMost(Duration.ofMinutes(1));
  }

  private TypedChangeStream<Long, Seat> resume(Borough borough, AtomicReference<String> saved) {
    // snippet: feed-resume
    TypedChangeStream<Long, Seat> feed = borough.changes("event/jazz/", SEATS, new ChangeOptions()
        .setAfter(saved.get() == null ? null : ChangeCursor.parse(saved.get()))
        .setSnapshot(true) // without a cursor
        .setProgress(true));
    feed.handler(item -> {
      log.add(item.kind() + " " + item.partition());
      if (item.change().last()) {
        saved.set(feed.cursor().toString());
      }
    });
    // end
    return feed;
  }
}
