package io.borough.verticles.schema;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonTypeName;
import com.fasterxml.jackson.core.type.TypeReference;
import io.borough.Migration;
import io.borough.ServiceActor;
import io.borough.codec.Codec;
import io.borough.impl.schema.ActorSchemas;
import io.borough.testing.UnitTest;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import io.vertx.core.streams.ReadStream;
import java.io.File;
import java.math.BigDecimal;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** Clusters and users' files keep schemas, so the same code must give the same text in every release. */
@UnitTest
class SchemaFormatTest {
  private static final String FORMAT_1 = """
      {"format":1,"version":0,"migrates":true,
      "values":{"notes":{"keys":"Integer","values":{"set":"Instant"}},"raw":"raw bytes"},
      "tables":{"seats":{"keys":{"ordered":{"components":["int",{"constants":["HELD","PAID"]}],
      "names":["row","state"]}},"values":"#seats"}},
      "methods":{"watch":[{"arguments":[],"result":"Void"},
      {"arguments":["BigDecimal","Buffer","any JSON","JsonObject"],"result":{"stream":"#seats"}}]},
      "types":{"seats":{"mark":"the field @type","cases":{"ticket":"#seats<ticket>"}},
      "seats<ticket>":{"fields":{"cents":"long","others":{"list":"#seats"},"state":"#seats<ticket>.state"},
      "aliases":{"price":"cents"},"required":["state"],"ignored":["note"]},
      "seats<ticket>.state":{"constants":["HELD","PAID"],"aliases":["SOLD"]}}}
      """.replace("\n", "");

  enum State { @JsonAlias("SOLD") PAID, HELD }

  record Seat(int row, State state) {}

  @JsonTypeInfo(use = JsonTypeInfo.Id.NAME)
  @JsonTypeName("ticket")
  @JsonIgnoreProperties("note")
  record Ticket(@JsonProperty(required = true) State state, @JsonAlias("price") long cents, Ticket[] others) {}

  interface Watched<T> {
    Future<ReadStream<T>> watch(BigDecimal limit, byte[] cursor, Object filter, JsonObject options);
  }

  interface Event extends Watched<Ticket> {
    Future<Void> watch();
  }

  static final class EventActor extends ServiceActor implements Event {
    EventActor() {
      declareTable("seats", Seat.class, Ticket.class);
      declareValue("raw", Codec.buffer(), null);
      declareValue("notes", Codec.generic(new TypeReference<Map<Integer, Set<Instant>>>() {}), null);
    }

    @Override
    public Future<ReadStream<Ticket>> watch(BigDecimal limit, byte[] cursor, Object filter, JsonObject options) {
      return Future.succeededFuture();
    }

    @Override
    public Future<Void> watch() {
      return Future.succeededFuture();
    }

    @Override
    protected Future<Boolean> migrateState(Migration migration) {
      return Future.succeededFuture(true);
    }
  }

  @Test
  void aSchemaIsThisText() {
    assertThat(SchemaJson.write(Declaring.stored(new EventActor())).encode()).isEqualTo(FORMAT_1);
  }

  /** Runs in a class loader of its own. */
  public static final class WithoutDatabind implements Supplier<String> {
    @Override
    public String get() {
      return SchemaJson.write(ActorSchemas.of(new Declaring().value("a", Codec.json()).value("b", Codec.int64()),
          new DeploymentOptions())).encode();
    }
  }

  @Test
  void anApplicationWithoutJacksonDatabindHasTheSameSchema() throws Exception {
    List<URL> path = new ArrayList<>();
    for (String entry : System.getProperty("java.class.path").split(File.pathSeparator)) {
      if (!entry.contains("jackson-databind")) {
        path.add(Path.of(entry).toUri().toURL());
      }
    }
    ClassLoader usual = Thread.currentThread().getContextClassLoader();
    String expected = new WithoutDatabind().get();
    try (URLClassLoader loader = new URLClassLoader(path.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())) {
      Thread.currentThread().setContextClassLoader(loader);
      assertThat(loader.getResource("com/fasterxml/jackson/databind/ObjectMapper.class")).isNull();
      assertThat(((Supplier<?>) loader.loadClass(WithoutDatabind.class.getName()).getConstructor().newInstance()).get())
          .isEqualTo(expected);
    } finally {
      Thread.currentThread().setContextClassLoader(usual);
    }
  }
}
