package io.borough.impl.client.request;

import static io.borough.impl.invariant.Invariants.broken;

import io.borough.Borough;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.error.HandlerException;
import io.borough.impl.async.Ticker;
import io.borough.impl.error.Failures;
import io.borough.impl.log.EscapingLog;
import io.borough.impl.log.LogLimiter;
import io.borough.impl.message.StatusMessages.ApplicationFigures;
import io.borough.impl.message.StatusMessages.CodeCount;
import io.borough.impl.message.StatusMessages.FailedCall;
import io.borough.impl.message.StatusMessages.OpenClients;
import io.borough.impl.message.StatusMessages.TrafficFigures;
import io.borough.impl.transport.OverloadRefusals;
import io.borough.impl.transport.RecentCounts;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * Counts a node's open sockets and exchanges, what it sends again, and the failures of handlers and of their clients.
 * All are counted by the pattern of their partition, so that no count names a partition.
 *
 * <p>Thread: any. Bound: the application's patterns, and the {@link ApplicationFigures#MAX_NAMED} latest pairs of a
 * pattern and a code.
 */
public final class HandlerTraffic {
  private static final EscapingLog LOG = new EscapingLog(HandlerTraffic.class);
  private static final HandlerTraffic WITHOUT_NODE = new HandlerTraffic(Ticker.SYSTEM, partition -> null, () -> null);

  private final Ticker ticker;
  private final UnaryOperator<String> patterns;
  private final Supplier<OverloadRefusals> overloads;
  private final Map<String, OpenClients> open = new TreeMap<>(); // by their pattern; guarded by this
  private final RecentCounts<Cause, ErrorCode> resends;
  private final RecentCounts<Cause, ErrorCode> failures;
  private final LogLimiter lines = new LogLimiter(1, Duration.ofSeconds(10), 10);

  /** A node that counts its traffic. */
  public interface Host {
    HandlerTraffic traffic();
  }

  private record Cause(String pattern, ErrorCode code) {}

  /**
   * Creates the counts of a node, which are kept over its restarts.
   *
   * @param patterns returns the pattern of a partition, or null
   * @param overloads returns null while the node does not run
   */
  public HandlerTraffic(Ticker ticker, UnaryOperator<String> patterns, Supplier<OverloadRefusals> overloads) {
    this.ticker = ticker;
    this.patterns = patterns;
    this.overloads = overloads;
    this.resends = new RecentCounts<>(ticker, ApplicationFigures.MAX_NAMED);
    this.failures = new RecentCounts<>(ticker, ApplicationFigures.MAX_NAMED);
  }

  /** Returns the counts of a node. An application's own implementation gets counts that only the log shows. */
  public static HandlerTraffic of(Borough borough) {
    return borough instanceof Host host ? host.traffic() : WITHOUT_NODE;
  }

  /** Counts a WebSocket as open until a future completes. */
  public void socket(String partition, Future<Void> over) {
    count(partition, 1, 0, over);
  }

  /** Counts an exchange as open until its outcome is known, and then its failure, unless its own side has ended it. */
  public void exchange(String partition, Future<Void> outcome) {
    count(partition, 0, 1, outcome);
    outcome.onFailure(cause -> {
      BoroughException failure = Failures.of(cause);
      if (failure.code() != ErrorCode.STREAM_RESET && failure.code() != ErrorCode.STOPPED) {
        clientFailed("An exchange", partition, failure);
      }
    });
  }

  private void count(String partition, int sockets, int exchanges, Future<Void> over) {
    String pattern = patternOf(partition);
    add(new OpenClients(pattern, sockets, exchanges));
    over.onComplete(ended -> add(new OpenClients(pattern, -sockets, -exchanges)));
  }

  private synchronized void add(OpenClients change) {
    OpenClients sum = open.merge(change.pattern(), change, OpenClients::plus);
    assert sum.sockets() >= 0 && sum.exchanges() >= 0 || broken("more clients have ended than were counted");
    if (sum.sockets() == 0 && sum.exchanges() == 0) {
      open.remove(change.pattern());
    }
  }

  /** Counts a request that is sent again, by the code of the break before it. */
  public void resent(String partition, ErrorCode code) {
    resends.add(new Cause(patternOf(partition), code), 1, code);
  }

  /** Counts a failure, such as a request that a handler of this node has failed. */
  public void failed(String partition, ErrorCode code) {
    failures.add(new Cause(patternOf(partition), code), 1, code);
  }

  /**
   * Counts and logs the failure that ends an exchange or a socket. A handler's refusal is no failure, and the node of a
   * handler that has failed has counted that.
   *
   * @param client such as "An exchange"
   */
  public void clientFailed(String client, String partition, BoroughException failure) {
    if (!(failure instanceof HandlerException) && failure.code() != ErrorCode.HANDLER_FAILED) {
      failed(partition, failure.code());
      lines.write(ticker.nanos(), omitted -> LOG.warn(client + " with partition " + partition
          + " has failed with " + failure.code() + ": " + failure.getMessage() + omitted));
    }
  }

  /**
   * Counts and logs a refusal for overload, as {@code OverloadRefusals.refused} does.
   *
   * @param limit names the limit that was reached, and is one of a few constants
   */
  public void refused(String limit, BoroughException failure) {
    OverloadRefusals ofNode = overloads.get();
    if (ofNode != null) {
      ofNode.refused(limit, failure);
    } else {
      lines.write(ticker.nanos(), omitted -> LOG.warn("A client is refused: " + failure + omitted));
    }
  }

  /** Returns the pattern of a partition, which is empty if it has none. */
  public String patternOf(String partition) {
    return Objects.requireNonNullElse(patterns.apply(partition), "");
  }

  /** Returns the node's figures, with the last failures of its handlers. */
  public TrafficFigures figures(List<FailedCall> lastFailures) {
    OverloadRefusals ofNode = overloads.get();
    return new TrafficFigures(openClients(), counted(resends), counted(failures),
        ofNode == null ? List.of() : ofNode.recent(), lastFailures);
  }

  private synchronized List<OpenClients> openClients() {
    return open.values().stream().sorted(Comparator.comparingInt(each -> -each.sockets() - each.exchanges()))
        .limit(ApplicationFigures.MAX_NAMED).toList();
  }

  private static List<CodeCount> counted(RecentCounts<Cause, ErrorCode> counts) {
    return counts.all().stream()
        .map(each -> new CodeCount(each.key().pattern(), each.key().code().name(), each.count(), each.ageMs()))
        .toList();
  }
}
