package io.borough.verticles.raft;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.borough.impl.message.MessageSamples;
import io.borough.impl.message.RaftMessages.ReplicaDiverged;
import io.borough.impl.message.Service;
import io.borough.impl.message.SplitMessages.CheckRoom;
import io.borough.impl.message.SplitMessages.PrepareSeed;
import io.borough.impl.topology.ShardId;
import io.borough.impl.transport.MessageType;
import io.borough.impl.transport.MessageType.Sender;
import io.borough.impl.wire.WireFormatException;
import io.borough.impl.wire.WireMessage;
import io.borough.impl.wire.WireReader;
import io.borough.impl.wire.WireWriter;
import io.borough.testing.LongTest;
import io.borough.testing.NodeTest;
import io.borough.testing.Trials;
import io.borough.testing.Values;
import io.borough.testing.WatchedVertx;
import io.borough.verticles.FakeBus;
import io.borough.verticles.shard.read.RaftReplica;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.lang.reflect.RecordComponent;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Whatever another node asks of a shard, its replica stays open and serves, and no exception reaches an event loop. The
 * messages can be read, and name a shard that is there; everything else in them is left to chance.
 */
@NodeTest
class MessageFuzzTest {
  private static final UUID GROUP = UUID.fromString("6a1f1c1e-93f5-4c0e-8b1d-0c8f6b7a0009");
  private static final int BATCH = 100;
  private static final List<MessageType> TYPES = Stream.of(MessageType.values())
      .filter(type -> type.sender() != Sender.SELF)
      .filter(type -> type.service() == Service.RAFT || type.service() == Service.STORAGE).toList();

  @TempDir
  Path folder;

  private final Vertx vertx = new WatchedVertx().get();
  private final List<Throwable> escaped = new CopyOnWriteArrayList<>();
  private TestNode node;

  @BeforeEach
  void start() {
    vertx.exceptionHandler(escaped::add);
    node = new TestNode(vertx, new FakeBus(vertx), "a", folder, TestNode.options()).start();
    node.open(GROUP, node);
    await().atMost(Duration.ofSeconds(40)).until(node::leads);
    await(node.put("k", "v"));
  }

  @AfterEach
  void stop() {
    node.stop();
    await(vertx.close());
  }

  @Test
  void aReplicaServesOnWhateverItIsAsked() {
    Trials.run(15, this::askBatch);
  }

  /** {@code -Dborough.messages=} says how many. */
  @Test
  @LongTest
  @Timeout(value = 1, unit = TimeUnit.HOURS)
  void aReplicaServesOnAfterAMillionQuestions() {
    Trials.run(Integer.getInteger("borough.messages", 1_000_000) / BATCH, this::askBatch);
  }

  private void askBatch(Values values) {
    List<Future<?>> answers = new ArrayList<>();
    while (answers.size() < BATCH) {
      WireMessage message = message(TYPES, values);
      if (message != null && !mayRightlyStop(message)) {
        answers.add(node.answer(message, timeoutMsOf(message)));
      }
    }
    await(Future.join(answers).transform(all -> Future.succeededFuture()));
    assertThat(escaped).isEmpty();
    assertThat(node.leads()).isTrue();
    assertThat(node.get("k")).isEqualTo("v");
  }

  /** The messages of a split wait until their deadline for an index that the log never reaches. */
  private long timeoutMsOf(WireMessage message) {
    long index = message instanceof CheckRoom check ? check.index()
        : message instanceof PrepareSeed seed ? seed.index() : 0;
    return index > node.state().appliedIndex() ? RaftReplica.REPLY_MARGIN_MS : 10_000;
  }

  /** A replica must stop when it is told that most replicas have another digest at an index where it has one. */
  private boolean mayRightlyStop(WireMessage message) {
    return message instanceof ReplicaDiverged diverged && diverged.majority().index() > 0
        && diverged.majority().index() <= node.state().appliedIndex() + BATCH;
  }

  /** Returns a message that another node could send; null when this one could not be read. */
  static WireMessage message(List<MessageType> types, Values values) {
    MessageType type = types.get(values.random().nextInt(types.size()));
    WireMessage sample = MessageSamples.of(type);
    ByteBuffer bytes = ByteBuffer.wrap(WireWriter.bytesOf(sample));
    for (int i = values.between(0, 3); i > 0 && bytes.capacity() >= Long.BYTES; i--) {
      int at = values.random().nextInt(bytes.capacity() - Long.BYTES + 1);
      switch (values.between(0, 2)) {
        case 0 -> bytes.put(at, values.int8());
        case 1 -> bytes.putInt(at, values.int32());
        default -> bytes.putLong(at, values.int64());
      }
    }
    address(sample, bytes);
    try {
      return type.read(new WireReader(bytes.array()));
    } catch (WireFormatException e) {
      return null;
    }
  }

  /** Most messages name their shard or group first. */
  private static void address(WireMessage sample, ByteBuffer bytes) {
    RecordComponent[] fields = sample.getClass().getRecordComponents();
    if (fields.length > 0 && fields[0].getType() == ShardId.class) {
      bytes.putInt(0, TestNode.SHARD.number());
    } else if (fields.length > 0 && fields[0].getType() == UUID.class) {
      bytes.putLong(0, GROUP.getMostSignificantBits()).putLong(Long.BYTES, GROUP.getLeastSignificantBits());
    }
  }
}
