package io.borough.examples.faults;

import io.borough.Payload;
import io.borough.Request;
import io.borough.RequestVerticle;
import io.borough.error.BoroughException;
import io.borough.impl.transport.MessageType;
import io.borough.impl.transport.frame.Frame;
import io.borough.impl.transport.frame.FrameReader;
import io.borough.impl.transport.frame.FrameSequence;
import io.borough.impl.wire.WireMessage;
import io.vertx.core.Future;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.awaitility.Awaitility;

/**
 * Makes the nodes that deploy it lose replies. The test asks for a loss by a file that is named after the reply's
 * type, and the node that succeeds in deleting the file discards the frame with its next reply of that type.
 */
public final class ReplyLoss extends RequestVerticle {
  /** The environment variable that names the folder of these files. */
  static final String FOLDER = "LOSSES";

  /** Returns when some node has lost a reply of this type. */
  static void lose(Path folder, Class<? extends WireMessage> reply) {
    try {
      Path wish = Files.createFile(folder.resolve(reply.getSimpleName()));
      Awaitility.await(reply.getSimpleName() + " is lost").atMost(Duration.ofSeconds(60))
          .until(() -> Files.notExists(wish));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public Future<?> start() {
    vertx.eventBus().addOutboundInterceptor(delivery -> {
      Wishes wishes = new Wishes();
      if (delivery.body() instanceof Frame frame) {
        new FrameReader(frame.reader()).read(wishes);
      }
      if (!wishes.lost) {
        delivery.next();
      }
    });
    return Future.succeededFuture();
  }

  @Override
  protected Future<Payload> handle(Request request) {
    return Future.succeededFuture();
  }

  /** Looks for a file for each reply of one frame. */
  private static final class Wishes implements FrameReader.Listener {
    private boolean lost;

    @Override
    public void reply(long callId, WireMessage message) {
      lost |= Path.of(System.getenv(FOLDER), message.getClass().getSimpleName()).toFile().delete();
    }

    @Override
    public BoroughException refusal(MessageType type) {
      return null;
    }

    @Override
    public void call(long callId, long remainingMs, MessageType type, WireMessage message, int length) {}

    @Override
    public void refusedCall(long callId, BoroughException why) {}

    @Override
    public void refusedOneWay(BoroughException why) {}

    @Override
    public void unreadableCall(long callId, RuntimeException why) {}

    @Override
    public void fail(long callId, BoroughException failure) {}

    @Override
    public void oneWay(MessageType type, WireMessage message) {}

    @Override
    public void unreadableOneWay(RuntimeException why) {}

    @Override
    public void ping() {}

    @Override
    public void lost(FrameSequence.Gap gap) {}

    @Override
    public void bye() {}
  }
}
