package io.borough.verticles.cluster;

import io.borough.Payload;
import io.borough.Request;
import io.borough.RequestVerticle;
import io.vertx.core.Future;

/** Sends a request's text and streams back. It runs on the jars of every release. */
public final class EchoHandler extends RequestVerticle {
  @Override
  protected Future<Payload> handle(Request request) {
    Payload asked = request.payload();
    Payload reply = Payload.of(asked.<String>body());
    asked.streamNames().forEach(name -> reply.stream(name, asked.stream(name)));
    return Future.succeededFuture(reply);
  }
}
