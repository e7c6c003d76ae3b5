package io.borough.verticles.gateway.route;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.http.feed.FeedResponse;
import io.borough.verticles.access.Grant;
import io.borough.verticles.access.LastingGrant;
import io.borough.verticles.access.Permission;
import io.borough.verticles.gateway.connection.HttpExchange;
import io.borough.verticles.gateway.flow.StreamMemory;
import io.vertx.core.Future;
import java.util.function.BiPredicate;

/**
 * Hosts a response without an end, and follows its credentials. It reserves memory only while its client is behind, so
 * that idle streams take none. Belongs to the event loop.
 */
class LastingStream implements FeedResponse.Host {
  final HttpExchange exchange;
  private final StreamMemory.Room room;
  private final LastingGrant grant;
  private final long readAheadBytes;
  private BiPredicate<Permission, String> allows;

  LastingStream(HttpExchange exchange, StreamMemory rooms, LastingGrant grant, long readAheadBytes) {
    this.exchange = exchange;
    this.room = rooms.of(exchange, 0);
    this.grant = grant;
    this.readAheadBytes = readAheadBytes;
    this.allows = exchange::allows;
  }

  /**
   * Checks the credentials again. Returns the failure with which the stream must end, or null.
   *
   * @param noun what the failure calls the stream
   */
  final BoroughException checkGrant(Permission needed, String noun) {
    Future<Grant> current = grant.current();
    if (!current.succeeded()) {
      return null;
    } else if (current.result() == null) {
      return ErrorCode.UNAUTHORIZED.failure("the token of this " + noun + " has expired or was withdrawn");
    }
    allows = current.result()::allows;
    return allows(needed, exchange.partition()) ? null
        : ErrorCode.FORBIDDEN.failure("these credentials have lost the right to read this " + noun);
  }

  /** Returns whether the credentials had a permission at their last check. */
  final boolean allows(Permission needed, String partition) {
    return allows.test(needed, partition);
  }

  @Override
  public void refuse(BoroughException failure) {
    exchange.fail(failure);
  }

  @Override
  public void reset() {
    exchange.reset();
  }

  @Override
  public boolean hold(long bytes) {
    return room.hold(readAheadBytes + bytes);
  }

  @Override
  public void release() {
    room.release();
  }
}
