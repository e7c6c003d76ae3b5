package io.borough.verticles.node.figures;

import io.borough.impl.client.bus.NodeBus;
import io.borough.impl.memory.ByteBudget;
import io.borough.impl.security.NodeCertificates;
import io.borough.impl.stream.StreamTransport;
import io.borough.impl.topology.FeatureLevel;
import io.borough.impl.topology.NodeId;
import io.borough.impl.transport.OverloadRefusals;
import io.borough.verticles.metrics.ApplicationRegistry;
import io.borough.verticles.metrics.MetricRegistrar;
import io.borough.verticles.metrics.MetricSource;
import io.borough.verticles.metrics.NodeMeters;
import io.micrometer.core.instrument.MeterRegistry;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.List;
import java.util.function.Supplier;

/**
 * All metrics of a node, which its gateway shows and the application's registry has. The parts in borough-vertx cannot
 * depend on this module or on Micrometer, so their metrics are named here. Any thread.
 *
 * @param owners the parts that register their own metrics
 * @param certificates null for none
 */
public record NodeGauges(List<MetricSource> owners, FeatureLevel features, ByteBudget budget, StreamTransport streams,
    NodeBus bus, OverloadRefusals overloads, NodeCertificates certificates) implements MetricSource {
  @Override
  public void registerMetrics(MetricRegistrar metrics) {
    owners.forEach(owner -> owner.registerMetrics(metrics));
    metrics.register("borough.feature.level", "The feature level of the cluster's ring", features::level);
    metrics.register("borough.held.bytes", "Bytes that the node holds in memory for callers and other nodes",
        budget::reserved);
    metrics.register("borough.held.bytes.max", "Bytes that the node may hold in memory for callers and other nodes",
        budget::maxBytes);
    metrics.register("borough.overload.refusals.total", "Calls that the node has refused with OVERLOADED",
        overloads::total);
    metrics.register("borough.streams.sending", "Streams that the node sends", () -> streams.stats().sending());
    metrics.register("borough.streams.receiving", "Streams that the node reads", () -> streams.stats().receiving());
    metrics.register("borough.streams.received.bytes.total", "Bytes of streams that have arrived",
        () -> streams.stats().receivedBytes());
    metrics.register("borough.streams.unread.bytes", "Bytes of streams that have arrived and were not read yet",
        () -> streams.stats().unreadBytes());
    metrics.register("borough.bus.sends.failed.total", "Sends on the event bus that were dropped or have failed",
        bus::failedSends);
    metrics.register("borough.bus.sends.bytes", "Bytes of sends from the event bus that are unfinished",
        bus::sendBytes);
    if (certificates != null) {
      metrics.register("borough.certificate.expiry.timestamp.seconds",
          "When the node's certificate or one of its signers expires, in seconds since 1970",
          certificates::expirySeconds);
      metrics.register("borough.certificate.reload.failures.total",
          "Times that changed certificate files were not used, because they do not fit", certificates::failedReloads);
      metrics.register("borough.certificate.refusals.total", "Certificates of others that the node refused",
          certificates::refusals);
    }
  }

  /**
   * Publishes the metrics in the registry of the application's Vert.x, if it has one.
   *
   * @param application that Vert.x, or null
   * @return removes them
   */
  public Supplier<Future<?>> publish(Vertx application, NodeId nodeId) {
    MeterRegistry registry = ApplicationRegistry.of(application);
    if (registry == null) {
      return Future::succeededFuture;
    }
    NodeMeters meters = NodeMeters.inShared(registry, nodeId.text());
    registerMetrics(meters);
    return () -> {
      meters.close();
      return Future.succeededFuture();
    };
  }
}
