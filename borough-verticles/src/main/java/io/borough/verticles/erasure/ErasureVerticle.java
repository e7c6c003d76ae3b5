package io.borough.verticles.erasure;

import io.borough.impl.async.Ticks;
import io.borough.impl.command.erasure.CompleteErasure;
import io.borough.impl.command.erasure.OpenErasure;
import io.borough.impl.error.Failures;
import io.borough.impl.message.MembershipMessages.LeaderHint;
import io.borough.impl.message.Service;
import io.borough.impl.message.erasure.ErasureMessages.ErasureList;
import io.borough.impl.message.erasure.ErasureMessages.ErasureProgress;
import io.borough.impl.message.erasure.ErasureMessages.ErasureResult;
import io.borough.impl.message.erasure.ErasureMessages.ErasuresRequest;
import io.borough.impl.message.erasure.ErasureMessages.StoredErasures;
import io.borough.impl.message.erasure.ErasureMessages.StoredErasuresRequest;
import io.borough.impl.topology.ShardId;
import io.borough.impl.transport.Inbound;
import io.borough.impl.transport.MessageDispatcher;
import io.borough.verticles.backup.ErasureLedger;
import io.borough.verticles.metrics.MetricRegistrar;
import io.borough.verticles.metrics.MetricSource;
import io.vertx.core.Future;
import io.vertx.core.VerticleBase;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Keeps {@link ShardErasures} for each shard that this node leads and that has open erasures or too wide a {@link
 * SearchArc}, and tells how far the erasures are. A new term gets a new one, so nothing that a leader has found out
 * outlasts its leadership.
 *
 * <p>Thread: one event loop, which never blocks; the metrics may be read from any.
 */
public final class ErasureVerticle extends VerticleBase implements MetricSource {
  private static final long POLL_MS = 250;

  private final ErasureHost host;
  private final ErasureLedger ledger;
  private final Map<LeaderHint, ShardErasures> byTerm = new LinkedHashMap<>();
  private long timer = -1; // no timer: the ids of Vert.x begin at 0

  /** Creates the verticle, which closes the ledger when it stops. */
  public ErasureVerticle(ErasureHost host, ErasureLedger ledger) {
    this.host = host;
    this.ledger = ledger;
  }

  @Override
  public Future<?> start() {
    return host.messenger().handle(new MessageDispatcher(Service.ERASURE).on(ErasuresRequest.class, this::list))
        .onSuccess(served -> timer = Ticks.every(vertx, host.messenger().ticker(), POLL_MS, tick -> poll()));
  }

  private void poll() {
    List<LeaderHint> busy = led()
        .filter(term -> !host.open().apply(term.shard()).isEmpty() || host.searchArcOf(term.shard()).mayShrink())
        .toList();
    retain(busy);
    busy.forEach(term -> erasuresOf(term).poll());
  }

  private void retain(List<LeaderHint> terms) {
    byTerm.keySet().stream().filter(term -> !terms.contains(term)).toList().forEach(term -> byTerm.remove(term).end());
  }

  private Stream<LeaderHint> led() {
    return host.routes().ledBy(host.nodeId()).stream();
  }

  private ShardErasures erasuresOf(LeaderHint term) {
    return byTerm.computeIfAbsent(term, absent -> new ShardErasures(vertx, host, ledger, term.shard()));
  }

  /** Describes erasures as a new leader would, if the routing table does not say that this node leads their shard. */
  private List<ErasureProgress> progressOf(ShardId shard, List<OpenErasure> open) {
    ShardErasures erasures = led().filter(term -> term.shard().equals(shard)).findAny().map(byTerm::get)
        .orElseGet(() -> new ShardErasures(vertx, host, ledger, shard));
    return open.stream().map(each -> new ErasureProgress(each, erasures.describe(each))).toList();
  }

  private void list(Inbound<ErasuresRequest> inbound) {
    ShardId shard = inbound.message().shard();
    host.messenger().<StoredErasures>request(host.messenger().busId(), new StoredErasuresRequest(inbound.message()),
            Math.max(1, inbound.remainingMs()))
        .compose(stored -> withBackups(stored.complete(), 1 + inbound.remainingMs() / 2).map(complete ->
            new ErasureList(shard, progressOf(shard, stored.open()), complete, stored.last(), stored.splitting())))
        .onSuccess(inbound::reply).onFailure(cause -> inbound.fail(Failures.of(cause)));
  }

  /** A target that fails leaves the backups unknown, so that the list can still show what erasures wait for. */
  private Future<List<ErasureResult>> withBackups(List<CompleteErasure> complete, long timeoutMs) {
    if (complete.isEmpty()) {
      return Future.succeededFuture(List.of());
    }
    return ledger.holders(host.routes().ring()).timeout(timeoutMs, TimeUnit.MILLISECONDS).transform(holders ->
        Future.succeededFuture(complete.stream().map(each ->
            new ErasureResult(each, holders.failed() ? null : holders.result().apply(each))).toList()));
  }

  @Override
  public void registerMetrics(MetricRegistrar metrics) {
    metrics.register("borough.erasure.age.seconds",
        "Seconds since the oldest open erasure began, in the shards that the node leads; 0 when there is none",
        () -> led().flatMap(term -> host.open().apply(term.shard()).stream()).filter(each -> !each.isOfSplit())
            .mapToLong(each -> Math.max(0, host.clock().wallMs() - each.timeMs()) / 1_000).max().orElse(0));
  }

  @Override
  public Future<?> stop() {
    vertx.cancelTimer(timer);
    retain(List.of());
    ledger.close();
    return Future.succeededFuture();
  }
}
