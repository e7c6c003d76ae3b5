package io.borough.verticles.cluster.values;

import static io.borough.testing.Futures.await;
import static io.borough.testing.Futures.failure;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.borough.Borough;
import io.borough.ExposedAddress;
import io.borough.Partition;
import io.borough.Payload;
import io.borough.Request;
import io.borough.ScanOptions;
import io.borough.ServiceActor;
import io.borough.codec.Codec;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.error.RejectedException;
import io.borough.impl.error.Failures;
import io.borough.options.ActorOptions;
import io.borough.options.BoroughOptions;
import io.borough.options.Role;
import io.borough.testing.FunctionHandler;
import io.borough.testing.NodeTest;
import io.borough.verticles.kit.HttpApi.Answer;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.eventbus.DeliveryOptions;
import io.vertx.core.eventbus.ReplyException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** A rejection that a handler makes is its answer; one that leaks from its own call to Borough is its failure. */
@NodeTest
public class RejectionsTest {
  private static final Buffer KEY = Buffer.buffer("key");

  @RegisterExtension
  private static ServiceNode node = new ServiceNode();
  private static ExposedAddress address;

  private static final Map<String, Function<Partition, Future<?>>> LEAKS = Map.ofEntries(
      Map.entry("a stale revision", partition -> partition.compareAndPut(KEY, KEY, 999)),
      Map.entry("a long key", partition -> partition.get(Buffer.buffer(new byte[100_000]))),
      Map.entry("a batch", partition -> partition.batch().put(null, KEY).write()),
      Map.entry("a codec", partition -> partition.as(Codec.string(), Codec.int64()).get("key")),
      Map.entry("no blob", partition -> partition.getBlob(KEY)),
      Map.entry("a timer", partition -> partition.setTimer("t", null, null)),
      Map.entry("a scan", partition -> partition.scan(null).collect(Collectors.toList())),
      Map.entry("an iterator", partition -> partition.iterator(new ScanOptions()).seek(null).next()),
      Map.entry("a transaction", partition -> partition.transact(each -> each.get(null))),
      Map.entry("a list", partition -> partition.transact(each -> each.list(null))),
      Map.entry("the plain bus", partition -> node.vertx().eventBus().request("rejections", "no partition")
          .recover(cause -> Future.failedFuture(Failures.of(cause)))),
      Map.entry("a service", partition -> Future.succeededFuture(node.borough().service(List.class, "p"))),
      Map.entry("an option", partition -> Future.succeededFuture(new ActorOptions().setIdleMs(0))),
      Map.entry("no service", partition -> Future.succeededFuture(ServiceActor.serviceOf(ServiceActor.class))),
      Map.entry("a pattern", partition -> Future.succeededFuture(node.borough().turns("*a*", turn -> null))),
      Map.entry("a deployment", partition -> node.borough().deployActor("a", null, null)),
      Map.entry("no instances", partition -> node.borough().deploy(() -> null, new ActorOptions().setInstances(0))),
      Map.entry("a join", partition -> node.borough().join(List.of())),
      Map.entry("a client", partition -> Borough.create(node.vertx(), new BoroughOptions().setRole(Role.CLIENT))
          .leave()),
      Map.entry("a codec's rejection", partition -> partition.as(Codec.string(), new RejectingCodec()).get("key")),
      Map.entry("a name", partition -> node.borough().request("", Payload.of(null))),
      Map.entry("a large body", partition -> node.borough().request("p", Payload.of("x".repeat(5_000_000)))),
      Map.entry("another handler", partition -> node.borough().request("other", Payload.of("NOT_FOUND"))));

  private static final class RejectingCodec implements Codec<String> {
    @Override
    public Buffer encode(String value) {
      return Buffer.buffer(value);
    }

    @Override
    public String decode(Buffer bytes) {
      throw ErrorCode.INVALID_ARGUMENT.failure("not these bytes");
    }
  }

  private static Future<Payload> handle(Request request) {
    String what = request.payload().body();
    Partition partition = request.partition();
    if (LEAKS.containsKey(what)) {
      return partition.put(KEY, KEY).compose(written -> LEAKS.get(what).apply(partition)).mapEmpty();
    }
    return switch (what) {
      case "REVISION_MISMATCH" -> partition.compareAndPut(KEY, KEY, 999).<Payload>mapEmpty()
          .recover(cause -> Future.failedFuture(ErrorCode.mismatch(7, "not this")));
      case "FORBIDDEN" -> partition.transact(each -> Future.failedFuture(ErrorCode.FORBIDDEN.failure("not this")));
      case "a large reply" -> Future.succeededFuture(Payload.of("x".repeat(5_000_000)));
      default -> throw ErrorCode.valueOf(what).failure("not this");
    };
  }

  @BeforeAll
  static void deploy() {
    await(FunctionHandler.deploy(node.borough(), RejectionsTest::handle));
    address = await(node.borough().expose("rejections", "p*"));
  }

  @AfterAll
  static void closeAddress() {
    await(address.close());
  }

  @ParameterizedTest
  @CsvSource({"INVALID_ARGUMENT,400", "FORBIDDEN,403", "NOT_FOUND,404", "REVISION_MISMATCH,412"})
  void aRejectionThatAHandlerMakesReachesEveryCallerAsItIs(ErrorCode code, int status) {
    BoroughException failure = failure(node.borough().request("p", Payload.of(code.name())));
    assertThat(failure.code()).isEqualTo(code);
    assertThat(failure).hasMessage("not this");
    Answer answer = node.post("p", code.name(), "Content-Type", "text/plain");
    assertThat(answer.status()).isEqualTo(status);
    assertThat(answer.body()).contains(code.name(), "not this");
    DeliveryOptions options = new DeliveryOptions().addHeader("partition", "p");
    assertThatThrownBy(() -> await(node.vertx().eventBus().request("rejections", code.name(), options)))
        .hasMessageContainingAll(code.name(), "not this")
        .isInstanceOfSatisfying(ReplyException.class, e -> assertThat(e.failureCode()).isEqualTo(status));
  }

  @Test
  void aMismatchKeepsItsRevision() {
    BoroughException failure = failure(node.borough().request("p", Payload.of("REVISION_MISMATCH")));
    assertThat(((RejectedException) failure).currentRevision()).hasValue(7);
  }

  @Test
  void aReplyThatCannotBeSentIsTheHandlersFailure() {
    assertThat(failure(node.borough().request("p", Payload.of("a large reply"))).code())
        .isEqualTo(ErrorCode.HANDLER_FAILED);
  }

  static Set<String> leaks() {
    return LEAKS.keySet();
  }

  /** Its code would tell the caller that nothing was written, and the handler has written. */
  @ParameterizedTest
  @MethodSource("leaks")
  void aRejectionOfTheHandlersOwnCallIsTheHandlersFailure(String what) {
    assertThat(failure(node.borough().request("p", Payload.of(what))).code()).isEqualTo(ErrorCode.HANDLER_FAILED);
  }
}
