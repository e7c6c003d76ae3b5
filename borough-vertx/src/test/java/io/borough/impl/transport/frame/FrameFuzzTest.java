package io.borough.impl.transport.frame;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.error.ErrorCode;
import io.borough.impl.async.NodeClock;
import io.borough.impl.async.Ticker;
import io.borough.impl.client.ClientRuntime;
import io.borough.impl.message.Ack;
import io.borough.impl.message.MessageSamples;
import io.borough.impl.message.Service;
import io.borough.impl.message.StorageMessages.PropertyReply;
import io.borough.impl.message.StorageMessages.PropertyRequest;
import io.borough.impl.topology.ShardId;
import io.borough.impl.transport.Inbound;
import io.borough.impl.transport.MessageType;
import io.borough.impl.transport.OneHandler;
import io.borough.impl.transport.bus.BusCarrier;
import io.borough.impl.transport.peer.FrameMessenger;
import io.borough.impl.transport.peer.Messengers;
import io.borough.impl.wire.WireWriter;
import io.borough.options.BoroughOptions;
import io.borough.testing.LongTest;
import io.borough.testing.Trials;
import io.borough.testing.UnitTest;
import io.borough.testing.Values;
import io.borough.testing.WatchedVertx;
import io.vertx.core.Vertx;
import io.vertx.core.eventbus.DeliveryOptions;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Whatever arrives at a node's address, the node serves the others as before, and no exception reaches an event loop.
 *
 * <p>Frames are bytes by chance, real ones with some bytes changed, and those of later builds, with messages of every
 * type. Membership, routes and streams are the real ones; the other services answer anything.
 */
@UnitTest
class FrameFuzzTest {
  private static final int BATCH = 500;
  private static final int FRAMES_OF_A_SENDER = 20;
  private static final PropertyRequest ASK = new PropertyRequest(ShardId.of(1), "asked");
  private static final Set<Service> REAL = EnumSet.of(Service.MEMBERSHIP, Service.ROUTING, Service.STREAM);

  private final Vertx vertx = new WatchedVertx().get();
  private final List<Throwable> escaped = new CopyOnWriteArrayList<>();
  private final ClientRuntime node = new ClientRuntime(new BoroughOptions(), Ticker.SYSTEM, NodeClock.SYSTEM);
  private FrameMessenger messenger;
  private FrameMessenger friend;
  private long frames;

  @BeforeEach
  void begin() {
    vertx.exceptionHandler(escaped::add);
    await(node.open(vertx, "c1"));
    messenger = (FrameMessenger) node.messenger();
    friend = await(Messengers.open(vertx, new BoroughOptions().getClusterName(), "c1",
        new BoroughOptions().getStream()));
    for (Service service : EnumSet.complementOf(EnumSet.copyOf(REAL))) {
      await(messenger.handle(OneHandler.of(service, FrameFuzzTest::answer)));
    }
  }

  @AfterEach
  void end() {
    await(friend.close());
    await(node.close());
    await(vertx.close());
  }

  private static void answer(Inbound<?> inbound) {
    if (inbound.message().equals(ASK)) {
      inbound.reply(new PropertyReply("answered"));
    } else if (inbound.type().number() % 2 == 0) {
      inbound.reply(new Ack());
    } else {
      inbound.fail(ErrorCode.INVALID_ARGUMENT.failure("no"));
    }
  }

  @Test
  void aNodeServesOnWhateverItIsSent() {
    Trials.run(6, this::sendBatch);
  }

  /** {@code -Dborough.frames=} says how many. */
  @Test
  @LongTest
  @Timeout(value = 1, unit = TimeUnit.HOURS)
  void aNodeServesOnAfterAMillionFrames() {
    Trials.run(Integer.getInteger("borough.frames", 1_000_000) / BATCH, this::sendBatch);
  }

  private void sendBatch(Values values) {
    DeliveryOptions options = new DeliveryOptions().setCodecName(Frame.Codec.NAME);
    String address = ((BusCarrier) messenger.carrier()).addressOf(messenger.busId());
    for (int i = 0; i < BATCH; i++) {
      vertx.eventBus().send(address, new Frame(WireWriter.over(frame(values))), options);
    }
    PropertyReply reply = await(friend.request(messenger.busId(), ASK, 30_000));
    assertThat(reply.value()).isEqualTo("answered");
    assertThat(escaped).isEmpty();
  }

  private byte[] frame(Values values) {
    if (values.between(0, 9) == 0) {
      return values.bytes();
    }
    UUID cluster = messenger.cluster().key();
    int version = values.between(0, 50) == 0 ? values.int8() : FrameWriter.VERSION;
    WireWriter wire = new WireWriter().int8(version)
        .int64(cluster.getMostSignificantBits()).int64(cluster.getLeastSignificantBits())
        .text("stranger." + frames / FRAMES_OF_A_SENDER).int64(1).int64(frames % FRAMES_OF_A_SENDER);
    frames++;
    for (int i = values.between(1, 3); i > 0; i--) {
      addEnvelope(wire, values);
    }
    return values.between(0, 3) == 0 ? changed(wire.toBytes(), values) : wire.toBytes();
  }

  private static void addEnvelope(WireWriter wire, Values values) {
    switch (values.between(0, 11)) {
      case 0 -> wire.int8(FrameWriter.LOST).int64(values.int64()).int64(values.int64()).int64(values.int64())
          .int64(values.int64()).bool(values.bool());
      case 1 -> wire.int8(FrameWriter.PING);
      case 2 -> wire.int8(FrameWriter.FAIL).int64(values.int64()).int32(values.int32()).text("?").int64(values.int64());
      case 3 -> wire.int8(values.int8());
      case 4 -> addMessage(wire.int8(FrameWriter.REPLY).int64(values.between(0, 9)), values);
      case 5, 6, 7 -> addMessage(wire.int8(FrameWriter.ONE_WAY), values);
      default -> addMessage(wire.int8(FrameWriter.CALL).int64(values.int64()).int32(values.int32()), values);
    }
  }

  /** Writes a message with some bytes changed, or with fields that this build does not know, or of an unknown type. */
  private static void addMessage(WireWriter wire, Values values) {
    MessageType type = values.oneOf(MessageType.values());
    byte[] message = changed(WireWriter.bytesOf(MessageSamples.of(type)), values);
    wire.int8(values.between(0, 50) == 0 ? values.int8() : type.number()).bytes(message);
  }

  /** Changes up to three bytes, or numbers of four or eight bytes, and perhaps the length. */
  private static byte[] changed(byte[] original, Values values) {
    byte[] bytes = values.between(0, 5) == 0
        ? Arrays.copyOf(original, Math.max(0, original.length + values.between(-9, 9))) : original;
    for (int i = values.between(0, 3); i > 0 && bytes.length >= Long.BYTES; i--) {
      ByteBuffer at = ByteBuffer.wrap(bytes).position(values.random().nextInt(bytes.length - Long.BYTES + 1));
      switch (values.between(0, 2)) {
        case 0 -> at.put(values.int8());
        case 1 -> at.putInt(values.int32());
        default -> at.putLong(values.int64());
      }
    }
    return bytes;
  }
}
