package io.borough.verticles.cluster;

import static io.borough.testing.Futures.await;
import static io.borough.testing.Futures.failureCode;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.ChangeOptions;
import io.borough.Partition;
import io.borough.Payload;
import io.borough.Request;
import io.borough.RequestVerticle;
import io.borough.ScanOptions;
import io.borough.TypedChangeStream;
import io.borough.TypedPartition;
import io.borough.codec.Codec;
import io.borough.error.ErrorCode;
import io.borough.options.RequestOptions;
import io.borough.testing.BufferSink;
import io.borough.testing.ListStream;
import io.borough.testing.NodeTest;
import io.borough.verticles.kit.SharedCluster;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.streams.ReadStream;
import java.lang.reflect.Proxy;
import java.time.Instant;
import java.util.Arrays;
import java.util.Collections;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** An {@link Error} of the application's code, as of a missing class, fails the call or stream that has run it. */
@NodeTest
class ThrowingCodeTest {
  private static final String PLANTED = "planted";
  private static final Buffer KEY = Buffer.buffer("k");
  private static final RequestOptions PATIENT = new RequestOptions().setTimeoutMs(60_000);

  @RegisterExtension
  static final SharedCluster CLUSTER = new SharedCluster();

  /** A body that can never be decoded. */
  record Body(boolean encodes) {}

  private static final class BodyCodec implements Codec<Body> {
    @Override
    public Buffer encode(Body body) {
      return body.encodes() ? KEY : planted();
    }

    @Override
    public Body decode(Buffer bytes) {
      return planted();
    }
  }

  private static <T> T planted() {
    throw new NoClassDefFoundError(PLANTED);
  }

  private static Partition partition(String name) {
    return CLUSTER.node(0).partition("throwing/" + name);
  }

  /** Returns a stream of large buffers, whose method throws after so many calls. */
  @SuppressWarnings("unchecked")
  private static ReadStream<Buffer> source(String throwing, int goodCalls) {
    ReadStream<Buffer> real = new ListStream<>(Collections.nCopies(2, Buffer.buffer(new byte[2 << 20])), null).pause();
    AtomicInteger calls = new AtomicInteger();
    return (ReadStream<Buffer>) Proxy.newProxyInstance(ReadStream.class.getClassLoader(),
        new Class<?>[] {ReadStream.class}, (self, method, arguments) -> {
          if (method.getName().equals(throwing) && calls.getAndIncrement() >= goodCalls) {
            return planted();
          }
          method.invoke(real, arguments);
          return self;
        });
  }

  private static void assertFails(Future<?> work) {
    Throwable failure = await(work.<Throwable>mapEmpty().otherwise(cause -> cause));
    assertThat(failure).hasMessageContaining(PLANTED);
  }

  private static Future<Long> count(ReadStream<?> stream) {
    return stream.collect(Collectors.counting());
  }

  private static Future<Payload> answer(Payload request) {
    return request.streamNames().isEmpty() ? Future.succeededFuture(Payload.of(new Body(request.rawBody() != null)))
        : count(request.stream("data")).mapEmpty();
  }

  @BeforeAll
  static void deploy() {
    Codec.register(Body.class, new BodyCodec());
    for (Borough node : CLUSTER.nodes()) {
      node.turns("throwing/actor", turn -> answer(turn.payload()), read -> answer(read.payload()));
      await(node.deploy("throwing/handler", Answering::new, new DeploymentOptions()));
    }
  }

  private static final class Answering extends RequestVerticle {
    @Override
    public Future<Payload> handle(Request request) {
      return ThrowingCodeTest.answer(request.payload());
    }
  }

  @AfterAll
  static void unregister() {
    Codec.unregister(Body.class);
  }

  @ParameterizedTest
  @CsvSource({"handler, false", "actor, false", "actor, true"})
  void aCodecFailsItsRequestOnEitherSide(String name, boolean read) {
    for (Object body : Arrays.asList(new Body(true), null, "an undecodable reply", new Body(false))) {
      assertFails(
          CLUSTER.node(0).request("throwing/" + name, Payload.of(body), new RequestOptions(PATIENT).setRead(read)));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"endHandler", "handler", "resume"})
  void aSourceFailsTheStreamOfItsRequest(String method) {
    Payload upload = Payload.of(null).stream("data", source(method, 0));
    assertFails(CLUSTER.node(0).request("throwing/handler", upload, PATIENT));
  }

  @ParameterizedTest
  @CsvSource({"handler, 0", "pause, 0", "resume, 1"})
  void aSourceFailsItsBlobAndLeavesNoPart(String method, int goodCalls) {
    Partition partition = partition("blob-" + method);
    assertFails(partition.putBlob(KEY, source(method, goodCalls)));
    assertThat(await(partition.list(new ScanOptions().setValues(false)))).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"handler", "fetch"})
  void aSourceFailsItsImport(String method) {
    assertFails(partition("import").importFrom(source(method, 0)));
  }

  @Test
  void aCodecFailsTheTurnOfItsTimerAndNotTheListOfTimers() {
    Partition partition = partition("actor");
    await(partition.setTimer("t", Instant.EPOCH, Payload.of(new Body(true))));
    try {
      Awaitility.await().untilAsserted(() -> assertThat(await(partition.timers(null, 1)).get(0).lastFailure())
          .contains("payload cannot be read", PLANTED));
    } finally {
      await(partition.cancelTimer("t"));
    }
  }

  @Test
  void aSinkFailsItsExport() {
    await(partition("export").put(Buffer.buffer("k"), Buffer.buffer("v")));
    assertFails(partition("export").exportTo(new BufferSink().answering(chunk -> planted())));
  }

  @ParameterizedTest
  @CsvSource({"subscribe, 0", "cursor, 0", "handler, 0", "fetch, 1"})
  void aFunctionOrASourceFailsItsSubscription(String place, int goodCalls) {
    assertFails(count(CLUSTER.node(0).<Buffer, Integer>follow(0,
        after -> place.equals("subscribe") ? planted() : Future.succeededFuture(source(place, goodCalls)),
        item -> place.equals("cursor") ? ThrowingCodeTest.<Integer>planted() : item.length())));
  }

  @Test
  void aCodecOrAMappingFailsItsScanAndItsFeed() {
    Partition partition = partition("typed");
    TypedPartition<String, Body> typed = partition.as(Codec.string(), new BodyCodec());
    TypedChangeStream<String, Body> feed = typed.changes(new ChangeOptions());
    await(feed.started());
    long revision = await(partition.put(KEY, KEY));
    assertFails(count(typed.scan(new ScanOptions())));
    assertFails(count(partition.scan(new ScanOptions()).map(entry -> planted())));
    assertFails(count(feed));
    assertThat(feed.cursor().includes(partition.name(), revision)).isFalse();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aScanWithoutAnExceptionHandlerReportsWhatItCannotDecode(boolean typed) {
    Partition partition = partition("unheard");
    await(partition.put(KEY, Buffer.buffer(PLANTED)));
    Promise<Void> reported = Promise.promise();
    Vertx vertx = Vertx.vertx().exceptionHandler(reported::tryFail);
    try {
      vertx.runOnContext(now -> {
        ReadStream<?> scan = typed ? partition.as(Codec.string(), Codec.json()).scan(new ScanOptions())
            : partition.scan(new ScanOptions()).map(entry -> Long.valueOf(entry.value().toString()));
        scan.handler(item -> { });
      });
      assertThat(failureCode(reported.future())).isEqualTo(ErrorCode.INVALID_ARGUMENT);
    } finally {
      await(vertx.close());
    }
  }

  @Test
  void aSupplierFailsItsDeploymentAndFreesThePattern() {
    assertFails(CLUSTER.node(0).deploy(ThrowingCodeTest::planted, new DeploymentOptions()));
    assertFails(CLUSTER.node(0).deploy("throwing/supplier", ThrowingCodeTest::planted, new DeploymentOptions()));
    await(CLUSTER.node(0).deploy("throwing/supplier", Answering::new, new DeploymentOptions()));
  }
}
