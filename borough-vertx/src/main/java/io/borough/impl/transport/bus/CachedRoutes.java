package io.borough.impl.transport.bus;

import io.borough.impl.async.Contexts;
import io.borough.impl.reflect.VertxMember;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.eventbus.EventBus;
import io.vertx.core.eventbus.impl.clustered.NodeSelector;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * The routes of a clustered event bus: for each address that it has sent to, the members that consume it. Vert.x keeps
 * a route until the cluster manager reports a change of that address. Thread: any.
 */
final class CachedRoutes {
  private static final long LOOK_UP_MS = 1_000;

  private final NodeSelector selector; // null when it is not usable
  private final Map<?, ?> routes;

  /**
   * A route whose look-up has ended.
   *
   * @param drop makes the next message look the address up. It leaves a newer route, whose look-up may be open
   */
  record Route(Set<String> members, Runnable drop) {}

  /** Finds the routes of a bus that has no {@link StickySelector} yet. */
  CachedRoutes(EventBus bus) {
    selector = VertxMember.NODE_SELECTOR.read(bus) instanceof NodeSelector found ? found : null;
    routes = VertxMember.ROUTES.read(selector) instanceof Map<?, ?> found ? found : Map.of();
  }

  List<String> addresses() {
    return routes.keySet().stream().map(String.class::cast).toList();
  }

  /**
   * Returns the route of an address, or null if it has none. It waits for a look-up that Vert.x has begun,
   * whose messages would be lost if the route was dropped under it, and fails if that takes long.
   */
  Future<Route> routeOf(Context context, String address) {
    var cached = routes.get(address);
    if (cached == null) {
      return Contexts.succeeded(context, null);
    }
    Promise<Iterable<String>> selected = Contexts.promise(context);
    selector.selectForPublish(address, selected);
    return selected.future().timeout(LOOK_UP_MS, TimeUnit.MILLISECONDS).map(ids -> {
      Set<String> route = new HashSet<>();
      if (ids != null) {
        ids.forEach(route::add);
      }
      return route.isEmpty() ? null : new Route(route, () -> routes.remove(address, cached));
    });
  }
}
