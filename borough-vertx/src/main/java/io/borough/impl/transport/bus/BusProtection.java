package io.borough.impl.transport.bus;

import io.borough.error.ErrorCode;
import io.borough.impl.reflect.VertxMember;
import io.borough.options.SecurityOptions;
import io.vertx.core.Vertx;
import io.vertx.core.eventbus.EventBusOptions;
import io.vertx.core.http.ClientAuth;

/** Keeps the data of a node with certificates from a clustered event bus that others can read or write. Thread: any. */
public final class BusProtection {
  private BusProtection() {}

  /**
   * Checks the Vert.x of a node or a client whose transport is the event bus.
   *
   * @throws io.borough.error.RejectedException {@code INVALID_OPTION} with both remedies
   */
  public static void require(Vertx vertx, SecurityOptions security) {
    String gap = gapOf(vertx, security);
    if (gap != null) {
      throw ErrorCode.INVALID_OPTION.failure("security.certPath: the certificates would not protect the data, because"
          + " the event bus of this clustered Vert.x " + gap + ". Build the Vert.x of every member by"
          + " ClusteredVertx.builder(options), or set transport to SOCKETS on every node and client");
    }
  }

  /** Returns what the event bus lacks; null if it lacks nothing, or if no protection is wanted. */
  private static String gapOf(Vertx vertx, SecurityOptions security) {
    if (!vertx.isClustered() || security.getCertPath().isEmpty()) {
      return null;
    } else if (!(VertxMember.BUS_OPTIONS.read(vertx.eventBus()) instanceof EventBusOptions bus)) {
      return "hides whether it has TLS";
    } else if (!bus.isSsl()) {
      return "has no TLS";
    } else if (bus.isTrustAll()) {
      return "trusts all certificates (trustAll)";
    } else if (bus.getTrustOptions() == null) {
      return "trusts every public authority (it has no trustOptions)";
    } else if (bus.getClientAuth() != ClientAuth.REQUIRED) {
      return "accepts connections without a certificate (clientAuth is not REQUIRED)";
    }
    return null;
  }
}
