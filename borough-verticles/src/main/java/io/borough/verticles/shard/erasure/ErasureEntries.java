package io.borough.verticles.shard.erasure;

import io.borough.impl.message.Ack;
import io.borough.impl.message.erasure.ErasureMessages.LogErasureStep;
import io.borough.impl.message.erasure.ErasureMessages.LogSearchArc;
import io.borough.impl.topology.FeatureLevel;
import io.borough.impl.transport.Inbound;
import io.borough.impl.transport.MessageDispatcher;
import io.borough.verticles.entry.LogEntry;
import io.borough.verticles.shard.replica.Replica;
import io.borough.verticles.shard.replica.Replicas;
import io.borough.verticles.shard.term.ShardFeature;
import java.util.function.BiFunction;

/**
 * Logs the entries of erasures, as a shard's leader.
 *
 * <p>Thread: the event loop.
 */
public record ErasureEntries(FeatureLevel features) implements ShardFeature {
  @Override
  public void addHandlers(MessageDispatcher table, Replicas replicas) {
    table.on(LogErasureStep.class, asked -> log(asked, replicas.led(asked, asked.message().shard()),
        (level, timeMs) -> LogEntry.erasure(level, timeMs, asked.message().step())));
    table.on(LogSearchArc.class, asked -> log(asked, replicas.led(asked, asked.message().shard()),
        (level, timeMs) -> LogEntry.setSearchArc(level, timeMs, asked.message().arc())));
  }

  /** Proposes an entry, unless the replica is null because the request has been refused. */
  private void log(Inbound<?> asked, Replica replica, BiFunction<Integer, Long, byte[]> entry) {
    int level = features.level();
    if (replica != null && !replica.mayPropose()) {
      replica.refuse(asked);
    } else if (replica != null) {
      replica.propose(timeMs -> entry.apply(level, timeMs), () -> asked.reply(new Ack()));
    }
  }
}
