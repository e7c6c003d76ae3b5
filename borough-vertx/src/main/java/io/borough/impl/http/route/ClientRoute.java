package io.borough.impl.http.route;

import io.borough.error.ErrorCode;
import io.borough.impl.http.ErrorResponse;
import io.borough.impl.http.Vary;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.UUID;

/**
 * Serves the client for pages and its types, which are resources of this jar.
 *
 * <p>Thread: any.
 */
public final class ClientRoute {
  private static final String METHODS = "GET, HEAD";

  private final Resource script = Resource.read("/io/borough/client/borough.js", "text/javascript");
  private final Resource types = Resource.read("/io/borough/client/borough.d.ts", "text/plain");

  /** Answers a request. */
  public void serve(HttpServerRequest request) {
    HttpServerResponse response = request.response();
    if (request.method() != HttpMethod.GET && request.method() != HttpMethod.HEAD) {
      ErrorResponse.send(response.putHeader(HttpHeaders.ALLOW, METHODS),
          ErrorCode.METHOD_NOT_ALLOWED.failure("this path allows " + METHODS));
      return;
    }
    Resource resource = request.path().endsWith(".d.ts") ? types : script;
    // The tag is weak, because the server or a proxy may compress the body.
    response.putHeader(HttpHeaders.ETAG, "W/" + resource.tag())
        .putHeader(HttpHeaders.CACHE_CONTROL, "no-cache");
    Vary.add(response.headers(), HttpHeaders.ACCEPT_ENCODING.toString());
    if (request.headers().getAll(HttpHeaders.IF_NONE_MATCH).stream().anyMatch(resource::matches)) {
      response.setStatusCode(304).end();
      return;
    }
    response.putHeader(HttpHeaders.CONTENT_TYPE, resource.type() + "; charset=utf-8")
        .putHeader("X-Content-Type-Options", "nosniff")
        .putHeader(HttpHeaders.CONTENT_LENGTH, Integer.toString(resource.bytes().length))
        .end(request.method() == HttpMethod.HEAD ? Buffer.buffer() : Buffer.buffer(resource.bytes()));
  }

  /** A file. Its tag follows from its bytes, so that all servers of a version have the same. */
  private record Resource(byte[] bytes, String type, String tag) {
    static Resource read(String name, String type) {
      try (InputStream in = ClientRoute.class.getResourceAsStream(name)) {
        if (in == null) {
          throw new IllegalStateException("the resource " + name + " of borough-vertx is missing");
        }
        byte[] bytes = in.readAllBytes();
        return new Resource(bytes, type, "\"" + UUID.nameUUIDFromBytes(bytes) + "\"");
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    boolean matches(String ifNoneMatch) {
      return ifNoneMatch.equals("*") || ifNoneMatch.contains(tag);
    }
  }
}
