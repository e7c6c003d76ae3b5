package io.borough.examples.bridges;

import io.borough.Borough;
import io.borough.Page;
import io.borough.examples.bridges.Outlet.Event;
import io.borough.examples.bridges.Outlet.Published;
import io.borough.examples.bridges.Outlet.Publisher;
import io.borough.options.TaskOptions;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.VerticleBase;
import io.vertx.kafka.client.producer.KafkaProducer;
import io.vertx.kafka.client.producer.KafkaProducerRecord;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.apache.kafka.common.errors.RecordTooLargeException;

/**
 * Deploys the {@link Outlet outlets} on a data node, with the task that publishes their events. A record's key is the
 * sender. A record may repeat, and consumers recognize that by its header {@code id}.
 */
public final class TopicWriter extends VerticleBase {
  private final Borough borough;
  private final Map<String, String> config;
  private final String topic;
  private final Consumer<String> warnings;
  private KafkaProducer<String, String> producer;

  /** Takes the settings that connect to Kafka, and a log that is told of each event that is too large. */
  public TopicWriter(Borough borough, Map<String, String> config, String topic, Consumer<String> warnings) {
    this.borough = borough;
    this.config = config;
    this.topic = topic;
    this.warnings = warnings;
  }

  @Override
  public Future<?> start() {
    Map<String, String> settings = new HashMap<>(config);
    settings.put("acks", "all");
    settings.putIfAbsent("linger.ms", "0");
    // The producer gives up within an attempt's 30 seconds, so that no copies pile up in it while Kafka is away.
    settings.putIfAbsent("max.block.ms", "5000");
    settings.putIfAbsent("request.timeout.ms", "10000");
    settings.putIfAbsent("delivery.timeout.ms", "20000");
    producer = KafkaProducer.create(vertx, settings, String.class, String.class);
    producer.exceptionHandler(failure -> {}); // the future of each write has its failure too
    borough.tasks(Publisher.class, task -> () -> publish(task.partition()),
        new TaskOptions().setMaxAttempts(Integer.MAX_VALUE)); // the default gives up after a week
    return borough.deployService("outlet/*", Outlet.class, OutletActor::new, new DeploymentOptions());
  }

  @Override
  public Future<?> stop() {
    return producer.close(1_000);
  }

  /** Asks for the topic first, or each record would wait for a missing one in its turn. */
  private Future<Published> publish(String outlet) {
    return producer.partitionsFor(topic)
        .compose(known -> borough.service(Outlet.class, outlet).waiting())
        .compose(page -> publish(outlet, page.rows()));
  }

  /**
   * Sends an event only when Kafka has acknowledged its sender's previous one. If both were sent at once, the first
   * might time out and the second arrive, and the next attempt would add the first behind it.
   */
  private Future<Published> publish(String outlet, List<Page.Row<Long, Event>> rows) {
    if (rows.isEmpty()) {
      return Future.failedFuture("another attempt has published the events of " + outlet);
    }
    List<Long> tooLarge = new CopyOnWriteArrayList<>();
    Map<String, Future<Void>> lastBySender = new HashMap<>();
    for (Page.Row<Long, Event> row : rows) {
      Event event = row.value();
      Future<Void> previous = lastBySender.getOrDefault(event.sender(), Future.succeededFuture());
      lastBySender.put(event.sender(), previous.compose(acknowledged -> send(event).recover(cause -> {
        if (!(cause instanceof RecordTooLargeException)) {
          return Future.failedFuture(cause);
        }
        warnings.accept(outlet + " sets aside event " + row.key() + " of " + event.sender() + ": " + cause);
        tooLarge.add(row.key());
        return Future.succeededFuture();
      })));
    }
    long next = rows.get(rows.size() - 1).key() + 1;
    return Future.join(List.copyOf(lastBySender.values())).map(sent -> new Published(next, tooLarge));
  }

  private Future<Void> send(Event event) {
    return producer.write(KafkaProducerRecord.create(topic, event.sender(), event.json()).addHeader("id", event.id()));
  }
}
