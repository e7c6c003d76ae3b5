package io.borough;

import io.borough.codec.Codec;
import io.borough.impl.spi.TableWalks;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One step of a partition's change to the next version: see {@link PartitionActor#migrateState}.
 *
 * <pre>{@code
 * protected Future<Boolean> migrateState(Migration migration) {
 *   if (migration.from() != 1) {
 *     return Future.succeededFuture(true);
 *   }
 *   Table<Long, String> names = migration.table("seats", Long.class, String.class);
 *   return migration.takeValue("price", Long.class, cents -> price.set(new Price(cents, "EUR")))
 *       .compose(taken -> migration.forEachRow(names, (number, name) -> seats.put(number, new Seat(name))));
 * }
 * }</pre>
 *
 * <p>Every step runs the same code on a new actor. The partition stores which values and rows the former steps have
 * passed to their actions, so that each is converted once. An action writes before it returns. After a walk that has
 * left rows, the step converts nothing more, so walks and values keep their order.
 *
 * <p>Fields and local variables do not outlast a step, and code outside of an action runs in every step. So keep sums
 * in values, and do what must happen once when a walk has completed with true. Borough rehearses each step that
 * leaves rows, and fails it if the result depends on where it ends, or if it keeps something of its rows in a field or
 * a local variable. A rehearsal is discarded, and its walks complete with true early, so leave effects outside of the
 * cluster to tasks and {@link Turn#onCommit}.
 *
 * <p>Thread: the actor's context, until the step ends.
 */
public final class Migration {
  private static final String ENDED = "";

  private final PartitionActor actor;
  private final Turn turn;
  private final int from;
  private final Map<String, String> progress; // stored: by a value's key or a table's prefix, a cursor or ENDED
  private final Set<String> used = new HashSet<>(); // the keys of that map which this step has used
  private boolean hasLeftRows; // what the code converts after that walk must wait for the walk's end

  Migration(PartitionActor actor, Turn turn, int from, Map<String, String> progress) {
    this.actor = actor;
    this.turn = turn;
    this.from = from;
    this.progress = progress;
  }

  /** {@return the version that the partition has; 0 when it was written without one} */
  public int from() {
    return from;
  }

  /** {@return the turn of this step, which has no payload and no id} */
  public Turn turn() {
    return turn;
  }

  /**
   * Deletes a stored value, and passes it in its previous type to an action, which writes the new form. Does nothing
   * when no value is stored, or when a former step has taken it.
   *
   * @param name under which the value was declared; a step takes each name once
   * @param type its previous class
   * @param action may set a value of the same name
   * @param <T> the previous type
   * @return true when the action has run or was not needed; false after a {@link #forEachRow} that has left rows
   */
  public <T> Future<Boolean> takeValue(String name, Class<T> type, Consumer<T> action) {
    return takeValue(name, Declarations.valuesOf(name, type), action);
  }

  /**
   * Takes a value with a codec; otherwise as {@link #takeValue(String, Class, Consumer)}.
   *
   * @param name under which the value was declared
   * @param codec its previous codec
   * @param action may set a value of the same name
   * @param <T> the previous type
   * @return true when the action has run or was not needed; false after a {@link #forEachRow} that has left rows
   */
  public <T> Future<Boolean> takeValue(String name, Codec<T> codec, Consumer<T> action) {
    Declaration value = declaration("value", name, "", codec);
    String part = use(value);
    if (hasLeftRows || progress.containsKey(part)) {
      return Future.succeededFuture(!hasLeftRows);
    }
    return turn.get(value.key()).map(stored -> {
      if (stored != null) {
        T previous = value.decode(codec, stored);
        ((TableWalks) turn).runAction(() -> {
          turn.delete(value.key());
          action.accept(previous);
        });
      }
      progress.put(part, ENDED);
      return true;
    });
  }

  /**
   * Writes a value in a form that the actor does not declare, because a later migration changes it again.
   *
   * @param name of the value in the next version
   * @param codec of the value in the next version, such as {@link Codec#of(Class)}
   * @param value not null
   * @param <T> its type
   */
  public <T> void setValue(String name, Codec<T> codec, T value) {
    new Value<>(declaration("value", name, "", codec), codec, null).set(value);
  }

  /**
   * Returns a table with the types of another version. The actor need not declare it.
   *
   * @param name of the table
   * @param keys their class
   * @param values their class
   * @param <K> the keys' type
   * @param <V> the values' type
   * @return the table, for this step alone
   */
  public <K, V> Table<K, V> table(String name, Class<K> keys, Class<V> values) {
    return table(name, Declarations.keysOf(name, keys), Declarations.valuesOf(name, values));
  }

  /**
   * Returns a table with codecs; otherwise as {@link #table(String, Class, Class)}.
   *
   * @param name of the table
   * @param keys their codec
   * @param values their codec
   * @param <K> the keys' type
   * @param <V> the values' type
   * @return the table, for this step alone
   */
  public <K, V> Table<K, V> table(String name, Codec<K> keys, Codec<V> values) {
    Declarations.requireCodec(name, keys);
    return new Table<>(declaration("table", name, "/", values), keys, values);
  }

  /**
   * Passes the next rows of a table to an action, in the order of their keys: up to 1,000 rows or about 256 KiB in each
   * step. A step that ends the migration or clears the table before the last row fails.
   *
   * @param table a step walks each table once
   * @param action may delete its row, or replace it, which keeps its expiry unless the put has one. A put of another
   *     key into this table fails, because a later step would meet it. For other tables see {@link #timeToLive}
   * @param <K> the keys' type
   * @param <V> the values' type
   * @return whether all rows have been passed, by this step or a former one
   */
  public <K, V> Future<Boolean> forEachRow(Table<K, V> table, BiConsumer<K, V> action) {
    String part = use(table.declared);
    String cursor = progress.get(part);
    if (ENDED.equals(cursor)) {
      return Future.succeededFuture(!hasLeftRows);
    }
    Buffer after = cursor == null ? null : Buffer.buffer(Base64.getUrlDecoder().decode(cursor));
    if (hasLeftRows) {
      return ((TableWalks) turn).postponeRows(table.declared.key(), after).map(false);
    }
    return ((TableWalks) turn).nextRows(table.declared.key(), after, Arrays.asList(action, actor)).map(rows -> {
      List<Entry> passed = rows.entries();
      ((TableWalks) turn).runAction(() -> passed.forEach(entry -> convert(table, entry, action)));
      if (!rows.more()) {
        progress.put(part, ENDED);
      } else if (!passed.isEmpty()) {
        progress.put(part, TableRange.cursorOf(passed.get(passed.size() - 1).key()));
      }
      hasLeftRows |= rows.more();
      return !rows.more();
    });
  }

  private <K, V> void convert(Table<K, V> table, Entry entry, BiConsumer<K, V> action) {
    Page.Row<K, V> row = table.row(entry);
    actor.conversion = new RowConversion(turn, table.declared, entry);
    try {
      action.accept(row.key(), row.value());
      actor.conversion.end();
    } finally {
      actor.conversion = null;
    }
  }

  /**
   * Tells an action of {@link #forEachRow} when its row expires. If the row does, and the action puts a row without a
   * time to live into another table, the step fails unless the action has called this method.
   *
   * @return the time for {@link Table#put(Object, Object, Duration)}; null when the row does not expire
   * @throws IllegalStateException outside of such an action
   */
  public @Nullable Duration timeToLive() {
    if (actor.conversion == null) {
      throw new IllegalStateException("timeToLive() is called outside of an action of forEachRow");
    }
    return actor.conversion.timeToLive();
  }

  private Declaration declaration(String kind, String name, String separator, Codec<?> codec) {
    Declarations.requireCodec(name, codec);
    return new Declaration(actor, Declarations.describe(kind, name), Declarations.keyOf(kind, name, separator), turn);
  }

  /** Returns a declaration's key in the progress. Two uses would share one cursor, and each would miss rows. */
  private String use(Declaration declared) {
    String part = declared.key().toString();
    if (!used.add(part)) {
      throw Declaration.invalid("one step of a migration converts " + declared + " twice", null);
    }
    return part;
  }

  Map<String, String> progress() {
    return progress;
  }

  /** Calls the actor, and fails a step that would leave a part of the old state in the new version. */
  Future<Boolean> run() {
    return Objects.requireNonNull(actor.migrateState(this), "migrateState returned a null future").map(ended -> {
      if (Objects.requireNonNull(ended, "migrateState completed with null")) {
        used.addAll(progress.keySet());
        List<String> open = used.stream().filter(part -> !ENDED.equals(progress.get(part))).sorted().toList();
        if (!open.isEmpty()) {
          throw new IllegalStateException("migrateState completed with true before it had converted " + open
              + ": return what takeValue and forEachRow return");
        }
      }
      return ended;
    });
  }
}
