package io.borough.impl.client;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.async.CallerContext;
import io.borough.impl.async.Contexts;
import io.borough.impl.client.request.SizeLimits;
import io.borough.impl.client.routing.RetryPolicy;
import io.borough.impl.client.sweep.PendingWalk;
import io.borough.impl.message.MembershipMessages.NodeAnnouncement;
import io.borough.impl.message.PendingMessages.PendingPage;
import io.borough.impl.message.PendingMessages.PendingRequest;
import io.borough.impl.topology.Feature;
import io.borough.impl.topology.NamePattern;
import io.borough.info.PendingWork;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.Collection;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/** Begins the walks of {@link io.borough.impl.client.sweep}, and sends their calls. Thread: any. */
public final class SweepClient {

  private final ClientState state;

  SweepClient(ClientState state) {
    this.state = state;
  }

  /**
   * Returns what the names of a pattern begin with.
   *
   * @throws io.borough.error.RejectedException {@code INVALID_ARGUMENT} when the text is no pattern
   */
  public static String prefixOf(String pattern) {
    if (!NamePattern.isValid(pattern)) {
      throw ErrorCode.INVALID_ARGUMENT.failure("the pattern must be a partition's name, or a prefix followed by *");
    }
    String prefix = pattern.replace("*", "");
    try {
      return prefix.isEmpty() ? prefix : SizeLimits.name(prefix);
    } catch (IllegalArgumentException e) {
      throw ErrorCode.INVALID_ARGUMENT.failure("the pattern matches nothing: " + e.getMessage());
    }
  }

  /**
   * Counts pending work: see {@link io.borough.Admin#pending}.
   *
   * @param patterns those by which rows are grouped, besides the patterns that live nodes have announced
   * @param timeoutMs the deadline of each page
   * @param wanted asked before each page; false ends the count with {@code STOPPED}
   */
  public Future<PendingWork> pending(String pattern, Collection<String> patterns, long timeoutMs,
      BooleanSupplier wanted) {
    try {
      prefixOf(pattern);
      ClientState.Parts parts = state.parts();
      List<String> all = Stream.concat(patterns.stream(), parts.membership().patterns().stream()).distinct().toList();
      return new PendingWalk((point, from) -> wanted.getAsBoolean() ? page(point, from, pattern, all, timeoutMs)
          : state.failed(ErrorCode.STOPPED.failure("nobody waits for the count")),
          this::pause, CallerContext.promise(parts.vertx())).run();
    } catch (BoroughException e) {
      return state.failed(e);
    }
  }

  private Future<PendingPage> page(long point, Buffer from, String pattern, List<String> patterns, long timeoutMs) {
    ClientState.Parts parts = state.parts();
    return parts.router().<PendingPage>callAt(point, (shard, busId) -> {
      // Nothing is stored, so only the receiver must know the message: a starting node asks before the level rises.
      NodeAnnouncement leader = parts.membership().byBusId(busId);
      if (leader == null || !Feature.PENDING_WORK.isAvailable(leader.node().featureLevel())) {
        Feature.PENDING_WORK.require(parts.routes().featureLevel());
      }
      return new PendingRequest(shard, point, from, pattern, patterns);
    }, RetryPolicy.LONG_READ, timeoutMs).map(answer -> { // a page may pass over millions of removed messages
      PendingPage page = answer.reply();
      return page.end() != null ? page : new PendingPage(page.shard(), page.counts(), page.next(),
          PartitionNames.endOf(page.shard(), parts.routes().ring()));
    });
  }

  /** Fails when the node stops or the calling verticle is undeployed, which cancels the timer. */
  private Future<Void> pause(long ms) {
    return Future.succeededFuture().compose(now -> Contexts.timer(CallerContext.of(state.parts().vertx()), ms))
        .recover(cause -> state.failed(ErrorCode.STOPPED.failure("the node or the calling verticle has stopped")));
  }
}
