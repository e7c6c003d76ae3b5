package io.borough.verticles.gateway.route;

import io.borough.verticles.gateway.syntax.RawPath;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Finds a route by its pattern, in which a name in braces stands for any one segment, also an empty one.
 *
 * @param <T> what the routes get besides the exchange
 */
final class RouteTable<T> {
  private final List<Row<T>> rows = new ArrayList<>();

  private record Row<T>(List<String> segments, Route<T> route) {
    boolean beginsLike(RawPath path, int count) {
      for (int i = 0; i < count; i++) {
        if (!segments.get(i).startsWith("{") && !path.is(i, segments.get(i))) {
          return false;
        }
      }
      return true;
    }
  }

  /** Adds a route without methods. Routes are tried in the order in which they were added. */
  Route<T> add(String pattern) {
    Route<T> route = new Route<>(pattern);
    rows.add(new Row<>(List.of(pattern.substring(1).split("/")), route));
    return route;
  }

  /** Returns the route of a path, or null. */
  Route<T> find(RawPath path) {
    for (Row<T> row : rows) {
      if (row.segments.size() == path.size() && row.beginsLike(path, path.size())) {
        return row.route;
      }
    }
    return null;
  }

  /** Returns whether so many first segments of a pattern match the path. A variable also matches a missing segment. */
  boolean hasBeginning(RawPath path, int count) {
    for (Row<T> row : rows) {
      if (row.segments.size() >= count && row.beginsLike(path, count)) {
        return true;
      }
    }
    return false;
  }

  /** Returns the method and the pattern of every route. */
  Stream<String> names() {
    return rows.stream().flatMap(row -> row.route.names());
  }
}
