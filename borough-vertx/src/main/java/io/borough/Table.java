package io.borough;

import io.borough.codec.Codec;
import io.borough.impl.encoding.KeyPlaces;
import io.borough.impl.spi.KeyUpdates;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A durable, ordered map in an actor's partition: see {@link PartitionActor#declareTable(String, Class, Class)}.
 *
 * <pre>{@code
 * private final Table<Long, Message> messages = declareTable("messages", Long.class, Message.class);
 *
 * messages.put(17L, message);
 * messages.reversed().page(cursor, 50);
 * }</pre>
 *
 * <p>Rows stay on the disk, so a table may have any size. Reads see the turn's own writes, and writes take effect with
 * the turn or not at all. A row is stored under the key {@code :NAME/} with its encoded key.
 *
 * <p>The methods belong to a call of the actor, as those of a {@link Value} do, and fail as those of {@link Turn} do.
 * They throw {@link io.borough.error.RejectedException} {@code INVALID_ARGUMENT} for a null and for what a codec
 * refuses to encode. A read of a row that cannot be decoded fails with that code.
 *
 * <p>Thread: the actor's context.
 *
 * @param <K> the keys' type
 * @param <V> the values' type
 */
public final class Table<K, V> extends TableRange<K, V> {
  Table(Declaration declared, Codec<K> keys, Codec<V> values) {
    super(declared, keys, values, startingWith(declared.key()), false);
  }

  /**
   * Reads a row.
   *
   * @param key not null
   * @return a new object, or null when the key is absent
   */
  public Future<@Nullable V> get(K key) {
    ReadTurn turn = declared.reading();
    List<Buffer> places = places(key, KeyPlaces::toRead);
    Buffer storedKey = places.getFirst();
    return (turn instanceof KeyUpdates.Reads reads ? reads.getFirst(places) : turn.get(storedKey))
        .map(bytes -> bytes == null ? null : declared.decodeRow(values, bytes, keys, storedKey));
  }

  /**
   * Writes a row when the turn succeeds, and ends the time to live of the row that it replaces.
   *
   * @param key not null
   * @param value not null; encoded at once
   */
  public void put(K key, V value) {
    Turn turn = declared.writing();
    List<Buffer> places = placesToPut(key, false);
    Buffer bytes = encoded(value);
    turn.put(vacate(turn, places), bytes);
  }

  /**
   * Writes a row that expires when the turn succeeds, as {@link Turn#put(Buffer, Buffer, Duration)} does.
   *
   * @param key not null
   * @param value not null; encoded at once
   * @param ttl its time to live, 1 ms or more
   */
  public void put(K key, V value, Duration ttl) {
    Turn turn = declared.writing();
    List<Buffer> places = placesToPut(key, true);
    Buffer bytes = encoded(value);
    turn.put(vacate(turn, places), bytes, ttl);
  }

  /**
   * Reads a row, and writes what a function makes of it, without a time to live. Both steps are one operation: later
   * operations of the turn come after it, and the turn waits for it, whether or not its future is awaited. A failure
   * that the actor does not handle fails the turn.
   *
   * @param key not null
   * @param change gets the value, or null when the key is absent; returns the new value, which is not null
   * @return the new value
   */
  public Future<V> update(K key, UnaryOperator<@Nullable V> change) {
    Turn turn = declared.writing();
    List<Buffer> places = placesToPut(key, false);
    Buffer storedKey = places.getFirst();
    Function<Buffer, V> write = bytes -> {
      V next = change.apply(bytes == null ? null : declared.decodeRow(values, bytes, keys, storedKey));
      Buffer changed = encoded(next);
      turn.put(vacate(turn, places), changed);
      return next;
    };
    return turn instanceof KeyUpdates updates ? updates.update(places, write)
        : turn.get(storedKey).map(write);
  }

  /**
   * Deletes a row when the turn succeeds; absent is no error.
   *
   * @param key not null
   */
  public void delete(K key) {
    Turn turn = declared.writing();
    turn.delete(vacate(turn, places(key, KeyPlaces::toRead)));
  }

  /**
   * Returns this table for a callback that does not run on its call's context, such as a handler of a request's stream.
   *
   * @param turn the turn or read of this actor that the callback belongs to
   * @return the table for that call alone
   */
  public Table<K, V> in(ReadTurn turn) {
    return new Table<>(declared.in(turn), keys, values);
  }

  /** {@return this table without its codecs, to read, replace or delete rows that they cannot decode} */
  public Table<Buffer, Buffer> asBytes() {
    return new Table<>(declared, Codec.buffer(), Codec.buffer());
  }

  private List<Buffer> placesToPut(K key, boolean expires) {
    RowConversion conversion = declared.actor().conversion;
    if (conversion == null) {
      return places(key, KeyPlaces::toWrite);
    }
    List<Buffer> places = conversion.isOfRow(places(key, KeyPlaces::toRead)) ? List.of(conversion.key())
        : places(key, KeyPlaces::toWrite);
    conversion.notePut(declared, places.getFirst(), expires);
    return places;
  }

  private List<Buffer> places(K key, BiFunction<Codec<K>, K, List<Buffer>> finder) {
    List<Buffer> places = declared.encodeBy(each -> finder.apply(keys, each), key, "key");
    return places.size() == 1 ? List.of(declared.stored(places.getFirst()))
        : places.stream().map(declared::stored).toList();
  }

  private static Buffer vacate(Turn turn, List<Buffer> places) {
    return turn instanceof KeyUpdates updates ? updates.vacate(places) : places.getFirst();
  }

  private Buffer encoded(V value) {
    return declared.encodeValue(values, values::encode, value);
  }
}
