package io.borough.verticles.access;

import io.borough.impl.async.Ticker;
import io.borough.verticles.logging.EscapingLogger;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URLConnection;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;

/**
 * Fetches the key set of an identity provider: every five minutes, every ten seconds until there is a first one, and on
 * demand at most once in ten seconds.
 *
 * <p>Thread: the gateway's event loop. One fetch at a time runs on a worker, behind which nothing else waits.
 */
final class KeyProvider {
  private static final Logger LOG = EscapingLogger.of(KeyProvider.class);
  private static final long REFRESH_NANOS = TimeUnit.MINUTES.toNanos(5);

  /** Ten seconds: whoever invents key ids makes a node ask its provider no more often. */
  private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(10);
  private static final int TIMEOUT_MS = 5_000; // to connect, for each read, and for a request that waits for a fetch
  private static final long BODY_SECONDS = 30;
  private static final int MAX_BYTES = 1_024 * 1_024;

  private final Vertx vertx;
  private final String url;
  private final Consumer<byte[]> use;
  private final Ticker ticker;
  private volatile byte[] used; // null until a key set could be used
  private long refreshAtNanos;
  private long demandAtNanos;
  private Future<Void> fetching = Future.succeededFuture(); // the last fetch
  private Future<Void> waiting = fetching; // the same, but with a time limit

  /**
   * Creates a client that has fetched nothing yet.
   *
   * @param use takes a changed key set, on a worker; throws IllegalArgumentException when it cannot use it
   */
  KeyProvider(Vertx vertx, String url, Consumer<byte[]> use, Ticker ticker) {
    this.vertx = vertx;
    this.url = url;
    this.use = use;
    this.ticker = ticker;
    refreshAtNanos = ticker.nanos();
    demandAtNanos = refreshAtNanos;
  }

  /** Fetches the keys if that is due. Completes as {@link #demand} does. */
  Future<Void> refresh() {
    return fetching.isComplete() && ticker.nanos() - refreshAtNanos >= 0 ? begin() : Future.succeededFuture();
  }

  /**
   * Fetches the keys for a token whose key is unknown, or joins the fetch that is under way.
   *
   * @return never fails; completes when the fetch has ended or has taken five seconds, and at once when the last demand
   *     was too recent
   */
  Future<Void> demand() {
    if (!fetching.isComplete()) {
      return waiting;
    }
    long now = ticker.nanos();
    if (now - demandAtNanos < 0) {
      return Future.succeededFuture();
    }
    demandAtNanos = now + RETRY_NANOS;
    return begin();
  }

  private Future<Void> begin() {
    fetching = vertx.executeBlocking(this::update, false).transform(ended -> {
      refreshAtNanos = ticker.nanos() + (used == null ? RETRY_NANOS : REFRESH_NANOS);
      if (ended.failed()) {
        LOG.error("security.jwtKeys: {} gives no keys that can be used: {}. {}", url, ended.cause().toString(),
            used == null ? "Until it does, the node is not ready and accepts no JSON web token"
                : "The keys from before stay in use");
      }
      return Future.succeededFuture();
    });
    waiting = fetching.timeout(TIMEOUT_MS, TimeUnit.MILLISECONDS).otherwiseEmpty();
    return waiting;
  }

  private Void update() throws IOException {
    byte[] next = fetch();
    if (!Arrays.equals(next, used)) {
      use.accept(next);
      used = next;
      LOG.info("The keys of {} are in use", url);
    }
    return null;
  }

  private byte[] fetch() throws IOException {
    URLConnection connection = URI.create(url).toURL().openConnection();
    connection.setConnectTimeout(TIMEOUT_MS);
    connection.setReadTimeout(TIMEOUT_MS);
    connection.setUseCaches(false);
    long beganNanos = ticker.nanos();
    try (InputStream body = connection.getInputStream()) {
      ByteArrayOutputStream all = new ByteArrayOutputStream();
      byte[] part = new byte[8_192];
      for (int length = body.read(part); length >= 0; length = body.read(part)) {
        all.write(part, 0, length);
        if (all.size() > MAX_BYTES) {
          throw new IOException("the response is longer than " + MAX_BYTES + " bytes");
        } else if (ticker.nanos() - beganNanos > TimeUnit.SECONDS.toNanos(BODY_SECONDS)) {
          throw new IOException("the response has not ended after " + BODY_SECONDS + " s");
        }
      }
      return all.toByteArray();
    }
  }
}
