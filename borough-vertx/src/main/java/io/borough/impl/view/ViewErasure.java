package io.borough.impl.view;

import io.borough.Entry;
import io.borough.error.ErrorCode;
import io.borough.impl.async.Contexts;
import io.borough.impl.async.Deadline;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.Map;

/**
 * Makes sure that one view has no row from before the erasures of some partitions. The follower normally removes them,
 * when the feed brings the drop. If it does not, they are removed here, by writes that replace the head and keep its
 * cursor. That stops a follower which holds earlier changes, and the next one reads a feed without them.
 *
 * <p>Thread: the caller's context.
 */
final class ViewErasure {
  private static final long PATIENCE_MS = 5_000; // above a takeover, and the pause of a stuck follower
  private static final long POLL_MS = 100;
  private static final long STOP_MS = 1_000; // two reads of the head by the follower's keeper
  private static final int MAX_CONFLICTS = 10; // in a row

  private final ViewHost host;
  private final Context context;
  private final String name;
  private final ViewStore store;
  private final Map<String, Long> erased;
  private final boolean replicasPurged;
  private final Deadline patience;
  private final Promise<Boolean> done;
  private long signOfLife; // the newest revision of the head and the heartbeat; 0 before the first read
  private boolean followed; // whether a follower has written during the patience
  private boolean concerned;
  private int conflicts;

  /** Takes the arguments of {@link Views#forget}. */
  ViewErasure(ViewHost host, Context context, String name, Map<String, Long> erased, boolean replicasPurged) {
    this.host = host;
    this.context = context;
    this.name = name;
    this.store = new ViewStore(host, name);
    this.erased = erased;
    this.replicasPurged = replicasPurged;
    this.patience = Deadline.after(host.ticker(), PATIENCE_MS);
    this.done = Contexts.promise(context);
  }

  /** Completes when the rows are gone for good, with whether the view may ever have had any. */
  Future<Boolean> run() {
    step();
    return done.future();
  }

  private void step() {
    store.partition().getEntries(ViewLayout.SIGNS_OF_LIFE).compose(this::advance).onComplete(finished -> {
      if (finished.succeeded() && finished.result()) {
        done.complete(concerned);
      } else if (finished.succeeded()) {
        conflicts = 0;
        Contexts.setTimer(context, patience.hasPassed() ? 1 : POLL_MS, later -> step());
      } else if (!ViewStore.has(finished.cause(), ErrorCode.REVISION_MISMATCH)) {
        done.fail(finished.cause());
      } else if (++conflicts < MAX_CONFLICTS) {
        step();
      } else {
        waiting("is behind, and has not come to the erasure yet").onComplete(done);
      }
    });
  }

  /** Returns whether nothing is left to do. */
  private Future<Boolean> advance(List<Entry> signs) {
    ViewHead head = signs.get(0) == null ? null : ViewHead.decode(signs.get(0));
    if (head == null) { // its partition was dropped
      concerned = true;
      return Future.succeededFuture(true);
    }
    List<String> sources = erased.keySet().stream() // an earlier version may have followed any partition
        .filter(partition -> head.version() > 1 || head.scope().includes(partition)).toList();
    concerned |= !sources.isEmpty();
    List<String> lacking = sources.stream().filter(partition -> head.isBuilding()
        || head.scope().includes(partition) && !head.cursor().includes(partition, erased.get(partition))).toList();
    if (lacking.isEmpty()) {
      return Future.succeededFuture(true);
    } else if (!patience.hasPassed()) {
      long newest = ViewLayout.newestRevision(signs);
      followed |= signOfLife != 0 && newest != signOfLife;
      signOfLife = newest;
      return Future.succeededFuture(false);
    }
    return head.isBuilding() ? removeDuringBuild(head, lacking) : remove(head, lacking);
  }

  /**
   * Nobody writes the served rows any more, so they go without a new head. That would begin the build again, and
   * frequent erasures would never let it end.
   *
   * <p>Other erasures, and the switch at the end of the build, may remove served rows meanwhile. Each of them changes
   * the total of all rows, so this write expects the revision which that total had before the rows were read.
   */
  private Future<Boolean> removeDuringBuild(ViewHead head, List<String> partitions) {
    RowBatch served = new RowBatch(store, head.builds().served(), host.stepBytes());
    Buffer allRows = ViewLayout.totalKey(head.builds().served(), 0, Buffer.buffer());
    return store.partition().getEntry(allRows).compose(total -> fill(served, partitions).compose(all -> {
      if (served.isEmpty()) {
        return followed && head.failure() == null ? waiting("is being built") : remove(head, partitions);
      }
      return served.toBatch()
          .compose(writes -> (total == null ? writes : writes.expect(allRows, total.revision())).write()).map(false);
    }));
  }

  private Future<Boolean> remove(ViewHead head, List<String> partitions) {
    RowBatch batch = new RowBatch(store, head.written(), host.stepBytes());
    return fill(batch, partitions).compose(all -> {
      // A build begins again: it may have passed the erasure, and the progress may name an erased entry.
      ViewHead next = batch.countedIn(head).withProgress(null);
      if (!replicasPurged && batch.isEmpty() && next.equals(head)) {
        return waiting("has lost the rows, but is behind, and a replica could still give it the erased changes");
      }
      // The wait lets the follower stop before the purge, because even a refused write leaves its rows in the log.
      return batch.toBatch().compose(writes -> store.write(writes.put(ViewLayout.HEARTBEAT, ViewLayout.STOP), next))
          .compose(written ->
              all && replicasPurged ? Contexts.timer(context, STOP_MS).map(true) : Future.succeededFuture(false));
    });
  }

  /** Returns whether the batch had room for all rows of the partitions. */
  private static Future<Boolean> fill(RowBatch batch, List<String> partitions) {
    if (partitions.size() == 1) {
      return batch.drop(partitions.get(0));
    }
    int half = partitions.size() / 2; // a chain of thousands of futures would overflow the stack
    return fill(batch, partitions.subList(0, half))
        .compose(all -> all ? fill(batch, partitions.subList(half, partitions.size())) : Future.succeededFuture(false));
  }

  private Future<Boolean> waiting(String reason) {
    return Future.failedFuture(ErrorCode.VIEW_BEHIND.failure("the view " + name + " " + reason));
  }
}
