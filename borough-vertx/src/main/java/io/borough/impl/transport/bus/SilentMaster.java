package io.borough.impl.transport.bus;

import io.borough.impl.log.EscapingLog;
import io.vertx.core.Context;
import io.vertx.core.Future;

/**
 * Frees a member of Hazelcast that would wait for a lost master for ever.
 *
 * <p>A member takes the master's place only at the moment when it begins to suspect the last member that is older than
 * itself. If the master's last list removes the others after the member has suspected the master, that moment never
 * comes. The member then stays in a cluster that has ended, and only a master merges. Suspecting the master again makes
 * it decide again, and changes nothing in any other state.
 *
 * <p>Thread: the given context, and one worker at a time. Silence is counted in checks, so that neither a pause of this
 * process nor a jump of its clock counts.
 */
final class SilentMaster {
  private static final EscapingLog LOG = new EscapingLog(SilentMaster.class);

  private final Context context;
  private final HazelcastMember hazelcast;
  private Future<?> open = Future.succeededFuture();
  private String lastHeartbeat;
  private long silentSeconds;

  SilentMaster(Context context, HazelcastMember hazelcast) {
    this.context = context;
    this.hazelcast = hazelcast;
  }

  /** Call it once a second. */
  void check() {
    if (open.isComplete()) {
      open = context.executeBlocking(this::suspectIfSilent, false)
          .onFailure(cause -> LOG.debug("Hazelcast has stopped, is a client, or has other classes", cause));
    }
  }

  private Void suspectIfSilent() throws ReflectiveOperationException {
    String heartbeat = hazelcast.lastHeartbeatOfMaster();
    silentSeconds = heartbeat != null && heartbeat.equals(lastHeartbeat) ? silentSeconds + 1 : 0;
    lastHeartbeat = heartbeat;
    long limit = hazelcast.number(HazelcastMember.SILENCE, HazelcastMember.DEFAULT_SILENCE_SECONDS);
    if (limit > 0 && silentSeconds > limit + 1) { // Hazelcast has suspected the master by itself
      hazelcast.suspectMaster("it has sent no heartbeat for " + silentSeconds + " s");
    }
    return null;
  }
}
