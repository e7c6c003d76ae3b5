package io.borough.examples.bridges;

import io.borough.Borough;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.vertx.core.Future;
import io.vertx.core.VerticleBase;
import io.vertx.kafka.admin.KafkaAdminClient;
import io.vertx.kafka.client.common.TopicPartition;
import io.vertx.kafka.client.consumer.KafkaConsumer;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.OffsetOutOfRangeException;

/**
 * Reads a topic into its {@link Inlet inlets}. One reader is enough, for example as a singleton, and a second one does
 * no harm. After any failure it waits a second, and continues at the inlets' offsets.
 *
 * <p>Thread: one event loop, which alone touches the fields.
 */
public final class TopicReader extends VerticleBase {
  private static final long PAUSE_MS = 1_000;
  private static final long OVERLOAD_PAUSE_MS = 500;
  private static final int OVERLOAD_RETRIES = 10;

  private final Borough borough;
  private final Map<String, String> config;
  private final String topic;
  private final Consumer<String> warnings;
  private final Map<TopicPartition, Long> offsets = new HashMap<>(); // as the inlets have last told them
  private Map<TopicPartition, String> inlets = Map.of();
  private KafkaAdminClient admin;
  private KafkaConsumer<byte[], byte[]> consumer;
  private boolean stopped;

  /** Takes the settings that connect to Kafka, and a log that is told of each failure and unreadable record. */
  public TopicReader(Borough borough, Map<String, String> config, String topic, Consumer<String> warnings) {
    this.borough = borough;
    this.config = config;
    this.topic = topic;
    this.warnings = warnings;
  }

  @Override
  public Future<?> start() {
    Map<String, String> settings = new HashMap<>(config);
    settings.put("isolation.level", "read_committed"); // leaves out aborted transactions
    settings.put("auto.offset.reset", "none"); // records that were deleted unread stop the reader
    settings.put("enable.auto.commit", "false");
    settings.put("max.poll.records", String.valueOf(Batch.MAX_RECORDS));
    settings.put("allow.auto.create.topics", "false");
    settings.putIfAbsent("group.id", "inlets-" + topic);
    admin = KafkaAdminClient.create(vertx, config);
    consumer = KafkaConsumer.create(vertx, settings, byte[].class, byte[].class);
    repeat(seekToInlets());
    return Future.succeededFuture();
  }

  @Override
  public Future<?> stop() {
    stopped = true;
    return Future.join(consumer.close(), admin.close(PAUSE_MS));
  }

  private void repeat(Future<?> step) {
    step.onComplete(result -> {
      if (stopped) {
        return;
      }
      if (result.succeeded()) {
        repeat(poll());
      } else {
        warnings.accept("the topic " + topic + " is not read for now: " + explain(result.cause()));
        vertx.setTimer(PAUSE_MS, timer -> repeat(seekToInlets()));
      }
    });
  }

  /** Asks Kafka for the topic's id and partitions, and returns the name of each partition's inlet. */
  private Future<Map<TopicPartition, String>> findInlets() {
    return admin.describeTopics(List.of(topic)).map(topics -> topics.get(topic))
        .map(found -> found.getPartitions().stream().collect(Collectors.toMap(
            each -> new TopicPartition(topic, each.getPartition()),
            each -> "inlet/" + found.getTopicId() + "/" + each.getPartition())));
  }

  /** Unsubscribing discards the records that the consumer has fetched ahead, which may be of a former topic. */
  private Future<?> seekToInlets() {
    return consumer.unsubscribe().compose(discarded -> findInlets()).compose(found -> {
      inlets = found;
      return consumer.assign(inlets.keySet());
    }).compose(assigned -> Future.join(inlets.keySet().stream().map(partition -> borough
        .call(Inlet.class, inlets.get(partition), Inlet::offset).compose(offset -> seek(partition, offset))).toList()));
  }

  private Future<Void> seek(TopicPartition partition, long offset) {
    offsets.put(partition, offset);
    return consumer.seek(partition, offset);
  }

  /** Checks the topic's id after the poll, so that no record of a new topic goes to an inlet of the former one. */
  private Future<?> poll() {
    return consumer.poll(Duration.ofMillis(PAUSE_MS)).compose(polled -> findInlets()
        .compose(found -> found.equals(inlets) ? passOn(polled.records()) : seekToInlets().mapEmpty()));
  }

  /** Commits to Kafka only so that its tools show the lag. Nobody continues from that offset. */
  private Future<Void> passOn(ConsumerRecords<byte[], byte[]> records) {
    Map<TopicPartition, Long> before = Map.copyOf(offsets);
    return Future.join(inlets.keySet().stream().map(partition -> passOn(partition, records.records(
            new org.apache.kafka.common.TopicPartition(topic, partition.getPartition())))).toList())
        .compose(taken -> offsets.equals(before) ? Future.succeededFuture() : consumer.commit());
  }

  /** The consumer's position also passes the markers of transactions, so their deletion does not look like a loss. */
  private Future<Void> passOn(TopicPartition partition, List<ConsumerRecord<byte[], byte[]>> records) {
    String inlet = inlets.get(partition);
    long from = offsets.get(partition);
    Batch batch = Batch.of(records);
    batch.unreadable().forEach(each -> warnings.accept(inlet + " skips " + each.offset() + ": " + each.reason()));
    return consumer.position(partition).compose(next -> next == from ? Future.succeededFuture()
        : offer(inlet, from, next, batch, OVERLOAD_RETRIES).compose(offset -> {
          offsets.put(partition, offset);
          return offset.equals(next) ? Future.succeededFuture() : seek(partition, offset);
        }));
  }

  /**
   * An inlet is overloaded while its outbox is full, which slows the reader to the pace of the accounts. A long wait is
   * reported, because dead letters may fill the outbox.
   */
  private Future<Long> offer(String inlet, long from, long next, Batch batch, int retries) {
    return borough.call(Inlet.class, inlet, to -> to.take(from, next, batch.credits(), batch.unreadable()))
        .recover(cause -> retries > 0 && !stopped
            && cause instanceof BoroughException known && known.code() == ErrorCode.OVERLOADED
            ? vertx.timer(OVERLOAD_PAUSE_MS).compose(waited -> offer(inlet, from, next, batch, retries - 1))
            : Future.failedFuture(cause));
  }

  private String explain(Throwable failure) {
    if (failure instanceof OffsetOutOfRangeException lost) {
      return lost.offsetOutOfRangePartitions().entrySet().stream()
          .map(each -> inlets.get(new TopicPartition(topic, each.getKey().partition())) + " needs " + each.getValue())
          .collect(Collectors.joining(", ", "", ", an offset that Kafka does not have; see Inlet.skipTo"));
    }
    return failure.toString();
  }
}
