package io.borough.examples.bridges;

import io.borough.Change;
import io.borough.StateDeclaration;
import io.borough.TypedChange;
import io.borough.examples.bridges.SqlSession.Statement;
import io.vertx.core.Future;
import io.vertx.core.json.Json;
import io.vertx.sqlclient.RowSet;
import io.vertx.sqlclient.Tuple;
import io.vertx.sqlclient.desc.ColumnDescriptor;
import java.math.BigDecimal;
import java.util.List;
import java.util.Optional;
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
 * @param values returns a row's values for these columns. Vert.x's client drops the fraction of a number for a column
 *     of integers, and PostgreSQL refuses a text that has U+0000
 */
public record SqlTable<K, V>(String partitions, StateDeclaration<K, V> declaration, String name, List<String> columns,
    BiFunction<K, V, Tuple> values) {
  /** The stored key sorts in PostgreSQL as it does in Borough, so a cleared range is a range in SQL too. */
  public static final String KEY_COLUMNS =
      "partition text, stored_key bytea, generation bigint NOT NULL, PRIMARY KEY (partition, stored_key)";
  private static final int MAX_NAME_BYTES = 512; // of a partition

  /**
   * Returns what the column {@code partition} has for a partition. That is its name, unless the name has U+0000, which
   * PostgreSQL cannot store. Then each backslash is doubled, each U+0000 becomes {@code \0}, and 512 blanks follow. The
   * blanks make the text longer than any name, so that no two partitions share their rows.
   */
  public static String storedName(String partition) {
    return partition.indexOf(0) < 0 ? partition
        : partition.replace("\\", "\\\\").replace("\0", "\\0") + " ".repeat(MAX_NAME_BYTES);
  }

  /** Says what is copied. The cursor itself knows the prefix of the partitions. */
  String definition() {
    return Json.encode(declaration.name()) + " " + columns.stream().sorted().toList();
  }

  Future<List<ColumnDescriptor>> types(SqlSession sql) {
    return sql.run("SELECT " + String.join(", ", columns) + " FROM " + name + " LIMIT 0", Tuple.tuple())
        .map(RowSet::columnDescriptors);
  }

  Future<Long> highestGeneration(SqlSession sql) {
    return sql.run("SELECT coalesce(max(generation), 0) FROM " + name, Tuple.tuple())
        .map(rows -> rows.iterator().next().getLong(0));
  }

  /** Each change has a statement of its own, so that a failure can name the row. */
  Optional<Statement> statement(TypedChange<K, V> item, long generation, List<ColumnDescriptor> types) {
    Change change = item.change();
    String partition = change.isMark() ? null : storedName(change.partition());
    try {
      return Optional.ofNullable(switch (change.kind()) {
        case PUT -> put(item, Tuple.of(partition, change.key(), generation), types);
        case DELETE, EXPIRED -> delete(item, "partition = $1 AND stored_key = $2", Tuple.of(partition, change.key()));
        case CLEAR -> delete(item, "partition = $1 AND stored_key >= $2 AND stored_key < $3",
            Tuple.of(partition, change.range().startInclusive(), change.range().endExclusive()));
        case DROPPED -> delete(item, "partition = $1", Tuple.of(partition)); // also an erasure
        case SNAPSHOT_END -> delete(item, "generation < $1", Tuple.of(generation));
        default -> null; // the other marks only move the cursor
      });
    } catch (RuntimeException e) { // also what your function throws
      throw refusal(item, e);
    }
  }

  private Statement put(TypedChange<K, V> item, Tuple row, List<ColumnDescriptor> types) {
    Tuple own = values.apply(item.key(), item.value());
    if (own.size() != columns.size()) { // a tuple returns null for a value that it lacks
      throw new IllegalArgumentException("there are " + own.size() + " values for the columns " + columns);
    }
    StringBuilder names = new StringBuilder("partition, stored_key, generation");
    StringBuilder parameters = new StringBuilder("$1, $2, $3");
    StringBuilder updates = new StringBuilder("generation = EXCLUDED.generation");
    for (int i = 0; i < columns.size(); i++) {
      if (own.getValue(i) instanceof Number number) {
        checkRange(number, types.get(i));
      }
      row.addValue(own.getValue(i));
      names.append(", ").append(columns.get(i));
      parameters.append(", $").append(row.size());
      updates.append(", ").append(columns.get(i)).append(" = EXCLUDED.").append(columns.get(i));
    }
    return new Statement("INSERT INTO " + name + " (" + names + ") VALUES (" + parameters
        + ") ON CONFLICT (partition, stored_key) DO UPDATE SET " + updates, row, cause -> refusal(item, cause));
  }

  /** Vert.x's client would store only the low bits of a number that is too large for its column. */
  private static void checkRange(Number number, ColumnDescriptor column) {
    int bits = switch (column.typeName()) {
      case "INT2" -> Short.SIZE;
      case "INT4" -> Integer.SIZE;
      case "INT8" -> Long.SIZE;
      default -> 0;
    };
    if (bits > 0 && new BigDecimal(number.toString()).toBigInteger().bitLength() >= bits) {
      throw new IllegalArgumentException(number + " does not fit the " + bits + " bits of the column " + column.name());
    }
  }

  private Statement delete(TypedChange<K, V> item, String condition, Tuple parameters) {
    return new Statement("DELETE FROM " + name + " WHERE " + condition, parameters, cause -> refusal(item, cause));
  }

  /** Names and keys are users' text. As JSON strings they cannot forge a line of the log. */
  private IllegalStateException refusal(TypedChange<K, V> item, Throwable cause) {
    return new IllegalStateException(name + " did not take the " + item.kind()
        + (item.key() == null ? "" : " of the row " + Json.encode(item.key().toString()))
        + (item.partition() == null ? "" : " in the partition " + Json.encode(item.partition())), cause);
  }
}
