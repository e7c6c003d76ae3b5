package io.borough.examples.cart;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.examples.cart.Cart.Content;
import io.borough.examples.cart.Cart.Item;
import io.borough.junit5.BoroughCluster;
import io.borough.junit5.BoroughTest;
import io.borough.junit5.Deploy;
import io.borough.junit5.TestClock;
import io.borough.junit5.TestNode;
import io.borough.testing.NodeTest;
import io.borough.testing.SecondTier;
import io.borough.testing.SmokeTest;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

@NodeTest
@SmokeTest
// snippet: test-cart
@BoroughTest(nodes = 3, strict = true, callSeconds = 60)
class CartTest {
  @Deploy
  static Future<?> deploy(Borough node) {
    return node.deployService("cart/*", Cart.class, CartActor::new);
  }

  @Test
  void aCartSurvivesItsLeader(Borough borough, BoroughCluster cluster) {
    Cart cart = borough.service(Cart.class, "cart/ada");
    cart.add(new Item("tea", 2));

    cluster.leaderOf("cart/ada").crash();

    assertThat(cart.checkOut("order-17")).isEqualTo(new Cart.Order("order-17", Map.of("tea", 2)));
  }
  // end

  @Test
  void anEmptyCartMakesNoOrder(Borough borough) {
    assertThat(borough.service(Cart.class, "cart/eve").checkOut("order-18")).isEqualTo(new Cart.Empty());
  }

  @Test
  void aCartIsEmptiedADayAfterItsLastItem(Borough borough, TestClock clock) {
    Cart cart = borough.service(Cart.class, "cart/bob");
    cart.add(new Item("tea", 2));

    clock.advance(Duration.ofHours(23));
    assertThat(cart.content().items()).hasSize(1);

    clock.advance(Duration.ofHours(1));
    assertThat(cart.content().items()).isEmpty();
  }

  // snippet: test-lost-reply
  @Test
  void anItemIsAddedOnceWhenItsReplyIsLost(Borough borough, BoroughCluster cluster) {
    Future<Void> lost = cluster.loseNextReply();

    Cart.Content content = borough.service(Cart.class, "cart/cy").add(new Item("tea", 2));

    assertThat(lost.succeeded()).isTrue();
    assertThat(content.items()).isEqualTo(Map.of("tea", 2));
  }
  // end

  @Test
  void manyCartsAreCalledSixtyFourAtATime(Borough borough) {
    List<String> names = IntStream.range(0, 200).mapToObj(number -> "cart/many-" + number).toList();

    // snippet: many-calls
    List<Content> contents = names.stream()
        .gather(Gatherers.mapConcurrent(64, name -> borough.service(Cart.class, name).add(new Item("tea", 1))))
        .toList();
    // end

    assertThat(contents).hasSameSizeAs(names).containsOnly(new Content(Map.of("tea", 1)));
    assertThat(borough.partitions("cart/many-").collect(Collectors.toList()).await()).hasSameSizeAs(names);
    assertThat(borough.service(Cart.class, "cart/many-199").content().items()).isEqualTo(Map.of("tea", 1));
  }

  @Test
  void anEventLoopCallsACartWithoutBlocking(Borough borough, BoroughCluster cluster) {
    Future<Content> added = cluster.node(0).vertx().timer(1).compose(onEventLoop -> {
      // snippet: cart-future
      Future<Content> content = borough.call(Cart.class, "cart/flo", cart -> cart.add(new Item("tea", 2)));
      // end
      return content;
    });

    assertThat(added.await().items()).isEqualTo(Map.of("tea", 2));
  }

  @Test
  @SecondTier
  void anOrderIsReturnedAgainAfterAllNodesHaveCrashed(Borough borough, BoroughCluster cluster) {
    Cart cart = borough.service(Cart.class, "cart/di");
    cart.add(new Item("tea", 2));
    Cart.Outcome order = cart.checkOut("order-17");
    cart.add(new Item("rice", 1));

    cluster.nodes().forEach(TestNode::crash);
    cluster.nodes().forEach(TestNode::restart);

    assertThat(cart.checkOut("order-17")).isEqualTo(order);
    assertThat(cart.add(new Item("rice", 1)).items()).isEqualTo(Map.of("rice", 2));
  }
}
