package io.borough.verticles.actor;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.borough.Borough;
import io.borough.PartitionActor;
import io.borough.Payload;
import io.borough.Request;
import io.borough.RequestVerticle;
import io.borough.Turn;
import io.borough.options.BoroughOptions;
import io.borough.options.RequestOptions;
import io.borough.testing.UnitTest;
import io.borough.verticles.admission.RequestLimit;
import io.borough.verticles.handler.Deployment;
import io.borough.verticles.handler.HandlerVerticle;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.junit5.VertxExtension;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Request handlers that are deployed for patterns, beside actors. */
@UnitTest
@ExtendWith(VertxExtension.class)
class HandlerPatternsTest {
  private Vertx vertx;
  private ActorNode node;

  private static RequestVerticle handler(String reply) {
    return new RequestVerticle() {
      @Override
      protected Future<Payload> handle(Request request) {
        return Future.succeededFuture(Payload.of(reply));
      }
    };
  }

  private static final class Actor extends PartitionActor {
    @Override
    public Future<Payload> turn(Turn turn) {
      return Future.succeededFuture(Payload.of("actor"));
    }
  }

  @BeforeEach
  void start(Vertx given) {
    vertx = given;
    node = new ActorNode(vertx, Actor::new);
    await(vertx.deployVerticle(new HandlerVerticle(node.handlers, handler("fallback"), new RequestLimit(100, 0))));
  }

  @AfterEach
  void stop() {
    node.close();
  }

  private void deploy(String pattern) {
    await(vertx.deployVerticle(
        new HandlerVerticle(node.turns.addHandlers(pattern).pool(), handler(pattern), new RequestLimit(10, 0))));
  }

  private String ask(String partition) {
    return node.answered(node.client.request(partition, Payload.of(""), new RequestOptions())).body();
  }

  /** The node counts as starting, so that it refuses only shortly before the deadline. */
  private void assertRefused(String partition, String pattern) {
    Awaitility.await().untilAsserted(() -> assertThatThrownBy(
        () -> await(node.client.request(partition, Payload.of(""), new RequestOptions().setTimeoutMs(300))))
        .hasMessageContaining("lacks the actors or handlers for \"" + pattern));
  }

  @Test
  void theLongestPatternOfHandlersAndActorsWins() {
    deploy("a*");
    deploy("actor-b*");
    assertThat(List.of("any", "actor-a", "actor-b", "other")).map(this::ask)
        .containsExactly("a*", "actor", "actor-b*", "fallback");
    assertThat(node.turns.findForTimers("actor-b", "actor-b*"))
        .matches(found -> !(found instanceof Deployment.Handlers));
  }

  @Test
  void aLeaderThatLacksAKindNamesIt() {
    deploy("cart/*");
    node.turns.addHandlers("deploying/*");
    // as if another node had them
    node.client.membership().setPatterns(List.of(ActorNode.PATTERN, "cart/*"), List.of("img/*", "actor-b*"),
        List.of());
    Awaitility.await().until(() -> node.client.membership().patternOf("img/1") != null);
    assertRefused("img/1", "img/*");
    assertRefused("actor-b", "actor-b*");
    assertRefused("cart/1", "cart/*");
    assertRefused("deploying/1", "deploying/*");
  }

  @Test
  void aPatternIsTakenOnlyWhileItIsDeployed() {
    Borough borough = Borough.create(vertx, new BoroughOptions().setDataDir("never-started"));
    DeploymentOptions two = new DeploymentOptions().setInstances(2);
    assertThatThrownBy(() -> await(borough.deployActor("a*", Actor::new, new DeploymentOptions().setInstances(0))));
    assertThatThrownBy(() -> await(borough.deploy("a*", () -> null, two)));
    String deployment = await(borough.deploy("a*", () -> handler(""), two));
    assertThatThrownBy(() -> await(borough.deploy("a*", () -> handler(""), two))).hasMessageContaining("already");
    assertThatThrownBy(() -> await(borough.deployActor("a*", Actor::new, two))).hasMessageContaining("already");
    await(vertx.undeploy(deployment));
    await(borough.deployActor("a*", Actor::new, two));
  }
}
