package io.borough.impl.client.routing;

import static io.borough.testing.Futures.await;
import static io.borough.testing.Futures.failureCode;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Partition;
import io.borough.Payload;
import io.borough.error.ErrorCode;
import io.borough.impl.client.AloneNode;
import io.borough.impl.command.ImportFlag;
import io.borough.impl.message.RaftMessages.WriteReply;
import io.borough.impl.message.Service;
import io.borough.impl.topology.ShardId;
import io.borough.options.BoroughOptions;
import io.borough.options.RequestOptions;
import io.borough.testing.UnitTest;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.lang.ref.WeakReference;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@UnitTest
class WaitingCallsTest {
  private static LongStream waits(ErrorCode code, int waiting) {
    return IntStream.range(0, 10_000).mapToLong(i -> RetryPolicy.waitMs(10, code, waiting, new Random()));
  }

  /** Thousands of writes that wait for a leader took a quarter of a processor. */
  @Test
  void theMoreCallsWaitForAShardTheLessOftenEachIsSent() {
    assertThat(waits(ErrorCode.NO_QUORUM, 1).max().orElseThrow()).isLessThanOrEqualTo(250);
    assertThat(waits(ErrorCode.NO_QUORUM, 2_000).average().orElseThrow()).isBetween(4_500.0, 5_500.0);
    assertThat(waits(ErrorCode.NO_QUORUM, 2_000).min().orElseThrow()).as("one of them is sent soon").isLessThan(100);
    assertThat(waits(ErrorCode.OVERLOADED, 2_000).max().orElseThrow()).isLessThanOrEqualTo(1_250);
  }

  @Test
  void theFirstCallThatSucceedsHasTheOthersSent() {
    try (AloneNode node = new AloneNode(new BoroughOptions())) {
      AtomicBoolean serves = new AtomicBoolean();
      node.serve(Service.RAFT, inbound -> {
        if (serves.get()) {
          inbound.reply(new WriteReply(1));
        } else {
          inbound.fail(ErrorCode.NO_QUORUM.failure("not now"));
        }
      });
      Buffer key = Buffer.buffer("key");
      List<Future<Long>> writes = IntStream.range(0, 500)
          .mapToObj(i -> node.client.cluster().partition("orders", 60_000).put(key, key)).toList();
      Awaitility.await().until(() -> node.client.router().waiting() == writes.size());
      serves.set(true);
      await(Future.any(writes));
      Awaitility.await().until(() -> node.client.router().waiting() == 0);
      await(Future.all(writes));
    }
  }

  @Test
  void callsThatWaitForTheActorsOfTheirPartitionLeaveRoomForOthers() {
    BoroughOptions options = new BoroughOptions();
    options.getStream().setMaxPendingCalls(100);
    try (AloneNode node = new AloneNode(options)) {
      node.client.membership().setPatterns(List.of("lacking"), List.of(), List.of());
      Awaitility.await().until(() -> node.client.membership().turnsOf("lacking") != null);
      node.serve(Service.HANDLER, inbound -> inbound.fail(ErrorCode.NO_HANDLER.failure("not yet")));
      node.serve(Service.RAFT, inbound -> inbound.reply(new WriteReply(1)));
      List<Future<Payload>> requests = IntStream.range(0, 100)
          .mapToObj(i -> node.client.request("lacking", Payload.of(null), new RequestOptions().setTimeoutMs(60_000)))
          .toList();
      Awaitility.await().until(() -> requests.stream().filter(each -> !each.isComplete()).count() <= 60);
      assertThat(requests).filteredOn(Future::failed).allMatch(each -> failureCode(each) == ErrorCode.NO_HANDLER);
      assertThat(node.client.router().waiting.size(ShardId.of(1))).as("others do not wait longer for them").isZero();
      await(node.client.partition("orders").put(Buffer.buffer("key"), Buffer.buffer()));
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void callsThatWaitForAnImportLeaveRoomForOthers(boolean writes) {
    BoroughOptions options = new BoroughOptions();
    options.getStream().setMaxPendingCalls(100);
    try (AloneNode node = new AloneNode(options)) {
      Buffer key = Buffer.buffer("key");
      AtomicBoolean refuses = new AtomicBoolean();
      node.serve(Service.RAFT, inbound -> {
        if (refuses.get()) {
          inbound.fail(ImportFlag.unfinished("closed"));
        } else {
          inbound.reply(new WriteReply(1));
        }
      });
      await(node.client.partition("orders").put(key, key));
      refuses.set(true);
      Partition closed = node.client.cluster().partition("closed", 60_000);
      List<Future<?>> calls =
          IntStream.range(0, 100).<Future<?>>mapToObj(i -> writes ? closed.put(key, key) : closed.get(key)).toList();

      Awaitility.await().until(() -> calls.stream().filter(each -> !each.isComplete()).count() == 25);
      assertThat(calls).filteredOn(Future::failed).allMatch(each -> failureCode(each) == ErrorCode.UNAVAILABLE);
      assertThat(node.client.router().waiting.size(ShardId.of(1))).as("others do not wait longer for them").isZero();
      refuses.set(false);
      await(node.client.partition("orders").put(key, key));
    }
  }

  /** The timer of a call that was woken early runs for up to ten seconds more, and a reply may be large. */
  @Test
  void aCallThatWaitsNoLongerIsNotKeptByItsTimer() {
    try (AloneNode node = new AloneNode(new BoroughOptions())) {
      WeakReference<Object> call = waitAndStop(node.client.router());
      Awaitility.await().until(() -> {
        System.gc();
        return call.get() == null;
      });
    }
  }

  private static WeakReference<Object> waitAndStop(RequestRouter router) {
    WaitingCalls.Waiter call = new WaitingCalls.Waiter() {
      @Override
      public void wake() {}

      @Override
      public boolean mayFollow() {
        return false;
      }
    };
    router.retries.retryLater(ShardId.SYSTEM, call, 600_000);
    assertThat(router.waiting.remove(ShardId.SYSTEM, call)).isTrue();
    return new WeakReference<>(call);
  }
}
