package io.borough.verticles.gateway.flow;

import io.borough.error.BoroughException;
import io.borough.impl.async.Ticker;
import io.borough.testing.FailingPullStreamContract;
import io.borough.testing.ListStream;
import io.borough.testing.UnitTest;
import io.borough.verticles.gateway.syntax.BodyDigests;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.streams.ReadStream;
import java.lang.reflect.Proxy;

@UnitTest
class RequestBodyStreamContractTest extends FailingPullStreamContract<Buffer> {
  @Override
  protected ReadStream<Buffer> stream(int count, BoroughException failure) {
    ReadStream<Buffer> chunks = ListStream.ofNumbers(count, "", failure);
    HttpServerRequest request = (HttpServerRequest) Proxy.newProxyInstance(getClass().getClassLoader(),
        new Class<?>[] {HttpServerRequest.class}, (proxy, method, arguments) -> {
          ReadStream.class.getMethod(method.getName(), method.getParameterTypes()).invoke(chunks, arguments);
          return proxy;
        });
    return new RequestBodyStream(vertx.getOrCreateContext(), request, Buffer.buffer(), BodyDigests.NONE, Ticker.SYSTEM);
  }
}
