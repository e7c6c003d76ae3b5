package io.borough.examples.reactive;

import static io.borough.testing.Futures.await;

import io.borough.ChangeOptions;
import io.borough.Channel;
import io.borough.Exchange;
import io.borough.ItemStream;
import io.borough.Partition;
import io.borough.Payload;
import io.borough.ScanOptions;
import io.borough.ServiceActor;
import io.borough.Subscribers;
import io.borough.codec.Codec;
import io.borough.error.BoroughException;
import io.borough.error.HandlerException;
import io.borough.impl.async.Ticker;
import io.borough.impl.client.exchange.ExchangeUpload;
import io.borough.impl.flow.ForeignStream;
import io.borough.impl.flow.PipeDestination;
import io.borough.impl.payload.JsonLines;
import io.borough.options.ActorOptions;
import io.borough.testing.ListStream;
import io.borough.testing.TestSource;
import io.borough.verticles.access.AuditLog;
import io.borough.verticles.bench.FixedLengthStream;
import io.borough.verticles.gateway.connection.ConnectionTracker;
import io.borough.verticles.gateway.connection.GatewayMetrics;
import io.borough.verticles.gateway.connection.HttpExchange;
import io.borough.verticles.gateway.connection.OpenExchanges;
import io.borough.verticles.gateway.flow.HeldBody;
import io.borough.verticles.gateway.flow.RequestBodyStream;
import io.borough.verticles.gateway.flow.ResponseWriteStream;
import io.borough.verticles.metrics.HttpLoad;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServer;
import io.vertx.core.net.NetClient;
import io.vertx.core.streams.ReadStream;
import io.vertx.core.streams.WriteStream;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.function.Supplier;

/** Makes a stream of each class of the product for {@link EveryStreamTest}. Thread: {@link #context}. */
final class StreamCases {
  /** The items of each stream, or its bytes. */
  static final int COUNT = 3;

  private static final BoroughException FAILURE = new HandlerException(409, "ON_PURPOSE", "on purpose");
  private static final Buffer BYTES = Buffer.buffer("012");

  private final StreamsNode node;
  private final Context context;
  private volatile Reader readerInTurn;

  enum Ending { END, FAILURE, NONE }

  /** Reads a stream, and says what it got. */
  interface Reader extends Function<ReadStream<?>, Future<String>> {}

  /**
   * A way to read a stream of a class.
   *
   * @param size the items of a whole stream, or the bytes of its buffers
   * @param open gives a new stream to a reader
   */
  record ReadCase(String type, Ending ending, long size, Function<Reader, Future<String>> open) {
    @Override
    public String toString() {
      return type + " " + ending;
    }
  }

  /**
   * A write stream whose receiver has failed.
   *
   * @param isPublic applications write to it. The only writer of another one stops at a failed write
   */
  record WriteCase(String type, boolean isPublic, Supplier<Future<WriteStream<Buffer>>> failed) {
    @Override
    public String toString() {
      return type;
    }
  }

  /** A service that scans in a turn, and refuses every batch. */
  public interface Store {
    Future<String> scan();

    void refuse(List<Buffer> batch);
  }

  private final class StoreActor extends ServiceActor implements Store {
    @Override
    public Future<String> scan() {
      return readerInTurn.apply(state().scan(new ScanOptions()));
    }

    @Override
    public void refuse(List<Buffer> batch) {
      throw FAILURE;
    }
  }

  StreamCases(StreamsNode node) {
    this.node = node;
    this.context = TestSource.context(node.vertx());
    for (int i = 0; i < COUNT; i++) {
      await(partition("three").put(Buffer.buffer("key" + i), BYTES));
      await(partition("store").put(Buffer.buffer("key" + i), BYTES));
      await(partition("named/" + i).put(BYTES, BYTES));
    }
    await(partition("blob").putBlob(BYTES, digits(null)));
    await(node.borough().deployService("store", Store.class, StoreActor::new, new ActorOptions()));
    node.serve("digits", request -> Future.succeededFuture(
        Payload.of(null).stream("body", digits(request.payload().body() == null ? null : FAILURE))));
    node.serve("echo", request -> Future.succeededFuture(
        Payload.of(null).stream("body", request.payload().stream("body"))));
  }

  Context context() {
    return context;
  }

  List<ReadCase> readers() {
    ScanOptions all = new ScanOptions();
    ChangeOptions snapshot = new ChangeOptions().setSnapshot(true);
    List<ReadCase> cases = new ArrayList<>(List.of(
        of("ScanStream", Ending.END, () -> partition("three").scan(all)),
        of("MappedStream", Ending.END, () -> partition("three").scan(all).map(entry -> entry.key().toString())),
        of("MappedStream", Ending.FAILURE, () -> partition("three").scan(all).map(entry -> null)),
        of("TypedPartitionClient$TypedScanStream", Ending.END,
            () -> partition("three").as(Codec.string(), Codec.string()).scan(all)),
        of("FailedScan", Ending.FAILURE, () -> partition("three").scan(null)),
        of("FeedStream$Untyped", Ending.NONE, () -> partition("three").changes(snapshot)),
        of("FeedStream$Typed", Ending.NONE,
            () -> partition("three").as(Codec.string(), Codec.string()).changes(snapshot)),
        of("NameStream", Ending.END, () -> node.borough().partitions("named/")),
        of("Subscribers$Source", Ending.END, StreamCases::subscriber),
        of("FixedLengthStream", Ending.END, () -> new FixedLengthStream(COUNT, List.of(BYTES), bytes -> { })),
        of("RequestBodyStream", Ending.END, () -> new RequestBodyStream(context, null, BYTES, Ticker.SYSTEM)),
        of("HeldBody", Ending.END, () -> new HeldBody(context, null, BYTES, Ticker.SYSTEM)),
        of("ClientBytes", Ending.END, this::clientBytes),
        of("ExchangeUpload", Ending.END, () -> {
          Queue<Buffer> lines = new ArrayDeque<>(List.of(BYTES));
          return new ExchangeUpload(context, lines::poll, lines::isEmpty);
        }),
        new ReadCase("BlobReader", Ending.END, COUNT,
            reader -> partition("blob").getBlob(BYTES).compose(reader::apply)),
        new ReadCase("TurnScan", Ending.END, COUNT, reader -> {
          readerInTurn = reader;
          return node.borough().service(Store.class, "store").scan();
        })));
    cases.addAll(ofSource(Ending.END, null));
    cases.addAll(ofSource(Ending.FAILURE, FAILURE));
    return cases;
  }

  /** Returns the cases of the streams that read another one, which fails after its items or ends. */
  private List<ReadCase> ofSource(Ending ending, BoroughException failure) {
    Supplier<ListStream<Integer>> numbers = () -> new ListStream<>(List.of(0, 1, 2), failure);
    return List.of(
        of("ForeignStream", ending, () -> new ForeignStream<>(numbers.get())),
        of("PublisherStream", ending, () -> ItemStream.of(numbers.get().toPublisher())),
        of("IteratedStream", ending, () -> ItemStream.of(new ForeignStream<>(numbers.get()).blockingStream())),
        of("JsonLines$Reader", ending,
            () -> JsonLines.read(ListStream.ofNumbers(COUNT, "\n", failure), Integer.class, "numbers")),
        of("FollowingStream", ending, () -> node.borough().<Integer, Integer>follow(null,
            after -> Future.succeededFuture(numbers.get()), number -> number)),
        of("Channel$Reader", ending, () -> {
          Channel<Integer> channel = Channel.create();
          numbers.get().pipeTo(channel);
          return channel.reader();
        }),
        of("ExchangeStream", ending, () -> {
          Exchange<Integer, Integer> exchange = node.borough().exchange("echo", Integer.class, Integer.class);
          numbers.get().pipeTo(exchange);
          return exchange;
        }),
        new ReadCase("JsonLines$Writer", ending, 2 * COUNT,
            reader -> reader.apply(JsonLines.write(new ForeignStream<>(numbers.get()), Integer.class))),
        new ReadCase("MessageInboundStream", ending, COUNT, reader -> node.borough()
            .request("digits", Payload.of(failure == null ? null : "fail"))
            .compose(reply -> reader.apply(reply.stream("body")))));
  }

  List<WriteCase> writers() {
    return List.of(
        new WriteCase("Channel", true, () -> {
          Channel<Buffer> channel = Channel.create();
          return channel.reader().close().map(channel);
        }),
        new WriteCase("PipeDestination", true, () -> {
          Channel<Buffer> channel = Channel.create();
          return channel.reader().close().map(new PipeDestination<>(channel));
        }),
        new WriteCase("OrderedWriter", true,
            () -> afterAWrite(node.borough().sink(Store.class, "store", Store::refuse))),
        new WriteCase("OrderedSender", true, () -> afterAWrite(node.borough().sender("nobody"))),
        new WriteCase("ExchangeStream", true, () -> afterAWrite(exchangeWithNobody())),
        new WriteCase("ResponseWriteStream", false,
            () -> resetExchange().map(exchange -> new ResponseWriteStream(exchange, "text/plain", null))));
  }

  private static ReadCase of(String type, Ending ending, Supplier<ReadStream<?>> stream) {
    return new ReadCase(type, ending, COUNT, reader -> reader.apply(stream.get()));
  }

  private Partition partition(String name) {
    return node.borough().partition(name);
  }

  private static ReadStream<Buffer> digits(BoroughException failure) {
    return ListStream.ofNumbers(COUNT, "", failure);
  }

  private static ReadStream<Integer> subscriber() {
    Subscribers<Integer> subscribers = new Subscribers<>();
    ReadStream<Integer> stream = subscribers.add().pause();
    List.of(0, 1, 2).forEach(subscribers::publish);
    subscribers.end();
    return stream;
  }

  /** Only a route makes this stream, and it gives it to no code of an application. */
  private ReadStream<?> clientBytes() {
    try {
      Class<?> type = Class.forName("io.borough.impl.http.memory.ClientBytes");
      Constructor<?> constructor = type.getDeclaredConstructor(Context.class, IntConsumer.class);
      Method add = type.getDeclaredMethod("add", Buffer.class);
      Method complete = type.getDeclaredMethod("complete");
      List.of(constructor, add, complete).forEach(member -> member.setAccessible(true));
      ReadStream<?> stream = (ReadStream<?>) constructor.newInstance(context, (IntConsumer) count -> { });
      context.runOnContext(now -> {
        try {
          add.invoke(stream, BYTES);
          complete.invoke(stream);
        } catch (ReflectiveOperationException e) {
          throw new AssertionError(e);
        }
      });
      return stream;
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(e);
    }
  }

  @SuppressWarnings("unchecked") // an exchange of any items takes buffers too, as texts of JSON
  private WriteStream<Buffer> exchangeWithNobody() {
    WriteStream<?> exchange = node.borough().exchange("nobody", Object.class, Integer.class);
    return (WriteStream<Buffer>) exchange;
  }

  private static Future<WriteStream<Buffer>> afterAWrite(WriteStream<Buffer> stream) {
    return stream.exceptionHandler(cause -> { }).write(BYTES).transform(refused -> Future.succeededFuture(stream));
  }

  private Future<HttpExchange> resetExchange() {
    ConnectionTracker connections = new ConnectionTracker(1, 0, 120_000, null, Ticker.SYSTEM);
    OpenExchanges exchanges = new OpenExchanges(node.vertx(), new GatewayMetrics(null, "node"), connections,
        new AuditLog(Ticker.SYSTEM), new HttpLoad(failure -> { }), Ticker.SYSTEM, () -> null);
    Promise<HttpExchange> reset = Promise.promise();
    HttpServer server = node.vertx().createHttpServer().connectionHandler(connections::opened);
    server.requestHandler(request -> {
      HttpExchange exchange = exchanges.begin(request, 60_000);
      exchange.reset();
      reset.complete(exchange);
    });
    NetClient client = node.vertx().createNetClient();
    return server.listen(0, "127.0.0.1").compose(bound -> client.connect(bound.actualPort(), "127.0.0.1"))
        .compose(socket -> socket.write("GET / HTTP/1.1\r\nHost: localhost\r\n\r\n"))
        .compose(written -> reset.future()).eventually(client::close).eventually(server::close);
  }
}
