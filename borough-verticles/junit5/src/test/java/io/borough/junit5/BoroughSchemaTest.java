package io.borough.junit5;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.borough.Borough;
import io.borough.MethodName;
import io.borough.ServiceActor;
import io.borough.codec.Codec;
import io.borough.options.ActorOptions;
import io.borough.options.TaskOptions;
import io.vertx.core.Future;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The check of a schema as a user's unit test runs it. */
@Tag("unit")
@NullUnmarked // as its records are in an application without JSpecify
class BoroughSchemaTest {
  record First(long cents) {}

  record Second(long cents, String note) {}

  record Third(long cents, String remark) {}

  interface Order {
    Future<Void> lapse();
  }

  interface RenamedOrder {
    Future<Void> expire();
  }

  interface MarkedOrder {
    @MethodName("lapse")
    Future<Void> expire();
  }

  static final class OrderActor extends ServiceActor implements Order, RenamedOrder, MarkedOrder {
    OrderActor(Class<?> stored) {
      declareValue("order", stored, null);
    }

    @Override
    public Future<Void> lapse() {
      return Future.succeededFuture();
    }

    @Override
    public Future<Void> expire() {
      return lapse();
    }
  }

  private static Future<String> deploy(Borough node, Class<? super OrderActor> service, Class<?> stored, int version) {
    return node.deployService("order/*", service, () -> new OrderActor(stored), new ActorOptions().setVersion(version));
  }

  private static BoroughSchema storing(Class<?> stored) {
    return storing(stored, 0);
  }

  private static BoroughSchema storing(Class<?> stored, int version) {
    return BoroughSchema.of(node -> deploy(node, Order.class, stored, version));
  }

  private static BoroughSchema serving(Class<? super OrderActor> service, String task, TaskOptions options) {
    return BoroughSchema.of(node ->
        deploy(node.task(task, options, started -> Future.succeededFuture()), service, First.class, 0));
  }

  @Test
  void theFileMustFollowEachSafeChangeAndFollowsAnUnsafeOneOnlyByForce(@TempDir Path folder) {
    Path file = folder.resolve("new/schema.json");
    assertThatThrownBy(() -> storing(First.class).assertCompatibleWith(file))
        .hasMessageContainingAll("does not exist", "-Dborough.schema=update");
    storing(First.class).check(file, "update");
    storing(First.class).assertCompatibleWith(file);

    assertThatThrownBy(() -> storing(Second.class, 1).assertCompatibleWith(file)).hasMessageContaining("lacks");
    storing(Second.class, 1).check(file, "update");

    assertThatThrownBy(() -> storing(Third.class, 1).check(file, "update")).isInstanceOf(AssertionError.class)
        .hasMessageContainingAll("order/*, the value order: the field note is gone", "@JsonProperty(\"note\")");
    assertThatThrownBy(() -> storing(Third.class, 1).check(file, "true")).hasMessageContaining("update or replace");
    assertThat(file).hasContent(storing(Second.class, 1).toString());
    storing(Third.class, 1).check(file, "replace");
    storing(Third.class, 1).assertCompatibleWith(file);
  }

  @Test
  void aFileSurvivesAnEditorAndADamagedOneIsNotUpdated(@TempDir Path folder) throws IOException {
    Path file = folder.resolve("schema.json");
    BoroughSchema schema = storing(First.class);
    String text = schema.toString();
    schema.assertCompatibleWith(Files.writeString(file, text.replace("\n", "\r\n"), StandardCharsets.UTF_16));

    for (String damaged : List.of("", "{}", "<<<<<<< HEAD\n" + text, text.replace("values", "valeus"),
        text.replace("#order", "#lost"), text.replace("\"long\"", "null"), text.replace(": 1", ": 2"))) {
      Files.writeString(file, damaged);
      assertThatThrownBy(() -> schema.check(file, "update")).as(damaged).hasMessageContaining(file + " cannot be read");
    }
  }

  @Test
  void aMethodOrATaskMustKeepItsStoredName() {
    BoroughSchema before = serving(Order.class, "charge", new TaskOptions());

    assertThatThrownBy(() -> serving(RenamedOrder.class, "pay", new TaskOptions()).assertCompatibleWith(before))
        .hasMessageContainingAll("@MethodName(\"lapse\")", "setStoredName(\"charge\")");
    assertThat(serving(MarkedOrder.class, "pay", new TaskOptions().setStoredName("charge")))
        .hasToString(before.toString());
  }

  @Test
  void aNewStoredFieldNeedsAHigherVersion() {
    assertThatThrownBy(() -> storing(Second.class).assertCompatibleWith(storing(First.class)))
        .hasMessageContainingAll("the new field note", "setVersion(1)");
    storing(Second.class, 1).assertCompatibleWith(storing(First.class));
  }

  @Test
  void theVersionMustNotFall() {
    BoroughSchema versioned = BoroughSchema.of(node -> deploy(node, Order.class, First.class, 1));

    versioned.assertCompatibleWith(storing(First.class));
    assertThatThrownBy(() -> storing(First.class).assertCompatibleWith(versioned)).hasMessageContaining("from 1 to 0");
  }

  @Test
  void deploymentsMayKeepPartsOfTheNodeButNotUseThem() {
    assertThat(BoroughSchema.of(node -> node.start(() -> {
      node.exceptionHandler(failure -> { }).view("all");
      node.partition("settings").as(Codec.string(), Codec.string());
      node.service(Order.class, "order/1");
      return deploy(node, Order.class, First.class, 0);
    }))).hasToString(storing(First.class).toString());

    assertThatThrownBy(() -> BoroughSchema.of(node -> node.service(Order.class, "order/1").lapse()))
        .hasMessageContaining("needs a running node");
    assertThatThrownBy(() -> BoroughSchema.of(Borough::start)).hasMessageContaining("No actor and no task");
    assertThatThrownBy(() -> storing(List.class)).hasMessageContaining("order cannot be declared");
  }
}
