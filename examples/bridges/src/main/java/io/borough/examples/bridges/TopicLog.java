package io.borough.examples.bridges;

import io.borough.examples.bridges.Inlet.Position;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.LogTruncationException;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.utils.Utils;

/**
 * A topic as its reader sees it, until the first failure. An offset alone does not name a record: a broker may lose the
 * end of its log, and give those offsets to other records. This class then throws a {@link LogTruncationException}.
 *
 * <p>Thread: one that may block. An interrupt ends every method.
 */
final class TopicLog implements AutoCloseable {
  private static final Duration POLL = Duration.ofSeconds(1);
  private static final Duration CHECK_TIMEOUT = Duration.ofMinutes(1);

  private final String topic;
  private final List<AutoCloseable> clients = new ArrayList<>();
  private final Map<TopicPartition, Position> positions = new HashMap<>();
  private final Admin admin;
  private final KafkaConsumer<byte[], byte[]> consumer;
  private final KafkaConsumer<byte[], byte[]> checker; // looks back, so the consumer keeps what it has fetched ahead

  TopicLog(Map<String, String> config, String topic) {
    this.topic = topic;
    Map<String, String> settings = new HashMap<>(config);
    settings.put("isolation.level", "read_committed"); // leaves out aborted transactions
    settings.put("auto.offset.reset", "none"); // records that were deleted unread stop the reader
    settings.put("enable.auto.commit", "false");
    settings.put("max.poll.records", String.valueOf(Batch.MAX_RECORDS));
    settings.put("allow.auto.create.topics", "false");
    settings.putIfAbsent("group.id", "inlets-" + topic);
    try {
      consumer = open(settings);
      settings.keySet().removeIf(name -> name.startsWith("group."));
      settings.computeIfPresent("client.id", (name, id) -> id + "-checker");
      settings.putAll(Map.of("fetch.max.wait.ms", "0", "max.partition.fetch.bytes", "16384"));
      checker = open(settings);
      admin = Admin.create(Map.copyOf(config));
    } catch (RuntimeException e) {
      close();
      throw e;
    }
    clients.add(() -> admin.close(Duration.ZERO));
  }

  private KafkaConsumer<byte[], byte[]> open(Map<String, String> settings) {
    KafkaConsumer<byte[], byte[]> opened =
        new KafkaConsumer<>(Map.copyOf(settings), new ByteArrayDeserializer(), new ByteArrayDeserializer());
    clients.add(() -> opened.close(CloseOptions.timeout(Duration.ZERO)));
    return opened;
  }

  /** Asks Kafka for the topic's id and partitions, and returns the name of each partition's inlet. */
  Map<TopicPartition, String> findInlets() throws ExecutionException, InterruptedException {
    TopicDescription found = admin.describeTopics(List.of(topic)).topicNameValues().get(topic).get();
    return found.partitions().stream().collect(Collectors.toMap(each -> new TopicPartition(topic, each.partition()),
        each -> "inlet/" + found.topicId() + "/" + each.partition()));
  }

  /** Returns the oldest offset that Kafka has of a partition. */
  long firstOffset(TopicPartition partition) {
    return checker.beginningOffsets(List.of(partition)).get(partition);
  }

  /** Begins to read. A partition that has no leader now is checked with its first batch. */
  void assign(Map<TopicPartition, Position> starts) {
    Map<TopicPartition, Position> available = new HashMap<>(starts);
    checker.partitionsFor(topic).stream().filter(each -> each.leader() == null)
        .forEach(each -> available.remove(new TopicPartition(topic, each.partition())));
    checkEpochs(available);
    consumer.assign(starts.keySet());
    starts.forEach(this::continueAt);
  }

  void continueAt(TopicPartition partition, Position position) {
    if (!position.equals(positions.put(partition, position))) {
      consumer.seek(partition, position.offset());
    }
  }

  /** A batch also passes the markers of transactions, so that their deletion does not look like a loss. */
  Map<TopicPartition, Batch> poll() {
    ConsumerRecords<byte[], byte[]> polled = consumer.poll(POLL);
    Map<TopicPartition, OffsetAndMetadata> ends = new HashMap<>(polled.nextOffsets());
    for (TopicPartition partition : polled.partitions()) { // an interceptor may have dropped the next offsets
      List<ConsumerRecord<byte[], byte[]>> records = polled.records(partition);
      records.stream().reduce((earlier, later) -> later).ifPresent(last ->
          ends.putIfAbsent(partition, new OffsetAndMetadata(last.offset() + 1, last.leaderEpoch(), "")));
    }
    Map<TopicPartition, Batch> batches = new HashMap<>();
    ends.forEach((partition, end) -> {
      Batch batch = Batch.of(positions.get(partition), polled.records(partition), end);
      positions.put(partition, batch.next());
      batches.put(partition, batch);
    });
    return batches;
  }

  /** Throws unless the log still has what was read before these batches, so that they continue it. */
  void check(Map<TopicPartition, Batch> batches) {
    Map<TopicPartition, Position> before = new HashMap<>();
    batches.forEach((partition, batch) -> before.put(partition, batch.from()));
    Map<TopicPartition, Long> first = checkEpochs(before);
    before.entrySet().removeIf(each ->
        each.getValue().last() == null || each.getValue().last().offset() < first.get(each.getKey()));
    checkLastRecords(before);
  }

  /** Asks the leaders whether each epoch reaches up to its offset, and returns the oldest offsets that they have. */
  private Map<TopicPartition, Long> checkEpochs(Map<TopicPartition, Position> read) {
    Collection<TopicPartition> partitions = read.keySet();
    checker.unsubscribe(); // discards the records that an earlier check has left
    checker.assign(partitions);
    Map<TopicPartition, Long> first = checker.beginningOffsets(partitions); // finds the leaders, or none is asked
    read.forEach((partition, at) ->
        checker.seek(partition, new OffsetAndMetadata(at.offset(), Optional.ofNullable(at.epoch()), "")));
    partitions.forEach(checker::position);
    return first;
  }

  /**
   * Reads the last records again, because a cluster whose disks were restored repeats its epochs too. A record may be
   * missing, as compaction removes records, but no other one may have its place.
   */
  private void checkLastRecords(Map<TopicPartition, Position> unchecked) {
    long deadline = System.nanoTime() + CHECK_TIMEOUT.toNanos();
    unchecked.forEach((partition, at) -> checker.seek(partition, at.last().offset()));
    while (!unchecked.isEmpty()) {
      if (System.nanoTime() - deadline > 0) {
        throw new TimeoutException("the last records of " + unchecked.keySet() + " could not be read again");
      }
      checker.assign(unchecked.keySet());
      for (ConsumerRecord<byte[], byte[]> record : checker.poll(POLL)) {
        TopicPartition partition = new TopicPartition(topic, record.partition());
        Position at = unchecked.get(partition);
        if (record.offset() < at.offset() && !Batch.idOf(record).equals(at.last())) {
          throw new LogTruncationException("a record was replaced", Map.of(partition, at.offset()), Map.of());
        }
      }
      unchecked.entrySet().removeIf(each -> checker.position(each.getKey()) > each.getValue().last().offset());
    }
  }

  /** Commits to Kafka only so that its tools show the lag. Nobody continues from that offset. */
  void commit() {
    consumer.commitSync();
  }

  @Override
  public void close() {
    Thread.interrupted(); // the interrupt that has ended the reading must not end the closing too
    clients.forEach(client -> Utils.closeQuietly(client, "a client of the topic " + topic));
  }
}
