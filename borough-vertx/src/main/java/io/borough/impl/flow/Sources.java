package io.borough.impl.flow;

import io.borough.ItemStream;
import io.borough.impl.error.Failures;
import io.borough.impl.log.EscapingLog;
import io.vertx.core.Context;
import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.file.AsyncFile;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpServerFileUpload;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.parsetools.JsonParser;
import io.vertx.core.parsetools.RecordParser;
import io.vertx.core.streams.ReadStream;
import java.nio.channels.ClosedChannelException;
import java.util.Collections;
import java.util.Set;
import java.util.WeakHashMap;

/**
 * Releases the streams that Borough was given to read and does not read to their end. A {@link ReadStream} has no
 * method for that, so each kind needs its own treatment.
 *
 * <p>Thread: the one that reads the source. What a source throws goes to the current context's exception handler.
 */
public final class Sources {
  /**
   * Set for a moment as the exception handler of an unknown source that is released. An application's wrapper passes it
   * on, and so tells a scan, a blob or a channel behind it that its reader has left.
   */
  public static final Handler<Throwable> RELEASED = failure -> { };

  private static final EscapingLog LOG = new EscapingLog(Sources.class);
  private static final long POLL_MS = 50; // a response has only one end handler, which is the application's
  private static final long HTTP2_CANCEL = 8;

  /** The responses of the requests that wait to be drained. Weak, because undeploying cancels their timers. */
  private static final Set<HttpServerResponse> AWAITED =
      Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));

  private Sources() {}

  /**
   * Releases a source for good. Borough's own streams are closed, and a download is reset. The rest of an upload is
   * discarded, because a paused connection serves no further request. Any other source may be endless, or get another
   * reader as a socket may, so it is left paused and without handlers.
   */
  public static void release(ReadStream<?> source, Throwable cause) {
    if (source instanceof Releasable own) {
      Reading.noteClosed(source);
      guarded(() -> own.release(cause));
    } else if (source instanceof ItemStream<?> closable) {
      guarded(closable::close);
    } else if (!hasEnded(source)) {
      guarded(() -> source.handler(null));
      guarded(() -> {
        detach(source);
        if (source instanceof HttpClientResponse download) {
          cancel(download);
        } else if (holdsUpConnection(source)) {
          source.resume();
        } else if (source instanceof AsyncFile) {
          source.exceptionHandler(Sources::fileFailed);
        } else {
          source.exceptionHandler(RELEASED);
          source.exceptionHandler(null);
        }
      });
    }
  }

  /** Releases a source that a call will not read, unless another call has a {@link SourceClaim} to it. */
  public static void releaseUnclaimed(ReadStream<?> source, Throwable cause) {
    if (!SourceClaim.isOpen(source)) {
      release(source, cause);
    }
  }

  /**
   * Returns a source of which nothing was read to the application, which may use it for another call. So an HTTP
   * request is drained only when its response has ended. One to which another call has a claim is left alone.
   */
  public static void giveBack(ReadStream<?> source, Throwable cause) {
    if (SourceClaim.isOpen(source)) {
      return;
    }
    if (source instanceof Releasable own && !own.isReusable()) {
      release(source, cause);
    } else if (!hasEnded(source)) {
      guarded(() -> {
        detach(source);
        Context context = Vertx.currentContext();
        if (source instanceof HttpServerRequest upload && context != null && AWAITED.add(upload.response())) {
          drainAfterResponse(context.owner(), upload);
        }
      });
    }
  }

  /** Returns whether a source that is {@linkplain #giveBack given back} holds nothing for good if nobody reads it. */
  public static boolean endsByItself(ReadStream<?> source) {
    return source instanceof Releasable || source instanceof HttpServerRequest;
  }

  /** Notes that a source is to be read later. It may have been {@linkplain #giveBack given back} before. */
  public static void take(ReadStream<?> source) {
    if (source instanceof HttpServerRequest upload) {
      AWAITED.remove(upload.response());
    }
  }

  /**
   * Returns the end handler for a reader that fetches one element at a time. A file of Vert.x that has no demand left
   * after its end begins two reads when it is next read, so it gives some bytes twice and skips others.
   */
  public static Handler<Void> atEnd(ReadStream<?> source, Runnable ended) {
    return end -> {
      if (source instanceof AsyncFile) {
        source.fetch(Long.MAX_VALUE);
      }
      ended.run();
    };
  }

  /** Returns the stream whose elements a source passes on through Borough's wrappers, or else the source. */
  public static ReadStream<?> innermost(ReadStream<?> source) {
    return source instanceof Releasable own && own.wrapped() != null ? innermost(own.wrapped()) : source;
  }

  /**
   * Returns an element for use after its handler has returned. A buffer is copied, unless its source is known never to
   * fill it again.
   */
  public static <T> T keep(ReadStream<?> source, T element) {
    return source instanceof Releasable own && own.wrapped() == null || source instanceof ForeignStream
        || source instanceof AsyncFile || source instanceof HttpServerRequest || source instanceof HttpClientResponse
        ? element : keep(element);
  }

  /** Returns an element that its owner may change once this call has returned, if it is a buffer. */
  @SuppressWarnings("unchecked") // a buffer's copy is a buffer
  public static <T> T keep(T element) {
    return element instanceof Buffer bytes ? (T) bytes.copy() : element;
  }

  private static void drainAfterResponse(Vertx vertx, HttpServerRequest upload) {
    HttpServerResponse response = upload.response();
    vertx.setTimer(POLL_MS, timer -> {
      if (AWAITED.contains(response) && !response.ended() && !response.closed() && !upload.isEnded()) {
        drainAfterResponse(vertx, upload);
      } else if (AWAITED.remove(response) && !upload.isEnded()) {
        upload.resume();
      }
    });
  }

  /** A released file may still be reading ahead when its owner closes it, which is no fault. */
  private static void fileFailed(Throwable cause) {
    if (!(cause instanceof ClosedChannelException)) {
      LOG.warn("A file has failed after it was released", cause);
    }
  }

  private static void cancel(HttpClientResponse download) {
    download.exceptionHandler(reset -> { }); // Vert.x would log the reset
    download.request().reset(HTTP2_CANCEL);
    download.resume();
  }

  private static boolean holdsUpConnection(ReadStream<?> source) {
    return source instanceof HttpServerRequest || source instanceof HttpServerFileUpload
        || source instanceof RecordParser || source instanceof JsonParser; // they pause the stream that they parse
  }

  private static boolean hasEnded(ReadStream<?> source) {
    return source instanceof HttpServerRequest upload && upload.isEnded();
  }

  private static void detach(ReadStream<?> source) {
    source.pause();
    source.endHandler(null);
    source.exceptionHandler(null);
  }

  private static void guarded(Runnable call) {
    try {
      call.run();
    } catch (Throwable e) { // a source that fails here has a bug, which its owner must see
      Context context = Vertx.currentContext();
      if (context == null) {
        LOG.warn("A stream has failed while it was released", e);
      } else {
        context.runOnContext(now -> {
          throw Failures.of(e);
        });
      }
    }
  }
}
