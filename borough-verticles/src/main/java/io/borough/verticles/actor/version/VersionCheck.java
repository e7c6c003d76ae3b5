package io.borough.verticles.actor.version;

import io.borough.ScanOptions;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.client.sweep.StoredVersion;
import io.borough.verticles.actor.data.ReadableData;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;

/**
 * Decides whether the actors of one deployment may touch a partition. The verdict holds for a whole activation, because
 * a direct write and a new term end the activation. Thread: the runner's context.
 */
public final class VersionCheck {
  private final int version;
  private final VersionTroubles troubles;

  /** What is to happen before an actor is called. */
  public sealed interface Verdict {}

  /** The partition has the actors' version, or no entries. */
  public record Current(boolean empty) implements Verdict {}

  /** The partition must be migrated. */
  public record Older(StoredVersion stored) implements Verdict {}

  /** The partition waits for other code, or for an operator. */
  public record Refused(BoroughException why) implements Verdict {}

  /** Creates the check for actors of a version, which is 0 for those without one. */
  public VersionCheck(int version, VersionTroubles troubles) {
    this.version = version;
    this.troubles = troubles;
  }

  /**
   * Reads a partition that is kept from other writes.
   *
   * @param state ended by this method
   * @param tellsEmpty whether the verdict must tell an empty partition also to actors without a version
   */
  public Future<Verdict> run(ReadableData state, boolean tellsEmpty) {
    return state.readUncached(StoredVersion.KEY)
        .compose(bytes -> bytes != null || version == 0 && !tellsEmpty
            ? Future.succeededFuture(judge(state, bytes, false))
            : state.list(new ScanOptions().setLimit(1)).map(first -> judge(state, null, first.isEmpty())))
        .andThen(done -> state.end());
  }

  private Verdict judge(ReadableData state, Buffer bytes, boolean empty) {
    String name = state.partition();
    StoredVersion found = StoredVersion.of(bytes);
    StoredVersion stored = found != null ? found : new StoredVersion(0, null);
    if (stored.neededVersion() > version) {
      return refuse(state, "partition " + name + " has version " + stored.neededVersion() + ", and the actors of its"
          + " leader have version " + version + ": deploy them with at least the partition's version");
    } else if (version > 0 && bytes != null && found == null) {
      BoroughException failure = ErrorCode.ACTIVATION_FAILED.failure("partition " + name + " cannot be migrated,"
          + " because its key " + StoredVersion.KEY + " holds something else than a version");
      troubles.failed(state.leader().shard(), name, failure);
      return new Refused(failure);
    } else if (stored.version() < version && !empty) {
      return new Older(stored);
    }
    troubles.forget(name);
    return new Current(empty);
  }

  private Verdict refuse(ReadableData state, String why) {
    BoroughException refusal = ErrorCode.NO_HANDLER.failure(why);
    troubles.refused(state.leader().shard(), state.partition(), refusal);
    return new Refused(refusal);
  }
}
