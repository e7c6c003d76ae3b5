package io.borough.verticles.actor;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.PartitionActor;
import io.borough.Payload;
import io.borough.Turn;
import io.borough.Value;
import io.borough.error.HandlerException;
import io.borough.testing.UnitTest;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.junit5.VertxExtension;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** An actor parses a declared value once for each write. Each parsing creates new strings, which shows it. */
@UnitTest
@ExtendWith(VertxExtension.class)
class KeptStateTest {
  record Content(String owner, Map<String, Integer> items) {}

  private final List<String> owners = new CopyOnWriteArrayList<>(); // of each get
  private ActorNode node;

  private final class Cart extends PartitionActor {
    private final Value<Content> content = declareValue("content", Content.class, new Content("nobody", Map.of()));

    @Override
    public Future<Payload> turn(Turn turn) {
      String asked = turn.payload().body();
      Map<String, Integer> items = new HashMap<>(Map.of("milk", 1));
      switch (asked) {
        case "nothing" -> {
          return Future.succeededFuture(Payload.of(null));
        }
        case "set", "fail" -> content.set(new Content("bob", items));
        case "raw" -> turn.put(Buffer.buffer(":content"), Buffer.buffer("{\"items\":{\"raw\":3}}"));
        case "delete" -> content.delete();
        default -> content.get().items().clear();
      }
      items.clear();
      Content now = content.get();
      owners.add(now.owner());
      return asked.equals("fail") ? Future.failedFuture(new HandlerException(409, "NO", "refused"))
          : Future.succeededFuture(Payload.of(now.items().toString()));
    }
  }

  @BeforeEach
  void start(Vertx vertx) {
    node = new ActorNode(vertx, Cart::new);
    node.stored = "{\"owner\":\"ada\",\"items\":{\"tea\":2}}";
  }

  @AfterEach
  void allMemoryIsFreedWithTheActor() {
    node.undeploy();
    Awaitility.await().until(() -> node.metric("actors.idle.bytes") == 0 && node.metric("actors.active.bytes") == 0);
    node.close();
  }

  private String ask(String what) {
    return node.answered(node.turn(what)).body();
  }

  @Test
  void aValueIsParsedOnceAndChangingItsObjectsChangesNothing() {
    assertThat(List.of(ask("get"), ask("get"), ask("set"), ask("get")))
        .containsExactly("{tea=2}", "{tea=2}", "{milk=1}", "{milk=1}");
    assertThat(owners.get(1)).isEqualTo("ada").isSameAs(owners.get(0));
    assertThat(owners.get(3)).isEqualTo("bob").isSameAs(owners.get(2));
  }

  @Test
  void aRawWriteAndADeletionReplaceWhatIsKept() {
    assertThat(List.of(ask("set"), ask("raw"), ask("set"), ask("delete")))
        .containsExactly("{milk=1}", "{raw=3}", "{milk=1}", "{}");
  }

  @Test
  void aFailedTurnLeavesNothingKept() {
    Future<Payload> failed = node.turn("fail");
    node.answerUntil(failed::isComplete);
    assertThat(failed.cause()).isInstanceOf(HandlerException.class);
    assertThat(ask("get")).isEqualTo("{tea=2}");
  }

  @Test
  void whatIsKeptCountsUntilTheValueIsDeleted() {
    ask("nothing");
    long unparsed = Awaitility.await().until(() -> node.metric("actors.idle.bytes"), bytes -> bytes > 0);
    ask("get");
    Awaitility.await().until(() -> node.metric("actors.idle.bytes") > unparsed + 500);
    ask("delete");
    Awaitility.await().until(() -> node.metric("actors.idle.bytes") == unparsed - node.stored.length());
  }
}
