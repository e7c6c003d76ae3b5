package io.borough.examples.bridges;

import io.borough.Change;
import io.borough.ChangeCursor;
import io.borough.TypedChange;
import io.borough.examples.bridges.SqlSession.Statement;
import io.vertx.core.Future;
import io.vertx.sqlclient.Row;
import io.vertx.sqlclient.Tuple;
import io.vertx.sqlclient.desc.ColumnDescriptor;
import java.util.ArrayList;
import java.util.List;

/**
 * One connection's right to write a copy, which the copy's row in {@code feed_copies} gives.
 *
 * <p>A transaction fails unless that row is as this claim has left it. That refuses a previous holder of the singleton,
 * and notices a database that has lost commits. The singleton's token would not do, because tokens repeat after a
 * restore.
 *
 * <p>The row's <em>generation</em> grows with each claim and each snapshot. Each copied row has the generation that
 * wrote it, so the end of a snapshot can delete the rows that the snapshot lacked.
 *
 * <p>Thread: the connection's event loop.
 */
final class SqlClaim<K, V> {
  /** The transaction that has last written the row, and the identity of the SQL table. */
  private static final String VERSION = "concat(xmin, ' ', to_regclass($1)::oid)";
  private static final String CLAIM = """
      INSERT INTO feed_copies VALUES ($1, 1, NULL)
      ON CONFLICT (name) DO UPDATE SET generation = feed_copies.generation + 1
      RETURNING *, name::regclass::oid::text AS table_id, %s AS version""".formatted(VERSION);
  private static final String DEFINE = """
      UPDATE feed_copies SET cursor = CASE WHEN definition <> $2 THEN NULL ELSE cursor END, definition = $2
      WHERE name = $1 RETURNING cursor""";
  private static final String ADVANCE = """
      UPDATE feed_copies SET generation = $4, cursor = $5
      WHERE name = $1 AND generation = $2 AND %1$s = $3 RETURNING %1$s""".formatted(VERSION);

  private final SqlSession sql;
  private final SqlTable<K, V> table;
  private List<ColumnDescriptor> types; // of the table's own columns
  private long generation;
  private String version;

  SqlClaim(SqlSession sql, SqlTable<K, V> table) {
    this.sql = sql;
    this.table = table;
  }

  /**
   * Takes the copy over. That waits for an open transaction of the previous holder, so it reads that holder's last
   * cursor.
   *
   * @return the cursor's text, or null if the copy needs a snapshot
   */
  Future<String> acquire() {
    return sql.transact(() -> table.types(sql).compose(found -> {
      types = found;
      return sql.run(CLAIM, Tuple.of(table.name()));
    }).compose(rows -> {
      Row row = rows.iterator().next();
      generation = row.getLong("generation");
      version = row.getString("version");
      return row.getColumnIndex("definition") < 0 ? Future.succeededFuture(rows) // the column is optional
          : sql.run(DEFINE, Tuple.of(table.name(), row.getString("table_id") + " " + table.definition()));
    })).map(rows -> rows.iterator().next().getString("cursor"));
  }

  /** Stores whole writes with the cursor after them. A failure ends the claim. */
  Future<?> store(List<TypedChange<K, V>> items, ChangeCursor after) {
    // The rows of a table that was renamed have the generations of its former name, which may be higher.
    return sql.transact(() -> items.stream().anyMatch(item -> item.kind() == Change.Kind.SNAPSHOT_BEGIN)
        ? table.highestGeneration(sql).compose(highest -> write(items, after, Math.max(generation, highest)))
        : write(items, after, generation));
  }

  private Future<Void> write(List<TypedChange<K, V>> items, ChangeCursor after, long firstGeneration) {
    long stored = generation;
    generation = firstGeneration;
    List<Statement> statements = new ArrayList<>();
    for (TypedChange<K, V> item : items) {
      if (item.kind() == Change.Kind.SNAPSHOT_BEGIN) {
        generation++;
      }
      table.statement(item, generation, types).ifPresent(statements::add);
    }
    return sql.run(ADVANCE, Tuple.of(table.name(), stored, version, generation, after.toString())).compose(rows -> {
      if (rows.size() == 0) {
        return Future.failedFuture("another holder has claimed the copy " + table.name()
            + ", or its table or its row in feed_copies was replaced");
      }
      version = rows.iterator().next().getString(0);
      return sql.runAll(statements).mapEmpty();
    });
  }
}
