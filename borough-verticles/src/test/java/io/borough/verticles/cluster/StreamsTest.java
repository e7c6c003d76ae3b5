package io.borough.verticles.cluster;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.Entry;
import io.borough.Partition;
import io.borough.Payload;
import io.borough.Request;
import io.borough.ScanOptions;
import io.borough.Subscription;
import io.borough.testing.FunctionHandler;
import io.borough.testing.NodeTest;
import io.borough.verticles.kit.BlockedThreads;
import io.borough.verticles.kit.ByteSource;
import io.borough.verticles.kit.SharedCluster;
import io.borough.verticles.kit.history.Diary;
import io.borough.verticles.kit.history.Diary.Page;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.streams.ReadStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import java.util.zip.CRC32;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Streams of requests and replies, from each node to the handler's and back, and within one node. */
@NodeTest
@ExtendWith(BlockedThreads.class)
class StreamsTest {
  private static final AtomicInteger NAMES = new AtomicInteger();

  @RegisterExtension
  private static SharedCluster cluster = new SharedCluster();

  private static Vertx vertx;

  @BeforeAll
  static void start() {
    vertx = Vertx.vertx();
    for (Borough node : cluster.nodes()) {
      await(FunctionHandler.deploy(node, StreamsTest::echo));
      await(node.deployService(Diary.PATTERN, Diary.class, Diary.Keeper::new, new DeploymentOptions()));
    }
  }

  @AfterAll
  static void stop() {
    await(vertx.close());
  }

  private static Future<Payload> echo(Request request) {
    Payload reply = Payload.of(null);
    request.payload().streamNames().forEach(name -> reply.stream(name, request.payload().stream(name)));
    return Future.succeededFuture(reply);
  }

  private static String name() {
    return "streams-" + NAMES.incrementAndGet();
  }

  /** What a reader has seen of a stream. */
  private static final class Reader {
    private final CRC32 sum = new CRC32();
    private final AtomicLong bytes = new AtomicLong();
    private final Promise<Long> end = Promise.promise();

    Reader(ReadStream<Buffer> stream) {
      stream.exceptionHandler(end::tryFail).endHandler(ended -> end.tryComplete(sum.getValue())).handler(buffer -> {
        sum.update(buffer.getBytes());
        bytes.addAndGet(buffer.length());
      });
    }
  }

  @Test
  void severalNamedStreamsComeBackWholeFromEveryNode() {
    for (int i = 0; i < 6; i++) {
      Borough node = cluster.node(i % 3);
      Payload request = Payload.of(null);
      List<ByteSource> sources = new ArrayList<>();
      for (String stream : List.of("a", "b", "c")) {
        ByteSource source = new ByteSource(vertx, 3_000_000 + i, 10_000 + 17 * i);
        sources.add(source);
        request.stream(stream, source);
      }
      Payload reply = await(node.request(name(), request));
      assertThat(reply.streamNames()).containsExactlyInAnyOrder("a", "b", "c");
      List<Reader> readers = List.of(new Reader(reply.stream("a")), new Reader(reply.stream("b")),
          new Reader(reply.stream("c")));
      for (int k = 0; k < 3; k++) {
        assertThat(await(readers.get(k).end.future())).isEqualTo(sources.get(k).sum());
        assertThat(readers.get(k).bytes).hasValue(3_000_000 + i);
      }
    }
  }

  @Test
  void anEmptyStreamEnds() {
    for (Borough node : cluster.nodes()) {
      Payload reply = await(node.request(name(), Payload.of(null).stream("body", new ByteSource(vertx, 0, 1))));
      assertThat(await(new Reader(reply.stream("body")).end.future())).isZero();
    }
  }

  /** A direct write ends the actor, and with it the streams of its readers. */
  @Test
  void whoFollowsAStreamMissesNothingAndHearsNothingTwice() {
    String partition = "diary-" + name();
    Diary diary = cluster.node(0).service(Diary.class, partition);
    List<Queue<Long>> heard = new ArrayList<>();
    List<Subscription<Page>> open = new ArrayList<>();
    for (int i = 1; i <= 60; i++) {
      if (i % 20 == 1) {
        Borough node = cluster.node(i / 20);
        Queue<Long> numbers = new ConcurrentLinkedQueue<>();
        heard.add(numbers);
        open.add(node.follow(0L, node.service(Diary.class, partition)::after, Page::number)
            .handler(page -> numbers.add(page.number())));
      }
      assertThat(await(diary.write("dear diary"))).isEqualTo(i);
      if (i % 15 == 0) {
        await(cluster.node(0).partition(partition).delete(Buffer.buffer("nothing")));
      }
    }
    for (Queue<Long> numbers : heard) {
      Awaitility.await().atMost(Duration.ofSeconds(30)).until(() -> numbers.size() >= 60);
      assertThat(numbers).containsExactlyElementsOf(LongStream.rangeClosed(1, 60).boxed().toList());
    }
    open.forEach(each -> await(each.close()));
  }

  private static long sumOf(Partition partition, Buffer key) {
    return await(new Reader(await(partition.getBlob(key))).end.future());
  }

  private static List<Entry> stored(Partition partition) {
    return await(partition.list(new ScanOptions().setValues(false)));
  }

  /** Its chunks are removed while the first reader has only its head. */
  @Test
  void aBlobIsReadWholeAlthoughAnotherTakesItsPlace() {
    Partition partition = cluster.node(0).partition(name());
    Buffer key = Buffer.buffer("photo");
    ByteSource first = new ByteSource(vertx, 3_000_017, 10_001);
    assertThat(await(partition.putBlob(key, first))).isEqualTo(3_000_017);
    ReadStream<Buffer> stream = await(cluster.node(1).partition(partition.name()).getBlob(key));
    ByteSource second = new ByteSource(vertx, 200_000, 199_999);
    await(cluster.node(2).partition(partition.name()).putBlob(key, second));
    assertThat(stored(partition)).as("a head and the chunks of the second one").hasSize(1 + 4);
    assertThat(await(new Reader(stream).end.future())).isEqualTo(first.sum());
    assertThat(sumOf(partition, key)).isEqualTo(second.sum());
    await(partition.putBlob(key, new ByteSource(vertx, 0, 1)));
    assertThat(sumOf(partition, key)).isZero();
    assertThat(await(partition.deleteBlob(key))).isTrue();
    assertThat(stored(partition)).isEmpty();
    assertThat(await(partition.getBlob(key))).isNull();
  }

  @Test
  void aBlobThatBreaksOffChangesNothing() {
    Partition partition = cluster.node(1).partition(name());
    Buffer key = Buffer.buffer("photo");
    ByteSource whole = new ByteSource(vertx, 100_000, 10_000);
    await(partition.putBlob(key, whole));
    Future<Long> broken = partition.putBlob(key, new ByteSource(vertx, 5_000_000, 10_000).failAt(3_000_000));
    Awaitility.await().until(broken::isComplete);
    assertThat(broken.failed()).isTrue();
    assertThat(sumOf(partition, key)).isEqualTo(whole.sum());
    assertThat(stored(partition)).hasSize(1 + 2);
  }

  /** A source that fails must not look to the reader like one that ended. */
  @Test
  void aFailingSourceFailsTheReader() {
    for (Borough node : cluster.nodes()) {
      ByteSource source = new ByteSource(vertx, 1_000_000, 10_000).failAt(300_000);
      Payload reply = await(node.request(name(), Payload.of(null).stream("body", source)));
      Future<Long> end = new Reader(reply.stream("body")).end.future();
      Awaitility.await().until(end::isComplete);
      assertThat(end.failed()).isTrue();
    }
  }

  /** Without credit from the last reader back to the source, a paused reader costs as many bytes as the source has. */
  @Test
  void aReaderThatDoesNotReadHoldsTheSource() {
    record Paused(ByteSource source, ReadStream<Buffer> body, AtomicLong got) {}

    List<Paused> streams = new ArrayList<>();
    for (Borough node : cluster.nodes()) {
      ByteSource source = new ByteSource(vertx, 1_000_000_000, 16_384);
      Payload reply = await(node.request(name(), Payload.of(null).stream("body", source)));
      ReadStream<Buffer> body = reply.stream("body");
      AtomicLong got = new AtomicLong();
      body.handler(buffer -> got.addAndGet(buffer.length()));
      Awaitility.await().until(() -> got.get() > 1_000_000);
      streams.add(new Paused(source, body.pause(), got));
    }
    Awaitility.await().during(Duration.ofSeconds(1))
        .until(() -> streams.stream().allMatch(each -> each.source.isPaused()));
    for (Paused each : streams) {
      assertThat(each.source.given() - each.got.get()).as("two grown windows and some frames").isLessThan(4_500_000);
      each.body.resume();
      long before = each.got.get();
      Awaitility.await().until(() -> each.got.get() > before + 1_000_000);
      each.source.end();
    }
  }
}
