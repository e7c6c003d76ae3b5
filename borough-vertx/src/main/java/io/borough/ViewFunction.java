package io.borough;

import io.borough.codec.Codec;
import io.borough.impl.encoding.StateCodecs;
import io.borough.impl.spi.RangedViewFunction;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiFunction;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.NonNull;
import org.jspecify.annotations.Nullable;

/**
 * Makes the rows of a {@link View} from one entry. The rows must depend on the arguments alone, because the function
 * may be called more than once for an entry, and on any node that has declared the view.
 *
 * <p>Thread: a worker of the node's Vert.x, one call at a time for each view. Only a call that outlasts a takeover or a
 * stop of its node may run beside the next one.
 */
@FunctionalInterface
public interface ViewFunction {
  /**
   * Returns the rows of an entry, which replace its former rows. An exception, a null or too large a result makes the
   * view stuck: the call is repeated until it succeeds, or until the entry is changed or removed.
   *
   * @param partition the entry's partition
   * @param entry the entry, with its key and value; do not change its buffers
   * @return at most 1,000 rows, which take at most a quarter of {@code maxBatchBytes}; empty for none
   */
  List<ViewRow> rows(String partition, Entry entry);

  /**
   * Returns the keys whose entries the function is given. Other entries, such as the parts of blobs, are not sent to
   * the node that keeps the view. Changing the range needs a new version of the view.
   *
   * @return all keys, unless this method is overridden
   */
  default KeyRange keys() {
    return KeyRange.all();
  }

  /**
   * Returns this function for a view that is not stuck when the function throws an exception, as it does for a value
   * that cannot be decoded. Such an entry has no rows, and {@link io.borough.info.ViewInfo#skipped()} counts it, until
   * the entry is written again or removed, or a new version of the view is built.
   *
   * <p>An {@link Error}, a null or too large a result still makes the view stuck.
   *
   * @return the function to declare; one that wraps it skips nothing
   */
  default ViewFunction skippingUnreadable() {
    return RangedViewFunction.of(this).skipping();
  }

  /**
   * Returns this function for a view that keeps {@link View#totals(Buffer) totals}: a count for every leading part of
   * its key. Adding, changing or removing totals needs a new version of the view.
   *
   * @param key the record that is the key of every row. A row with another key makes the view stuck
   * @return the function to declare; one that wraps it has no totals
   */
  default ViewFunction withTotals(Class<? extends Record> key) {
    return withTotals(key, Buffer.class, Map.of());
  }

  /**
   * Returns this function for a view that keeps sums beside the counts of {@link #withTotals(Class)}.
   *
   * @param key the record that is the key of every row
   * @param value the class of every row's value, as for {@link ViewPage.Row#valueAs}
   * @param sums at most 16, whose names are formed as those of views are. Each function returns what a row adds to its
   *     sum, and must depend on the value alone. An exception makes the view stuck, even if the view skips
   *     unreadable entries
   * @param <V> the values' type
   * @return the function to declare; one that wraps it has no totals
   */
  default <V> ViewFunction withTotals(Class<? extends Record> key, Class<V> value,
      Map<String, ToLongFunction<V>> sums) {
    Objects.requireNonNull(key, "key");
    Objects.requireNonNull(value, "value");
    return RangedViewFunction.of(this).totalling(key, bytes -> ViewRow.valueAs(value, bytes), Map.copyOf(sums));
  }

  /**
   * Makes a function of a {@link Value} that actors declare. A value that is not stored has no rows, whatever its
   * initial value.
   *
   * @param name the value's name
   * @param type its class
   * @param rows is given the partition and the value
   * @param <T> the value's type
   * @return a function of that value alone
   */
  static <T> ViewFunction ofValue(String name, Class<T> type, BiFunction<String, T, List<ViewRow>> rows) {
    return ofValue(name, Declarations.valuesOf(name, type), rows);
  }

  /**
   * Makes a function of a {@link Value} that actors declare with a codec.
   *
   * @param name the value's name
   * @param codec its codec
   * @param rows is given the partition and the value
   * @param <T> the value's type
   * @return a function of that value alone
   */
  static <T> ViewFunction ofValue(String name, Codec<T> codec, BiFunction<String, T, List<ViewRow>> rows) {
    Declarations.requireCodec(name, codec);
    Objects.requireNonNull(rows, "rows");
    Buffer key = Declarations.keyOf("value", name, "");
    return new RangedViewFunction(Declarations.describe("value", name), codec, KeyRange.all().gte(key).lte(key),
        (partition, entry) -> rows.apply(partition, StateCodecs.decodeDeclared(codec, entry.value())));
  }

  /**
   * Makes a function of a {@link Value} from the declaration that its actors have.
   *
   * @param value the declaration
   * @param rows is given the partition and the stored value
   * @param <T> the value's type
   * @return a function of that value alone
   */
  static <T extends @Nullable Object> ViewFunction ofValue(ValueDeclaration<T> value,
      BiFunction<String, @NonNull T, List<ViewRow>> rows) {
    return ofValue(value.name(), value.values, rows);
  }

  /**
   * Makes a function of each row of a {@link Table} from the declaration that its actors have.
   *
   * @param table the declaration
   * @param rows is given the partition and the table's row
   * @param <K> the keys' type
   * @param <V> the values' type
   * @return a function of that table alone
   */
  static <K, V> ViewFunction ofTable(TableDeclaration<K, V> table,
      BiFunction<String, Page.Row<K, V>, List<ViewRow>> rows) {
    return ofTable(table.name(), table.keys, table.values, rows);
  }

  /**
   * Makes a function of each row of a {@link Table} that actors declare.
   *
   * @param name the table's name
   * @param keys the class of its keys
   * @param values the class of its values
   * @param rows is given the partition and the table's row
   * @param <K> the keys' type
   * @param <V> the values' type
   * @return a function of that table alone
   */
  static <K, V> ViewFunction ofTable(String name, Class<K> keys, Class<V> values,
      BiFunction<String, Page.Row<K, V>, List<ViewRow>> rows) {
    return ofTable(name, Declarations.keysOf(name, keys), Declarations.valuesOf(name, values), rows);
  }

  /**
   * Makes a function of each row of a {@link Table} that actors declare with codecs.
   *
   * @param name the table's name
   * @param keys the codec of its keys
   * @param values the codec of its values
   * @param rows is given the partition and the table's row
   * @param <K> the keys' type
   * @param <V> the values' type
   * @return a function of that table alone
   */
  static <K, V> ViewFunction ofTable(String name, Codec<K> keys, Codec<V> values,
      BiFunction<String, Page.Row<K, V>, List<ViewRow>> rows) {
    Declarations.requireCodec(name, keys);
    Declarations.requireCodec(name, values);
    Objects.requireNonNull(rows, "rows");
    Buffer prefix = Declarations.keyOf("table", name, "/");
    return new RangedViewFunction(Declarations.describe("table", name), values, KeyRange.prefix(prefix),
        (partition, entry) -> rows.apply(partition, new Page.Row<>(
            keys.decode(entry.key().getBuffer(prefix.length(), entry.key().length())),
            StateCodecs.decodeDeclared(values, entry.value()))));
  }
}
