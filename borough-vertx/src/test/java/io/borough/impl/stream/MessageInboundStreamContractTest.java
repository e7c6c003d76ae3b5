package io.borough.impl.stream;

import static io.borough.testing.Futures.await;

import io.borough.error.BoroughException;
import io.borough.impl.topology.BusId;
import io.borough.impl.transport.peer.FrameMessenger;
import io.borough.impl.transport.peer.Messengers;
import io.borough.options.StreamOptions;
import io.borough.testing.FailingPullStreamContract;
import io.borough.testing.ListStream;
import io.borough.testing.UnitTest;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.streams.ReadStream;
import org.junit.jupiter.api.BeforeEach;

@UnitTest
class MessageInboundStreamContractTest extends FailingPullStreamContract<Buffer> {
  private MessageStreams streams;
  private BusId self;

  @Override
  protected ReadStream<Buffer> stream(int count, BoroughException failure) {
    OutboundStream sent = streams.send(self, ListStream.ofNumbers(count, "", failure));
    return streams.receive(self, sent.streamId());
  }

  @BeforeEach
  void open() {
    FrameMessenger messenger = await(Messengers.open(vertx, "test", "c1", new StreamOptions()));
    streams = await(MessageStreams.open(vertx, messenger, new StreamOptions()));
    self = messenger.busId();
  }
}
