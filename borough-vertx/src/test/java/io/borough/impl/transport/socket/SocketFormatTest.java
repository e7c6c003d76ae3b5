package io.borough.impl.transport.socket;

import static io.borough.testing.Ids.busId;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.borough.impl.transport.MessageType;
import io.borough.impl.transport.frame.Lane;
import io.borough.impl.wire.NettyBuffers;
import io.borough.impl.wire.WireFormatException;
import io.borough.impl.wire.WireReader;
import io.borough.impl.wire.WireWriter;
import io.borough.testing.UnitTest;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** The bytes on a connection between two nodes: nodes of two versions read them. */
@UnitTest
class SocketFormatTest {
  private static final SocketHello HELLO = new SocketHello("c", busId("i.1"), true, 2, "h:1");
  private static final String BYTES = "424f524f" + "01" + "00000001" + "63" + "00000003" + "692e31" + "01" + "02"
      + "00000003" + "683a31";

  @Test
  void aHelloIsTheseBytes() {
    WireWriter wire = new WireWriter();
    HELLO.writeTo(wire);
    assertThat(HexFormat.of().formatHex(wire.toBytes())).isEqualTo(BYTES);
    byte[] later = HexFormat.of().parseHex(BYTES + "ffff"); // with a field of a later build
    assertThat(SocketHello.readFrom(new WireReader(later))).isEqualTo(HELLO);
  }

  /** The reason reaches the log of both nodes. */
  @Test
  void aHelloOfAnotherVersionIsRefusedByName() {
    byte[] bytes = HexFormat.of().parseHex(BYTES);
    bytes[4] = 2;
    assertThatThrownBy(() -> SocketHello.readFrom(new WireReader(bytes))).isInstanceOf(WireFormatException.class)
        .hasMessageContaining("version 2").hasMessageContaining("this node 1");
  }

  /** This node would connect to it. */
  @Test
  void aHelloWithAnAddressThatIsNoneIsRefused() {
    for (String address : List.of("h", "h:", ":1", "h:0", "h:65536", "h:-1", "h:+1", "h:99999999999", "a b:1")) {
      WireWriter wire = new WireWriter();
      new SocketHello("c", busId("i.1"), true, 2, address).writeTo(wire);
      assertThatThrownBy(() -> SocketHello.readFrom(new WireReader(wire.toBytes()))).as(address)
          .isInstanceOf(WireFormatException.class).hasMessageContaining("address");
    }
    for (String address : List.of("", "::1:7000", "node-1.example.org:65535")) {
      WireWriter wire = new WireWriter();
      new SocketHello("c", busId("i.1"), true, 2, address).writeTo(wire);
      assertThat(SocketHello.readFrom(new WireReader(wire.toBytes())).address()).isEqualTo(address);
    }
  }

  /** A request that overtook its first copy would be carried out before it, and that one again. */
  @Test
  void aRequestAndItsRepetitionTakeOneLane() {
    assertThat(Lane.of(MessageType.REPEATED_REQUEST)).isEqualTo(Lane.of(MessageType.HANDLER_REQUEST))
        .isEqualTo(Lane.of(MessageType.READ_TURN_REQUEST));
  }

  /** TCP cuts where it likes. */
  @Test
  void packetsAreReadHoweverTheyAreCut() {
    Buffer all = Buffer.buffer();
    for (int i = 1; i <= 5; i++) {
      all.appendInt(i * 3).appendBytes(new byte[i * 3]);
    }
    for (int cut = 1; cut <= all.length(); cut++) {
      List<Integer> lengths = new ArrayList<>();
      PacketReader reader = new PacketReader(15, new SpareArrays(), packet -> lengths.add(packet.remaining()));
      for (int from = 0; from < all.length(); from += cut) {
        reader.received(NettyBuffers.view(all.slice(from, Math.min(all.length(), from + cut))));
      }
      assertThat(lengths).as("cut after %d bytes", cut).containsExactly(3, 6, 9, 12, 15);
    }
  }

  /** There are more connections than spare arrays, and some packets outgrow such an array. */
  @Test
  void connectionsThatShareSpareArraysGetTheirOwnBytes() {
    Random random = new Random(1);
    SpareArrays spares = new SpareArrays();
    List<PacketReader> readers = new ArrayList<>();
    List<ByteBuf> sent = new ArrayList<>();
    List<ByteBuf> read = new ArrayList<>();
    for (int connection = 0; connection < 4; connection++) {
      ByteBuf bytes = Unpooled.buffer();
      for (int length : List.of(70_000, 3, SpareArrays.BYTES + 1, 40_000, 1, 300_000)) {
        byte[] packet = new byte[length];
        random.nextBytes(packet);
        bytes.writeInt(length).writeBytes(packet);
      }
      sent.add(bytes);
      ByteBuf copy = Unpooled.buffer();
      read.add(copy);
      readers.add(new PacketReader(2 << 20, spares,
          packet -> copy.writeInt(packet.remaining()).writeBytes(packet.raw(packet.remaining()))));
    }

    while (sent.stream().anyMatch(ByteBuf::isReadable)) {
      int connection = random.nextInt(readers.size());
      ByteBuf bytes = sent.get(connection);
      readers.get(connection).received(bytes.readSlice(Math.min(bytes.readableBytes(), random.nextInt(65_536))));
    }

    sent.forEach(ByteBuf::resetReaderIndex);
    assertThat(read).isEqualTo(sent);
    assertThat(spares.borrow()).isNotNull();
    assertThat(spares.borrow()).isNotNull();
    assertThat(spares.borrow()).isNull();
  }

  @Test
  void aPacketThatIsTooLongIsRefusedByItsLength() {
    PacketReader reader = new PacketReader(15, new SpareArrays(), packet -> { });
    assertThatThrownBy(() -> reader.received(Unpooled.copyInt(16))).isInstanceOf(WireFormatException.class)
        .hasMessageContaining("16 bytes");
  }
}
