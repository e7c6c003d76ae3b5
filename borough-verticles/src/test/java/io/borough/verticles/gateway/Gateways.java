package io.borough.verticles.gateway;

import io.borough.options.BoroughOptions;
import io.borough.verticles.gateway.route.GatewayNode;

/** Makes gateways for tests. */
final class Gateways {
  private Gateways() {}

  /** Returns a gateway that binds to the host of its options, without a node's certificates. */
  static GatewayVerticle of(GatewayNode node, BoroughOptions options) {
    return new GatewayVerticle(node, options, options.getHost(), null);
  }
}
