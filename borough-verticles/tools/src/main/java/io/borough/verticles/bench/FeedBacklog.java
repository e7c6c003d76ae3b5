package io.borough.verticles.bench;

import io.borough.Borough;
import io.borough.ChangeCursor;
import io.borough.ChangeOptions;
import io.borough.ChangeStream;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.util.function.LongConsumer;
import java.util.stream.Stream;

/** Puts that feeds read again and again from the same cursor. Thread: the driver's event loop. */
final class FeedBacklog {
  private static final int WRITERS = 64;

  private final Borough borough;
  private final Workload workload;
  private final Buffer value;
  private ChangeCursor before;
  private int next;

  FeedBacklog(Borough borough, Workload workload) {
    this.borough = borough;
    this.workload = workload;
    this.value = workload.value();
  }

  /** Takes a cursor, and then writes every entry by a put of its own. Returns the step that reads these changes. */
  Future<LoadGenerator.Step> write() {
    ChangeStream now = borough.changes(Workload.PREFIX, new ChangeOptions());
    return now.started().compose(started -> {
      before = now.cursor();
      now.close();
      return Future.all(Stream.generate(() -> Future.<Void>future(this::putNext)).limit(WRITERS).toList());
    }).map(written -> this::read);
  }

  private void putNext(Promise<Void> done) {
    if (next == workload.keys()) {
      done.complete();
      return;
    }
    int entry = next++;
    borough.partition(workload.partition(entry)).put(Workload.key(entry), value)
        .onComplete(revision -> putNext(done), done::fail);
  }

  private Future<?> read(LongConsumer units) {
    Promise<Void> caughtUp = Promise.promise();
    int[] left = {workload.keys()};
    ChangeStream feed = borough.changes(Workload.PREFIX, new ChangeOptions().setAfter(before));
    feed.exceptionHandler(caughtUp::tryFail).handler(change -> {
      units.accept(1);
      if (--left[0] == 0) {
        caughtUp.tryComplete();
      }
    });
    return caughtUp.future().eventually(feed::close);
  }
}
