package io.borough.verticles.gateway.route;

import io.borough.error.ErrorCode;
import io.borough.impl.http.blob.EntityTags;
import io.borough.verticles.access.Permission;
import io.borough.verticles.gateway.connection.HttpExchange;
import io.borough.verticles.gateway.connection.HttpResponses;
import io.borough.verticles.gateway.connection.Preconditions;
import io.borough.verticles.gateway.flow.BodyReader;
import io.borough.verticles.gateway.flow.HeldResponses;
import io.borough.verticles.gateway.syntax.RawPath;
import io.borough.verticles.gateway.syntax.RequestHeaders;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpHeaders;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Serves the files of the console below {@code /console/}. They hold no data, so they need no credentials; the query is
 * ignored.
 *
 * <p>The first request has the files read by a worker, and they then stay in memory. Belongs to the event loop.
 */
public final class ConsoleRoutes {
  private static final String ROOT = "console";
  private static final String POLICY = "default-src 'self'; base-uri 'none'; form-action 'none'; "
      + "frame-ancestors 'none'; object-src 'none'; require-trusted-types-for 'script'; trusted-types 'none'";

  private final Vertx vertx;
  private final BodyReader bodies;
  private final HeldResponses responses;
  private final Route<RawPath> root =
      new Route<RawPath>("/console").onGet(Permission.NONE, Heeds.reading(), (exchange, path) -> redirect(exchange));
  private final Route<RawPath> file =
      new Route<RawPath>("/console/{file}").onGet(Permission.NONE, Heeds.reading(), this::file);
  private Future<Map<String, ConsoleFiles.Served>> files; // null before the first request

  /**
   * Creates the routes.
   *
   * @param responses for these routes alone, so that clients without credentials cannot use up the others' memory
   */
  public ConsoleRoutes(Vertx vertx, BodyReader bodies, HeldResponses responses) {
    this.vertx = vertx;
    this.bodies = bodies;
    this.responses = responses;
  }

  /** Returns whether a path belongs to the console. */
  public static boolean has(RawPath path) {
    return path.is(0, ROOT);
  }

  /** Returns whether a path is {@code /console} or {@code /console/}, to which other sites may link. */
  public static boolean isPage(RawPath path) {
    return has(path) && (path.size() == 1 || path.size() == 2 && path.endsInSlash());
  }

  /** Returns the method and the pattern of every route. */
  public Stream<String> names() {
    return Stream.concat(root.names(), file.names());
  }

  /**
   * Handles a request.
   *
   * @throws io.borough.error.RejectedException when it has a header that the route cannot heed
   */
  public void serve(HttpExchange exchange, RawPath path) {
    exchange.response().putHeader("Content-Security-Policy", POLICY).putHeader("Referrer-Policy", "no-referrer");
    // Browsers send this header only to origins that they trust, and log an error for the policy of any other.
    if (exchange.request().headers().contains(RequestHeaders.SEC_FETCH_SITE)) {
      exchange.response().putHeader("Cross-Origin-Opener-Policy", "same-origin");
    }
    Route.Action<RawPath> action = (path.size() == 1 ? root : file).actionOf(exchange);
    if (action != null) {
      action.run(exchange, bodies, path);
    }
  }

  private static void redirect(HttpExchange exchange) {
    exchange.response().putHeader(HttpHeaders.LOCATION, ROOT + "/"); // relative, because a proxy may add a prefix
    HttpResponses.empty(exchange.request(), 302);
  }

  private void file(HttpExchange exchange, RawPath path) {
    Preconditions conditions = Preconditions.ofRead(exchange.request().headers());
    if (files == null || files.failed()) {
      files = vertx.executeBlocking(ConsoleFiles::read, false);
    }
    files.onFailure(exchange::fail).onSuccess(all -> {
      if (exchange.isOpen()) {
        send(exchange, all.get(nameOf(path)), conditions.ifNoneMatch());
      }
    });
  }

  private static String nameOf(RawPath path) {
    return isPage(path) ? ConsoleFiles.INDEX
        : IntStream.range(1, path.size()).mapToObj(path::text).collect(Collectors.joining("/"));
  }

  private void send(HttpExchange exchange, ConsoleFiles.Served found, EntityTags cached) {
    if (found == null) {
      exchange.fail(ErrorCode.NO_SUCH_ROUTE.failure("the console has no such file"));
      return;
    }
    exchange.response().putHeader(HttpHeaders.ETAG, found.tag());
    if (cached != null && cached.hasWeakOrStrong(found.tag())) {
      HttpResponses.empty(exchange.request(), 304);
    } else {
      responses.send(exchange, found.contentType(), found.content());
    }
  }
}
