package io.borough.impl.flow;

import io.borough.impl.async.CallerContext;
import io.borough.impl.async.Contexts;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.file.AsyncFile;
import java.util.function.BooleanSupplier;

/**
 * How much of a file lies after its read position. An {@link AsyncFile} does not tell its position, so the rest is read
 * and counted.
 */
record FileRest(long bytes, long fileBytes) {
  private static final long POLL_MS = 10;
  private static final int POLLS = 30; // a read that has found the file's end leaves no trace to wait for

  /**
   * Measures a file, and leaves it where it stood, paused and without handlers.
   *
   * <p>A file that was paused with a buffer in its queue reads on when it is resumed, and also when it gets a handler.
   * Both together would read parts twice, so it is first resumed without a handler. A read that is still open then
   * moves the position, and lowers the read length by as much. So the read length does the counting.
   *
   * @param released completes when the file's former reader has removed its handlers, which would stop the measurement
   * @param isIdle whether that reader's last read is known to have ended. A late one would spoil the count
   */
  static Future<FileRest> measure(AsyncFile file, Future<Void> released, BooleanSupplier isIdle) {
    long readLength = file.getReadLength(); // at once, because that reader's further reads move the file too
    return released.transform(free -> measure(file, readLength, isIdle));
  }

  private static Future<FileRest> measure(AsyncFile file, long readLength, BooleanSupplier isIdle) {
    Promise<Void> ended = Promise.promise();
    file.handler(null).endHandler(null).exceptionHandler(ended::tryFail);
    file.resume();
    return whenIdle(file, isIdle, POLLS).compose(idle -> file.size()).compose(size -> {
      long unread = Math.max(0, size - (readLength - file.getReadLength()));
      file.setReadLength(unread).endHandler(ended::tryComplete).handler(buffer -> { });
      return ended.future().compose(end -> nextRead(file)).map(idle -> {
        long bytes = size - file.getReadLength();
        file.pause().endHandler(null).exceptionHandler(null).setReadPos(size - bytes).setReadLength(readLength);
        return new FileRest(bytes, size);
      });
    });
  }

  private static Future<Void> whenIdle(AsyncFile file, BooleanSupplier isIdle, int polls) {
    return nextRead(file).compose(read -> polls == 0 || isIdle.getAsBoolean() ? Future.succeededFuture()
        : Contexts.timer(Vertx.currentContext(), POLL_MS).compose(later -> whenIdle(file, isIdle, polls - 1)));
  }

  /** Completes in a later task, never within a handler of the file. */
  private static Future<Buffer> nextRead(AsyncFile file) {
    return CallerContext.returning(file.read(Buffer.buffer(), 0, 0, 1));
  }
}
