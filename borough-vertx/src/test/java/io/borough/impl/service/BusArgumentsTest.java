package io.borough.impl.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.borough.Payload;
import io.borough.impl.codec.BusTypes;
import io.borough.testing.UnitTest;
import io.vertx.core.json.JsonObject;
import java.lang.reflect.Method;
import java.lang.reflect.Type;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** The arguments of an interface that was compiled without its parameters' names, as those of the JDK are. */
@UnitTest
class BusArgumentsTest {
  record Order(String item) {}

  record Renamed(@JsonProperty("unit_price") int unitPrice) {}

  @Test
  void namedArgumentsAreRefusedAndNotGuessed() throws Exception {
    Method one = Consumer.class.getMethod("accept", Object.class);
    Method two = BiConsumer.class.getMethod("accept", Object.class, Object.class);
    JsonObject order = JsonObject.of("item", "tea");

    assertThat(read(order, one, Order.class)).isEqualTo(order);
    assertThatIllegalArgumentException().isThrownBy(() -> read(JsonObject.of("order", order), one, Order.class))
        .withMessageContaining("-parameters");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> read(JsonObject.of("to", "a", "from", "b"), two, String.class, String.class))
        .withMessageContaining("-parameters");
  }

  @Test
  void aWrappedArgumentWithRenamedFieldsIsNotReadAsAnEmptyOne() throws Exception {
    Method one = Consumer.class.getMethod("accept", Object.class);
    JsonObject wrapped = JsonObject.of("order", JsonObject.of("unit_price", 5), "notify", true);

    assertThatIllegalArgumentException().isThrownBy(() -> read(wrapped, one, Renamed.class));
  }

  private static Object read(JsonObject body, Method method, Type... types) {
    Payload request = Payload.of(body);
    request.headers().set(BusTypes.CALL, BusTypes.FIELDS);
    return BusArguments.of(request, List.of(new BusArguments.Overload(method, List.of(types)))).tree();
  }
}
