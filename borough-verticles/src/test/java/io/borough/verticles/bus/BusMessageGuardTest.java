package io.borough.verticles.bus;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.impl.async.Ticker;
import io.borough.impl.transport.bus.BusCarrier;
import io.borough.impl.transport.frame.UnfinishedFrames;
import io.borough.testing.UnitTest;
import io.borough.verticles.access.AuditLog;
import io.borough.verticles.access.MessageRefusals;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which lengths an event-bus connection may say, and that what it says otherwise arrives unchanged. */
@UnitTest
class BusMessageGuardTest {
  private final UnfinishedFrames frames = new UnfinishedFrames();
  private final MessageRefusals refusals = new MessageRefusals(new AuditLog(line -> { }, Ticker.SYSTEM));
  private final EmbeddedChannel connection = new EmbeddedChannel(new BusMessageGuard(refusals, frames, any -> null));

  @AfterEach
  void release() {
    connection.finishAndReleaseAll();
  }

  @ParameterizedTest
  @ValueSource(ints = {Integer.MAX_VALUE, BusMessageGuard.MAX_MESSAGE_BYTES + 1, 0, -1, -2, Integer.MIN_VALUE})
  void aLengthThatNoMessageHasClosesTheConnectionBeforeTheRestHasCome(int length) {
    connection.writeInbound(Unpooled.buffer().writeInt(length));

    assertThat(connection.isOpen()).isFalse();
    assertThat(connection.<ByteBuf>readInbound()).isNull();
  }

  @Test
  void aHandshakeOfTlsIsNamedInTheLog() {
    List<String> lines = new ArrayList<>();
    MessageRefusals logged = new MessageRefusals(new AuditLog(lines::add, Ticker.SYSTEM));
    EmbeddedChannel secure = new EmbeddedChannel(new BusMessageGuard(logged, frames, _ -> null));

    secure.writeInbound(Unpooled.buffer().writeInt(0x16030301));
    secure.finishAndReleaseAll();

    assertThat(lines).singleElement().asString().contains("the peer uses TLS");
  }

  @Test
  void clientsThatDoNotFinishTheirMessagesHoldABoundedNumberOfBytes() {
    ByteBuf half = Unpooled.buffer().writeInt(BusMessageGuard.MAX_MESSAGE_BYTES).writeZero(16 << 20);
    List<EmbeddedChannel> clients = new ArrayList<>();
    for (long sent = 0; sent < Runtime.getRuntime().maxMemory() / 2; sent += half.readableBytes()) {
      clients.add(0, new EmbeddedChannel(new BusMessageGuard(refusals, frames, any -> "uri")));
      clients.get(0).writeInbound(half.retainedDuplicate());
    }
    assertThat(clients).extracting(EmbeddedChannel::isOpen).startsWith(false).endsWith(true);
    clients.forEach(EmbeddedChannel::finishAndReleaseAll);
    assertThat(frames.connection().hold(BusMessageGuard.MAX_MESSAGE_BYTES)).as("room afterwards").isTrue();
  }

  /** Vert.x answers each ping with a byte, and keeps every byte that the socket does not take. */
  @Test
  void aConnectionThatReadsNoAnswersToItsPingsIsClosed() {
    for (int i = 0; i < 10_000 && connection.isOpen(); i++) {
      connection.write(Unpooled.wrappedBuffer(new byte[1]));
    }
    assertThat(connection.isOpen()).isFalse();
  }

  @Test
  void theLongestMessageIsTaken() {
    ByteBuf longest = message().writeByte(12).writeByte(0).writeInt(1).writeByte('a').writeInt(0).writeInt(0)
        .writeInt(4);
    int body = BusMessageGuard.MAX_MESSAGE_BYTES + 4 - longest.readableBytes() - 4;
    longest = finished(longest.writeInt(body).writeZero(body));
    assertThat(longest.getInt(0)).isEqualTo(BusMessageGuard.MAX_MESSAGE_BYTES);
    connection.writeInbound(longest);

    assertThat(connection.isOpen()).isTrue();
    ByteBuf passed = connection.readInbound();
    assertThat(passed.readableBytes()).isEqualTo(BusMessageGuard.MAX_MESSAGE_BYTES + 4);
    passed.release();
  }

  /** Vert.x's codecs, by their numbers: those that say how long their body is, and one that has a text inside. */
  @ParameterizedTest
  @ValueSource(ints = {9, 11, 12, 13, 14, 15, 16, 17})
  void aBodySaidToBeLongerThanItsMessageClosesTheConnection(int codec) {
    for (int length : new int[] {4, 1 << 30, Integer.MAX_VALUE, -1}) {
      EmbeddedChannel each = new EmbeddedChannel(new BusMessageGuard(refusals, frames, any -> null));
      ByteBuf message = message().writeByte(codec).writeByte(0).writeInt(1).writeByte('a').writeInt(0).writeInt(0)
          .writeInt(4);
      if (codec == 15) {
        message.writeByte(0).writeInt(1).writeByte(1);
      }
      each.writeInbound(finished(message.writeInt(length).writeZero(3)));

      assertThat(each.isOpen()).as("a length of %d", length).isFalse();
      each.finishAndReleaseAll();
    }
  }

  /** The name of a codec, the address, where to reply, the sender, the headers and each of them. */
  @Test
  void aPartSaidToBeLongerThanItsMessageClosesTheConnection() {
    int huge = Integer.MAX_VALUE - 100; // Vert.x adds it to where it is
    ByteBuf[] messages = {
      message().writeByte(-1).writeInt(huge),
      message().writeByte(0).writeByte(0).writeInt(huge),
      message().writeByte(0).writeByte(0).writeInt(0).writeInt(huge),
      message().writeByte(0).writeByte(0).writeInt(0).writeInt(0).writeInt(huge),
      message().writeByte(0).writeByte(0).writeInt(0).writeInt(0).writeInt(0).writeInt(huge),
      message().writeByte(0).writeByte(0).writeInt(0).writeInt(0).writeInt(0).writeInt(0),
      message().writeByte(0).writeByte(0).writeInt(0).writeInt(0).writeInt(0).writeInt(12).writeInt(1).writeInt(huge),
      message().writeByte(0).writeByte(0).writeInt(0).writeInt(0).writeInt(0).writeInt(8).writeInt(huge),
      message().writeByte(18).writeByte(0),
      message().writeByte(0),
      message(),
    };
    for (int i = 0; i < messages.length; i++) {
      EmbeddedChannel each = new EmbeddedChannel(new BusMessageGuard(refusals, frames, any -> null));
      each.writeInbound(finished(messages[i]));

      assertThat(each.isOpen()).as("message %d", i).isFalse();
      each.finishAndReleaseAll();
    }
  }

  /** A length may be cut anywhere, and a read may hold many messages and the beginning of the next. */
  @Test
  void messagesArePassedOnUnchangedHoweverTheyAreCut() {
    ByteBuf message = finished(message().writeByte(9).writeByte(0).writeInt(2).writeBytes("ad".getBytes())
        .writeInt(1).writeByte('r').writeInt(1).writeByte('s')
        .writeInt(18).writeInt(1).writeInt(1).writeByte('k').writeInt(1).writeByte('v')
        .writeInt(3).writeBytes("abc".getBytes()));
    ByteBuf three = Unpooled.copiedBuffer(message, message, message);
    for (int cut = 0; cut <= three.readableBytes(); cut++) {
      EmbeddedChannel each = new EmbeddedChannel(new BusMessageGuard(refusals, frames, any -> null));
      each.writeInbound(three.copy(0, cut));
      each.writeInbound(three.copy(cut, three.readableBytes() - cut));
      ByteBuf passed = Unpooled.buffer();
      for (ByteBuf next = each.readInbound(); next != null; next = each.readInbound()) {
        passed.writeBytes(next);
        next.release();
      }

      assertThat(passed).as("cut at %d", cut).isEqualTo(three);
      each.finishAndReleaseAll();
    }
  }

  /** Vert.x does not tell a receiver which connection a message came on. */
  @Test
  void aClientsMessagesSayWhoseTheyAreHoweverTheyAreCut() {
    String header = BusCarrier.CLIENT_HEADER;
    ByteBuf[] sent = {client("", 4), client("k", 18)};
    ByteBuf expected = Unpooled.buffer();
    for (String own : new String[] {"", "k"}) {
      ByteBuf message = message().writeByte(9).writeByte(0).writeInt(2).writeBytes("ad".getBytes())
          .writeInt(0).writeInt(1).writeByte('s')
          .writeInt(4 + 4 + 4 + header.length() + 4 + 3 + (own.isEmpty() ? 0 : 10)).writeInt(own.isEmpty() ? 1 : 2)
          .writeInt(header.length()).writeBytes(header.getBytes()).writeInt(3).writeBytes("uri".getBytes());
      if (!own.isEmpty()) {
        message.writeInt(1).writeByte('k').writeInt(1).writeByte('v');
      }
      expected.writeBytes(finished(message.writeInt(3).writeBytes("abc".getBytes())));
    }
    ByteBuf both = Unpooled.copiedBuffer(sent);
    for (int cut = 0; cut <= both.readableBytes(); cut++) {
      EmbeddedChannel each = new EmbeddedChannel(new BusMessageGuard(refusals, frames, any -> "uri"));
      each.writeInbound(both.copy(0, cut));
      each.writeInbound(both.copy(cut, both.readableBytes() - cut));
      ByteBuf passed = Unpooled.buffer();
      for (ByteBuf next = each.readInbound(); next != null; next = each.readInbound()) {
        passed.writeBytes(next);
        next.release();
      }

      assertThat(passed).as("cut at %d", cut).isEqualTo(expected);
      each.finishAndReleaseAll();
    }
  }

  private static ByteBuf client(String header, int headersLength) {
    ByteBuf message = message().writeByte(9).writeByte(0).writeInt(2).writeBytes("ad".getBytes())
        .writeInt(0).writeInt(1).writeByte('s').writeInt(headersLength);
    if (!header.isEmpty()) {
      message.writeInt(1).writeInt(1).writeByte('k').writeInt(1).writeByte('v');
    }
    return finished(message.writeInt(3).writeBytes("abc".getBytes()));
  }

  /**
   * Vert.x reads as many headers as are counted and skips the section by its length. A header that is not counted would
   * not be read, and a client would pass for a node.
   */
  @ParameterizedTest
  @ValueSource(ints = {Integer.MIN_VALUE, -2, -1, 0, 1, 3, Integer.MAX_VALUE})
  void aCountThatIsNotThatOfTheHeadersClosesTheConnection(int count) {
    ByteBuf none = message().writeByte(9).writeByte(0).writeInt(0).writeInt(0).writeInt(0).writeInt(8).writeInt(count);
    ByteBuf two = message().writeByte(9).writeByte(0).writeInt(0).writeInt(0).writeInt(0).writeInt(24).writeInt(count)
        .writeZero(16);
    for (ByteBuf message : List.of(none, two)) {
      EmbeddedChannel each = new EmbeddedChannel(new BusMessageGuard(refusals, frames, any -> "uri"));
      each.writeInbound(finished(message.writeInt(0)));

      assertThat(each.isOpen()).isFalse();
      assertThat(each.<ByteBuf>readInbound()).isNull();
    }
  }

  /** A node that answers sends the reply itself, without the client's header: to wherever the client likes. */
  @Test
  void aClientIsAnsweredOnlyWhereItsRequestsAre() {
    Map<String, Boolean> open = Map.of("", true, "__vertx.reply.8f2", true, "borough.borough.hello.5", false,
        "__vertx.reply", false);
    open.forEach((replyAddress, isOpen) -> {
      for (String client : new String[] {"uri", null}) {
        EmbeddedChannel each = new EmbeddedChannel(new BusMessageGuard(refusals, frames, any -> client));
        each.writeInbound(finished(message().writeByte(1).writeByte(0).writeInt(0)
            .writeInt(replyAddress.length()).writeBytes(replyAddress.getBytes()).writeInt(0).writeInt(4)));

        assertThat(each.isOpen()).as("%s of %s", replyAddress, client).isEqualTo(isOpen || client == null);
        each.finishAndReleaseAll();
      }
    });
  }

  @Test
  void aConnectionWithACertificateOfAnotherClusterIsClosed() {
    EmbeddedChannel each = new EmbeddedChannel(new BusMessageGuard(refusals, frames, any -> {
      throw new SSLPeerUnverifiedException("it is of cluster other");
    }));
    each.writeInbound(client("", 4));

    assertThat(each.isOpen()).isFalse();
    assertThat(each.<ByteBuf>readInbound()).isNull();
    assertThat(refusals.count()).isEqualTo(1);
  }

  @Test
  void whatFollowsARefusedMessageIsNotRead() {
    ByteBuf good = finished(message().writeByte(1).writeByte(0).writeInt(0).writeInt(0).writeInt(0).writeInt(4));
    connection.writeInbound(Unpooled.wrappedBuffer(Unpooled.buffer().writeInt(-1), good));

    assertThat(connection.<ByteBuf>readInbound()).isNull();
  }

  /** Room for the length, and the protocol's version. */
  private static ByteBuf message() {
    return Unpooled.buffer().writeInt(0).writeByte(1);
  }

  private static ByteBuf finished(ByteBuf message) {
    return message.setInt(0, message.readableBytes() - 4);
  }
}
