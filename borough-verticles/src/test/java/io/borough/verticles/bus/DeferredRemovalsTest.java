package io.borough.verticles.bus;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.testing.UnitTest;
import io.vertx.core.Completable;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.eventbus.impl.clustered.DefaultNodeSelector;
import io.vertx.core.spi.cluster.ClusteredNode;
import io.vertx.core.spi.cluster.NodeInfo;
import io.vertx.core.spi.cluster.RegistrationInfo;
import io.vertx.core.spi.cluster.RegistrationUpdateEvent;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Vert.x's own selector over a cluster whose look-ups the test answers. */
@UnitTest
class DeferredRemovalsTest {
  private static final String ADDRESS = "client";
  private static final List<RegistrationInfo> CONSUMER = List.of(new RegistrationInfo("other", 1, false));

  private final DefaultNodeSelector selector = new DefaultNodeSelector();
  private final DeferredRemovals listener = new DeferredRemovals(selector, () -> "own");
  private final Queue<Completable<List<RegistrationInfo>>> lookUps = new ArrayDeque<>();

  @BeforeEach
  void begin() {
    selector.init(new Cluster());
  }

  private Future<String> send() {
    Promise<String> node = Promise.promise();
    selector.selectForSend(ADDRESS, node);
    return node.future();
  }

  private void update(List<RegistrationInfo> registrations) {
    listener.registrationsUpdated(new RegistrationUpdateEvent(ADDRESS, registrations));
  }

  /** Another node's local consumer is no consumer for this node. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void messagesEndWhenTheirAddressIsRemovedWhileItIsLookedUp(boolean leavesLocalConsumer) {
    List<RegistrationInfo> left = leavesLocalConsumer ? List.of(new RegistrationInfo("other", 2, true)) : List.of();
    Future<String> first = send();
    update(left);
    Future<String> second = send();
    while (!lookUps.isEmpty()) {
      lookUps.remove().succeed(left);
    }
    assertThat(List.of(first, second)).allMatch(node -> node.succeeded() && node.result() == null);
  }

  @Test
  void aConsumerThatWasRemovedDuringTheLookUpIsNotRemembered() {
    Future<String> first = send();
    update(List.of());
    lookUps.remove().succeed(CONSUMER);
    assertThat(first.result()).isEqualTo("other");
    assertThat(listener.wantsUpdatesFor(ADDRESS)).isFalse();
  }

  @Test
  void aRemovalAfterTheLookUpTakesEffectAtOnce() {
    send();
    lookUps.remove().succeed(CONSUMER);
    assertThat(listener.wantsUpdatesFor(ADDRESS)).isTrue();
    update(List.of());
    assertThat(listener.wantsUpdatesFor(ADDRESS)).isFalse();
  }

  private final class Cluster implements ClusteredNode {
    @Override
    public void getRegistrations(String address, Completable<List<RegistrationInfo>> found) {
      lookUps.add(listener.lookUp(address, found));
    }

    @Override
    public String getNodeId() {
      return "own";
    }

    @Override
    public List<String> getNodes() {
      return List.of("own", "other");
    }

    @Override
    public NodeInfo getNodeInfo() {
      throw new UnsupportedOperationException();
    }

    @Override
    public void getNodeInfo(String nodeId, Completable<NodeInfo> found) {
      throw new UnsupportedOperationException();
    }
  }
}
