package io.borough.verticles.cluster;

import static io.borough.testing.Futures.await;
import static io.borough.testing.Futures.failure;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.borough.Borough;
import io.borough.Partition;
import io.borough.Payload;
import io.borough.ServiceActor;
import io.borough.codec.Codec;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.error.HandlerException;
import io.borough.error.RejectedException;
import io.borough.options.ActorOptions;
import io.borough.testing.NodeTest;
import io.borough.verticles.kit.SharedNode;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A failure names the call that has met it, and has the stack of the code to which it is thrown. */
@NodeTest
public class TracedFailuresTest {
  private static final Buffer KEY = Buffer.buffer("k");
  @RegisterExtension
  private static SharedNode shared = new SharedNode();
  private static Borough node;

  /** A service. */
  public interface Till {
    Future<Void> pay();
  }

  /** Refuses every call. */
  public static final class ClosedTill extends ServiceActor implements Till {
    @Override
    public Future<Void> pay() {
      throw new HandlerException(409, "CLOSED", "closed", JsonObject.of("until", 9));
    }
  }

  @BeforeAll
  static void start() {
    node = shared.borough();
    await(node.deployService("shut/*", Till.class, ClosedTill::new, new ActorOptions()));
  }

  private static BoroughException thrownBy(Runnable call) {
    BoroughException thrown = catchThrowableOfType(BoroughException.class, call::run);
    assertThat(thrown.getStackTrace()).as(thrown.toString())
        .anyMatch(frame -> frame.getMethodName().equals("thrownBy"));
    return thrown;
  }

  private static BoroughException awaited(Future<?> call) {
    return thrownBy(call::await);
  }

  @Test
  void aRefusalNamesItsPartitionAndMethodAndKeepsItsValues() {
    HandlerException refusal = (HandlerException) awaited(node.service(Till.class, "shut/7").pay());
    assertThat(refusal.toString()).contains("pay", "shut/7");
    assertThat(List.of(refusal.status(), refusal.reason(), refusal.getMessage(), refusal.body(), refusal.isReceived()))
        .containsExactly(409, "CLOSED", "closed", JsonObject.of("until", 9), true);
  }

  @Test
  void aMismatchNamesItsPartitionAndKeepsItsRevision() {
    long revision = await(node.partition("traced/1").put(KEY, KEY));
    RejectedException mismatch = (RejectedException) awaited(node.partition("traced/1").compareAndPut(KEY, KEY, 0));
    assertThat(mismatch.toString()).contains("write", "traced/1");
    assertThat(mismatch.currentRevision()).hasValue(revision);
    assertThat(mismatch.isReceived()).isTrue();
  }

  @Test
  void everyKindOfFutureThrowsWithTheStackOfItsAwaitingThread() {
    Partition partition = node.partition("traced/2");
    Borough idle = Borough.create(shared.options());
    List.<Supplier<Future<?>>>of(
        () -> partition.get(KEY).compose(read -> partition.compareAndPut(KEY, KEY, 7)).mapEmpty(),
        () -> partition.get(Buffer.buffer(new byte[5_000])),
        () -> partition.as(Codec.string(), Codec.int64()).compareAndPut("k", 1L, 7),
        () -> partition.transact(transaction -> Future.failedFuture(ErrorCode.OVERLOADED.failure("full"))),
        () -> partition.retryDeadLetter(7),
        () -> node.deployService("shut/*", Till.class, ClosedTill::new, new ActorOptions()),
        () -> idle.request("traced/2", Payload.of(null)),
        idle::start) // its folder is in use
        .forEach(call -> awaited(call.get()));
  }

  @Test
  void whatAMethodThrowsHasTheStackOfItsCaller() {
    thrownBy(() -> node.interceptOutgoing(null));
    thrownBy(() -> node.turns("shut/*", turn -> Future.succeededFuture()));
    thrownBy(() -> new ActorOptions().setMaxActive(0));
  }

  /** The source launcher of Java 17 removes seven frames from what main throws, and fails if there are fewer. */
  @Test
  void aFailureThatPassesAFutureOfVertxStillNamesItsCallAndHasAStack() {
    BoroughException failure = failure(Future.all(List.of(node.service(Till.class, "shut/8").pay())));
    assertThat(failure.toString()).contains("pay", "shut/8");
    assertThat(failure.getStackTrace()).hasSizeGreaterThan(7);
  }
}
