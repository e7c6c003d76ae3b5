package io.borough.cluster;

import static io.borough.testing.Futures.await;
import static io.borough.testing.Futures.failure;
import static io.borough.testing.Futures.failureCode;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.KeyRange;
import io.borough.Partition;
import io.borough.ServiceActor;
import io.borough.Value;
import io.borough.error.ErrorCode;
import io.borough.error.HandlerException;
import io.borough.junit5.BoroughTest;
import io.borough.junit5.Deploy;
import io.borough.options.ActorOptions;
import io.borough.testing.NodeTest;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;

/** Fences in transactions, and in the turns of a service with a version and declared state, in the strict mode. */
@NodeTest
@BoroughTest(callSeconds = 20)
class FencesTest {
  private static final Buffer KEY = Buffer.buffer("key");
  private static final Buffer FENCE = Buffer.buffer(":/fence/import");

  public interface Guarded {
    Future<Void> write(long token, String text);

    Future<Void> writeWithoutWaiting(long token, String text);

    Future<Void> writeDespiteRefusal(long token, String text);

    Future<Void> clear(long token);

    Future<String> read();
  }

  public static final class GuardedActor extends ServiceActor implements Guarded {
    private final Value<String> fence = declareValue("fence", String.class, "none");

    @Override
    public Future<Void> write(long token, String text) {
      return Fences.check(turn(), "import", token).onSuccess(checked -> fence.set(text));
    }

    @Override
    public Future<Void> writeWithoutWaiting(long token, String text) {
      Fences.check(turn(), "import", token);
      fence.set(text);
      return Future.succeededFuture();
    }

    @Override
    public Future<Void> writeDespiteRefusal(long token, String text) {
      return Fences.check(turn(), "import", token).otherwiseEmpty().onSuccess(checked -> fence.set(text));
    }

    @Override
    public Future<Void> clear(long token) {
      return Fences.check(turn(), "import", token)
          .compose(checked -> Fences.check(turn().clear(KeyRange.all()), "import", token));
    }

    @Override
    public Future<String> read() {
      return Future.succeededFuture(fence.get());
    }
  }

  @Deploy
  static Future<?> deploy(Borough node) {
    return node.deployService("guarded/*", Guarded.class, GuardedActor::new, new ActorOptions().setVersion(1));
  }

  private static void assertStale(Future<?> call, long highest) {
    assertThat(failure(call)).isInstanceOfSatisfying(HandlerException.class, refusal -> {
      assertThat(refusal.reason()).isEqualTo(Fences.STALE_TOKEN);
      assertThat(refusal.status()).isEqualTo(409);
      assertThat(refusal.body().getLong("highest")).isEqualTo(highest);
      assertThat(refusal).hasMessageContaining("\"import\"");
    });
  }

  private static Future<Void> write(Partition partition, String fence, long token) {
    return partition.transact(transaction -> Fences.check(transaction, fence, token)
        .onSuccess(checked -> transaction.put(KEY, Buffer.buffer("by " + token))));
  }

  @Test
  void aTurnWithALowerTokenWritesNothingWhateverItsActorDoes(Borough borough) {
    Guarded guarded = borough.service(Guarded.class, "guarded/turns");
    await(guarded.write(5, "first"));
    await(guarded.writeWithoutWaiting(7, "second"));
    await(guarded.write(7, "third"));

    assertStale(guarded.write(5, "stale"), 7);
    assertStale(guarded.writeWithoutWaiting(6, "stale"), 7);
    assertStale(guarded.writeDespiteRefusal(6, "stale"), 7);
    assertStale(write(borough.partition("guarded/turns"), "import", 6), 7);
    assertThat(await(guarded.read())).isEqualTo("third");
  }

  @Test
  void aSecondCheckKeepsTheFenceThroughAClear(Borough borough) {
    Guarded guarded = borough.service(Guarded.class, "guarded/cleared");
    await(guarded.write(7, "first"));
    await(guarded.clear(7));
    assertStale(guarded.clear(6), 7);
    assertThat(await(guarded.read())).isEqualTo("none");
  }

  @Test
  void aTransactionThatIsOvertakenAfterItsCheckIsRefused(Borough borough) {
    Partition partition = borough.partition("overtaken");
    await(write(partition, "import", 5));
    assertStale(partition.transact(transaction -> Fences.check(transaction, "import", 5)
        .compose(checked -> write(partition, "import", 6))
        .map(overtaken -> transaction.put(KEY, Buffer.buffer("stale")))), 6);
    assertThat(await(partition.get(KEY))).hasToString("by 6");
    await(write(partition, "another", 1));
  }

  @Test
  void aFenceIsTheseBytesAndOthersAreNotTakenForOne(Borough borough) {
    Partition partition = borough.partition("bytes");
    await(write(partition, "import", 258));
    assertThat(HexFormat.of().formatHex(await(partition.get(FENCE)).getBytes())).isEqualTo("010000000000000102");

    await(partition.put(FENCE, Buffer.buffer(HexFormat.of().parseHex("020000000000000001"))));
    assertThat(failureCode(write(partition, "import", 300))).isEqualTo(ErrorCode.FORMAT_TOO_NEW);
  }

  @Test
  void badNamesAndTokensAreRefused(Borough borough) {
    Partition partition = borough.partition("bad");
    assertThat(failureCode(write(partition, null, 1))).isEqualTo(ErrorCode.INVALID_ARGUMENT);
    assertThat(failureCode(write(partition, "\ud800", 1))).isEqualTo(ErrorCode.INVALID_ARGUMENT);
    assertThat(failureCode(write(partition, "import", 0))).isEqualTo(ErrorCode.INVALID_ARGUMENT);
    assertThat(failureCode(write(partition, "x".repeat(2_000), 1))).isEqualTo(ErrorCode.KEY_TOO_LARGE);
    assertThat(failure(borough.service(Guarded.class, "guarded/bad").writeWithoutWaiting(0, "unchecked")))
        .hasMessageContaining("not 1 or more");
  }
}
