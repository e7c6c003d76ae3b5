package io.borough.examples.bridges;

import io.borough.Borough;
import io.borough.Change;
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
import io.vertx.sqlclient.Row;
import io.vertx.sqlclient.RowSet;
import io.vertx.sqlclient.Tuple;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Keeps a copy of a declared table in PostgreSQL. Each change takes effect exactly once, because one SQL transaction
 * stores whole writes together with their cursor. Run this verticle as a singleton.
 *
 * <p>The copy's row in {@code feed_copies} has the cursor and a <em>generation</em>, which grows with each
 * connection and each snapshot. A transaction fails unless the generation is still its own, which refuses a previous
 * holder of the singleton. The singleton's token would not do, because tokens repeat after a restore. Each copied row
 * has the generation that wrote it, so the end of a snapshot can delete the rows that the snapshot lacked.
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
      "CREATE TABLE feed_copies (name text PRIMARY KEY, generation bigint NOT NULL, cursor text)";

  private static final String CLAIM = """
      INSERT INTO feed_copies VALUES ($1, 1, NULL)
      ON CONFLICT (name) DO UPDATE SET generation = feed_copies.generation + 1 RETURNING generation, cursor""";
  private static final String ADVANCE = "UPDATE feed_copies SET cursor = $3 WHERE name = $1 AND generation = $2";
  private static final String RENEW = "UPDATE feed_copies SET generation = $2 WHERE name = $1";
  private static final int BATCH_BYTES = 256 * 1024; // a batch exceeds this by at most one write
  private static final int CHANGE_BYTES = 200; // counted for each change, besides its value
  private static final long SQL_MINUTES = 5; // a database that is silent for so long gets a new connection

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
    // A holder whose process is paused within a transaction must not keep its locks from its successor.
    this.database = new PgConnectOptions(database).setCachePreparedStatements(true)
        .addProperty("idle_in_transaction_session_timeout", "30s");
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
    PgConnection.connect(vertx, database).timeout(SQL_MINUTES, TimeUnit.MINUTES)
        .compose(sql -> new Attempt(sql, end).begin(anew)).onFailure(end::tryFail);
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
    private final PgConnection sql;
    private final Promise<Void> end;
    private final List<TypedChange<K, V>> write = new ArrayList<>(); // the changes of a write that is not whole yet
    private final List<TypedChange<K, V>> batch = new ArrayList<>();
    private TypedChangeStream<K, V> feed;
    private ChangeCursor cursor; // after the batch
    private long batchBytes;
    private long generation;
    private boolean storing;

    Attempt(PgConnection sql, Promise<Void> end) {
      this.sql = sql;
      this.end = end;
    }

    Future<?> begin(boolean anew) {
      end.future().onComplete(any -> sql.close()); // which rolls an open transaction back
      sql.exceptionHandler(end::tryFail).closeHandler(closed -> end.tryFail("the connection to PostgreSQL was closed"));
      // The claim waits for an open transaction of the previous holder, so it reads the last cursor of that holder.
      return run(CLAIM, Tuple.of(table.name())).timeout(SQL_MINUTES, TimeUnit.MINUTES).map(rows -> {
        Row claimed = rows.iterator().next();
        generation = claimed.getLong("generation");
        String saved = claimed.getString("cursor");
        follow(anew || saved == null ? null : ChangeCursor.parse(saved));
        return null;
      });
    }

    private void follow(ChangeCursor after) {
      // Without the marks of progress, writes to other partitions would push an idle copy's cursor out of the history.
      feed = borough.changes(table.partitions(), table.declaration(),
          new ChangeOptions().setAfter(after).setSnapshot(true).setProgress(true));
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
      transact(items, cursor).timeout(SQL_MINUTES, TimeUnit.MINUTES).onFailure(end::tryFail).onSuccess(committed -> {
        storing = false;
        store();
      });
      feed.resume();
    }

    private Future<Void> transact(List<TypedChange<K, V>> items, ChangeCursor after) {
      return sql.begin().compose(transaction -> run(ADVANCE, Tuple.of(table.name(), generation, after.toString()))
          .compose(advanced -> advanced.rowCount() == 1
              ? Future.all(items.stream().map(this::apply).toList())
              : Future.failedFuture("another holder has claimed the copy " + table.name()))
          .compose(applied -> transaction.commit()));
    }

    /** Sends an item's statement at once. PostgreSQL runs the statements of a connection in the order of sending. */
    private Future<?> apply(TypedChange<K, V> item) {
      return item.kind() == Change.Kind.SNAPSHOT_BEGIN
          ? run(RENEW, Tuple.of(table.name(), ++generation))
          : table.apply(sql, item, generation);
    }

    private Future<RowSet<Row>> run(String statement, Tuple values) {
      return sql.preparedQuery(statement).execute(values);
    }
  }
}
