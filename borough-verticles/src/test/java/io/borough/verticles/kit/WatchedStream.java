package io.borough.verticles.kit;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Channel;
import io.borough.ItemStream;
import io.borough.Payload;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.List;

/** Both sides of one stream of a payload, with all that each side was told. Thread: the simulation's. */
public final class WatchedStream {
  private static final String NAME = "body";

  private final Channel<Buffer> channel = Channel.create();
  private final Buffer written = Buffer.buffer();
  private final Buffer read = Buffer.buffer();
  private final List<Ending> endings = new ArrayList<>(); // of the reader
  private final Promise<Void> received = Promise.promise();
  private Future<Void> sent; // null until the stream is attached
  private ItemStream<Buffer> reader; // null until the stream is received
  private boolean ended; // by the writer, before any failure of its own
  private boolean stopped; // the writer has ended or failed, or was told of a failure

  private enum Ending { END, FAILURE, CLOSED, DATA_AFTER_THE_END }

  /** Attaches the stream to a payload. */
  public Payload attachTo(Payload payload) {
    channel.exceptionHandler(cause -> stopped = true);
    sent = payload.stream(NAME, channel.reader()).sent(NAME);
    return payload;
  }

  /** Begins to read the stream of a received payload. */
  public void readFrom(Payload payload) {
    reader = ItemStream.of(payload.stream(NAME));
    reader.exceptionHandler(cause -> note(Ending.FAILURE, cause));
    reader.endHandler(end -> note(Ending.END, null));
    reader.handler(bytes -> {
      read.appendBuffer(bytes);
      if (!endings.isEmpty()) {
        endings.add(Ending.DATA_AFTER_THE_END);
      }
    });
  }

  private void note(Ending ending, Throwable cause) {
    endings.add(ending);
    if (endings.size() == 1) {
      received.complete(null, cause);
    }
  }

  /** Writes at least four bytes, unless the writer has stopped. */
  public void write(int padding) {
    if (!stopped) {
      Buffer bytes = Buffer.buffer().appendInt(written.length()).appendBytes(new byte[padding]);
      written.appendBuffer(bytes);
      channel.write(bytes);
    }
  }

  public void end() {
    ended |= !stopped;
    stopped = true;
    channel.end();
  }

  public void fail() {
    stopped = true;
    channel.fail(new IllegalStateException("failed on purpose"));
  }

  /** Has the reader give up, if it reads. */
  public void close() {
    if (reader != null) {
      reader.close().onComplete(closed -> {
        if (endings.isEmpty()) {
          note(Ending.CLOSED, null);
        }
      });
    }
  }

  /** Returns the sender's outcome. */
  public Future<Void> sent() {
    return sent;
  }

  /** Returns the reader's outcome, which is a success also when it has given up. */
  public Future<Void> received() {
    return received.future();
  }

  public boolean isWhole() {
    return endings.contains(Ending.END);
  }

  /** Checks that the sender was told of the end, and that its source was released. */
  public void verifySender(String what) {
    if (sent != null) {
      assertThat(sent.isComplete()).as("the sender of %s is told", what).isTrue();
      assertThat(stopped && channel.end().isComplete()).as("the source of %s is released", what).isTrue();
      assertThat(sent.failed() || isWhole()).as("%s counts as sent only if it was read", what).isTrue();
    }
  }

  /** Checks that the reader has seen one ending, and an end only after all bytes. */
  public void verifyReader(String what) {
    if (reader != null) {
      assertThat(endings).as("the endings of %s", what).hasSize(1);
      assertThat(read.equals(isWhole() ? written : written.slice(0, read.length()))).as("bytes of %s", what).isTrue();
      assertThat(ended || !isWhole()).as("%s ends only if its writer has ended it", what).isTrue();
    }
  }
}
