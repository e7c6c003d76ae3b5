package io.borough.verticles.kit;

import static io.borough.testing.Futures.await;

import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.HttpServerRequest;

/**
 * A proxy before an {@link S3Server}, with rules of AWS that S3Proxy lacks. A policy denies requests, and the bucket
 * {@code locked} has Object Lock: it refuses an upload or a part without a checksum, whose value the server checks.
 */
public final class LockedBuckets implements AutoCloseable {
  private final Vertx vertx = Vertx.vertx();
  private final HttpClient client = vertx.createHttpClient(new HttpClientOptions().setKeepAlive(false));
  private final int serverPort;
  private final int port;
  private volatile String denied = "";

  /** Starts a proxy on 127.0.0.1. */
  public LockedBuckets(S3Server server) {
    serverPort = server.port("http");
    port = await(vertx.createHttpServer(new HttpServerOptions().setHandle100ContinueAutomatically(true))
        .requestHandler(request -> request.body().onSuccess(body -> answer(request, body))).listen(0, "127.0.0.1"))
        .actualPort();
  }

  /** Returns the URI of a bucket with a prefix. */
  public String uri(String bucketAndPrefix) {
    return "s3://" + bucketAndPrefix + S3Server.PARAMETERS + "http://127.0.0.1:" + port;
  }

  /** Denies the requests whose method and URI match a pattern, such as {@code DELETE .*}, and allows all others. */
  public void deny(String pattern) {
    denied = pattern;
  }

  private void answer(HttpServerRequest request, Buffer body) {
    if ((request.method() + " " + request.uri()).matches(denied)) {
      request.response().setStatusCode(403).end("<Error><Code>AccessDenied</Code></Error>");
    } else if (request.method() == HttpMethod.PUT && request.path().startsWith("/locked/")
        && request.headers().names().stream().noneMatch(name -> name.matches("(?i)content-md5|x-amz-checksum-.*"))) {
      request.response().setStatusCode(400).end("<Error><Code>InvalidRequest</Code></Error>");
    } else {
      client.request(request.method(), serverPort, "127.0.0.1", request.uri()).compose(passed -> {
        passed.headers().setAll(request.headers()).remove("Expect");
        return passed.send(body).compose(response -> {
          request.response().setStatusCode(response.statusCode()).headers().setAll(response.headers());
          return response.body();
        });
      }).onSuccess(request.response()::end).onFailure(cause -> request.connection().close());
    }
  }

  @Override
  public void close() {
    await(vertx.close());
  }
}
