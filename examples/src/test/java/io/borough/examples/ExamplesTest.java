package io.borough.examples;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.borough.Borough;
import io.borough.Payload;
import io.borough.ScanOptions;
import io.borough.error.HandlerException;
import io.borough.examples.cart.CartExample;
import io.borough.examples.counter.CounterExample;
import io.borough.examples.counter.CountingTurns;
import io.borough.examples.kv.KvExample;
import io.borough.examples.kv.KvVerticle;
import io.borough.examples.limiter.LimiterExample;
import io.borough.examples.transfer.Account;
import io.borough.examples.transfer.TransferExample;
import io.borough.examples.upload.UploadExample;
import io.borough.examples.upload.UploadVerticle;
import io.borough.options.BoroughOptions;
import io.borough.options.RequestOptions;
import io.borough.options.Transport;
import io.borough.testing.NodeTest;
import io.borough.testing.SmokeTest;
import io.borough.verticles.kit.PatientCalls;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.file.AsyncFile;
import io.vertx.core.file.OpenOptions;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.core.streams.ReadStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The examples' own programs, and what their handlers promise, on a real node.
 *
 * <p>The tests share one node. After each test its handlers are undeployed and its partitions are dropped.
 */
@NodeTest
@SmokeTest
class ExamplesTest {
  private static Vertx sharedVertx;
  private static Borough sharedNode;
  private static Set<String> nodeDeployments;

  private Borough borough = sharedNode;

  @BeforeAll
  static void start(@TempDir Path folder) {
    sharedVertx = Vertx.vertx();
    sharedNode = PatientCalls.of(Borough.create(sharedVertx, options(folder).setTransport(Transport.SOCKETS)));
    sharedNode.start().await();
    nodeDeployments = Set.copyOf(sharedVertx.deploymentIDs());
  }

  private static BoroughOptions options(Path folder) {
    return new BoroughOptions().setDataDir(folder.toString()).setRequestTimeoutMs(PatientCalls.TIMEOUT_MS);
  }

  @AfterEach
  void cleanUp() {
    if (borough != sharedNode) {
      borough.stop().await();
    }
    for (String id : List.copyOf(sharedVertx.deploymentIDs())) {
      if (!nodeDeployments.contains(id)) {
        sharedVertx.undeploy(id).await();
      }
    }
    sharedNode.partitions("").collect(Collectors.toList()).await()
        .forEach(name -> sharedNode.partition(name).drop().await());
  }

  @AfterAll
  static void stop() {
    sharedNode.stop().await();
    sharedVertx.close().await();
  }

  /** For a test in which the start of a node is part of the case. */
  private void startOwnNode(Path folder) {
    borough = PatientCalls.of(Borough.create(options(folder)));
    borough.start().await();
  }

  /** Two increments that read the same number would end below the number of requests. */
  @Test
  void theCounterLosesNoRequest() {
    assertThat(CounterExample.run(borough).await()).isEqualTo(50);
  }

  @Test
  void turnsCountEveryRequest() {
    assertThat(CountingTurns.run(borough).await()).isEqualTo(50);
  }

  @Test
  void theCartExampleOrdersItsItems() {
    assertThat(CartExample.run(borough)).isEqualTo("bought {milk=1, tea=2}");
  }

  @Test
  void aTransferArrivesOrComesBack() {
    assertThat(TransferExample.run(borough).await()).isEqualTo(Map.of("ada", 70L, "bob", 130L));
    Account ada = borough.service(Account.class, "account/ada");
    Map.of(71L, "NO_FUNDS", -1L, "BAD_AMOUNT").forEach((cents, reason) ->
        assertThatThrownBy(() -> ada.transfer("bob", cents))
            .isInstanceOfSatisfying(HandlerException.class, e -> assertThat(e.reason()).isEqualTo(reason)));
    assertThat(ada.balance()).isEqualTo(70);
  }

  @Test
  void theLimiterExampleLetsABucketOfCallsPass() {
    assertThat(LimiterExample.run(borough)).isBetween(19, 20);
  }

  @Test
  void theEchoIsTheRequest() {
    assertThat(EchoExample.run(borough).await().<String>body()).isEqualTo("hello");
  }

  @Test
  void theEchoHasHeadersAndEveryStream() {
    borough.deploy(EchoVerticle::new, new DeploymentOptions()).await();
    Payload request = Payload.of(new JsonObject().put("a", 1))
        .stream("one", new BytesStream(bytes(1_000_000)))
        .stream("two", new BytesStream(Buffer.buffer("short")));
    request.headers().set("X-A", "b");
    Payload reply = borough.request("p", request).await();
    Future<Buffer> one = all(reply.stream("one"));
    Future<Buffer> two = all(reply.stream("two"));

    assertThat(reply.<JsonObject>body()).isEqualTo(new JsonObject().put("a", 1));
    assertThat(reply.headers().get("X-A")).isEqualTo("b");
    assertThat(one.await()).isEqualTo(bytes(1_000_000));
    assertThat(two.await()).isEqualTo(Buffer.buffer("short"));
  }

  @Test
  void theKeyValueExamplePrintsItsPartitionInKeyOrder() {
    assertThat(KvExample.run(borough).await().toString().lines().map(line -> new JsonObject(line).getString("key")))
        .containsExactly("apple", "banana");
  }

  @Test
  void theKeyValueHandlerServesEveryType() {
    borough.deploy(KvVerticle::new, new DeploymentOptions()).await();

    assertThat(kv("{'type':'get','key':'a'}")).isEqualTo(new JsonObject().put("missing", true));
    long revision = kv("{'type':'put','key':'a','value':'1'}").getLong("revision");
    assertThat(kv("{'type':'get','key':'a'}"))
        .isEqualTo(new JsonObject().put("value", "1").put("revision", revision));
    assertThat(kv("{'type':'other','partition':'q','key':'a','value':'2'}").getLong("revision")).isPositive();
    assertThat(borough.partition("q").get(Buffer.buffer("a")).await()).isEqualTo(Buffer.buffer("2"));
    assertThat(kv("{'type':'get','key':'a'}").getString("value")).as("the other one").isEqualTo("1");
    kv("{'type':'del','key':'a'}");
    assertThat(kv("{'type':'get','key':'a'}").getBoolean("missing")).isTrue();
  }

  /** A bad item must not leave the good ones before it behind. */
  @Test
  void aBatchWithABadItemWritesNothing() {
    borough.deploy(KvVerticle::new, new DeploymentOptions()).await();

    assertRejected("{'type':'batch','items':[{'type':'put','key':'a','value':'1'},{'type':'nonsense'}]}", "nonsense");
    assertThat(kv("{'type':'get','key':'a'}").getBoolean("missing")).isTrue();
  }

  @Test
  void whatTheKeyValueHandlerDoesNotKnowIsRefused() {
    borough.deploy(KvVerticle::new, new DeploymentOptions()).await();

    assertRejected("{'type':'drop'}", "drop");
    assertRejected("{}", "type");
    assertRejected("{'type':'get'}", "key");
    assertRejected("{'type':'read-stream','limit':-7}", "limit");
    assertRejected("{'type':'read-stream','reverse':'yes'}", "reverse");
  }

  /** Many pages, and a reader that stops in between: everything comes once, in order. */
  @Test
  void aPartitionIsReadBackAsAStreamInKeyOrder() {
    borough.deploy(KvVerticle::new, new DeploymentOptions()).await();
    JsonArray items = new JsonArray();
    for (int i = 0; i < 2_000; i++) {
      String key = String.format("k%04d", i * 7 % 2_000);
      items.add(new JsonObject().put("type", "put").put("key", key).put("value", "v"));
    }
    ask(new JsonObject().put("type", "batch").put("items", items));
    Payload reply = borough.request("p", Payload.of(json("{'type':'read-stream','gt':'k0009','lte':'k1500'}"))).await();
    String[] keys = all(reply.stream("entries")).await().toString().lines()
        .map(line -> new JsonObject(line).getString("key")).toArray(String[]::new);

    assertThat(keys).hasSize(1_491).isSorted().startsWith("k0010").endsWith("k1500");
    Payload last = borough.request("p",
        Payload.of(json("{'type':'read-stream','reverse':true,'limit':1,'stream':'body'}"))).await();
    assertThat(all(last.stream("body")).await().toString()).contains("k1999").hasLineCount(1);
  }

  /** No whole number of chunks, and more than a batch of them. */
  @Test
  void anUploadedFileComesBackAsItWas() throws Exception {
    Buffer file = bytes(5 * 1024 * 1024 + 7);
    JsonObject result = UploadExample.run(borough, new BytesStream(file)).await();
    JsonObject stored = result.getJsonObject("stored");

    assertThat(storedKeys()).as("a head and 81 chunks").isEqualTo(82);
    assertThat(stored.getLong("bytes")).isEqualTo(file.length());
    assertThat(result.getJsonObject("received").getString("sha256"))
        .isEqualTo(HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(file.getBytes())));
  }

  /**
   * A file reads ahead into itself: taking its handler away and setting it again, when a request just after the start
   * is sent once more, loses what it had read.
   */
  @Test
  void aFileOfTheDiskIsStoredWhole(@TempDir Path folder) throws Exception {
    startOwnNode(folder.resolve("node"));
    Path path = Files.write(folder.resolve("file"), bytes(1_000_000).getBytes());
    Vertx vertx = Vertx.vertx();
    try {
      AsyncFile file = vertx.fileSystem().open(path.toString(), new OpenOptions().setWrite(false)).await();

      assertThat(UploadExample.run(borough, file).await().getJsonObject("received").getLong("bytes"))
          .isEqualTo(1_000_000);
    } finally {
      vertx.close().await();
    }
  }

  /** The first version's chunks would stay for ever, or come out with the second's. */
  @Test
  void aSecondUploadTakesThePlaceOfTheFirst() {
    borough.deploy(UploadVerticle::new, new DeploymentOptions()).await();
    upload(new BytesStream(bytes(200_000)));
    upload(new BytesStream(Buffer.buffer("small")));

    assertThat(all(files("download", null).await().stream("body")).await()).isEqualTo(Buffer.buffer("small"));
    assertThat(storedKeys()).as("a head and one chunk").isEqualTo(2);
  }

  @Test
  void anEmptyFileIsAFile() {
    borough.deploy(UploadVerticle::new, new DeploymentOptions()).await();
    upload(new BytesStream(Buffer.buffer()));

    Payload reply = files("download", null).await();
    assertThat(reply.<JsonObject>body().getLong("bytes")).isZero();
    assertThat(storedKeys()).as("a head and no chunk").isEqualTo(1);
    assertThat(all(reply.stream("body")).await().length()).isZero();
  }

  /** Half a file must not be found, nor take space. */
  @Test
  void anUploadThatBreaksOffLeavesNothing() {
    borough.deploy(UploadVerticle::new, new DeploymentOptions()).await();

    assertThatThrownBy(() -> upload(new BytesStream(bytes(3_000_000)).failingAtTheEnd())).isNotNull();
    assertThatThrownBy(() -> files("download", null).await())
        .isInstanceOfSatisfying(HandlerException.class, e -> assertThat(e.reason()).isEqualTo("NO_SUCH_FILE"));
    assertThat(storedKeys()).isZero();
  }

  private void upload(ReadStream<Buffer> stream) {
    files("upload", stream).await();
  }

  private Future<Payload> files(String action, ReadStream<Buffer> stream) {
    Payload request = Payload.of(null);
    if (stream != null) {
      request.stream("body", stream);
    }
    request.headers().set("X-Action", action).set("X-File", "f");
    return borough.request("files", request, new RequestOptions().setTimeoutMs(60_000));
  }

  private long storedKeys() {
    return borough.partition("files").scan(new ScanOptions()).collect(Collectors.counting()).await();
  }

  private void assertRejected(String request, String named) {
    assertThatThrownBy(() -> kv(request)).isInstanceOfSatisfying(HandlerException.class, e -> {
      assertThat(e.reason()).isEqualTo("BAD_REQUEST");
      assertThat(e).hasMessageContaining(named);
    });
  }

  private JsonObject kv(String request) {
    return ask(json(request));
  }

  private JsonObject ask(JsonObject request) {
    return borough.request("p", Payload.of(request)).await().body();
  }

  private static JsonObject json(String text) {
    return new JsonObject(text.replace('\'', '"'));
  }

  private static Buffer bytes(int length) {
    byte[] bytes = new byte[length];
    new Random(length).nextBytes(bytes);
    return Buffer.buffer(bytes);
  }

  private static Future<Buffer> all(ReadStream<Buffer> stream) {
    Promise<Buffer> done = Promise.promise();
    Buffer all = Buffer.buffer();
    stream.exceptionHandler(done::tryFail).endHandler(ended -> done.tryComplete(all)).handler(all::appendBuffer)
        .resume();
    return done.future();
  }
}
