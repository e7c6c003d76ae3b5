package io.borough.verticles.bus;

import io.borough.error.ErrorCode;
import io.borough.impl.security.CertificateFiles;
import io.borough.impl.security.MemoryKeyStore;
import io.borough.options.SecurityOptions;
import io.vertx.core.eventbus.EventBusOptions;
import io.vertx.core.http.ClientAuth;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Objects;

/** Gives an event bus its address, the times that fail-over needs, and TLS. */
final class BusSettings {
  private static final int CONNECT_MS = 1_000; // then the next message connects again, and TCP's back-off ends

  private BusSettings() {}

  /**
   * Returns the options of an event bus. Blocks on the disk. It sets no receive buffer: {@link BusMessageGuard} and TLS
   * would keep a whole one for each connection with an unfinished message, outside every budget.
   *
   * @param given the application's options, whose other settings are kept
   * @throws io.borough.error.RejectedException {@code INVALID_OPTION} if one of the application's would be replaced
   */
  static EventBusOptions of(EventBusOptions given, BusEndpoint endpoint, SecurityOptions security) {
    EventBusOptions bus = new EventBusOptions(given)
        .setHost(endpoint.boundHost())
        .setPort(endpoint.bound().getPort())
        .setClusterPublicHost(endpoint.reachedHost())
        .setClusterPublicPort(endpoint.reached().getPort())
        .setConnectTimeout(CONNECT_MS)
        .setClusterPingInterval(2_000)
        .setClusterPingReplyInterval(3_000)
        .setSsl(!security.getCertPath().isEmpty());
    if (bus.isSsl()) {
      CertificateFiles files = CertificateFiles.read(security);
      bus.setTrustAll(false) // the default true would send messages to any process that registers an address
          .setClientAuth(ClientAuth.REQUIRED)
          .setKeyCertOptions(MemoryKeyStore.ofKey("node", files.cert(), files.key()).toPfx())
          .setTrustOptions(MemoryKeyStore.ofTrusted(files.trust()).toPfx());
    }
    refuseReplaced(given.toJson(), bus.toJson());
    return bus;
  }

  private static void refuseReplaced(JsonObject given, JsonObject result) {
    JsonObject defaults = new EventBusOptions().toJson();
    List<String> replaced = given.fieldNames().stream()
        .filter(name -> !Objects.equals(given.getValue(name), defaults.getValue(name))
            && !Objects.equals(given.getValue(name), result.getValue(name)))
        .sorted().toList();
    if (!replaced.isEmpty()) {
      throw ErrorCode.INVALID_OPTION.failure("EventBusOptions: Borough sets " + String.join(", ", replaced)
          + " itself, and to other values. Leave that out, also as a flag such as --cluster-host. The bus's address"
          + " follows from the options host, busPort, advertisedHost and advertisedBusPort, and its TLS from security");
    }
  }
}
