package io.borough.examples.reactive;

import static io.borough.testing.Futures.await;

import io.borough.ChangeOptions;
import io.borough.Channel;
import io.borough.EntryStream;
import io.borough.ItemStream;
import io.borough.Partition;
import io.borough.Payload;
import io.borough.Request;
import io.borough.RequestVerticle;
import io.borough.ScanOptions;
import io.borough.ServiceActor;
import io.borough.Shared;
import io.borough.WriteBatch;
import io.borough.codec.Codec;
import io.borough.options.ActorOptions;
import io.borough.verticles.kit.SharedNode;
import io.smallrye.mutiny.Multi;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.streams.ReadStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.extension.ExtensionContext;

/** A node that gives out every kind of stream. Thread: any. */
final class StreamsNode extends SharedNode {
  /** The most items of a stored stream. */
  static final int STORED = 100;

  private static final Buffer CHUNK = Buffer.buffer(new byte[64 * 1_024]);

  private final Map<Integer, Future<Long>> blobs = new ConcurrentHashMap<>(); // by their number of chunks

  enum Kind { SCAN, TYPED_SCAN, MAPPED_SCAN, BLOB, FEED, PAYLOAD_BYTES, PAYLOAD_ITEMS, SERVICE, CHANNEL, PUBLISHER }

  /** A service with a stream. */
  public interface Numbers {
    @Shared
    Future<ReadStream<Integer>> below(int count);
  }

  static final class NumbersActor extends ServiceActor implements Numbers {
    @Override
    public Future<ReadStream<Integer>> below(int count) {
      return Future.succeededFuture(numbers(count));
    }
  }

  @Override
  public void beforeAll(ExtensionContext context) {
    super.beforeAll(context);
    WriteBatch batch = entries().batch();
    IntStream.range(0, STORED).forEach(i -> batch.put(Buffer.buffer("key" + i), Buffer.buffer("value")));
    await(batch.write());
    await(borough().deployService("service", Numbers.class, NumbersActor::new, new ActorOptions()));
    serve("items", request -> Future.succeededFuture(
        Payload.of(null).items("body", Integer.class, numbers(Integer.parseInt(request.payload().body())))));
    serve("bytes", request -> Future.succeededFuture(
        Payload.of(null).items("body", Buffer.class, chunks(Integer.parseInt(request.payload().body())))));
  }

  void serve(String partition, Function<Request, Future<Payload>> handler) {
    await(borough().deploy(partition, () -> new RequestVerticle() {
      @Override
      protected Future<Payload> handle(Request request) {
        return handler.apply(request);
      }
    }, new DeploymentOptions()));
  }

  /** Returns a stream of so many items, or of all that are stored. A feed has no end. */
  ItemStream<?> open(Kind kind, int count) {
    int stored = Math.min(count, STORED);
    ScanOptions first = new ScanOptions().setLimit(stored).setPageSize(4);
    Payload request = Payload.of(String.valueOf(count));
    return switch (kind) {
      case SCAN -> entries().scan(first);
      case TYPED_SCAN -> entries().as(Codec.string(), Codec.string()).scan(first);
      case MAPPED_SCAN -> ItemStream.of(entries().scan(first).map(entry -> entry.key().toString()));
      case BLOB -> blob(stored);
      case FEED -> entries().changes(new ChangeOptions().setSnapshot(true));
      case PAYLOAD_BYTES -> await(borough().request("bytes", request)).items("body", Buffer.class);
      case PAYLOAD_ITEMS -> await(borough().request("items", request)).items("body", Integer.class);
      case SERVICE -> ItemStream.of(await(borough().service(Numbers.class, "service").below(count)));
      case CHANNEL -> {
        Channel<Integer> channel = Channel.create();
        numbers(count).pipeTo(channel);
        yield channel.reader();
      }
      case PUBLISHER -> numbers(count);
    };
  }

  EntryStream scan() {
    return entries().scan(new ScanOptions().setPageSize(4));
  }

  private Partition entries() {
    return borough().partition("entries");
  }

  private ItemStream<Buffer> blob(int count) {
    Partition partition = borough().partition("blobs");
    Buffer key = Buffer.buffer("blob" + count);
    await(blobs.computeIfAbsent(count, absent -> partition.putBlob(key, chunks(count))));
    return ItemStream.of(await(partition.getBlob(key)));
  }

  static ItemStream<Integer> numbers(int count) {
    return ItemStream.of(range(count));
  }

  private static ItemStream<Buffer> chunks(int count) {
    return ItemStream.of(range(count).map(number -> CHUNK));
  }

  private static Multi<Integer> range(int count) {
    return count == 0 ? Multi.createFrom().empty() : Multi.createFrom().range(0, count);
  }

  /** Returns the numbers of open scans, of streams that are received, and of streams that are sent. */
  List<Double> openCounts() throws IOException {
    try (InputStream metrics = URI.create("http://127.0.0.1:" + httpPort() + "/metrics").toURL().openStream()) {
      return new String(metrics.readAllBytes(), StandardCharsets.UTF_8).lines()
          .filter(line -> line.matches("borough_(storage_scans_open|streams_receiving|streams_sending) .*")).sorted()
          .map(line -> Double.valueOf(line.split(" ")[1])).toList();
    }
  }
}
