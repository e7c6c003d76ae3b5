package io.borough.junit5;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.borough.Borough;
import io.borough.PartitionActor;
import io.borough.Payload;
import io.borough.ScanOptions;
import io.borough.Turn;
import io.borough.Value;
import io.borough.View;
import io.borough.ViewFunction;
import io.borough.ViewRow;
import io.borough.error.RejectedException;
import io.borough.options.ActorOptions;
import io.borough.options.BoroughOptions;
import io.vertx.core.Future;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/** Restarts with other deployments. */
@NodeTest
@BoroughTest(perTest = true, callSeconds = 60)
class UpgradesTest {
  @Configure
  static void configure(BoroughOptions options) {
    options.setShards(1);
  }

  @Deploy
  static Future<?> deploy(Borough node) {
    return answering("version", "first").apply(node);
  }

  private static Function<Borough, Future<?>> answering(String partition, String answer) {
    return node -> Future.succeededFuture(node.turns(partition, turn -> Future.succeededFuture(Payload.of(answer))));
  }

  private static String ask(Borough borough, String partition) {
    return borough.request(partition, Payload.of("")).await().body().toString();
  }

  @Test
  @BoroughTest(nodes = 3, callSeconds = 60)
  void aRollReplacesTheDeploymentsOfEveryNode(Borough borough, BoroughCluster cluster) {
    answering("other", "the test's").apply(borough);

    cluster.roll(node -> Future.all(answering("version", "second").apply(node), answering("other", "new").apply(node)));

    assertThat(ask(borough, "other")).isEqualTo("new");
    assertThat(ask(borough, "version")).isEqualTo("second");
    cluster.leaderOf("version").crash();
    assertThat(ask(borough, "version")).isEqualTo("second");
  }

  /** Stores one value, whose type depends on the version. */
  static final class Price<T> extends PartitionActor {
    private final T price;
    private final Value<T> stored;

    Price(Class<T> type, T price) {
      this.price = price;
      this.stored = declareValue("price", type, null);
    }

    static <T> Function<Borough, Future<?>> withView(int viewVersion, Class<T> type, T price) {
      return node -> {
        node.view("prices", viewVersion, "price/*",
            ViewFunction.ofValue("price", type, (partition, value) -> List.of(ViewRow.of("v" + viewVersion, ""))));
        return node.deployActor("price/*", () -> new Price<>(type, price), new ActorOptions());
      };
    }

    @Override
    public Future<Payload> turn(Turn turn) {
      stored.set(price);
      return Future.succeededFuture(Payload.of("stored"));
    }
  }

  private static List<String> rows(BoroughCluster cluster) {
    cluster.awaitDrained();
    return cluster.borough().view("prices").list(new ScanOptions()).await().rows().stream()
        .map(row -> row.key().toString()).toList();
  }

  @Test
  void aViewSurvivesARefusedSchemaAndTheWayBack(Borough borough, BoroughCluster cluster) {
    View view = borough.view("prices");
    cluster.roll(Price.withView(2, String.class, "five"));
    ask(borough, "price/1");

    assertThatThrownBy(() -> cluster.roll(Price.withView(3, Long.class, 5L)))
        .isInstanceOf(RejectedException.class).hasMessageContaining("from String to Long");
    cluster.node(0).restart();
    ask(borough, "price/2");
    assertThat(rows(cluster)).containsExactly("v2", "v2");

    cluster.roll(Price.withView(1, String.class, "five"));
    assertThat(rows(cluster)).containsExactly("v2", "v2");
    view.remove().await();
    cluster.node(0).restart();
    assertThat(rows(cluster)).containsExactly("v1", "v1");
  }

  @Test
  void aFailedStartIsThrownAndTheNodeReturnsWithItsPreviousVersion(Borough borough, BoroughCluster cluster) {
    TestNode node = cluster.node(0).restart(answering("version", "second"));
    answering("later", "the test's").apply(borough);

    assertThatThrownBy(() -> cluster.roll(next -> next.view("no name").info()))
        .isInstanceOf(RejectedException.class).hasMessageContaining("a view's name");

    assertThat(node.isReachable()).isFalse();
    node.restart();
    assertThat(ask(borough, "version")).isEqualTo("second");
    assertThat(ask(borough, "later")).isEqualTo("the test's");
  }
}
