package io.borough.examples.peers.borough;

import io.borough.Borough;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.Json;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/** Reads what actors have stored, by gets that pass the actors by. Thread: one that may wait. */
final class StoredValues {
  private static final int READS_AT_ONCE = 256;

  private StoredValues() {}

  /** Returns the value of a key in each partition; the decoder gets null for a missing one. */
  static <T> List<T> read(Borough borough, List<String> partitions, Buffer key, Function<Buffer, T> decoder) {
    List<T> values = new ArrayList<>();
    for (int first = 0; first < partitions.size(); first += READS_AT_ONCE) {
      List<Future<Buffer>> reads = partitions.subList(first, Math.min(partitions.size(), first + READS_AT_ONCE))
          .stream().map(name -> borough.partition(name).get(key)).toList();
      reads.forEach(read -> values.add(decoder.apply(read.await())));
    }
    return values;
  }

  /** Returns a declared value of each partition, or the initial one where none is stored. */
  static <T> List<T> declared(Borough borough, List<String> partitions, String name, Class<T> type, T initial) {
    return read(borough, partitions, Buffer.buffer(":" + name),
        stored -> stored == null ? initial : Json.decodeValue(stored, type));
  }
}
