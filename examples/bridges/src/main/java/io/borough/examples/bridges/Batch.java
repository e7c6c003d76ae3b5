package io.borough.examples.bridges;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.borough.examples.bridges.Inlet.Credit;
import io.borough.examples.bridges.Inlet.Position;
import io.borough.examples.bridges.Inlet.Received;
import io.borough.examples.bridges.Inlet.RecordId;
import io.borough.examples.bridges.Inlet.Skipped;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;

/** Checked records for one turn of an inlet. Without the check, one bad name would fail that turn for ever. */
record Batch(Position from, Position next, List<Received> credits, List<Skipped> unreadable) {
  /** A turn sends at most 1,024 messages. This many unreadable records also stay below 1 MiB. */
  static final int MAX_RECORDS = 500;
  private static final int KEPT_KEY_BYTES = 256;
  private static final int KEPT_VALUE_BYTES = 1024;
  private static final Pattern NAME = Pattern.compile("[A-Za-z0-9_-]{1,64}");
  private static final Pattern CENTS = Pattern.compile("-?[0-9]{1,18}");

  static Batch of(Position from, List<ConsumerRecord<byte[], byte[]>> records, OffsetAndMetadata end) {
    RecordId last = records.isEmpty() ? from.last() : idOf(records.get(records.size() - 1));
    Position next = new Position(end.offset(), end.leaderEpoch().orElse(null), last);
    Batch batch = new Batch(from, next, new ArrayList<>(), new ArrayList<>());
    for (ConsumerRecord<byte[], byte[]> record : records) {
      String name = text(record.key());
      String cents = text(record.value());
      if (!NAME.matcher(name).matches()) {
        batch.skip(record, "the key of " + name.length() + " characters is no name of an account");
      } else if (!CENTS.matcher(cents).matches()) {
        batch.skip(record, "the value of " + cents.length() + " characters is no number of cents");
      } else {
        batch.credits.add(new Received(idOf(record), new Credit(name, Long.parseLong(cents))));
      }
    }
    return batch;
  }

  /** Inlets store the result, so never change how it is computed. */
  static RecordId idOf(ConsumerRecord<byte[], byte[]> record) {
    return new RecordId(record.offset(), record.leaderEpoch().orElse(-1), record.timestamp(),
        31 * Arrays.hashCode(record.key()) + Arrays.hashCode(record.value()));
  }

  private void skip(ConsumerRecord<byte[], byte[]> record, String reason) {
    unreadable.add(new Skipped(record.offset(), reason,
        first(KEPT_KEY_BYTES, record.key()), first(KEPT_VALUE_BYTES, record.value())));
  }

  private static String text(byte[] bytes) {
    return bytes == null ? "" : new String(bytes, UTF_8);
  }

  private static Buffer first(int count, byte[] bytes) {
    return bytes == null ? null : Buffer.buffer(Arrays.copyOf(bytes, Math.min(count, bytes.length)));
  }
}
