package io.borough.verticles.cluster.values;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Payload;
import io.borough.ServiceActor;
import io.borough.Table;
import io.borough.Value;
import io.borough.impl.codec.BusTypes;
import io.borough.testing.ListStream;
import io.borough.testing.NodeTest;
import io.borough.verticles.kit.HttpApi.Answer;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import io.vertx.core.streams.ReadStream;
import java.math.BigDecimal;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A sealed type without annotations in a service, for callers in Java, over HTTP and on the bus. */
@NodeTest
public class SealedServiceTest {
  @RegisterExtension
  private static ServiceNode node = new ServiceNode();

  private static Plans plans;

  sealed interface Standing {}

  record Active(long cents, BigDecimal rate) implements Standing {}

  record Trial() implements Standing {}

  interface Plans {
    /** Stores the standing as a value and as a row, and returns what both have. */
    Future<List<Standing>> keep(Standing type);

    Future<Standing> echo(Standing same);

    Future<Active> own(Active same);

    Future<ReadStream<Standing>> each(List<Standing> all);
  }

  static final class PlansActor extends ServiceActor implements Plans {
    private final Value<Standing> now = declareValue("now", Standing.class, new Trial());
    private final Table<String, Standing> rows = declareTable("rows", String.class, Standing.class);

    @Override
    public Future<List<Standing>> keep(Standing type) {
      now.set(type);
      rows.put("a", type);
      return rows.get("a").map(row -> List.of(now.get(), row));
    }

    @Override
    public Future<Standing> echo(Standing same) {
      return Future.succeededFuture(same);
    }

    @Override
    public Future<Active> own(Active same) {
      return Future.succeededFuture(same);
    }

    @Override
    public Future<ReadStream<Standing>> each(List<Standing> all) {
      return Future.succeededFuture(new ListStream<>(all, null));
    }
  }

  @BeforeAll
  static void deploy() {
    plans = node.deploy(Plans.class, Plans.class, PlansActor::new);
  }

  @Test
  void argumentsResultsStateAndItemsArrive() {
    List<Standing> all = List.of(new Active(5, new BigDecimal("1.50")), new Trial());

    all.forEach(each -> assertThat(await(plans.keep(each))).containsExactly(each, each));
    List<Standing> items = await(plans.each(all).compose(stream -> stream.collect(Collectors.toList())));
    assertThat(items).isEqualTo(all);
  }

  @Test
  void aRequestHasTheNameAnywhereOrIsToldTheNames() {
    assertThat(node.call(Plans.class, "echo", "{\"rate\":1.50,\"cents\":5,\"type\":\"Active\"}").body())
        .isEqualTo("{\"type\":\"Active\",\"cents\":5,\"rate\":\"1.50\"}");
    for (String json : List.of("{\"cents\":5}", "{\"type\":\"Gone\"}")) {
      Answer answer = node.call(Plans.class, "echo", json);
      assertThat(answer.status()).isEqualTo(400);
      assertThat(answer.body()).contains("type of Standing; there are [Active, Trial]");
    }
    assertThat(node.call(Plans.class, "own", "{\"type\":\"Trial\",\"cents\":5}").status()).isEqualTo(400);
  }

  /** The header is that of an object from the event bus, whose fields may also be the named arguments. */
  @Test
  void anObjectWithOnlyTheNameIsTheArgumentAlsoIfTheParameterIsCalledType() {
    for (String method : List.of("keep", "echo")) {
      Payload request = Payload.of(JsonObject.of("type", "Trial"));
      request.headers().set(ServiceActor.METHOD, method).set(BusTypes.CALL, BusTypes.FIELDS);
      Object reply = await(node.borough().request("Plans", request)).body();
      assertThat(reply).asString().contains("Trial");
    }
  }

  @Test
  void theConsolesExampleIsACallThatSucceeds() {
    JsonObject echo = new JsonObject(node.http().send("GET", "/partitions/Plans/service", null).body())
        .getJsonArray("methods").stream().map(JsonObject.class::cast)
        .filter(each -> each.getString("name").equals("echo")).findAny().orElseThrow();

    assertThat(echo.getValue("example")).hasToString("{\"type\":\"Active\",\"cents\":1,\"rate\":1}");
    assertThat(node.call(Plans.class, "echo", echo.getValue("example").toString()).status()).isEqualTo(200);
  }
}
