package io.borough.examples.cart;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.examples.cart.Cart.Item;
import io.borough.junit5.BoroughCluster;
import io.borough.junit5.BoroughTest;
import io.borough.junit5.Deploy;
import io.borough.junit5.TestClock;
import io.borough.junit5.TestNode;
import io.borough.testing.NodeTest;
import io.borough.testing.SecondTier;
import io.borough.testing.SmokeTest;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

@NodeTest
@SmokeTest
// snippet: test-cart
@BoroughTest(nodes = 3, strict = true, callSeconds = 60)
class CartTest {
  @Deploy
  static Future<?> deploy(Borough node) {
    return node.deployService("cart/*", Cart.class, CartActor::new, new DeploymentOptions());
  }

  @Test
  void aCartSurvivesItsLeader(Borough borough, BoroughCluster cluster) {
    Cart cart = borough.service(Cart.class, "cart/ada");
    cart.add(new Item("tea", 2));

    cluster.leaderOf("cart/ada").crash();

    assertThat(cart.checkOut("order-17").await()).isEqualTo(new Cart.Order("order-17", Map.of("tea", 2)));
  }
  // end

  @Test
  void anEmptyCartMakesNoOrder(Borough borough) {
    assertThat(borough.service(Cart.class, "cart/eve").checkOut("order-18").await()).isEqualTo(new Cart.Empty());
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

    addTeaToAll(borough, names).await();

    assertThat(borough.partitions("cart/many-").collect(Collectors.toList()).await()).hasSameSizeAs(names);
    assertThat(borough.service(Cart.class, "cart/many-199").content().items()).isEqualTo(Map.of("tea", 1));
  }

  // snippet: many-calls
  static Future<?> addTeaToAll(Borough borough, List<String> carts) {
    Queue<String> left = new ConcurrentLinkedQueue<>(carts);
    return Future.all(Stream.generate(() -> Future.<Void>future(lane -> addTea(borough, left, lane)))
        .limit(64).toList());
  }

  static void addTea(Borough borough, Queue<String> left, Promise<Void> lane) {
    String name = left.poll();
    if (name == null) {
      lane.complete();
    } else {
      borough.call(Cart.class, name, cart -> cart.add(new Item("tea", 1)))
          .onComplete(content -> addTea(borough, left, lane), lane::fail);
    }
  }
  // end

  @Test
  @SecondTier
  void anOrderIsReturnedAgainAfterAllNodesHaveCrashed(Borough borough, BoroughCluster cluster) {
    Cart cart = borough.service(Cart.class, "cart/di");
    cart.add(new Item("tea", 2));
    Cart.Outcome order = cart.checkOut("order-17").await();
    cart.add(new Item("rice", 1));

    cluster.nodes().forEach(TestNode::crash);
    cluster.nodes().forEach(TestNode::restart);

    assertThat(cart.checkOut("order-17").await()).isEqualTo(order);
    assertThat(cart.add(new Item("rice", 1)).items()).isEqualTo(Map.of("rice", 2));
  }
}
