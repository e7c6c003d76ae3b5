package io.borough.examples.streaming;

import static io.borough.testing.Futures.await;
import static io.borough.testing.Futures.failure;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.Channel;
import io.borough.ItemStream;
import io.borough.Page.Row;
import io.borough.ServiceActor;
import io.borough.Shared;
import io.borough.Table;
import io.borough.Value;
import io.borough.error.HandlerException;
import io.borough.junit5.BoroughCluster;
import io.borough.junit5.BoroughTest;
import io.borough.junit5.Deploy;
import io.borough.options.ActorOptions;
import io.borough.testing.ListStream;
import io.borough.testing.NodeTest;
import io.borough.testing.SmokeTest;
import io.borough.web.BoroughWeb;
import io.smallrye.mutiny.Multi;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.ThreadingModel;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServer;
import io.vertx.core.streams.ReadStream;
import io.vertx.core.streams.WriteStream;
import io.vertx.ext.web.Router;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Flow;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The streams of docs/guide/services.md, and their other forms. */
@NodeTest
@BoroughTest(callSeconds = 60)
class ServiceStreamsTest {
  private static final Map<String, Integer> SUBSCRIPTIONS = new ConcurrentHashMap<>(); // the open ones of a partition
  private static final Channel<Long> SHARED = Channel.create(); // by both runs of the strict mode

  // snippet: service-streams
  record Line(String text) {}

  interface Log {
    void append(List<Line> batch);

    @Shared
    ReadStream<Row<Long, Line>> since(long number);
  }

  static class LogActor extends ServiceActor implements Log {
    final Value<Long> count = declareValue("count", Long.class, 0L);
    final Table<Long, Line> lines = declareTable("lines", Long.class, Line.class);

    @Override
    public void append(List<Line> batch) {
      batch.forEach(line -> lines.put(count.update(last -> last + 1), line));
    }

    @Override
    public ReadStream<Row<Long, Line>> since(long number) {
      return lines.after(number).scan();
    }
  }
  // end

  interface Forms extends Log {
    void sign(List<String> texts);

    ItemStream<Line> archived(String day);

    @Shared
    Flow.Publisher<Line> published();

    Future<ItemStream<Row<Long, Line>>> piped();

    Future<Flow.Publisher<Long>> endless();

    ItemStream<Long> shared();

    Future<ItemStream<Long>> refused();

    void endlessLater();
  }

  interface Archive {
    Iterable<Line> linesOf(String day);
  }

  static final class FormsActor extends LogActor implements Forms {
    private final Archive archive = day -> () -> List.of(new Line(day), new Line("closed")).iterator();

    @Override
    public void sign(List<String> texts) {
      append(texts.stream().map(text -> new Line(text + turn().principal().name())).toList());
    }

    // snippet: service-streams-iterable
    @Override
    public ItemStream<Line> archived(String day) {
      return ItemStream.of(archive.linesOf(day)); // any Iterable or Stream
    }
    // end

    @Override
    public Flow.Publisher<Line> published() {
      return Multi.createFrom().publisher(ItemStream.of(lines.scan()).toPublisher()).map(Row::value)
          .emitOn(Runnable::run); // reads ahead within the call
    }

    @Override
    public Future<ItemStream<Row<Long, Line>>> piped() {
      Channel<Row<Long, Line>> channel = Channel.create();
      lines.scan().pipeTo(channel);
      return Future.succeededFuture(channel.reader());
    }

    @Override
    public Future<Flow.Publisher<Long>> endless() {
      String name = turn().partition();
      return Future.succeededFuture(Multi.createFrom().range(0, Integer.MAX_VALUE).map(Long::valueOf)
          .onSubscription().invoke(() -> SUBSCRIPTIONS.merge(name, 1, Integer::sum))
          .onCancellation().invoke(() -> SUBSCRIPTIONS.merge(name, -1, Integer::sum)));
    }

    @Override
    public ItemStream<Long> shared() {
      return SHARED.reader();
    }

    @Override
    public Future<ItemStream<Long>> refused() {
      return Future.succeededFuture(ItemStream.of(Multi.createFrom().failure(new HandlerException(409, "NO", "no"))));
    }

    @Override
    public void endlessLater() {
      turn().setTimer("later", Duration.ZERO, Forms.class, Forms::endless);
    }
  }

  @Deploy
  static Future<?> deploy(Borough node) {
    return Future.all(node.deployService("log/*", Log.class, LogActor::new),
        node.deployService("forms/*", Forms.class, FormsActor::new, new ActorOptions()),
        node.deployService("worker/*", Forms.class, FormsActor::new,
            new DeploymentOptions().setThreadingModel(ThreadingModel.WORKER)));
  }

  private static List<Line> lines(int count) {
    return IntStream.range(0, count).mapToObj(number -> new Line("line " + number)).toList();
  }

  private static <T> List<T> all(ReadStream<T> stream) {
    return await(stream.collect(Collectors.toList()));
  }

  @Test
  @SmokeTest
  void linesFlowIntoALogAndOutOfIt(Borough borough, @TempDir Path folder) throws IOException {
    Path file = Files.write(folder.resolve("door.log"), List.of("opened", "closed"));
    StringWriter printed = new StringWriter();
    PrintWriter out = new PrintWriter(printed);
    // snippet: service-streams-calls
    borough.sink(Log.class, "log/door", Log::append).writeAll(Files.lines(file).map(Line::new)).await();

    try (var rows = borough.service(Log.class, "log/door").since(0).blockingStream()) {
      rows.forEach(row -> out.println(row.key() + " " + row.value().text()));
    }
    // end
    assertThat(printed.toString().lines()).containsExactly("1 opened", "2 closed");
    assertThat(borough.service(Forms.class, "forms/door").archived("Monday").blockingStream().toList())
        .containsExactly(new Line("Monday"), new Line("closed"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"forms/many", "worker/many"})
  void aScanOfManyPagesFeedsAPublisherAndAChannel(String name, Borough borough) {
    List<Line> lines = lines(5_000);
    await(new ListStream<>(lines, null).pipeTo(borough.sink(Forms.class, name, Forms::append)));
    Forms forms = borough.service(Forms.class, name);
    assertThat(all(ItemStream.of(forms.published()))).isEqualTo(lines);
    assertThat(all(await(forms.piped()))).map(Row::value).isEqualTo(lines);
  }

  @Test
  void aPublisherIsCancelledWithoutAReaderAndPassesItsRefusalOn(Borough borough) {
    Forms forms = borough.service(Forms.class, "forms/taken");
    assertThat(all(ItemStream.of(Multi.createFrom().publisher(await(forms.endless())).select().first(3))))
        .containsExactly(0L, 1L, 2L);
    await(borough.run(Forms.class, "forms/discarded", Forms::endless));
    await(borough.run(Forms.class, "forms/timer", Forms::endlessLater));
    Awaitility.await().untilAsserted(() ->
        assertThat(SUBSCRIPTIONS).isEqualTo(Map.of("forms/taken", 0, "forms/discarded", 0, "forms/timer", 0)));
    assertThat(failure(await(forms.refused()).collect(Collectors.toList()))).isInstanceOf(HandlerException.class);
  }

  @Test
  void theStrictModeLeavesAChannelOpenThatBothRunsReturn(Borough borough) {
    ItemStream<Long> numbers = borough.service(Forms.class, "forms/shared").shared();
    SHARED.end(7L);
    assertThat(all(numbers)).containsExactly(7L);
  }

  @Test
  void aSinkActsForWhoeverHasMadeItAlsoAfterTheResponse(BoroughCluster cluster) {
    await(cluster.as("ada").sink(Forms.class, "forms/signed", Forms::sign).end("by "));

    Vertx vertx = cluster.node(0).vertx();
    Promise<WriteStream<String>> made = Promise.promise();
    Router router = Router.router(vertx);
    router.route().handler(routing -> {
      BoroughWeb.setUser(routing, "bob");
      WriteStream<String> sink = cluster.borough()
          .sink(Forms.class, "forms/signed", BoroughWeb.requestOptions(routing), Forms::sign);
      routing.end().map(sink).onComplete(made);
    });
    HttpServer server = await(vertx.createHttpServer().requestHandler(router).listen(0, "127.0.0.1"));
    HttpClient http = vertx.createHttpClient();
    await(http.request(HttpMethod.GET, server.actualPort(), "127.0.0.1", "/").compose(HttpClientRequest::send));
    await(await(made.future()).end("by "));
    await(Future.all(http.close(), server.close()));
    assertThat(all(cluster.borough().service(Forms.class, "forms/signed").since(0)))
        .map(row -> row.value().text()).containsExactly("by ada", "by bob");
  }
}
