package io.borough.verticles.cluster;

import static io.borough.verticles.cluster.BlobUploadsTest.CHUNKS_OF_A_MIB;
import static io.borough.verticles.cluster.BlobUploadsTest.KEY;
import static io.borough.verticles.cluster.BlobUploadsTest.MIB;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.Entry;
import io.borough.Partition;
import io.borough.Payload;
import io.borough.Request;
import io.borough.RequestVerticle;
import io.borough.options.RequestOptions;
import io.borough.testing.BufferSink;
import io.borough.testing.ListStream;
import io.borough.testing.NodeTest;
import io.borough.verticles.simulation.Scenario;
import io.borough.verticles.simulation.cluster.SimulatedCluster;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.streams.ReadStream;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.NullSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The sizes of an upload's parts, which show in the revisions of its chunks. */
@NodeTest
class SimulatedYieldingUploadsTest {
  private static final int SMALL_CHUNKS = 3;
  private static final int BYTES = 8 * MIB;
  private static final Buffer FILM = Buffer.buffer(BYTES);

  static {
    IntStream.range(0, BYTES / Integer.BYTES).forEach(FILM::appendInt);
  }

  @RegisterExtension
  private final Scenario scenario = new Scenario();

  private SimulatedCluster cluster;
  private Borough client;

  @BeforeEach
  void start() {
    cluster = scenario.cluster()
        .options(options -> options.setShards(1).setMaxBatchBytes(2 * MIB))
        .onStart(node -> node.borough().deploy("films/*", () -> new RequestVerticle() {
          @Override
          protected Future<Payload> handle(Request request) {
            String other = request.payload().body();
            return (other == null ? request.partition() : request.otherPartition(other)).putBlob(KEY, film())
                .map(stored -> Payload.of(null));
          }
        }, new DeploymentOptions())).start(3);
    client = scenario.borough(cluster.addClient());
    scenario.await(client.partition("other").put(KEY, KEY));
  }

  private static ReadStream<Buffer> film() {
    return new ListStream<>(List.of(FILM), null);
  }

  private Future<?> upload(String name, boolean byHandler) {
    return byHandler ? client.request(name, Payload.of(null), new RequestOptions().setTimeoutMs(60_000))
        : client.partition(name).putBlob(KEY, film());
  }

  /** Has eight callers put without a pause until some work has ended, and waits for that. */
  private void putDuring(Future<?> work) {
    scenario.await(repeatUntil(work, 8, () -> client.partition("other").put(KEY, KEY)));
  }

  /** Ends as the work does, when each of some callers has ended its last call. */
  private static Future<?> repeatUntil(Future<?> work, int callers, Supplier<Future<?>> call) {
    return Future.all(Stream.generate(() -> Future.<Void>future(ended -> repeat(work, call, ended))).limit(callers)
        .toList()).compose(all -> work);
  }

  private static void repeat(Future<?> work, Supplier<Future<?>> call, Promise<Void> ended) {
    if (work.isComplete()) {
      ended.complete();
    } else {
      call.get().onComplete(answer -> repeat(work, call, ended), ended::fail);
    }
  }

  /** Checks a range of a partition's blob, and returns the number of chunks in each write. */
  private List<Long> partsOf(String name) {
    Partition partition = client.partition(name);
    assertThat(scenario.await(partition.getBlob(KEY, MIB + 1, BYTES).compose(range ->
        range.collect(Collectors.toList()))).stream().reduce(Buffer.buffer(), Buffer::appendBuffer)
        .equals(FILM.slice(MIB + 1, BYTES))).as("the range is the film's").isTrue();
    return List.copyOf(scenario.await(BlobUploadsTest.keys(partition)).stream()
        .filter(entry -> !entry.key().equals(KEY))
        .collect(Collectors.groupingBy(Entry::revision, TreeMap::new, Collectors.counting())).values());
  }

  /** The first parts may be on their way before a put has waited for one. */
  private void assertYielded(String name) {
    List<Long> parts = partsOf(name);
    assertThat(parts).hasSizeGreaterThan(20);
    assertThat(parts.subList(4, parts.size())).allMatch(chunks -> chunks <= SMALL_CHUNKS);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anUploadHasSmallPartsBesidePuts(boolean byHandler) {
    putDuring(upload("films/1", byHandler));

    assertYielded("films/1");
  }

  @ParameterizedTest
  @NullSource
  @ValueSource(strings = "films/2")
  void anUploadBesidePutsKeepsTheDeadlineOfItsRequest(String other) {
    long aloneMs = millisOf(() -> scenario.await(upload("films/3", true)));
    long yieldingMs = millisOf(() -> putDuring(upload("films/4", true)));
    assertThat(yieldingMs).isGreaterThan(3 * aloneMs);

    putDuring(client.request("films/1", Payload.of(other), new RequestOptions().setTimeoutMs(3 * aloneMs)));

    assertThat(partsOf(other == null ? "films/1" : other)).contains((long) CHUNKS_OF_A_MIB);
  }

  @Test
  void theUploadsOfARequestShareOneTenthOfItsTime() {
    cluster.nodes().forEach(node -> scenario.await(scenario.borough(node).deploy("series/*",
        () -> new RequestVerticle() {
          @Override
          protected Future<Payload> handle(Request request) {
            return request.partition().putBlob(KEY, film())
                .compose(first -> request.otherPartition("films/1").putBlob(KEY, film()))
                .map(second -> Payload.of(null));
          }
        }, new DeploymentOptions())));
    long yieldingMs = millisOf(() -> putDuring(upload("films/2", true)));

    putDuring(client.request("series/1", Payload.of(null), new RequestOptions().setTimeoutMs(5 * yieldingMs)));

    assertThat(partsOf("series/1")).contains((long) SMALL_CHUNKS);
    assertThat(partsOf("films/1")).containsOnly((long) CHUNKS_OF_A_MIB);
  }

  /** Returns the simulated time that some work takes. */
  private long millisOf(Runnable work) {
    long beginNanos = scenario.nanos();
    work.run();
    return TimeUnit.NANOSECONDS.toMillis(scenario.nanos() - beginNanos);
  }

  @Test
  void theUploadOfATurnHasLargePartsBesidePuts() {
    cluster.nodes().forEach(node -> scenario.borough(node).turns("cinemas/*",
        turn -> turn.otherPartition("films/1").putBlob(KEY, film()).map(stored -> Payload.of(null))));

    putDuring(client.request("cinemas/1", Payload.of(null), new RequestOptions().setTimeoutMs(60_000)));

    assertThat(partsOf("films/1")).containsOnly((long) CHUNKS_OF_A_MIB);
  }

  /** In small parts it would wait for 43 turns. */
  @Test
  void anUploadBesideSlowTurnsSoonReturnsToLargeParts() {
    cluster.nodes().forEach(node -> scenario.borough(node).turns("cinemas/*", turn -> node.vertx().timer(200)
        .map(passed -> {
          turn.put(Buffer.buffer("turn"), KEY);
          return Payload.of(null);
        })));
    Future<?> upload = upload("cinemas/1", false);

    putDuring(repeatUntil(upload, 2, () -> client.request("cinemas/1", Payload.of(null))));

    assertThat(partsOf("cinemas/1")).contains((long) SMALL_CHUNKS, (long) CHUNKS_OF_A_MIB).hasSizeLessThan(20);
  }

  @Test
  void theStreamOfARequestKeepsItsDeadlineThroughAnyPartition() {
    cluster.nodes().forEach(node -> scenario.await(scenario.borough(node).deploy("series/*",
        () -> new RequestVerticle() {
          @Override
          protected Future<Payload> handle(Request request) {
            return node.borough().partition("films/1").putBlob(KEY, request.payload().stream("body"))
                .map(stored -> Payload.of(null));
          }
        }, new DeploymentOptions())));
    long yieldingMs = millisOf(() -> putDuring(upload("films/2", true)));

    putDuring(client.request("series/1", Payload.of(null).stream("body", film()),
        new RequestOptions().setTimeoutMs(5 * yieldingMs)));

    assertThat(partsOf("films/1")).contains((long) CHUNKS_OF_A_MIB);
  }

  @Test
  void uploadsBesideEachOtherHaveLargeParts() {
    scenario.await(Future.all(upload("films/1", false), upload("films/2", true),
        client.partition("films/3").putBlob(KEY, new ListStream<>(List.of(KEY), null))));

    assertThat(partsOf("films/1")).containsOnly((long) CHUNKS_OF_A_MIB);
    assertThat(partsOf("films/2")).containsOnly((long) CHUNKS_OF_A_MIB);
  }

  @Test
  void severalUploadsEndBesidePutsAndTheNextOneReturnsToLargeParts() {
    putDuring(Future.all(upload("films/1", false), upload("films/2", false), upload("films/3", true)));
    scenario.await(upload("films/4", false));

    List.of("films/1", "films/2", "films/3").forEach(this::assertYielded);
    assertThat(partsOf("films/4")).startsWith((long) SMALL_CHUNKS).contains((long) CHUNKS_OF_A_MIB);
  }

  @Test
  void anImportHasSmallBatchesBesidePuts() {
    scenario.await(upload("films/1", false));
    BufferSink export = new BufferSink();
    scenario.await(client.partition("films/1").exportTo(export));

    putDuring(client.partition("films/2").importFrom(new ListStream<>(List.of(Buffer.buffer(export.text())), null)));

    assertYielded("films/2");
  }
}
