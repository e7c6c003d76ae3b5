package io.borough.verticles.gateway.route;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.client.admin.SweepClient;
import io.borough.impl.topology.PartitionHash;
import io.borough.verticles.access.Permission;
import io.borough.verticles.gateway.exchange.HttpExchange;
import io.borough.verticles.gateway.flow.BodyReader;
import io.borough.verticles.gateway.route.Heeds.Part;
import io.borough.verticles.gateway.syntax.QueryParameters;
import io.borough.verticles.gateway.syntax.RawPath;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpMethod;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Maps the paths that are about partitions, their patterns or their views, and methods, to routes. */
public final class PartitionRoutes {
  private static final int PARTITION = 1;
  private static final int KIND = 2;
  private static final int KEY = 3;
  private final BodyReader bodies;
  private final FeedRoutes feeds;
  private final List<Route<Target>> routes = new ArrayList<>();
  private final Route<Target> entry;
  private final Route<Target> range;
  private final Route<Target> batch;
  private final Route<Target> reads;
  private final Route<Target> all;
  private final Route<Target> info;
  private final Route<Target> requests;
  private final Route<Target> timers;
  private final Route<Target> service;
  private final Route<Target> blob;
  private final Route<Target> outboxes;
  private final Route<Target> outbox;
  private final Route<Target> letters;
  private final Route<Target> letter;
  private final Route<Target> retry;
  private final Route<Target> tasks;
  private final Route<Target> task;
  private final Route<Target> exports;
  private final Route<Target> imports;
  private final Route<Target> changes;
  private final Route<Target> allChanges;
  private final Route<Target> views;
  private final Route<Target> view;
  private final Route<Target> viewRows;
  private final Route<Target> pending;
  private final Route<Target> versions;
  private final Route<Target> migrate;
  private final Route<Target> erasures;
  private final Route<Target> allErasures;

  public PartitionRoutes(BodyReader bodies, EntryRoutes entries, ScanRoute scans, BatchRoute batches,
      MultiGetRoute manyReads, RequestRoute handlers, ListRoutes lists, OutboxRoutes messages, BlobRoutes blobs,
      ExportRoutes transfers, FeedRoutes feeds, ViewRoutes derived) {
    this.bodies = bodies;
    this.feeds = feeds;
    entry = route("/partitions/{p}/entries/{key}")
        .onGet(Permission.READ, Heeds.reading(Part.ENTITY_TAGS), entries::get)
        .on(HttpMethod.PUT, Permission.WRITE, Heeds.writing(Part.ENTITY_TAGS, Part.BODY), entries::put)
        .on(HttpMethod.DELETE, Permission.WRITE, Heeds.writing(Part.ENTITY_TAGS), entries::delete);
    blob = route("/partitions/{p}/blobs/{key}")
        .onGet(Permission.READ, Heeds.reading(Part.ENTITY_TAGS), blobs::get)
        .on(HttpMethod.PUT, Permission.WRITE, Heeds.writing(Part.BODY), blobs::put)
        .on(HttpMethod.DELETE, Permission.WRITE, Heeds.writing(), blobs::delete);
    range = route("/partitions/{p}/entries")
        .on(HttpMethod.GET, Permission.READ, Heeds.reading(), scans::scan)
        .on(HttpMethod.DELETE, Permission.WRITE, Heeds.writing(), entries::clear);
    batch = route("/partitions/{p}/batch")
        .on(HttpMethod.POST, Permission.WRITE, Heeds.writing(Part.BODY), batches::write);
    reads = route("/partitions/{p}/reads")
        .on(HttpMethod.POST, Permission.READ, Heeds.reading(Part.BODY), manyReads::read);
    all = route("/partitions").onGet(Permission.READ, Heeds.reading(), lists::partitions);
    info = route("/partitions/{p}")
        .onGet(Permission.VIEW, Heeds.reading(), entries::info)
        .on(HttpMethod.DELETE, Permission.WRITE, Heeds.writing(), entries::drop);
    timers = route("/partitions/{p}/timers").onGet(Permission.READ, Heeds.reading(), lists::timers);
    service = route("/partitions/{p}/service").onGet(Permission.CALL, Heeds.reading(), lists::service);
    requests = route("/partitions/{p}/requests").on(HttpMethod.POST, Permission.CALL,
        Heeds.writing(Part.BODY, Part.REQUEST_ID, Part.HANDLER_HEADERS), handlers::request);
    outboxes = route("/outboxes").onGet(Permission.INSPECT, Heeds.reading(), messages::outboxes);
    outbox = route("/partitions/{p}/outbox").onGet(Permission.INSPECT, Heeds.reading(), messages::outbox);
    letters = route("/partitions/{p}/dead-letters").onGet(Permission.INSPECT, Heeds.reading(), messages::deadLetters);
    letter = route("/partitions/{p}/dead-letters/{number}")
        .on(HttpMethod.DELETE, Permission.OPERATE, Heeds.writing(), messages::drop);
    retry = route("/partitions/{p}/dead-letters/{number}/retry")
        .on(HttpMethod.POST, Permission.OPERATE, Heeds.writing(), messages::retry);
    tasks = route("/partitions/{p}/tasks").onGet(Permission.READ, Heeds.reading(), lists.tasks()::list);
    task = route("/partitions/{p}/tasks/{key}")
        .on(HttpMethod.DELETE, Permission.WRITE, Heeds.writing(), lists.tasks()::cancel);
    exports = route("/partitions/{p}/export").on(HttpMethod.GET, Permission.READ, Heeds.reading(), transfers::export);
    imports = route("/partitions/{p}/import")
        .on(HttpMethod.POST, Permission.WRITE, Heeds.writing(Part.BODY), transfers::importBody);
    changes = route("/partitions/{p}/changes").on(HttpMethod.GET, Permission.READ, Heeds.reading(), feeds::ofPartition);
    allChanges = route("/changes").on(HttpMethod.GET, Permission.READ, Heeds.reading(), feeds::ofPrefix);
    views = route("/views").onGet(Permission.INSPECT, Heeds.reading(), derived::list);
    view = route("/views/{name}").onGet(Permission.INSPECT, Heeds.reading(), derived::info);
    viewRows = route("/views/{name}/rows").on(HttpMethod.GET, Permission.READ, Heeds.reading(), derived::rows);
    PatternRoutes patterns = lists.patterns();
    pending = route("/patterns/{pattern}/pending")
        .on(HttpMethod.GET, Permission.INSPECT, Heeds.reading(), patterns::pending);
    versions = route("/patterns/{pattern}/versions")
        .on(HttpMethod.GET, Permission.INSPECT, Heeds.reading(), patterns::versions);
    migrate = route("/patterns/{pattern}/migrate")
        .on(HttpMethod.POST, Permission.OPERATE, Heeds.writing(), patterns::migrate);
    erasures = route("/partitions/{p}/erasures")
        .onGet(Permission.INSPECT, Heeds.reading(), lists.erasures()::ofPartition)
        .on(HttpMethod.POST, Permission.OPERATE, Heeds.writing(), lists.erasures()::start);
    allErasures = route("/erasures").onGet(Permission.INSPECT, Heeds.reading(), lists.erasures()::ofPrefix);
  }

  private Route<Target> route(String pattern) {
    Route<Target> route = new Route<>(pattern);
    routes.add(route);
    return route;
  }

  /** Returns the method and the pattern of every route. */
  public Stream<String> names() {
    return routes.stream().flatMap(Route::names);
  }

  /**
   * Handles a request.
   *
   * @throws io.borough.error.RejectedException when no route matches, or the client may not use this one
   */
  public void serve(HttpExchange exchange, RawPath path) {
    Route.Action<Target> action = routeOf(path).actionOf(exchange);
    if (action == null) {
      return;
    }
    QueryParameters parameters = QueryParameters.parse(path.query());
    boolean ofPattern = path.is(0, "patterns");
    String name = path.is(0, "views") ? ViewRoutes.partitionOf(path, parameters)
        : ofPattern ? path.text(PARTITION) : path.size() == PARTITION ? parameters.prefix() : nameOf(path);
    exchange.requirePermission(action.needed(), ofPattern ? SweepClient.prefixOf(name) : name);
    exchange.setTimeoutMs(parameters.timeoutMs());
    action.run(exchange, bodies, new Target(name, path.size() > KEY ? path.bytes(KEY) : null, parameters));
  }

  /** Answers a request with a failure that may pass, in the form in which its client tries again. */
  public void refuse(HttpExchange exchange, RawPath path, BoroughException failure) {
    boolean ofFeed = path.is(0, "changes")
        || path.is(0, "partitions") && path.size() == KIND + 1 && path.is(KIND, "changes");
    if (ofFeed && exchange.request().method() == HttpMethod.GET) {
      feeds.refuse(exchange, failure);
    } else {
      exchange.fail(failure);
    }
  }

  private Route<Target> routeOf(RawPath path) {
    if (path.is(0, "views")) {
      return viewRouteOf(path);
    } else if (path.is(0, "patterns")) {
      return patternRouteOf(path);
    } else if (path.size() == PARTITION) {
      return path.is(0, "outboxes") ? outboxes : path.is(0, "changes") ? allChanges
          : path.is(0, "erasures") ? allErasures : all;
    } else if (path.size() == PARTITION + 1) {
      return info;
    } else if (path.is(KIND, "outbox") && path.size() == KIND + 1) {
      return outbox;
    } else if (path.is(KIND, "dead-letters") && path.size() <= KEY + 1) {
      return path.size() == KIND + 1 ? letters : letter;
    } else if (path.is(KIND, "dead-letters") && path.size() == KEY + 2 && path.is(KEY + 1, "retry")) {
      return retry;
    } else if (path.is(KIND, "tasks") && path.size() <= KEY + 1) {
      return path.size() > KEY ? task : tasks;
    }
    Route<Target> kind = path.is(KIND, "entries") ? range : path.is(KIND, "batch") ? batch
        : path.is(KIND, "reads") ? reads : path.is(KIND, "requests") ? requests
        : path.is(KIND, "timers") ? timers : path.is(KIND, "export") ? exports
        : path.is(KIND, "import") ? imports : path.is(KIND, "changes") ? changes
        : path.is(KIND, "service") ? service : path.is(KIND, "erasures") ? erasures : null;
    if (kind != null && path.size() == KIND + 1) {
      return kind;
    }
    boolean ofBlob = path.is(KIND, "blobs");
    if ((kind == range || ofBlob) && path.size() == KEY + 1) {
      return ofBlob ? blob : entry; // a path that ends in a slash has the empty key
    }
    if (kind != null || ofBlob && path.size() > KEY || path.size() == KIND + 1 && path.endsInSlash()) {
      throw ErrorCode.INVALID_ARGUMENT.failure("the path has an extra /; within a name or key write it as %2F");
    }
    throw ErrorCode.NO_SUCH_ROUTE.failure("there is no such path below /partitions");
  }

  private Route<Target> viewRouteOf(RawPath path) {
    if (path.size() <= KIND) {
      return path.size() == KIND ? view : views;
    } else if (path.size() == KIND + 1 && path.is(KIND, "rows")) {
      return viewRows;
    }
    throw ErrorCode.NO_SUCH_ROUTE.failure("there is no such path below /views");
  }

  private Route<Target> patternRouteOf(RawPath path) {
    Route<Target> route = path.size() != KIND + 1 ? null : path.is(KIND, "pending") ? pending
        : path.is(KIND, "versions") ? versions : path.is(KIND, "migrate") ? migrate : null;
    if (route == null) {
      throw ErrorCode.NO_SUCH_ROUTE.failure("there is no such path below /patterns; write a pattern's / as %2F");
    }
    return route;
  }

  private static String nameOf(RawPath path) {
    String name = path.text(PARTITION);
    int bytes = path.bytes(PARTITION).length();
    if (name == null || bytes < 1 || bytes > PartitionHash.MAX_NAME_BYTES) {
      throw ErrorCode.NAME_INVALID.failure("a partition's name is UTF-8 of 1 to " + PartitionHash.MAX_NAME_BYTES
          + " bytes" + (name == null ? "" : ", not of " + bytes));
    }
    return name;
  }

  /**
   * The partition, key and parameters of a request.
   *
   * @param partition the partition's name, checked; of a list of partitions, the beginning of their names; or a pattern
   * @param key the key, or null on routes without one; its length is not checked
   * @param parameters the query parameters; the route reads its own and then calls {@link QueryParameters#end()}
   */
  public record Target(String partition, Buffer key, QueryParameters parameters) {}
}
