package io.borough.impl.client.request;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.error.HandlerException;
import io.borough.impl.async.Contexts;
import io.borough.impl.error.Failures;
import io.borough.impl.flow.UncaughtInReaders;
import io.borough.impl.stream.InboundStream;
import io.borough.impl.stream.OutboundStream;
import io.vertx.core.Context;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Fails a call whose handler or actor has thrown while it read a stream, and so is unlikely ever to finish. The call
 * may still finish by other work, so only what then stays silent fails: the missing reply, or a stream of the reply.
 *
 * <p>Thread: the call's context, except {@link #sent}.
 */
public final class ReaderFault implements UncaughtInReaders.Listener {
  private static final long SILENCE_MS = 500;
  private static final long POLL_MS = 100;
  /** An exchange that has lost its items cannot finish. This time is for the answers that are written already. */
  private static final long EXCHANGE_MS = 10;

  private final Context context;
  private final List<InboundStream> received;
  private final List<OutboundStream> sent;
  private final Call call;
  private volatile long silenceMs;
  private volatile Throwable thrown; // null until a reader has thrown

  /** The call that a reader's exception fails. */
  public interface Call {
    /** Fails the call, unless it has ended or replied. */
    void failUnlessEnded(Throwable thrown);

    /** Returns what a silent stream of the reply fails with. */
    default BoroughException failureOfStream(Throwable thrown) {
      return thrown instanceof HandlerException answer && !answer.isReceived() ? answer
          : ErrorCode.HANDLER_FAILED.failure(Failures.messageOf(thrown), thrown);
    }

    /** Returns whether the call is the request of an exchange. */
    default boolean isExchange() {
      return false;
    }
  }

  /** Takes live views of the streams of the request and of its reply. */
  ReaderFault(Context context, List<InboundStream> received, List<OutboundStream> sent, Call call) {
    this.context = context;
    this.received = received;
    this.sent = sent;
    this.call = call;
  }

  @Override
  public void thrown(Throwable cause) {
    if (thrown == null) {
      silenceMs = call.isExchange() && received.stream().anyMatch(InboundStream::isDropped) ? EXCHANGE_MS : SILENCE_MS;
      thrown = BoroughException.unwrap(cause);
      Contexts.setTimer(context, silenceMs, timer -> {
        call.failUnlessEnded(thrown);
        List.copyOf(sent).forEach(this::failWhenSilent);
      });
    }
  }

  /** Notes a stream of the reply, which may be sent long after the exception: a turn's reply waits for the log. */
  void sent(OutboundStream stream) {
    if (thrown != null) {
      checkLater(stream);
    }
  }

  private void checkLater(OutboundStream stream) {
    Contexts.setTimer(context, POLL_MS, timer -> failWhenSilent(stream));
  }

  private void failWhenSilent(OutboundStream stream) {
    if (stream.isSilent(TimeUnit.MILLISECONDS.toNanos(silenceMs))) {
      stream.giveUp(call.failureOfStream(thrown));
    } else if (!stream.ended().isComplete()) {
      checkLater(stream);
    }
  }
}
