package io.borough.examples.bridges;

import static org.awaitility.Awaitility.await;

import io.borough.Borough;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** A topic as Kafka's own clients see it. */
record Topic(Broker broker, String name) {
  static Topic create(Broker broker, String name, int partitions) {
    broker.createTopic(name, partitions, Map.of());
    Topic topic = new Topic(broker, name);
    await().atMost(Duration.ofMinutes(1)).ignoreExceptions().until(() -> topic.inletName(0) != null); // metadata lags
    return topic;
  }

  KafkaProducer<String, String> producer(Map<String, String> settings) {
    Map<String, String> config = new HashMap<>(broker.clientConfig());
    config.putAll(settings);
    // With one request at a time, a topic that is not ready yet cannot refuse the first and take the second.
    config.put("max.in.flight.requests.per.connection", "1");
    return new KafkaProducer<>(Map.copyOf(config), new StringSerializer(), new StringSerializer());
  }

  ProducerRecord<String, String> record(String key, String value) {
    return new ProducerRecord<>(name, key, value);
  }

  /** Adds credits of 1, 2, 3… cents for the accounts in turn, and returns their sum. */
  long credit(List<String> accounts, int count) {
    try (KafkaProducer<String, String> producer = producer(Map.of())) {
      for (int i = 0; i < count; i++) {
        producer.send(record(accounts.get(i % accounts.size()), String.valueOf(i + 1)));
      }
    }
    return count * (count + 1L) / 2;
  }

  /** Reads all of the first partition. */
  List<ConsumerRecord<String, String>> read() {
    try (KafkaConsumer<String, String> consumer =
        new KafkaConsumer<>(Map.copyOf(broker.clientConfig()), new StringDeserializer(), new StringDeserializer())) {
      List<TopicPartition> partitions = List.of(first());
      consumer.assign(partitions);
      consumer.seekToBeginning(partitions);
      long end = consumer.endOffsets(partitions).get(first());
      List<ConsumerRecord<String, String>> records = new ArrayList<>();
      while (consumer.position(first()) < end) {
        consumer.poll(Duration.ofMillis(100)).forEach(records::add);
      }
      return records;
    }
  }

  TopicPartition first() {
    return new TopicPartition(name, 0);
  }

  String inletName(int partition) {
    return "inlet/" + admin(admin -> admin.describeTopics(List.of(name)).topicNameValues().get(name)).topicId()
        + "/" + partition;
  }

  Inlet inlet(Borough borough, int partition) {
    return borough.service(Inlet.class, inletName(partition));
  }

  <T> T admin(Function<Admin, KafkaFuture<T>> call) {
    try (Admin admin = Admin.create(Map.copyOf(broker.clientConfig()))) {
      return call.apply(admin).toCompletionStage().toCompletableFuture().join();
    }
  }
}
