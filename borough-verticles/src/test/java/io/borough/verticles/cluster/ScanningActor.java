package io.borough.verticles.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Entry;
import io.borough.EntryIterator;
import io.borough.EntryStream;
import io.borough.KeyRange;
import io.borough.PartitionActor;
import io.borough.Payload;
import io.borough.ReadTurn;
import io.borough.ScanOptions;
import io.borough.Turn;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Writes and reads by chance, and fails its turn when a read differs from a sorted map. */
final class ScanningActor extends PartitionActor {
  private final NavigableMap<String, String> model = new TreeMap<>();
  private Random random;

  @Override
  public Future<Void> activate(ReadTurn state) {
    return state.list(new ScanOptions())
        .onSuccess(all -> all.forEach(entry -> model.put(entry.key().toString(), entry.value().toString()))).mapEmpty();
  }

  /** Takes a seed as the request's body. */
  @Override
  public Future<Payload> turn(Turn turn) {
    random = new Random(Long.parseLong(turn.payload().body()));
    write(turn);
    ScanOptions options = new ScanOptions().setReverse(random.nextBoolean()).setPageSize(1 + random.nextInt(5))
        .setKeys(random.nextInt(4) > 0).setLimit(random.nextBoolean() ? -1 : random.nextInt(10))
        .setRange(random.nextBoolean() ? KeyRange.all() : KeyRange.all().gt(key()).lte(key()));
    options.setValues(!options.isKeys() || random.nextInt(4) > 0);
    NavigableMap<String, String> seen = new TreeMap<>(options.isReverse() ? model.descendingMap() : model);
    seen.keySet().removeIf(key -> !options.getRange().contains(Buffer.buffer(key)));
    EntryStream scan = turn.scan(options);
    EntryIterator iterator = turn.iterator(new ScanOptions(options).setLimit(-1));
    write(turn); // which neither may see
    List<Buffer> keys = List.of(key(), key(), key(), key());
    return scan.map(ScanningActor::text).collect(Collectors.toList())
        .map(found -> assertThat(found).as("%s", options).isEqualTo(seen.entrySet().stream()
            .limit(options.getLimit() < 0 ? seen.size() : options.getLimit()).map(e -> text(e, options)).toList()))
        .compose(same -> walk(iterator, options, seen, seen.firstEntry(), 12))
        .compose(same -> turn.getMany(keys))
        .map(values -> assertThat(values.stream().map(ScanningActor::spoiled).toList())
            .hasToString(keys.stream().map(key -> model.get("" + key)).toList() + ""))
        .mapEmpty();
  }

  private Future<Void> walk(EntryIterator iterator, ScanOptions options, NavigableMap<String, String> seen,
      Map.Entry<String, String> expected, int steps) {
    return steps == 0 ? Future.succeededFuture() : iterator.next().compose(entry -> {
      assertThat(text(entry)).as("%s", options).isEqualTo(text(expected, options));
      if (expected != null && random.nextInt(4) > 0) {
        return walk(iterator, options, seen, seen.higherEntry(expected.getKey()), steps - 1);
      }
      Buffer target = key();
      return walk(iterator.seek(target), options, seen, seen.ceilingEntry(target.toString()), steps - 1);
    });
  }

  private void write(Turn turn) {
    for (int i = random.nextInt(5); i > 0; i--) {
      Buffer key = key();
      int choice = random.nextInt(20);
      if (choice == 0) {
        turn.clear(KeyRange.prefix(key.getBuffer(0, 1)));
        model.keySet().removeIf(each -> each.startsWith(key.getString(0, 1)));
      } else if (choice < 5) {
        turn.delete(key);
        model.remove(key.toString());
      } else {
        String value = "v" + random.nextInt(1_000);
        turn.put(key, Buffer.buffer(value));
        model.put(key.toString(), value);
      }
    }
  }

  private Buffer key() {
    return Buffer.buffer(Integer.toString(10 + random.nextInt(30)));
  }

  private static String text(Entry entry) {
    return entry == null ? null : spoiled(entry.key()) + "=" + spoiled(entry.value());
  }

  /** Returns a buffer's text and changes the buffer, which belongs to its reader. */
  private static String spoiled(Buffer read) {
    String text = String.valueOf(read);
    if (read != null) {
      read.setByte(0, (byte) '!');
    }
    return text;
  }

  private static String text(Map.Entry<String, String> entry, ScanOptions options) {
    return entry == null ? null
        : (options.isKeys() ? entry.getKey() : null) + "=" + (options.isValues() ? entry.getValue() : null);
  }
}
