package io.borough.impl.intercept;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.testing.UnitTest;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import io.vertx.core.spi.tracing.SpanKind;
import io.vertx.core.spi.tracing.TagExtractor;
import io.vertx.core.spi.tracing.VertxTracer;
import io.vertx.core.tracing.TracingPolicy;
import java.util.List;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Test;

@UnitTest
class CallSpanTest {
  @Test
  void aTracerThatLacksAClassLosesOnlyItsSpan() {
    Vertx vertx = Vertx.builder().withTracer(options -> new VertxTracer<Object, Object>() {
      @Override
      public <R> Object sendRequest(Context context, SpanKind kind, TracingPolicy policy, R request, String name,
          BiConsumer<String, String> headers, TagExtractor<R> tags) {
        throw new NoClassDefFoundError("planted");
      }
    }).build();
    try {
      assertThat(CallSpan.sent(vertx.getOrCreateContext(), SpanKind.RPC, "call", List.of(), (name, value) -> { }))
          .isSameAs(CallSpan.NONE);
    } finally {
      await(vertx.close());
    }
  }
}
