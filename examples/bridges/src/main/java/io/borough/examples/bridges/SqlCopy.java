package io.borough.examples.bridges;

import io.borough.Borough;
import io.borough.ChangeCursor;
import io.borough.ChangeOptions;
import io.borough.TypedChange;
import io.borough.TypedChangeStream;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Promise;
import io.vertx.core.VerticleBase;
import io.vertx.pgclient.PgConnectOptions;
import io.vertx.pgclient.PgConnection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Keeps a copy of a declared table in PostgreSQL. Each change takes effect exactly once, because one SQL transaction
 * stores whole writes together with their cursor. Run this verticle as a singleton.
 *
 * <p>The copy's row in {@code feed_copies} has the cursor, and the <em>definition</em> to which the cursor belongs: the
 * SQL table's identity, the declaration's name and the columns. The copy takes a snapshot when one of these changes.
 *
 * <p>Nothing is skipped: after any failure the copy resumes at the stored cursor, and meets the same row again. So
 * after repairing a row in Borough, make the copy begin anew: {@code UPDATE feed_copies SET cursor = NULL,
 * generation = generation + 1 WHERE name = 'payments'}.
 *
 * <p>Thread: one event loop, which alone touches the fields.
 *
 * @param <K> the type of the table's keys
 * @param <V> the type of its rows
 */
public final class SqlCopy<K, V> extends VerticleBase {
  /** Creates the table that all copies share. Run it once, with your other migrations. */
  public static final String SCHEMA =
      "CREATE TABLE feed_copies (name text PRIMARY KEY, generation bigint NOT NULL, cursor text, definition text)";

  private static final int BATCH_BYTES = 256 * 1024; // a batch exceeds this by at most one write
  private static final int CHANGE_BYTES = 200; // counted for each change, besides its value

  private final Borough borough;
  private final PgConnectOptions database;
  private final SqlTable<K, V> table;
  private final Duration pause;
  private final Handler<Throwable> failures;
  private Promise<Void> ended; // of the present attempt; it succeeds only when the verticle stops
  private boolean stopped;

  /**
   * Prepares the copy.
   *
   * @param pause between a failure and the next attempt
   * @param failures is told why each attempt has ended; log that, and alert if it goes on
   */
  public SqlCopy(Borough borough, PgConnectOptions database, SqlTable<K, V> table, Duration pause,
      Handler<Throwable> failures) {
    this.borough = borough;
    this.database = SqlSession.options(database);
    this.table = table;
    this.pause = pause;
    this.failures = failures;
  }

  @Override
  public Future<?> start() {
    attempt(false);
    return Future.succeededFuture(); // the database may be down
  }

  @Override
  public Future<?> stop() {
    stopped = true;
    ended.tryComplete();
    return Future.succeededFuture();
  }

  private void attempt(boolean anew) {
    if (stopped) {
      return;
    }
    Promise<Void> end = Promise.promise();
    ended = end;
    Future<PgConnection> connected = PgConnection.connect(vertx, database);
    end.future().onComplete(any -> connected.onSuccess(PgConnection::close)); // which rolls an open transaction back
    connected.timeout(SqlSession.TIMEOUT_MINUTES, TimeUnit.MINUTES).compose(sql -> {
      sql.exceptionHandler(end::tryFail).closeHandler(closed -> end.tryFail("the connection to PostgreSQL was closed"));
      return new Attempt(new SqlClaim<>(new SqlSession(sql), table), end).begin(anew);
    }).onFailure(end::tryFail);
    end.future().onFailure(failure -> {
      vertx.setTimer(pause.toMillis(), timer -> attempt(isCursorGone(failure)));
      failures.handle(failure);
    });
  }

  /** The history no longer reaches back to the cursor, or the cluster was restored or replaced. */
  private static boolean isCursorGone(Throwable failure) {
    return failure instanceof BoroughException refusal
        && (refusal.code() == ErrorCode.COMPACTED || refusal.code() == ErrorCode.INVALID_CURSOR);
  }

  /** One connection and one feed, until either fails. One batch is stored while the next one is collected. */
  private final class Attempt {
    private final SqlClaim<K, V> claim;
    private final Promise<Void> end;
    private final List<TypedChange<K, V>> write = new ArrayList<>(); // the changes of a write that is not whole yet
    private final List<TypedChange<K, V>> batch = new ArrayList<>();
    private TypedChangeStream<K, V> feed;
    private ChangeCursor cursor; // after the batch
    private long batchBytes;
    private boolean storing;

    Attempt(SqlClaim<K, V> claim, Promise<Void> end) {
      this.claim = claim;
      this.end = end;
    }

    Future<Void> begin(boolean anew) {
      return claim.acquire().map(saved -> {
        follow(anew || saved == null ? null : ChangeCursor.parse(saved));
        return null;
      });
    }

    private void follow(ChangeCursor after) {
      // Without the marks of progress, writes to other partitions would push an idle copy's cursor out of the history.
      feed = borough.changes(table.partitions(), table.declaration(),
          new ChangeOptions().setAfter(after).setSnapshot(true).setInterleaved(true).setProgress(true));
      end.future().onComplete(any -> feed.close());
      feed.exceptionHandler(end::tryFail).handler(this::take);
    }

    private void take(TypedChange<K, V> item) {
      write.add(item);
      batchBytes += CHANGE_BYTES + (item.value() == null ? 0 : item.change().value().length());
      if (item.change().last()) {
        batch.addAll(write);
        write.clear();
        cursor = feed.cursor();
        if (batchBytes >= BATCH_BYTES) {
          feed.pause();
        }
        store();
      }
    }

    private void store() {
      if (storing || batch.isEmpty() || end.future().isComplete()) {
        return;
      }
      storing = true;
      List<TypedChange<K, V>> items = List.copyOf(batch);
      batch.clear();
      batchBytes = 0;
      claim.store(items, cursor).onFailure(end::tryFail).onSuccess(committed -> {
        storing = false;
        store();
      });
      feed.resume();
    }
  }
}
