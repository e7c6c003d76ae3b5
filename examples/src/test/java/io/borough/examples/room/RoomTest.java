package io.borough.examples.room;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.junit5.BoroughCluster;
import io.borough.junit5.BoroughTest;
import io.borough.junit5.Deploy;
import io.borough.junit5.TestClock;
import io.borough.junit5.TestNode;
import io.borough.testing.NodeTest;
import io.borough.testing.SecondTier;
import io.borough.testing.SmokeTest;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.ClientWebSocket;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.WebSocketClient;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Users of a room, each with a WebSocket to another node. */
@NodeTest
@BoroughTest(nodes = 3, strict = true, callSeconds = 60)
@SmokeTest
class RoomTest {
  private static final Map<Integer, HttpServer> SERVERS = new ConcurrentHashMap<>(); // by node

  private static Vertx vertx;
  private static WebSocketClient sockets; // fields, because Vert.x closes a client that nothing refers to
  private static HttpClient http;

  /** A browser with its WebSocket. */
  private static final class User {
    private final Queue<JsonObject> heard = new ConcurrentLinkedQueue<>();
    private final Map<String, JsonObject> answers = new ConcurrentHashMap<>();
    private final ClientWebSocket socket = sockets.webSocket();

    User(int node, String room, String name) {
      socket.textMessageHandler(text -> {
        JsonObject frame = new JsonObject(text);
        if (frame.containsKey("number")) {
          heard.add(frame);
        } else {
          answers.put(frame.getString("id"), frame);
        }
      });
      socket.connect(SERVERS.get(node).actualPort(), "127.0.0.1", "/rooms/" + room + "/" + name + "/0").await();
    }

    void call(String what, String id, JsonObject call) {
      socket.writeTextMessage(call.put("do", what).put("id", id).encode());
    }

    void say(int from, int to) {
      IntStream.range(from, to).mapToObj(Integer::toString)
          .forEach(text -> call("say", text, new JsonObject().put("text", text)));
    }

    JsonObject answer(String id) {
      Awaitility.await().atMost(60, TimeUnit.SECONDS).until(() -> answers.containsKey(id));
      return answers.remove(id);
    }

    void awaitMessages(int count) {
      Awaitility.await().atMost(60, TimeUnit.SECONDS).until(() -> heard.size() >= count);
    }

    List<String> textsOf(String user) {
      return heard.stream().map(message -> message.getJsonObject("said"))
          .filter(said -> said.getString("user").equals(user)).map(said -> said.getString("text")).toList();
    }
  }

  @BeforeAll
  static void start() {
    vertx = Vertx.vertx();
    sockets = vertx.createWebSocketClient();
    http = vertx.createHttpClient();
  }

  // snippet: test-server
  @Deploy
  static Future<?> deploy(Borough borough, Vertx ofNode, TestNode node) {
    return RoomServer.run(ofNode, borough, 0).onSuccess(server -> SERVERS.put(node.index(), server));
  }
  // end

  @AfterAll
  static void stop() {
    vertx.close().await();
  }

  /** One whose stream ended with the room's actor would be deaf; one that asked again from the start hears twice. */
  @Test
  @SecondTier
  void everybodyHearsEveryMessageOnceAndInOrderWhileTheRoomMoves(BoroughCluster cluster, TestClock clock) {
    TestNode leader = cluster.leaderOf("room/hall");
    User ada = new User((leader.index() + 1) % 3, "hall", "ada");
    User bob = new User((leader.index() + 2) % 3, "hall", "bob");

    ada.say(0, 10);
    bob.say(0, 10);
    ada.awaitMessages(20);
    ada.say(10, 15);
    bob.say(10, 20);
    leader.crash();
    ada.say(14, 20); // 14 again
    bob.awaitMessages(40);
    clock.advance(Duration.ofDays(1));
    ada.say(20, 30);
    bob.say(20, 30);
    ada.awaitMessages(61);
    bob.awaitMessages(61);

    for (User user : List.of(ada, bob)) {
      assertThat(user.heard.stream().map(message -> message.getLong("number")))
          .containsExactlyElementsOf(LongStream.rangeClosed(1, 61).boxed().toList());
      for (String name : List.of("ada", "bob")) {
        assertThat(user.textsOf(name))
            .containsExactlyElementsOf(IntStream.range(0, 30).mapToObj(Integer::toString).toList());
      }
      assertThat(user.textsOf("digest")).containsExactly("messages of the last hour: {ada=20, bob=20}");
    }
  }

  /** A room's stream has no end, so 1000 would be wrong. */
  @Test
  @SecondTier
  void aServerThatClosesTellsItsBrowsersThatItGoesAway(BoroughCluster cluster) {
    TestNode node = cluster.leaderOf("room/late");
    User ada = new User(node.index(), "late", "ada");
    ada.call("members", "a", new JsonObject());
    ada.answer("a");

    SERVERS.get(node.index()).close().await();
    node.crash(); // its restart gives the other tests a server

    Awaitility.await().atMost(60, TimeUnit.SECONDS).until(ada.socket::isClosed);
    assertThat(ada.socket.closeStatusCode()).isEqualTo((short) 1_001);
  }

  @Test
  void aRoomHasMembersPagesAndFiles(BoroughCluster cluster) {
    User ada = new User(cluster.leaderOf("room/tea").index(), "tea", "ada");
    Buffer file = Buffer.buffer(new byte[100_000]).appendString("end");
    String name = http.request(HttpMethod.POST, SERVERS.get(0).actualPort(), "127.0.0.1", "/files")
        .compose(request -> request.send(file)).compose(HttpClientResponse::body).await().toString();
    assertThat(http.request(HttpMethod.GET, SERVERS.get(1).actualPort(), "127.0.0.1", "/" + name)
        .compose(request -> request.send()).compose(HttpClientResponse::body).await()).isEqualTo(file);
    assertThat(http.request(HttpMethod.GET, SERVERS.get(1).actualPort(), "127.0.0.1", "/none")
        .compose(request -> request.send()).await().statusCode()).isEqualTo(404);

    ada.call("say", "a", new JsonObject().put("text", "look").put("file", name));
    JsonObject said = ada.answer("a").getJsonObject("answer");
    assertThat(said.getJsonObject("said").getString("file")).isEqualTo(name);
    ada.call("messages", "b", new JsonObject().put("from", 1));
    assertThat(ada.answer("b").getJsonArray("answer")).isEqualTo(new JsonArray().add(said));
    ada.call("seen", "c", new JsonObject().put("number", 1));
    ada.call("members", "d", new JsonObject());
    assertThat(ada.answer("d").getJsonObject("answer"))
        .isEqualTo(new JsonObject("{\"here\":[\"ada\"],\"read\":{\"ada\":1}}"));
    ada.call("say", "e", new JsonObject().put("text", "x".repeat(4_001)));
    assertThat(ada.answer("e").getString("failure")).contains("4,000");
  }
}
