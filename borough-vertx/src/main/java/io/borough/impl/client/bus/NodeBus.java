package io.borough.impl.client.bus;

import io.borough.PartitionSender;
import io.borough.impl.async.Deadline;
import io.borough.impl.codec.BusTypes;
import io.borough.impl.memory.MemoryPlan;
import io.borough.impl.message.StatusMessages.SendLoss;
import io.borough.impl.transport.bus.MessageInternals;
import io.borough.impl.transport.bus.SharedConsumers;
import io.borough.options.BusOptions;
import io.borough.options.RequestOptions;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Predicate;

/** The addresses and senders of a node or a client, from one start to its stop. Thread: any. */
public final class NodeBus {
  /** A wait for sends gives up when none of them is answered for so long. A failover takes less. */
  private static final long STALL_MS = 10_000;

  private final BusHost host;
  private final SendMemory sends;
  private final SendFailures failures;
  private final Map<Endpoint, Runnable> endpoints = new LinkedHashMap<>(); // with what each releases; guarded by this
  private final Runnable releaseOwnBus;
  private boolean closed; // guarded by this

  public NodeBus(BusHost host) {
    this.host = host;
    this.failures = new SendFailures(host.ticker());
    this.sends = new SendMemory(host.budget().account(MemoryPlan.BUS_SENDS_SHARE));
    this.releaseOwnBus = use(host.vertx());
  }

  /** Uses the codecs of a Vert.x and heals its bus, until the returned task is run. */
  private static Runnable use(Vertx vertx) {
    List<Runnable> uses = List.of(BusRecords.use(vertx.eventBus(), vertx.isClustered()),
        BusTypes.use(MessageInternals.defaultCodecs(vertx.eventBus())), SharedConsumers.of(vertx).keepHealed());
    return () -> uses.forEach(Runnable::run);
  }

  /**
   * Returns a new endpoint for a pattern, or null when the node has stopped.
   *
   * @param given the Vert.x on whose bus it serves; null for the node's
   */
  synchronized Endpoint expose(Vertx given, String pattern, BusOptions options) {
    if (closed) {
      return null;
    }
    Vertx vertx = given == null ? host.vertx() : given;
    Endpoint endpoint = new Endpoint(vertx, host, pattern, options, sends, failures);
    endpoints.put(endpoint, use(vertx));
    return endpoint;
  }

  /** Closes an endpoint gracefully. */
  Future<Void> retire(Endpoint endpoint) {
    return flush(endpoint).transform(flushed -> finish(endpoint));
  }

  /** Does what {@link io.borough.Borough#sender(String, RequestOptions)} says. */
  public <T> PartitionSender<T> sender(String partition, RequestOptions options) {
    return new OrderedSender<>(host, partition, options);
  }

  /** The first step of a graceful stop: waits for the sends that have arrived. The addresses still serve. */
  public Future<Void> flush() {
    return onAll(this::flush);
  }

  private Future<Void> flush(Endpoint endpoint) {
    return within(STALL_MS, endpoint.withdraw()).compose(quiet -> awaitSends(endpoint, partition -> true));
  }

  /** Waits for the sends to some partitions that have arrived, while they make progress. Never fails. */
  public Future<Void> awaitSends(Predicate<String> partitions) {
    return onAll(endpoint -> awaitSends(endpoint, partitions));
  }

  private Future<Void> awaitSends(Endpoint endpoint, Predicate<String> partitions) {
    Deadline end = Deadline.after(host.ticker(), host.stopTimeoutMs());
    return within(STALL_MS, endpoint.sendsTo(partitions))
        .compose(open -> Future.future(done -> new SendsWait(open).until(end, done)));
  }

  /** A wait for sends. It runs outside the event loop of the addresses, which may be blocked. */
  private final class SendsWait {
    private final AtomicBoolean progressed = new AtomicBoolean();
    private final Future<?> ended;

    SendsWait(List<Future<Boolean>> open) {
      open.forEach(send -> send.onSuccess(answered -> progressed.compareAndSet(false, answered)));
      ended = Future.join(open);
    }

    void until(Deadline end, Promise<Void> done) {
      within(Math.max(1, Math.min(STALL_MS, end.remainingMs())), ended).onComplete(waited -> {
        if (waited.failed() && progressed.getAndSet(false) && !end.hasPassed()) {
          until(end, done);
        } else {
          done.complete();
        }
      });
    }
  }

  /** The last step of a graceful stop: waits for the open messages, and closes the addresses. */
  public Future<Void> finish() {
    return onAll(endpoint -> within(3 * Endpoint.FINISH_MS, finish(endpoint)));
  }

  private Future<Void> finish(Endpoint endpoint) {
    return endpoint.finish().andThen(finished -> forget(endpoint));
  }

  /** Closes the addresses at once, and fails their open messages. */
  public Future<Void> closeAddresses() {
    synchronized (this) {
      closed = true;
    }
    return onAll(endpoint -> within(Endpoint.FINISH_MS, close(endpoint))).andThen(done -> failures.logTotal());
  }

  /** Closes the addresses, and leaves the bus as the node has found it. */
  public Future<Void> close() {
    releaseOwnBus.run();
    return closeAddresses();
  }

  private Future<Void> close(Endpoint endpoint) {
    forget(endpoint);
    return endpoint.close();
  }

  /** The limit holds also when the event loop of the addresses is blocked. */
  private <T> Future<T> within(long limitMs, Future<T> work) {
    return work.isComplete() ? work : host.ticker().environment().timeout(work, limitMs);
  }

  /** Never fails. */
  private Future<Void> onAll(Function<Endpoint, Future<Void>> step) {
    List<Endpoint> all;
    synchronized (this) {
      all = List.copyOf(endpoints.keySet());
    }
    return Future.join(all.stream().map(step).toList()).<Void>mapEmpty().otherwiseEmpty();
  }

  private synchronized void forget(Endpoint endpoint) {
    Runnable release = endpoints.remove(endpoint);
    if (release != null) {
      release.run();
    }
  }

  /** Returns how many sends were dropped, were refused or have failed. */
  public long failedSends() {
    return failures.count();
  }

  /** Returns the addresses that have lost sends lately, the latest first. */
  public List<SendLoss> recentLosses() {
    return failures.recent().all();
  }

  /** Returns the bytes of the sends that wait or are open. */
  public long sendBytes() {
    return sends.heldBytes();
  }
}
