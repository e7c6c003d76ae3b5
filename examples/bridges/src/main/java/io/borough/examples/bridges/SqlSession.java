package io.borough.examples.bridges;

import io.vertx.core.Future;
import io.vertx.pgclient.PgConnectOptions;
import io.vertx.sqlclient.PreparedStatement;
import io.vertx.sqlclient.Row;
import io.vertx.sqlclient.RowSet;
import io.vertx.sqlclient.SqlConnection;
import io.vertx.sqlclient.Tuple;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * Runs one transaction after another on a connection, which may be closed at any moment. No setting and no prepared
 * statement outlasts its transaction, so the connection may lead through PgBouncer.
 *
 * <p>Thread: the connection's event loop.
 */
final class SqlSession {
  /** A database that is silent for so long gets a new connection. */
  static final long TIMEOUT_MINUTES = 5;
  /** A process that is paused within a transaction must not keep its locks from its successor. */
  private static final String BEGIN = "BEGIN; SET LOCAL idle_in_transaction_session_timeout = '30s'";

  private final SqlConnection connection;

  /** A statement, with a function that adds to its failure which row has failed. */
  record Statement(String text, Tuple values, UnaryOperator<Throwable> explain) {}

  /** Takes a connection that was made with {@link #options}. */
  SqlSession(SqlConnection connection) {
    this.connection = connection;
  }

  /** Turns off the mode for proxies too: it would prepare a statement twice, and a transaction needs no such mode. */
  static PgConnectOptions options(PgConnectOptions given) {
    Map<String, String> properties = new HashMap<>(given.getProperties());
    properties.remove("extra_float_digits"); // a default of Vert.x, which PgBouncer refuses
    return new PgConnectOptions(given).setProperties(properties).setCachePreparedStatements(false)
        .setUseLayer7Proxy(false);
  }

  /**
   * Commits the work if it succeeds. After a failure the caller must close the connection, which rolls the work back.
   *
   * <p><b>Do not use {@link SqlConnection#begin} here.</b> Closing the connection would then send a {@code ROLLBACK},
   * and statements that the work sends afterwards would each be committed alone.
   */
  <T> Future<T> transact(Supplier<Future<T>> work) {
    return connection.query(BEGIN).execute().compose(begun -> work.get())
        .compose(result -> connection.query("COMMIT").execute().map(result))
        .timeout(TIMEOUT_MINUTES, TimeUnit.MINUTES);
  }

  /** Runs a statement of the open transaction. */
  Future<RowSet<Row>> run(String text, Tuple values) {
    return connection.preparedQuery(text).execute(values);
  }

  /** Sends statements of the open transaction all at once. PostgreSQL runs them in their order. */
  Future<?> runAll(List<Statement> statements) {
    Map<String, Future<PreparedStatement>> prepared = new HashMap<>();
    statements.forEach(each ->
        prepared.computeIfAbsent(each.text(), text -> explained(each, connection.prepare(text))));
    return Future.all(List.copyOf(prepared.values()))
        .compose(ready -> Future.all(statements.stream()
            .map(each -> explained(each, prepared.get(each.text()).result().query().execute(each.values()))).toList()))
        .compose(executed -> Future.all(prepared.values().stream().map(each -> each.result().close()).toList()));
  }

  private static <T> Future<T> explained(Statement statement, Future<T> result) {
    return result.recover(cause -> Future.failedFuture(statement.explain().apply(cause)));
  }
}
