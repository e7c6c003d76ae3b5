package io.borough.impl.schema;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.borough.ServiceActor;
import io.borough.impl.encoding.JsonValues;
import io.borough.options.ActorOptions;
import io.borough.testing.UnitTest;
import io.vertx.core.Future;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.jackson.DatabindCodec;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a schema says of a call, against what Jackson does with it. */
@UnitTest
class CallFitTest {
  enum Size { @JsonAlias("TINY") SMALL }

  @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "by")
  @JsonSubTypes(@JsonSubTypes.Type(value = Card.class, name = "card"))
  interface Payment {}

  record Card(@JsonProperty(required = true) @JsonAlias("code") int pin) implements Payment {}

  record Order(int count, UUID id, List<Size> sizes, Map<Size, Long> prices, Payment paid, Order next,
      @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, include = JsonTypeInfo.As.WRAPPER_OBJECT) Payment wrapped) {}

  interface Shop {
    Future<Void> order(Order order);
  }

  static final class ShopActor extends ServiceActor implements Shop {
    @Override
    public Future<Void> order(Order order) {
      return Future.succeededFuture();
    }
  }

  private static final ActorSchema SCHEMA = ActorSchemas.of(new ShopActor(), new ActorOptions());

  @ParameterizedTest
  @ValueSource(strings = {"", "{},1", "null", "7", "{'other':1}", "{'count':-2147483648}", "{'count':2147483648}",
      "{'count':'12'}", "{'count':1.5}", "{'count':null}", "{'id':'x'}", "{'sizes':['SMALL','TINY']}",
      "{'id':'123e4567-e89b-12d3-a456-426614174000'}", "{'next':{'sizes':['LARGE']}}", "{'prices':{'SMALL':null}}",
      "{'prices':{'LARGE':1}}", "{'paid':{'by':'card','code':1}}", "{'paid':{'by':'card'}}", "{'paid':{'by':'cash'}}",
      "{'wrapped':{'card':{'pin':1}}}", "{'wrapped':{'cash':{'pin':1}}}"})
  void aCallFitsExactlyWhenItsArgumentsCanBeRead(String arguments) throws IOException {
    String json = "[" + arguments.replace('\'', '"') + "]";
    JsonArray body = new JsonArray(json);
    assertThat(CallFit.takes(SCHEMA, "order", DatabindCodec.mapper().readTree(json))).as(json)
        .isEqualTo(catchThrowable(() -> JsonValues.fromBody(body, Order.class)) == null);
  }
}
