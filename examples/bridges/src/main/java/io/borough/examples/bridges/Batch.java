package io.borough.examples.bridges;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.borough.examples.bridges.Inlet.Credit;
import io.borough.examples.bridges.Inlet.Skipped;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;
import org.apache.kafka.clients.consumer.ConsumerRecord;

/** Checked records for one turn of an inlet. Without the check, one bad name would fail that turn for ever. */
record Batch(List<Credit> credits, List<Skipped> unreadable) {
  /** A turn sends at most 1,024 messages. This many unreadable records also stay below 1 MiB. */
  static final int MAX_RECORDS = 500;
  private static final int KEPT_KEY_BYTES = 256;
  private static final int KEPT_VALUE_BYTES = 1024;
  private static final Pattern NAME = Pattern.compile("[A-Za-z0-9_-]{1,64}");
  private static final Pattern CENTS = Pattern.compile("-?[0-9]{1,18}");

  static Batch of(List<ConsumerRecord<byte[], byte[]>> records) {
    Batch batch = new Batch(new ArrayList<>(), new ArrayList<>());
    for (ConsumerRecord<byte[], byte[]> record : records) {
      String name = text(record.key());
      String cents = text(record.value());
      if (!NAME.matcher(name).matches()) {
        batch.skip(record, "the key of " + name.length() + " characters is no name of an account");
      } else if (!CENTS.matcher(cents).matches()) {
        batch.skip(record, "the value of " + cents.length() + " characters is no number of cents");
      } else {
        batch.credits.add(new Credit(name, Long.parseLong(cents)));
      }
    }
    return batch;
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
