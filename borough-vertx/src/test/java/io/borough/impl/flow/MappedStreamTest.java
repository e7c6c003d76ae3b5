package io.borough.impl.flow;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Entry;
import io.borough.EntryStream;
import io.borough.testing.UnitTest;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.buffer.Buffer;
import java.lang.reflect.Proxy;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

@UnitTest
class MappedStreamTest {
  /** A future that collects the stream would otherwise never complete. */
  @Test
  void aFailureOfTheFunctionIsToldToAHandlerThatIsSetLater() {
    AtomicReference<Handler<Entry>> given = new AtomicReference<>();
    EntryStream entries = (EntryStream) Proxy.newProxyInstance(EntryStream.class.getClassLoader(),
        new Class<?>[] {EntryStream.class}, (proxy, method, arguments) -> {
          if (method.getName().equals("handler")) {
            @SuppressWarnings("unchecked")
            Handler<Entry> handler = (Handler<Entry>) arguments[0];
            given.set(handler);
          }
          return method.getName().equals("close") ? Future.succeededFuture() : proxy;
        });
    MappedStream<String> stream = new MappedStream<>(entries, entry -> {
      throw new IllegalStateException("not this one");
    });
    stream.handler(mapped -> { });
    given.get().handle(new Entry(Buffer.buffer("k"), Buffer.buffer("v"), 1));
    AtomicReference<Throwable> failure = new AtomicReference<>();
    stream.exceptionHandler(failure::set);
    assertThat(failure.get()).hasMessageContaining("not this one");
  }
}
