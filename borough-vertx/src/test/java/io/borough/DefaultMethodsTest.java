package io.borough;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.borough.error.ErrorCode;
import io.borough.error.RejectedException;
import io.borough.testing.UnitTest;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** An application's implementation of an interface has only the methods of the release that it was written for. */
@UnitTest
class DefaultMethodsTest {
  private static final Buffer KEY = Buffer.buffer("k");

  record Point(int x) {}

  /** A default that dropped the time to live or the condition would write what was not asked for. */
  @Test
  void aMethodThatOnlyANodeCanServeFailsByItsName() {
    assertThat(implementation(Partition.class, null).put(KEY, KEY, Duration.ofSeconds(1)).cause())
        .isInstanceOfSatisfying(RejectedException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.UNSUPPORTED))
        .hasMessageContaining("does not implement put with a time to live");
    assertThatThrownBy(() -> implementation(WriteBatch.class, null).expect(KEY, 1))
        .isInstanceOf(RejectedException.class).hasMessageContaining("does not implement expect");
  }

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
