package io.borough.verticles.status;

import io.borough.impl.async.Deadline;
import io.borough.impl.async.LastingLag;
import io.borough.impl.async.Ticker;
import io.borough.impl.message.MembershipMessages.NodeAnnouncement;
import io.borough.info.ViewInfo;
import io.borough.verticles.status.ClusterStatus.NodeReport;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the stored views that no running node keeps, as after a return to an application's previous version. Data nodes
 * report the views that they have declared. Clients do not, so a view that one of them may have
 * declared counts only when it has waited in vain for a takeover. The same search finds the views of clients that lag.
 *
 * <p>Thread: the gateway's event loop. Bound: one search.
 */
final class UnkeptViews {
  private static final long PAUSE_MS = 1_500; // between two searches
  /** 10 s: a node that has declared a view takes it over within seven seconds. */
  private static final Duration TAKEOVER = Duration.ofSeconds(10);

  private final Function<Predicate<String>, Future<List<ViewInfo>>> views;
  private final Ticker ticker;
  private final Deadline started; // until then a lag may be left over from an outage
  private List<ViewInfo> unreported = List.of(); // by the last search that has succeeded
  private boolean searching;
  private Deadline pause; // null before the first search

  UnkeptViews(Function<Predicate<String>, Future<List<ViewInfo>>> views, Ticker ticker) {
    this.views = views;
    this.ticker = ticker;
    this.started = Deadline.after(ticker, LastingLag.LATE_MS);
  }

  /** Reads the state of the views that no report names. Completes at once while a search runs, or has just ended. */
  Future<Void> search(List<NodeReport> reports) {
    if (searching || pause != null && !pause.hasPassed()) {
      return Future.succeededFuture();
    }
    searching = true;
    return views.apply(Predicate.not(declared(reports)::contains)).andThen(found -> {
      searching = false;
      pause = Deadline.after(ticker, PAUSE_MS);
      unreported = found.succeeded() ? found.result() : unreported;
    }).mapEmpty();
  }

  /** Returns the views of the last search that none of the live nodes and clients keeps. */
  List<ViewInfo> of(List<NodeReport> reports, Collection<NodeAnnouncement> live) {
    Set<String> declared = declared(reports);
    Set<String> reporting = withViews(reports).map(NodeReport::nodeId).collect(Collectors.toSet());
    List<NodeAnnouncement> others = live.stream().filter(node -> !reporting.contains(idOf(node))).toList();
    return unreported.stream().filter(view -> !declared.contains(view.name())).filter(view -> {
      boolean ofDataNode = reports.stream().anyMatch(report -> report.nodeId().equals(view.node()));
      return others.stream().noneMatch(node -> idOf(node).equals(view.node())
          || (node.data() || !ofDataNode) && view.lag().compareTo(TAKEOVER) < 0);
    }).toList();
  }

  /** Returns the views of the last search that a client keeps, and that are late without being built. */
  List<ViewInfo> lagging(List<NodeReport> reports, List<ViewInfo> unkept) {
    Set<String> declared = declared(reports);
    return !started.hasPassed() ? List.of() : unreported.stream()
        .filter(view -> !declared.contains(view.name()) && !unkept.contains(view))
        .filter(view -> view.state() != ViewInfo.State.BUILDING
            && view.lag().toMillis() >= LastingLag.LATE_MS + LastingLag.LASTING_MS)
        .toList();
  }

  private static Stream<NodeReport> withViews(List<NodeReport> reports) {
    return reports.stream().filter(report -> report.figures() != null && report.figures().views() != null);
  }

  private static Set<String> declared(List<NodeReport> reports) {
    return withViews(reports).flatMap(report -> report.figures().views().stream()).collect(Collectors.toSet());
  }

  private static String idOf(NodeAnnouncement node) {
    return node.node().nodeId().text();
  }
}
