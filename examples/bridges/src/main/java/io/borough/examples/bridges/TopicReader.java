package io.borough.examples.bridges;

import io.borough.Borough;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.examples.bridges.Inlet.Position;
import io.vertx.core.Future;
import io.vertx.core.VerticleBase;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.LogTruncationException;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.consumer.OffsetOutOfRangeException;
import org.apache.kafka.common.TopicPartition;

/**
 * Reads a topic into its {@link Inlet inlets}. One reader is enough, for example as a singleton, and a second one does
 * no harm. After any failure it waits a second, and continues at the inlets' positions.
 *
 * <p>Thread: one of its own, because Kafka's consumer blocks. Warnings come on the verticle's context.
 */
public final class TopicReader extends VerticleBase {
  private static final long PAUSE_MS = 1_000;
  private static final long OVERLOAD_PAUSE_MS = 500;
  private static final int OVERLOAD_RETRIES = 10;

  private final Borough borough;
  private final Map<String, String> config;
  private final String topic;
  private final Consumer<String> warnings;
  private Map<TopicPartition, String> inlets = Map.of();
  private Thread thread;
  private volatile boolean stopped;

  /** Takes the settings that connect to Kafka, and a log that is told of each failure and unreadable record. */
  public TopicReader(Borough borough, Map<String, String> config, String topic, Consumer<String> warnings) {
    this.borough = borough;
    this.config = config;
    this.topic = topic;
    this.warnings = warnings;
  }

  @Override
  public Future<?> start() {
    // The clients are opened once here, so that wrong settings fail the deployment.
    return vertx.executeBlocking(() -> new TopicLog(config, topic), false).andThen(opened -> {
      if (opened.succeeded()) {
        thread = new Thread(() -> run(opened.result()), "inlets-" + topic);
        thread.start();
      }
    });
  }

  @Override
  public Future<?> stop() {
    stopped = true;
    thread.interrupt();
    return vertx.executeBlocking(() -> {
      thread.join();
      return null;
    }, false);
  }

  /** Each attempt has new clients, which know no records and no epochs of a former log. */
  private void run(TopicLog first) {
    TopicLog unused = first;
    do {
      try (TopicLog log = unused != null ? unused : new TopicLog(config, topic)) {
        unused = null;
        read(log);
      } catch (Exception e) { // also the interrupt of a stop
        if (!stopped) {
          warn("the topic " + topic + " is not read for now: " + explain(e));
          pause();
        }
      }
    } while (!stopped);
  }

  /** Reads until the topic has another id or other partitions. */
  private void read(TopicLog log) throws ExecutionException, InterruptedException {
    inlets = log.findInlets();
    Map<TopicPartition, Position> starts = new HashMap<>();
    inlets.keySet().forEach(partition -> starts.put(partition, findPosition(log, partition)));
    log.assign(starts);
    while (!stopped) {
      Map<TopicPartition, Batch> batches = log.poll();
      if (!log.findInlets().equals(inlets)) { // after the poll, so that no record of a new topic goes to a former inlet
        return;
      }
      if (!batches.isEmpty()) {
        log.check(batches);
        passOn(log, batches);
        log.commit();
      }
    }
  }

  private Position findPosition(TopicLog log, TopicPartition partition) {
    String inlet = inlets.get(partition);
    Position stored = borough.call(Inlet.class, inlet, Inlet::position).await();
    if (stored != null) {
      return stored;
    }
    long first = log.firstOffset(partition);
    if (first > 0) {
      warn(inlet + " begins at " + first + ", because Kafka has deleted the earlier records");
    }
    return borough.call(Inlet.class, inlet, to -> to.begin(first)).await();
  }

  private void passOn(TopicLog log, Map<TopicPartition, Batch> batches) {
    Map<TopicPartition, Future<Position>> offers = new HashMap<>();
    batches.forEach((partition, batch) -> {
      String inlet = inlets.get(partition);
      batch.unreadable().forEach(each -> warn(inlet + " skips " + each.offset() + ": " + each.reason()));
      offers.put(partition, offer(inlet, batch, OVERLOAD_RETRIES));
    });
    Future.join(List.copyOf(offers.values())).await();
    offers.forEach((partition, offered) -> log.continueAt(partition,
        Objects.requireNonNull(offered.result(), () -> inlets.get(partition) + " has lost its position")));
  }

  /**
   * An inlet is overloaded while its outbox is full, which slows the reader to the pace of the accounts. A long wait is
   * reported, because dead letters may fill the outbox.
   */
  private Future<Position> offer(String inlet, Batch batch, int retries) {
    return borough
        .call(Inlet.class, inlet, to -> to.advance(batch.from(), batch.next(), batch.credits(), batch.unreadable()))
        .recover(cause -> retries > 0 && !stopped
            && cause instanceof BoroughException known && known.code() == ErrorCode.OVERLOADED
            ? vertx.timer(OVERLOAD_PAUSE_MS).compose(waited -> offer(inlet, batch, retries - 1))
            : Future.failedFuture(cause));
  }

  private String explain(Exception failure) {
    if (failure instanceof LogTruncationException cut) {
      return cut.offsetOutOfRangePartitions().entrySet().stream().map(each -> {
        OffsetAndMetadata end = cut.divergentOffsets().get(each.getKey());
        return inlets.get(each.getKey()) + " is at " + each.getValue() + ", but Kafka's log was cut"
            + (end == null ? " before that offset" : " to " + end.offset() + " or less");
      }).collect(Collectors.joining(", ", "", "; see Inlet.goBack"));
    } else if (failure instanceof OffsetOutOfRangeException lost) {
      return lost.offsetOutOfRangePartitions().entrySet().stream()
          .map(each -> inlets.get(each.getKey()) + " needs " + each.getValue())
          .collect(Collectors.joining(", ", "", ", an offset that Kafka does not have; see Inlet.skipTo and goBack"));
    }
    return (failure instanceof ExecutionException ? failure.getCause() : failure).toString();
  }

  private void warn(String text) {
    context.runOnContext(now -> warnings.accept(text));
  }

  private static void pause() {
    try {
      Thread.sleep(PAUSE_MS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
