package io.borough.impl.node;

import io.borough.Borough;
import io.borough.error.ErrorCode;
import io.borough.impl.file.QuotedPaths;
import io.borough.impl.log.EscapingLog;
import io.borough.impl.transport.socket.SocketConfig;
import io.borough.options.BoroughOptions;
import io.borough.options.Role;
import io.borough.options.SecurityOptions;
import io.vertx.core.Vertx;
import io.vertx.core.VertxBuilder;
import io.vertx.core.json.JsonObject;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.function.Supplier;

/**
 * Makes nodes: a CLIENT on a given Vert.x, or with sockets of its own, itself, and every other node by the provider on
 * the class path. It copies and validates the options; everything in a node shares that copy.
 */
public final class BoroughFactory {
  private static final EscapingLog LOG = new EscapingLog(BoroughFactory.class);

  private BoroughFactory() {}

  public static Borough create(Vertx vertx, BoroughOptions options) {
    Objects.requireNonNull(vertx, "vertx");
    checkRuntime(options);
    BoroughOptions own = checkedCopy(options);
    if (own.getRole() == Role.CLIENT) {
      return new ClientNode(ClientNode.VertxSource.given(vertx), own);
    }
    Borough node = provider("a node with role DATA").create(vertx, own);
    TransportChoice.created(vertx, own);
    return node;
  }

  public static Borough create(BoroughOptions options) {
    checkRuntime(options);
    BoroughOptions own = checkedCopy(options);
    if (own.getRole() == Role.CLIENT && SocketConfig.isWanted(own, true)) {
      return new ClientNode(new OwnPlainVertx().withTracing(own.isTracing()), own);
    }
    try {
      return provider("a node that makes its own Vert.x").create(own);
    } catch (LinkageError e) {
      throw JvmModules.explain(e).orElseThrow(() -> e);
    }
  }

  public static VertxBuilder vertxBuilder(BoroughOptions options) {
    BoroughOptions own = new BoroughOptions(options);
    return vertxBuilder(() -> own);
  }

  public static VertxBuilder vertxBuilder(JsonObject config) {
    JsonObject own = config == null ? null : ConfiguredHandler.without(config);
    return vertxBuilder(() -> {
      if (own == null) {
        throw ErrorCode.INVALID_OPTION.failure("ClusteredVertx has no configuration. Vert.x's launcher has none if the"
            + " file of --conf is missing or is no valid JSON");
      }
      return ApplicationConfig.read(own);
    });
  }

  /** Leaves the checks to {@code buildClustered}, because Vert.x's launcher does not log what its hooks throw. */
  private static VertxBuilder vertxBuilder(Supplier<BoroughOptions> options) {
    return provider("ClusteredVertx").vertxBuilder(() -> {
      LibraryVersions.check();
      JvmModules.checkVertx();
      try {
        return options.get().validate();
      } catch (IllegalArgumentException e) {
        throw ErrorCode.INVALID_OPTION.failure(e.getMessage(), e);
      }
    });
  }

  private static void checkRuntime(BoroughOptions options) {
    LibraryVersions.check();
    JvmModules.checkVertx();
    if (options.getRole() != Role.CLIENT) {
      JvmModules.require("java.logging", "jdk.management");
    }
  }

  private static BoroughProvider provider(String what) {
    Optional<BoroughProvider> found = ServiceLoader.load(BoroughProvider.class).findFirst();
    if (found.isEmpty()) {
      found = ServiceLoader.load(BoroughProvider.class, BoroughFactory.class.getClassLoader()).findFirst();
    }
    return found.orElseThrow(
        () -> ErrorCode.PROVIDER_MISSING.failure(what + " needs the jar borough-verticles on the class path"));
  }

  private static BoroughOptions checkedCopy(BoroughOptions options) {
    BoroughOptions own = new BoroughOptions(options).validate();
    UnusedOptions.onAnyTransport(own).forEach(LOG::warn);
    warnOfQuotedPaths(own);
    return own;
  }

  private static void warnOfQuotedPaths(BoroughOptions options) {
    SecurityOptions security = options.getSecurity();
    Map.of("dataDir", options.getDataDir(), "security.tokensPath", security.getTokensPath(),
            "security.jwtKeys", security.getJwtKeys(), "security.certPath", security.getCertPath(),
            "security.keyPath", security.getKeyPath(), "security.trustPath", security.getTrustPath())
        .forEach((name, path) -> QuotedPaths.warning(name, path).ifPresent(LOG::warn));
  }
}
