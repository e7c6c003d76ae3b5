package io.borough.examples.room;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.Subscription;
import io.borough.examples.room.Room.Draft;
import io.borough.examples.room.Room.Message;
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
import io.vertx.core.http.HttpServer;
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
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The room's service and routes. {@link RoomDeploymentTest} has its page. */
@NodeTest
@BoroughTest(nodes = 3, strict = true, callSeconds = 60)
@SmokeTest
class RoomTest {
  private static final Map<Integer, HttpServer> SERVERS = new ConcurrentHashMap<>(); // by node
  private static final HttpClient HTTP = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  private List<HttpServer> servers;

  // snippet: test-server
  @Deploy
  static Future<?> deploy(Borough borough, Vertx ofNode, TestNode node) {
    return RoomServer.run(ofNode, borough, 0).onSuccess(server -> SERVERS.put(node.index(), server));
  }
  // end

  @BeforeEach
  void findServers(BoroughCluster cluster) {
    servers = IntStream.range(0, 3).mapToObj(index -> SERVERS.get(cluster.node(index).index())).toList();
  }

  /** One whose stream ended with the room's actor would be deaf; one that asked again from the start hears twice. */
  @Test
  @SecondTier
  void aReaderHearsEveryMessageOnceAndInOrderWhileTheRoomMoves(Borough borough, BoroughCluster cluster,
      TestClock clock) {
    List<Message> heard = new CopyOnWriteArrayList<>();
    // snippet: room-reader
    Subscription<Message> news = borough.follow(0L,
        after -> borough.call(Room.class, "room/hall", room -> room.news(after)), Message::number);
    news.handler(heard::add);
    // end

    say(cluster, 0, 10);
    Awaitility.await().atMost(60, TimeUnit.SECONDS).until(() -> heard.size() >= 20);
    cluster.leaderOf("room/hall").crash();
    say(cluster, 10, 20);
    clock.advance(Duration.ofDays(1));
    say(cluster, 20, 30);
    Awaitility.await().atMost(60, TimeUnit.SECONDS).until(() -> heard.size() >= 61);
    news.close();

    assertThat(heard).map(Message::number).containsExactlyElementsOf(LongStream.rangeClosed(1, 61).boxed().toList());
    for (String user : List.of("ada", "bob")) {
      assertThat(textsOf(user, heard))
          .containsExactlyElementsOf(IntStream.range(0, 30).mapToObj(Integer::toString).toList());
    }
    assertThat(textsOf("digest", heard)).containsExactly("messages of the last hour: {ada=20, bob=20}");
  }

  private static void say(BoroughCluster cluster, int from, int to) {
    for (int i = from; i < to; i++) {
      for (String user : List.of("ada", "bob")) {
        cluster.as(user).service(Room.class, "room/hall").say(new Draft(Integer.toString(i), null));
      }
    }
  }

  private static List<String> textsOf(String user, List<Message> heard) {
    return heard.stream().filter(message -> message.user().equals(user)).map(message -> message.said().text()).toList();
  }

  @Test
  void aRoomHasMembersPagesAndFiles() throws Exception {
    String file = "x".repeat(100_000) + "end";
    String name = send(request(0, "/files", "ada").POST(BodyPublishers.ofString(file))).body();
    assertThat(send(request(1, "/files/" + name, "bob")).body()).isEqualTo(file);
    assertThat(send(request(1, "/files/none", "bob")).statusCode()).isEqualTo(404);

    JsonObject said = new JsonObject(call("tea/say", "ada", JsonObject.of("text", "look", "file", name).encode())
        .body());
    assertThat(said.getJsonObject("said").getString("file")).isEqualTo(name);
    assertThat(new JsonArray(call("tea/messages", "bob", "[1]").body()).getJsonArray(0)).isEqualTo(JsonArray.of(said));
    call("tea/seen", "ada", "[1]");
    String ada = Guests.nameOf("ada");
    assertThat(new JsonObject(call("tea/members", "bob", "[]").body()))
        .isEqualTo(JsonObject.of("here", JsonArray.of(ada), "read", JsonObject.of(ada, 1)));
    assertThat(call("tea/say", "ada", JsonObject.of("text", "x".repeat(4_001)).encode()).body()).contains("4,000");
  }

  @Test
  void aGuestSpeaksOnlyUnderTheNameOfItsSecret() throws Exception {
    String cookie = send(request(0, "/", null)).headers().firstValue("Set-Cookie").orElseThrow().split(";")[0];
    assertThat(send(request(1, "/", null).header("Cookie", cookie)).headers().firstValue("Set-Cookie")).isEmpty();
    String name = new JsonObject(send(request(2, "/rooms/door/say", null).header("Cookie", cookie)
        .POST(BodyPublishers.ofString("{\"text\":\"hello\"}"))).body()).getString("user");

    assertThat(name).isEqualTo(Guests.nameOf(cookie.split("=")[1]));
    assertThat(new JsonObject(call("door/say", name, "{\"text\":\"me too\"}").body()).getString("user"))
        .startsWith("guest-").isNotEqualTo(name);
    assertThat(call("door/say", null, "{\"text\":\"nobody\"}").statusCode()).isEqualTo(401);
  }

  private HttpResponse<String> call(String method, String secret, String arguments) throws Exception {
    return send(request(2, "/rooms/" + method, secret).POST(BodyPublishers.ofString(arguments)));
  }

  private HttpRequest.Builder request(int node, String path, String secret) {
    HttpRequest.Builder request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + servers.get(node).actualPort()
        + path)).header("Content-Type", "application/json").timeout(Duration.ofMinutes(1));
    return secret == null ? request : request.header("Authorization", "Bearer " + secret);
  }

  private static HttpResponse<String> send(HttpRequest.Builder request) throws IOException, InterruptedException {
    return HTTP.send(request.build(), BodyHandlers.ofString());
  }
}
