package io.borough.examples.bridges;

import io.borough.Change;
import io.borough.StateDeclaration;
import io.borough.TypedChange;
import io.vertx.core.Future;
import io.vertx.core.json.Json;
import io.vertx.sqlclient.Row;
import io.vertx.sqlclient.RowSet;
import io.vertx.sqlclient.SqlConnection;
import io.vertx.sqlclient.Tuple;
import java.util.List;
import java.util.function.BiFunction;

/**
 * Says which rows a {@link SqlCopy} copies, and turns their changes into SQL. You create the SQL table, with {@link
 * #KEY_COLUMNS} and your own columns. Only its copy may write to it.
 *
 * @param <K> the type of the declared table's keys
 * @param <V> the type of its rows
 * @param partitions the prefix of the partitions whose rows are copied
 * @param declaration a table, or a value, which is one row without a key
 * @param name of the SQL table. It becomes a part of the statements, as the columns do, so never take it from a user
 * @param columns your own columns
 * @param values returns a row's values for these columns. Vert.x's client narrows a number to its column's type
 *     without a check, so give a {@code long} a {@code bigint}
 */
public record SqlTable<K, V>(String partitions, StateDeclaration<K, V> declaration, String name, List<String> columns,
    BiFunction<K, V, Tuple> values) {
  /** The stored key sorts in PostgreSQL as it does in Borough, so a cleared range is a range in SQL too. */
  public static final String KEY_COLUMNS =
      "partition text, stored_key bytea, generation bigint NOT NULL, PRIMARY KEY (partition, stored_key)";

  /** Each change has a statement of its own, so that a failure can name the row. */
  Future<?> apply(SqlConnection sql, TypedChange<K, V> item, long generation) {
    return Future.succeededFuture().compose(now -> send(sql, item, generation)) // also fails if your function throws
        .recover(cause -> Future.failedFuture(new IllegalStateException(describe(item), cause)));
  }

  private Future<RowSet<Row>> send(SqlConnection sql, TypedChange<K, V> item, long generation) {
    Change change = item.change();
    return switch (change.kind()) {
      case PUT -> put(sql, item, generation);
      case DELETE, EXPIRED ->
          delete(sql, "partition = $1 AND stored_key = $2", Tuple.of(change.partition(), change.key()));
      case CLEAR -> delete(sql, "partition = $1 AND stored_key >= $2 AND stored_key < $3",
          Tuple.of(change.partition(), change.range().startInclusive(), change.range().endExclusive()));
      case DROPPED -> delete(sql, "partition = $1", Tuple.of(change.partition())); // also an erasure
      case SNAPSHOT_END -> delete(sql, "generation < $1", Tuple.of(generation));
      default -> Future.succeededFuture(); // the other marks only move the cursor
    };
  }

  private Future<RowSet<Row>> put(SqlConnection sql, TypedChange<K, V> item, long generation) {
    Tuple row = Tuple.of(item.partition(), item.change().key(), generation);
    Tuple own = values.apply(item.key(), item.value());
    if (own.size() != columns.size()) { // a tuple returns null for a value that it lacks
      throw new IllegalArgumentException("there are " + own.size() + " values for the columns " + columns);
    }
    StringBuilder names = new StringBuilder("partition, stored_key, generation");
    StringBuilder parameters = new StringBuilder("$1, $2, $3");
    StringBuilder updates = new StringBuilder("generation = EXCLUDED.generation");
    for (int i = 0; i < columns.size(); i++) {
      row.addValue(own.getValue(i));
      names.append(", ").append(columns.get(i));
      parameters.append(", $").append(row.size());
      updates.append(", ").append(columns.get(i)).append(" = EXCLUDED.").append(columns.get(i));
    }
    return sql.preparedQuery("INSERT INTO " + name + " (" + names + ") VALUES (" + parameters
        + ") ON CONFLICT (partition, stored_key) DO UPDATE SET " + updates).execute(row);
  }

  private Future<RowSet<Row>> delete(SqlConnection sql, String condition, Tuple parameters) {
    return sql.preparedQuery("DELETE FROM " + name + " WHERE " + condition).execute(parameters);
  }

  /** Names and keys are users' text. As JSON strings they cannot forge a line of the log. */
  private String describe(TypedChange<K, V> item) {
    return name + " did not take the " + item.kind()
        + (item.key() == null ? "" : " of the row " + Json.encode(item.key().toString()))
        + (item.partition() == null ? "" : " in the partition " + Json.encode(item.partition()));
  }
}
