package io.borough.impl.client.bus;

import io.borough.ExposedAddress;
import io.borough.error.ErrorCode;
import io.borough.error.RejectedException;
import io.borough.impl.async.CallerContext;
import io.borough.impl.async.Contexts;
import io.borough.impl.error.Failures;
import io.borough.impl.log.EscapingLog;
import io.borough.impl.message.StatusMessages.AddressFigures;
import io.borough.impl.message.StatusMessages.ApplicationFigures;
import io.borough.impl.topology.NamePattern;
import io.borough.options.BusOptions;
import io.vertx.core.Closeable;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;

/** The addresses that the application has exposed on a node or a client. Each start serves them again. Thread: any. */
public final class ExposedAddresses {
  private static final EscapingLog LOG = new EscapingLog(ExposedAddresses.class);

  private final List<Exposed> exposed = new ArrayList<>(); // guarded by this, as the next field
  private NodeBus bus; // of the last start; null before the first one

  /**
   * Does what {@link io.borough.Borough#expose(String, String, BusOptions)} says.
   *
   * @param proxyCheck throws a {@link RejectedException} when a pattern cannot serve generated proxies
   */
  public Future<ExposedAddress> add(String address, String pattern, BusOptions options, Consumer<String> proxyCheck) {
    Context current = Vertx.currentContext();
    Context verticle = current != null && Contexts.isDeployment(current) ? current : null;
    String flaw = flawOf(address, pattern);
    if (flaw != null) {
      return invalid(flaw);
    } else if (options == null) {
      return invalid("the options are null");
    } else if (verticle != null && Contexts.isClosed(verticle)) {
      return Future.failedFuture(ErrorCode.STOPPED.failure("the calling verticle was undeployed"));
    }
    try {
      proxyCheck.accept(pattern);
    } catch (RejectedException e) {
      return Future.failedFuture(e);
    }
    Exposed added = new Exposed(address, pattern, new BusOptions(options), verticle);
    Future<Void> served;
    synchronized (this) {
      exposed.add(added);
      served = added.serve();
    }
    if (verticle != null) {
      Contexts.addCloseHook(verticle, added.hook);
    }
    return CallerContext.returning(served.<ExposedAddress>map(added)
        .recover(cause -> added.close().transform(closed -> Future.failedFuture(cause))));
  }

  /** Returns why a pattern cannot be exposed at an address, or null when both are well formed. */
  public static String flawOf(String address, String pattern) {
    if (address == null || address.isEmpty() || address.startsWith("borough.") || address.startsWith("__vertx.")) {
      return "address: is empty, or begins with \"borough.\" or \"__vertx.\": " + address;
    }
    return NamePattern.isValid(pattern) ? null
        : "pattern: is neither a partition's name nor the beginning of names followed by *: " + pattern;
  }

  /** Returns the patterns of the addresses. */
  public synchronized List<String> patterns() {
    return exposed.stream().map(Exposed::pattern).toList();
  }

  /** Returns the addresses with the most queued sends. */
  public synchronized List<AddressFigures> figures() {
    return exposed.stream().filter(each -> each.endpoint != null)
        .map(each -> new AddressFigures(ApplicationFigures.shortened(each.address), each.pattern,
            each.endpoint.queuedSends()))
        .sorted(Comparator.comparingInt(each -> -each.queuedSends())).limit(ApplicationFigures.MAX_NAMED).toList();
  }

  private static Future<ExposedAddress> invalid(String why) {
    return Future.failedFuture(Failures.received(ErrorCode.INVALID_ARGUMENT.failure(why)));
  }

  /** Serves all addresses for a node that starts. One that cannot be served is logged, and does not fail the start. */
  public synchronized void open(NodeBus started) {
    bus = started;
    exposed.forEach(each -> each.serve().onFailure(cause ->
        LOG.error("The exposed address " + each.address + " is not served: " + Failures.messageOf(cause))));
  }

  private final class Exposed implements ExposedAddress {
    private final String address;
    private final String pattern;
    private final BusOptions options;
    private final Context verticle; // null for none
    private final Closeable hook = done -> close().onComplete(done);
    private Endpoint endpoint; // null when the node did not run; guarded by the outer object

    Exposed(String address, String pattern, BusOptions options, Context verticle) {
      this.address = address;
      this.pattern = pattern;
      this.options = options;
      this.verticle = verticle;
    }

    Future<Void> serve() {
      endpoint = bus == null ? null : bus.expose(verticle == null ? null : verticle.owner(), pattern, options);
      return endpoint == null ? Future.succeededFuture() : endpoint.listen(address);
    }

    @Override
    public String address() {
      return address;
    }

    @Override
    public String pattern() {
      return pattern;
    }

    @Override
    public Future<Void> close() {
      if (verticle != null) {
        Contexts.removeCloseHook(verticle, hook);
      }
      synchronized (ExposedAddresses.this) {
        exposed.remove(this);
        return endpoint == null ? Future.succeededFuture() : CallerContext.returning(bus.retire(endpoint));
      }
    }
  }
}
