package io.borough.verticles.cluster.values;

import static io.borough.testing.Futures.await;
import static io.borough.testing.Futures.failure;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Channel;
import io.borough.ItemStream;
import io.borough.Partition;
import io.borough.Payload;
import io.borough.ScanOptions;
import io.borough.WriteBatch;
import io.borough.testing.NodeTest;
import io.borough.verticles.kit.ByteSource;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.streams.ReadStream;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A buffer may change once it has been passed to Borough, and a source is read only once. */
@NodeTest
class ReusedInputsTest {
  @RegisterExtension
  static final ServiceNode NODE = new ServiceNode();

  private static final Buffer KEY = Buffer.buffer("key");
  private static final int LARGE = 40_000;

  private static <T> Future<T> onLoop(Supplier<Future<T>> calls) {
    return Future.future(result -> NODE.vertx().runOnContext(_ -> calls.get().onComplete(result)));
  }

  @Test
  void aBatchKeepsWhatItsBuffersHeldAtEachCall() {
    Partition partition = NODE.borough().partition("reused/batch");
    await(partition.put(Buffer.buffer("9"), KEY));
    Buffer reused = Buffer.buffer("7");
    WriteBatch batch = partition.batch().expect(reused, 0).delete(reused.setString(0, "9"));
    IntStream.range(0, 5).forEach(number -> batch.put(reused.setString(0, "" + number), reused));
    reused.setString(0, "9");

    await(batch.write());

    assertThat(await(partition.list(new ScanOptions()))).map(entry -> entry.key() + "=" + entry.value())
        .containsExactly("0=0", "1=1", "2=2", "3=3", "4=4");
  }

  @Test
  void aRequestKeepsTheBodyThatItWasSentWith() {
    NODE.borough().turns("reused/body",
        turn -> Future.succeededFuture(Payload.of((int) turn.payload().<Buffer>body().getByte(0))));
    Buffer reused = Buffer.buffer(new byte[LARGE]);

    List<Payload> replies = await(onLoop(() -> Future.all(IntStream.range(0, 5)
        .mapToObj(number -> NODE.borough().request("reused/body", Payload.of(reused.setByte(0, (byte) number))))
        .toList()).map(all -> all.<Payload>list())));

    assertThat(replies).map(reply -> reply.body(Integer.class)).containsExactly(0, 1, 2, 3, 4);
  }

  @Test
  void aChannelKeepsWhatABufferHeldAtEachWrite() {
    Channel<Buffer> channel = Channel.create();
    Buffer reused = Buffer.buffer("x");
    IntStream.range(0, 5).forEach(number -> channel.write(reused.setString(0, "" + number)));
    channel.end();

    assertThat(await(channel.reader().collect(Collectors.toList()))).map(Buffer::toString)
        .containsExactly("0", "1", "2", "3", "4");
  }

  @Test
  void aSourceMayGiveOneBufferAgainAndAgain() {
    NODE.borough().turns("reused/stream", turn -> turn.payload().items("body", Buffer.class)
        .collect(Collectors.reducing(Buffer.buffer(), Buffer::appendBuffer))
        .map(all -> Payload.of(IntStream.range(0, 5).map(each -> all.getByte(each * LARGE)).boxed().toList() + "")));

    for (boolean wrapped : List.of(false, true)) {
      assertThat(await(onLoop(() -> NODE.borough().request("reused/stream",
          Payload.of(null).stream("body", wrapped ? ItemStream.of(new OneBuffer()) : new OneBuffer()))))
          .<String>body()).isEqualTo("[0, 1, 2, 3, 4]");
    }
  }

  @Test
  void aSourceThatHasFailedMidwayIsRefusedByEveryLaterCall() {
    Partition partition = NODE.borough().partition("reused/spent");
    ByteSource source = new ByteSource(NODE.vertx(), 4 << 20, 65_536).failAt(1 << 20);
    assertThat(await(onLoop(() -> partition.putBlob(KEY, source)).otherwise(-1L))).isNegative();
    source.failAt(Long.MAX_VALUE);

    List<Supplier<Future<Object>>> calls = List.of(() -> partition.putBlob(KEY, source).mapEmpty(),
        () -> partition.importFrom(source).mapEmpty(),
        () -> NODE.borough().request("reused/spent", Payload.of(null).stream("body", source)).mapEmpty(),
        () -> ItemStream.of(source).pipeTo(Channel.create()).mapEmpty());

    calls.forEach(call -> assertThat(failure(onLoop(call))).hasMessageContaining("was sent before"));
    assertThat(await(partition.blobInfo(KEY))).isNull();
  }

  @Test
  void aSourceOfAnyClassHasOneReader() {
    Partition partition = NODE.borough().partition("reused/readers");
    ByteSource source = new ByteSource(NODE.vertx(), 300_000, 10_000);

    long stored = await(onLoop(() -> {
      Future<Long> first = partition.putBlob(KEY, source);
      return partition.putBlob(Buffer.buffer("second"), source)
          .transform(second -> second.failed() ? first : Future.failedFuture("both calls have read the source"));
    }));

    assertThat(stored).isEqualTo(300_000);
  }

  /** Gives its buffer five times, and fills it anew as soon as the handler has returned. */
  private static final class OneBuffer implements ReadStream<Buffer> {
    private final Buffer reused = Buffer.buffer(new byte[LARGE]);
    private Handler<Buffer> handler;
    private Handler<Void> end;
    private long demand;
    private int given;

    private void give() {
      while (demand > 0 && handler != null && given < 5) {
        demand--;
        handler.handle(reused);
        reused.setByte(0, (byte) ++given);
        if (given == 5) {
          end.handle(null);
        }
      }
    }

    @Override
    public OneBuffer exceptionHandler(Handler<Throwable> next) {
      return this;
    }

    @Override
    public OneBuffer handler(Handler<Buffer> next) {
      handler = next;
      return fetch(0);
    }

    @Override
    public OneBuffer endHandler(Handler<Void> next) {
      end = next;
      return this;
    }

    @Override
    public OneBuffer pause() {
      demand = 0;
      return this;
    }

    @Override
    public OneBuffer resume() {
      return fetch(Integer.MAX_VALUE);
    }

    @Override
    public OneBuffer fetch(long amount) {
      demand += Math.min(amount, Integer.MAX_VALUE);
      NODE.vertx().runOnContext(_ -> give());
      return this;
    }
  }
}
