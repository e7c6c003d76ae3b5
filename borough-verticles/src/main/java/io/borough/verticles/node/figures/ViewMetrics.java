package io.borough.verticles.node.figures;

import io.borough.impl.view.Views;
import io.borough.verticles.metrics.MetricRegistrar;
import io.borough.verticles.metrics.MetricSource;

/** The metrics of the views that this node follows. */
public record ViewMetrics(Views views) implements MetricSource {
  @Override
  public void registerMetrics(MetricRegistrar metrics) {
    metrics.register("borough.views.following", "Views that this node keeps up to date",
        () -> views.totals().following());
    metrics.register("borough.views.building", "Views that this node builds from a snapshot",
        () -> views.totals().building());
    metrics.register("borough.views.stuck", "Views of this node that cannot make or store the rows of an entry",
        () -> views.totals().stuck());
    metrics.register("borough.views.lagging", "Views of this node that stay far behind, or do not finish building",
        () -> views.lagging().size());
    metrics.register("borough.views.skipped.entries", "Entries that the views of this node cannot read, and leave out",
        () -> views.totals().skipped());
    metrics.registerSeconds("borough.views.lag.seconds", "Age of the oldest change that a view of this node lacks",
        () -> views.totals().maxLagMs());
  }
}
