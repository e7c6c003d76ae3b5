package io.borough.verticles.node;

import io.borough.impl.client.ClientRuntime;
import io.borough.impl.security.NodeCertificates;
import io.borough.impl.stream.StreamTransport;
import io.borough.impl.topology.FeatureLevel;
import io.borough.impl.topology.NodeId;
import io.borough.verticles.access.PortGuards;
import io.borough.verticles.handler.RequestDispatcherVerticle;
import io.borough.verticles.handler.turn.TurnMetrics;
import io.borough.verticles.metrics.ApplicationRegistry;
import io.borough.verticles.metrics.Gauge;
import io.borough.verticles.metrics.NodeMeters;
import io.borough.verticles.placement.OpenFailures;
import io.borough.verticles.raft.RaftMetrics;
import io.borough.verticles.raft.RaftVerticle;
import io.borough.verticles.storage.RocksStores;
import io.micrometer.core.instrument.MeterRegistry;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/** Names the numbers of a node, which its gateway shows and the application's registry has. */
final class NodeGauges {
  private NodeGauges() {}

  /**
   * Returns the gauges of a node's parts. Any thread may read their values.
   *
   * @param certificates null for none
   */
  static List<Gauge> of(RaftVerticle raft, RocksStores stores, RequestDispatcherVerticle handlers,
      ClientRuntime client, NodeCertificates certificates, PortGuards guards, OpenFailures lost) {
    List<Gauge> gauges = new ArrayList<>(ofParts(raft.metrics(), stores, handlers, client.routes()::featureLevel));
    gauges.addAll(ofWork(raft.metrics(), stores, client.streams()));
    gauges.add(new Gauge("borough.held.bytes", "Bytes that the node holds in memory for callers and other nodes",
        client.budget()::reserved));
    gauges.add(new Gauge("borough.held.bytes.max",
        "Bytes that the node may hold in memory for callers and other nodes", client.budget()::maxBytes));
    gauges.add(new Gauge("borough.replicas.lost.damaged.total",
        "Replicas that are rebuilt from the others, because they were damaged", lost::damaged));
    gauges.add(new Gauge("borough.replicas.lost.unopenable.total",
        "Replicas that are rebuilt from the others, because their storage failed for too long", lost::unopenable));
    gauges.addAll(ofActors(handlers.turns()));
    gauges.addAll(ofPorts(guards));
    if (certificates != null) {
      gauges.add(new Gauge("borough.certificate.expiry.timestamp.seconds",
          "When the node's certificate or one of its signers expires, in seconds since 1970",
          certificates::expirySeconds));
      gauges.add(new Gauge("borough.certificate.reload.failures.total",
          "Times that changed certificate files were not used, because they do not fit", certificates::failedReloads));
      gauges.add(new Gauge("borough.certificate.refusals.total", "Certificates of others that the node refused",
          certificates::refusals));
    }
    return gauges;
  }

  /**
   * Publishes gauges in the registry of the application's Vert.x, if it has one.
   *
   * @param application that Vert.x, or null
   * @return removes them
   */
  static Supplier<Future<?>> publish(List<Gauge> gauges, Vertx application, NodeId nodeId) {
    MeterRegistry registry = ApplicationRegistry.of(application);
    if (registry == null) {
      return Future::succeededFuture;
    }
    NodeMeters meters = NodeMeters.inShared(registry, nodeId.text());
    gauges.forEach(gauge ->
        meters.publish(gauge.name(), gauge.description(), gauge, published -> published.value().getAsLong()));
    return () -> {
      meters.close();
      return Future.succeededFuture();
    };
  }

  private static List<Gauge> ofPorts(PortGuards guards) {
    return List.of(
        new Gauge("borough.port.refusals.total", "Connections to port that were refused before anything was read",
            guards.sockets()::refusals),
        new Gauge("borough.bus.port.refusals.total",
            "Connections to busPort that were refused before anything was read", guards.bus()::refusals),
        new Gauge("borough.raft.port.refusals.total",
            "Connections to raftPort that were refused before anything was read", guards.raft()::refusals),
        new Gauge("borough.http.port.refusals.total",
            "Connections to httpPort that were refused before anything was read", guards.gateway()::refusals),
        new Gauge("borough.message.refusals.total", "Messages of other nodes and of clients that were refused",
            guards.messages()::count));
  }

  private static List<Gauge> ofWork(RaftMetrics raft, RocksStores stores, StreamTransport streams) {
    return List.of(
        new Gauge("borough.shards.held", "Shards that the node has a replica of", raft::held),
        new Gauge("borough.shards.led", "Shards that the node leads", raft::led),
        new Gauge("borough.raft.writes.total", "Writes that the node was asked for as a leader", raft::writes),
        new Gauge("borough.raft.writes.waiting", "Writes that wait for a place in the log, or for a turn",
            raft::waitingWrites),
        new Gauge("borough.raft.reads.total", "Reads and scans that a majority has let the node answer", raft::reads),
        new Gauge("borough.raft.read.rounds.total", "Times that a majority was asked for the reads that had gathered",
            raft::readRounds),
        new Gauge("borough.storage.memory.bytes", "Bytes of the stores' caches and write buffers",
            stores::memoryBytes),
        new Gauge("borough.storage.scans.open", "Scans that callers have not ended", stores::openScans),
        new Gauge("borough.streams.sending", "Streams that the node sends", () -> streams.stats().sending()),
        new Gauge("borough.streams.receiving", "Streams that the node reads", () -> streams.stats().receiving()),
        new Gauge("borough.streams.received.bytes.total", "Bytes of streams that have arrived",
            () -> streams.stats().receivedBytes()),
        new Gauge("borough.streams.unread.bytes", "Bytes of streams that have arrived and were not read yet",
            () -> streams.stats().unreadBytes()));
  }

  private static List<Gauge> ofActors(TurnMetrics turns) {
    return List.of(
        new Gauge("borough.turns.total", "Times that actors were called for a turn", turns::turns),
        new Gauge("borough.turns.failed.total", "Turns that failed, but for those that actors refused",
            turns::failures),
        new Gauge("borough.turns.replayed.total", "Requests that got the stored reply of an earlier one",
            turns::replays),
        new Gauge("borough.turns.waiting", "Requests that wait for their turn", turns::waiting),
        new Gauge("borough.turns.oldest.seconds", "How long the oldest open turn has run", turns::oldestSeconds),
        new Gauge("borough.actors.reads.total", "Times that actors were called for a read", turns::reads),
        new Gauge("borough.actors", "Actors in memory", turns::actors),
        new Gauge("borough.actors.activated.total", "Actors that were made", turns::activations),
        new Gauge("borough.actors.idle.total", "Actors evicted because they had no requests", turns::idle),
        new Gauge("borough.actors.moved.total", "Actors evicted because of another leader or term", turns::moved),
        new Gauge("borough.actors.spoilt.total", "Actors evicted because a turn failed or was not applied",
            turns::spoilt),
        new Gauge("borough.actors.overwritten.total", "Actors evicted because of a direct write to their partition",
            turns::overwritten),
        new Gauge("borough.actors.undeployed.total", "Actors that were undeployed", turns::undeployed));
  }

  private static List<Gauge> ofParts(RaftMetrics raft, RocksStores stores, RequestDispatcherVerticle handlers,
      FeatureLevel features) {
    return List.of(
        new Gauge("borough.feature.level", "The feature level of the cluster's ring", features::level),
        new Gauge("borough.disk.free.bytes", "Bytes free on the disk of the data folder", raft::freeBytes),
        new Gauge("borough.snapshots.sent.bytes", "Bytes of snapshots sent to other nodes", raft::snapshotBytesSent),
        new Gauge("borough.snapshots.spared.bytes",
            "Bytes of snapshots not sent, since they had arrived before the sending broke off",
            raft::snapshotBytesSpared),
        new Gauge("borough.replicas.differing", "Replicas found to have applied something else than the others",
            raft::differing),
        new Gauge("borough.replicas.failed.total", "Replicas of this node that stopped because of a failure",
            raft::failedReplicas),
        new Gauge("borough.storage.verified.bytes.total", "Bytes of the stores' files that were read and verified",
            stores::verifiedBytes),
        new Gauge("borough.storage.damaged.total", "Times that a file of a store was found damaged or unreadable",
            stores::damagedTables),
        new Gauge("borough.timers.due", "Timers whose time has come and whose turns wait or run", raft.timers()::due),
        new Gauge("borough.timers.late.seconds", "For how long the oldest timer has been due",
            raft.timers()::lateSeconds),
        new Gauge("borough.timers.stuck", "Timers whose turns have failed ten times in a row, or more often",
            raft.timers()::stuck),
        new Gauge("borough.timers.ended.total", "Turns of timers that have ended, also by failures",
            raft.timers()::ended),
        new Gauge("borough.handler.failures.total", "Requests that handlers failed, but for those they refused",
            handlers::failures),
        new Gauge("borough.handler.outlived.total",
            "Requests that handlers had not answered by their deadline and a second more", handlers::outlived));
  }
}
