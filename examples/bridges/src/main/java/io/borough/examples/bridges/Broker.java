package io.borough.examples.bridges;

import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.io.StringReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import kafka.server.KafkaConfig;
import kafka.server.KafkaRaftServer;
import kafka.tools.StorageTool;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.utils.Time;

/** A real Kafka broker for the example: one KRaft node in this process, on 127.0.0.1. Its methods block. */
public final class Broker implements AutoCloseable {
  private static final String SETTINGS = """
      process.roles=broker,controller
      node.id=1
      listeners=PLAINTEXT://%1$s,CONTROLLER://%2$s
      advertised.listeners=PLAINTEXT://%1$s
      controller.listener.names=CONTROLLER
      controller.quorum.voters=1@%2$s
      log.dirs=%3$s
      auto.create.topics.enable=false
      offsets.topic.num.partitions=1
      offsets.topic.replication.factor=1
      transaction.state.log.num.partitions=1
      transaction.state.log.replication.factor=1
      transaction.state.log.min.isr=1
      group.initial.rebalance.delay.ms=0
      log.cleaner.dedupe.buffer.size=4194304
      """;

  private final String address;
  private final Properties settings = new Properties();
  private KafkaRaftServer server; // null while the broker is stopped

  /** Starts a broker that keeps its data in an empty folder, which the caller deletes afterwards. */
  public Broker(Path folder) throws IOException {
    InetAddress loopback = InetAddress.getByName("127.0.0.1");
    String text;
    try (ServerSocket data = new ServerSocket(0, 1, loopback); ServerSocket raft = new ServerSocket(0, 1, loopback)) {
      address = "127.0.0.1:" + data.getLocalPort();
      text = SETTINGS.formatted(address, "127.0.0.1:" + raft.getLocalPort(),
          folder.resolve("data").toAbsolutePath().toString().replace('\\', '/'));
    }
    Path file = Files.writeString(Files.createDirectories(folder).resolve("server.properties"), text);
    settings.load(new StringReader(text));
    StorageTool.execute(new String[] {"format", "--config=" + file, "--cluster-id=" + Uuid.randomUuid()},
        new PrintStream(OutputStream.nullOutputStream()));
    start();
  }

  /** Returns the settings with which a client connects. It sends no telemetry. */
  public Map<String, String> clientConfig() {
    return Map.of("bootstrap.servers", address, "enable.metrics.push", "false");
  }

  /** Creates a topic with one copy of each partition. */
  public void createTopic(String name, int partitions, Map<String, String> config) {
    try (Admin admin = Admin.create(Map.copyOf(clientConfig()))) {
      admin.createTopics(List.of(new NewTopic(name, partitions, (short) 1).configs(config))).all()
          .toCompletionStage().toCompletableFuture().join();
    }
  }

  /** Starts a stopped broker, with its former address and data. */
  public void start() {
    if (server == null) {
      server = new KafkaRaftServer(KafkaConfig.fromProps(settings, false), Time.SYSTEM);
      server.startup();
    }
  }

  /** Stops the broker. */
  @Override
  public void close() {
    if (server != null) {
      server.shutdown();
      server.awaitShutdown();
      server = null;
    }
  }
}
