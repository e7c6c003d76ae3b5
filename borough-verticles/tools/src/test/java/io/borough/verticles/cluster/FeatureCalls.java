package io.borough.verticles.cluster;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.Change;
import io.borough.ChangeOptions;
import io.borough.ChangeStream;
import io.borough.Cron;
import io.borough.Exchange;
import io.borough.Partition;
import io.borough.PartitionSender;
import io.borough.Payload;
import io.borough.Principal;
import io.borough.Timer;
import io.borough.TypedPartition;
import io.borough.codec.Codec;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.error.UnavailableException;
import io.borough.info.BackupInfo;
import io.borough.info.ErasureInfo;
import io.borough.info.PendingWork;
import io.borough.info.ScheduleInfo;
import io.borough.options.RequestOptions;
import io.borough.testing.ListStream;
import io.borough.testing.SilentSource;
import io.borough.verticles.kit.ForkedCluster;
import io.borough.verticles.kit.ForkedNode;
import io.borough.verticles.kit.HttpApi;
import io.borough.verticles.kit.HttpApi.Answer;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.streams.ReadStream;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;

/**
 * Uses each feature that a cluster's level allows. Its nodes run {@link CountingActor} and {@link Errands}. Calls go
 * through the gateway of every node, so that of two builds each is a caller of the other one. Thread: the test's.
 */
final class FeatureCalls {
  private static final String TIMEOUT = "?timeoutMs=14000"; // a node that has just started is slow
  private static final RequestOptions PATIENT = new RequestOptions().setTimeoutMs(60_000);

  private final ForkedCluster cluster;
  private final Borough client;
  private List<String> previousNames = List.of();
  private int round;

  FeatureCalls(ForkedCluster cluster, Borough client) {
    this.cluster = cluster;
    this.client = client;
  }

  /** Returns the flags of {@code borough node} that deploy the actors and the handler, followed by these. */
  static String[] flags(String... more) {
    return Stream.concat(Stream.of("--actor", "counter/*=" + CountingActor.class.getName(),
        "--actor", "errands/*=" + Errands.Actor.class.getName(), "--handler", EchoHandler.class.getName()),
        Stream.of(more)).toArray(String[]::new);
  }

  /** Sends the request of a steady load that has sent so many. Fails if a turn was lost or doubled. Any thread. */
  Future<?> nextTurn(int sent) {
    return client.request("counter/steady", Payload.of("next"), PATIENT)
        .compose(reply -> Integer.toString(sent + 1).equals(reply.body())
            ? Future.succeededFuture()
            : Future.failedFuture("the count is " + reply.body()));
  }

  /** Writes through each node that runs. Then each of them must show these writes, and those of the call before. */
  void useEveryFeature() {
    List<HttpApi> gateways = cluster.nodes().stream().filter(ForkedNode::isAlive).map(ForkedNode::api).toList();
    round++;
    List<String> names = IntStream.range(0, gateways.size()).mapToObj(writer -> round + "-" + writer).toList();
    for (int writer = 0; writer < gateways.size(); writer++) {
      write(gateways.get(writer), names.get(writer));
    }
    for (int writer = 0; writer < names.size(); writer++) {
      runErrands(gateways.get(writer), names.get(writer));
    }
    for (HttpApi gateway : gateways) {
      Stream.concat(previousNames.stream(), names.stream()).forEach(name -> assertShown(gateway, name));
      Stream.concat(previousNames.stream(), names.stream()).forEach(name -> assertErrandsShown(gateway, name));
    }
    sweep(names);
    streamThroughAService();
    exchange();
    putAll();
    requestIdempotently();
    erase();
    schedule();
    callAsSomebody();
    limitTasks();
    sendInOrder();
    upload();
    previousNames = names;
  }

  /** Backs up the log of a cluster that has that option, and returns the time that can be restored. */
  Instant backUpLog() {
    Instant time = patiently().ignoreException(BoroughException.class)
        .until(() -> await(client.admin().backupLog()), Objects::nonNull);
    assertThat(await(client.admin().backupStatus()).log().time()).isNotNull();
    return time;
  }

  /** Makes a backup of a cluster that has a target. An attempt that meets an election fails, and is made again. */
  void backUp() {
    BackupInfo backup = patiently().ignoreException(BoroughException.class)
        .until(() -> await(client.admin().backup()), Objects::nonNull);
    assertThat(await(client.admin().backups())).map(BackupInfo::id).contains(backup.id());
  }

  private void sendInOrder() {
    String partition = "counter/sender-" + round;
    PartitionSender<String> sender = client.sender(partition, PATIENT);
    List.of("next", "next").forEach(sender::write);
    await(sender.close());
    assertThat(await(client.request(partition, Payload.of("next"), PATIENT)).<String>body()).isEqualTo("3");
  }

  private void write(HttpApi gateway, String name) {
    assertThat(turn(gateway, name).body()).isEqualTo("1");
    for (String content : List.of(blob("replaced"), blob(name))) {
      assertThat(gateway.send("PUT", "/partitions/" + name + "/blobs/b" + TIMEOUT, content).status()).isEqualTo(204);
    }
    assertThat(gateway.put(name, "short" + TIMEOUT + "&ttlMs=200", "v").status()).isEqualTo(204);
    assertThat(gateway.put(name, "long" + TIMEOUT + "&ttlMs=3600000", "v").status()).isEqualTo(204);
    await(client.partition("counter/timer-" + name).setTimer("soon", Instant.now().plusMillis(200), null));
    await(client.partition("counter/timer-" + name).setTimer("late", Instant.now().plusSeconds(3_600), null));
  }

  private void assertShown(HttpApi gateway, String name) {
    assertThat(turn(gateway, name).body()).as("the stored reply of %s", name).isEqualTo("1");
    Answer blob = gateway.send("GET", "/partitions/" + name + "/blobs/b" + TIMEOUT, null);
    assertThat(blob.body().equals(blob(name))).as("the blob of %s, with status %d", name, blob.status()).isTrue();
    String timers = "counter%2Ftimer-" + name;
    patiently().untilAsserted(() -> {
      assertThat(gateway.get(name, "short").status()).as("the expired entry of %s", name).isEqualTo(404);
      assertThat(gateway.get(name, "long").body()).isEqualTo("v");
      assertThat(gateway.send("GET", "/partitions/" + timers + "/timers", null).body())
          .contains("\"late\"").doesNotContain("\"soon\"");
      assertThat(gateway.get(timers, "count").body()).as("the turns of the timer of %s", name).isEqualTo("1");
    });
  }

  /** Follows a message, a task and a typed timer in a feed, and then copies their partition by an export. */
  private void runErrands(HttpApi gateway, String name) {
    List<String> written = new CopyOnWriteArrayList<>();
    ChangeStream feed = client.partition("errands/" + name).changes(new ChangeOptions()).handler(change -> {
      if (change.kind() == Change.Kind.PUT) {
        written.add(change.key().toString());
      }
    });
    await(feed.started());
    Errands.KINDS.forEach(kind -> await(client.service(Errands.class, "errands/" + name, PATIENT).begin(kind)));
    patiently().untilAsserted(() -> assertThat(written).as("the feed of %s", name).containsExactlyInAnyOrderElementsOf(
        Errands.KINDS.stream().flatMap(kind -> Stream.of("begun " + kind, "ended " + kind)).toList()));
    await(feed.close());

    Answer export = gateway.send("GET", "/partitions/errands%2F" + name + "/export" + TIMEOUT, null);
    Answer imported = gateway.send("POST", "/partitions/copy-" + name + "/import" + TIMEOUT, export.body());
    assertThat(imported.status()).as(imported.body()).isEqualTo(200);
  }

  private static void assertErrandsShown(HttpApi gateway, String name) {
    String rows = "/views/errands/rows?encoding=utf8&prefix=errands/" + name;
    patiently().untilAsserted(() -> assertThat(gateway.send("GET", rows, null).body()).as("the view of %s", name)
        .contains(Errands.KINDS.stream().map(kind -> "ended " + kind).toList()));
    assertThat(Errands.KINDS).as("the copy of %s", name).allSatisfy(
        kind -> assertThat(gateway.get("copy-" + name, "ended%20" + kind + TIMEOUT).status()).isEqualTo(200));
  }

  /** Counts the timers that {@link #write} has left, and visits their partitions. */
  private void sweep(List<String> names) {
    String pattern = "counter/timer-" + round + "-*";
    long count = names.size();
    assertThat(await(client.admin().pending(pattern)).rows()).map(PendingWork.Row::count).containsExactly(count);
    assertThat(await(client.admin().migrate(pattern)).versions()).isEqualTo(Map.of(0, count));
  }

  /** A sink needs nothing new of its leader. A scan as a reply does, and an election may break it. */
  private void streamThroughAService() {
    String name = "errands/streamed-" + round;
    await(new ListStream<>(List.of("a", "b", "c"), null).pipeTo(client.sink(Errands.class, name, Errands::note)));
    assertThat(await(client.partition(name).get(Buffer.buffer("c")))).isNotNull();
    patiently().ignoreExceptionsInstanceOf(UnavailableException.class).untilAsserted(() -> {
      ReadStream<Buffer> keys = await(client.service(Errands.class, name, PATIENT).keys());
      String all = await(keys.collect(Collectors.mapping(Buffer::toString, Collectors.joining())));
      assertThat(all).isEqualTo("abc");
    });
  }

  /** The request has a further field at its end, which an earlier leader skips. */
  private void requestIdempotently() {
    RequestOptions options = new RequestOptions(PATIENT).setIdempotent(true);
    for (int i = 0; i < 10; i++) { // some partitions lie in every shard
      assertThat(await(client.request("repeated-" + i, Payload.of("a"), options)).<String>body()).isEqualTo("a");
    }
  }

  /** An exchange needs nothing new of its leader, whose handler sends the items back. */
  private void exchange() {
    Exchange<String, String> echo = client.exchange("exchanged-" + round, String.class, String.class, PATIENT);
    await(echo.writeAll(new ListStream<>(List.of("a", "b", "c"), null)));
    List<String> answers = await(echo.collect(Collectors.toList()));
    assertThat(answers).containsExactly("a", "b", "c");
  }

  /** A typed batch is a plain one for its leader. */
  private void putAll() {
    TypedPartition<String, String> typed = client.partition("batched-" + round).as(Codec.string(), Codec.string());
    await(typed.putAll(List.of("a", "b"), value -> "key " + value));
    assertThat(await(typed.getMany(List.of("key a", "key b")))).containsExactly("a", "b");
  }

  /** Begins an erasure. Its purge may take a minute, and is not awaited. */
  private void erase() {
    Partition partition = client.partition("erased-" + round);
    Buffer key = Buffer.buffer("k");
    await(partition.put(key, key));
    long revision = await(client.admin().startErasure(partition.name()));
    assertThat(await(partition.get(key))).isNull();
    assertThat(await(client.admin().erasures(partition.name()))).map(ErasureInfo::revision).containsExactly(revision);
  }

  /** Sets a timer by cron. */
  private void schedule() {
    Partition partition = client.partition("counter/cron-" + round);
    Cron cron = Cron.parse("0 0 29 2 *", "Europe/Berlin");
    await(partition.setCron("leap", cron, null));
    assertThat(await(partition.timers(null, 9))).map(Timer::cron).containsExactly(cron);
    assertThat(await(client.admin().schedules(partition.name(), null, 9))).map(ScheduleInfo::name).contains("leap");
  }

  private void callAsSomebody() {
    RequestOptions options = new RequestOptions(PATIENT).setRequestId("mine-" + round);
    await(client.request("counter/ada", Payload.of("next"), options.setPrincipal(Principal.of("ada"))));
    Future<Payload> other =
        client.request("counter/ada", Payload.of("next"), options.setPrincipal(Principal.of("eve")));
    assertThat(await(other.map("replayed").otherwise(Throwable::getMessage))).contains("had the same id");
  }

  /** Sends a stream with an idle timeout. The actor reads nothing of it. */
  private void upload() {
    Payload payload = Payload.of("next").stream("body", new SilentSource());
    try {
      await(client.request("counter/upload", payload, new RequestOptions(PATIENT).setIdleTimeoutMs(60_000)));
    } catch (BoroughException e) { // a stream that has begun does not follow an election
      assertThat(e.code()).as(e.toString()).isIn(ErrorCode.LEADERSHIP_LOST, ErrorCode.STREAM_RESET);
    }
    assertThat(await(payload.sent("body").map("read").otherwise("released"))).isEqualTo("released");
  }

  /** Limits the errands' tasks. The next round runs under this limit. */
  private void limitTasks() {
    await(client.admin().limitRunningTasks("errand", round));
    assertThat(await(client.admin().taskLimits())).map(each -> each.inForce().running()).containsExactly(round);
  }

  private static ConditionFactory patiently() {
    return Awaitility.await().atMost(120, TimeUnit.SECONDS).pollDelay(Duration.ZERO);
  }

  private static Answer turn(HttpApi gateway, String name) {
    return gateway.send("POST", "/partitions/counter%2F" + name + "/requests" + TIMEOUT, "{\"amount\": 1.5}",
        "Content-Type", "application/json", "Idempotency-Key", name);
  }

  /** Returns a content of several parts. */
  private static String blob(String word) {
    return word.repeat(200_000 / word.length());
  }
}
