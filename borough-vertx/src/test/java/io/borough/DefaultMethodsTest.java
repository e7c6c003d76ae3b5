package io.borough;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.testing.UnitTest;
import io.vertx.core.json.JsonObject;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import org.junit.jupiter.api.Test;

/** An application's test may make a request or a payload of its own. */
@UnitTest
class DefaultMethodsTest {
  record Point(int x) {}

  @Test
  void aPayloadIsReadAsATypeFromItsBody() {
    assertThat(implementation(Payload.class, new JsonObject().put("x", 3)).body(Point.class)).isEqualTo(new Point(3));
  }

  @Test
  void aRequestHasNoCaller() {
    Request request = implementation(Request.class, "abstract");
    assertThat(request.id()).isNull();
    assertThat(request.caller()).isNull();
    assertThat(request.deadline()).isNull();
    assertThat(request.cancelled().isComplete()).isFalse();
  }

  /** Returns an implementation whose abstract methods return this result. */
  private static <T> T implementation(Class<T> type, Object result) {
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) ->
        method.isDefault() ? InvocationHandler.invokeDefault(proxy, method, arguments) : result));
  }
}
