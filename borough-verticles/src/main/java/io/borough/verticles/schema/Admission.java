package io.borough.verticles.schema;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.error.UnavailableException;
import io.borough.error.UnknownOutcomeException;
import io.borough.impl.async.Backoff;
import io.borough.impl.async.CallerContext;
import io.borough.impl.async.Contexts;
import io.borough.impl.async.Deadline;
import io.borough.impl.error.Failures;
import io.borough.impl.message.feed.FeedMessages.FeedScope;
import io.borough.impl.topology.FeatureLevel;
import io.borough.impl.topology.NamePattern;
import io.borough.options.BoroughOptions;
import io.borough.options.Consistency;
import io.borough.verticles.logging.EscapingLogger;
import io.vertx.core.Context;
import io.vertx.core.Future;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Stream;
import org.slf4j.Logger;

/**
 * Decides whether candidates may serve, and has the cluster remember those that do, during one run of a node. Only a
 * candidate that is new to the node waits for the cluster.
 *
 * <p>Thread: any may call; the work runs on a context of its own.
 */
final class Admission {
  private static final Logger LOG = EscapingLogger.of(Admission.class);
  private static final long CALL_MS = 3_000;
  private static final Backoff AWAITED = new Backoff(20, 500);
  private static final Backoff BACKGROUND = new Backoff(50, 10_000);

  private final SchemaHost host;
  private final BoroughOptions options;
  private final Future<Void> joined;
  private final AcceptedSchemas accepted;
  private final Context context;
  private final SchemaStore store;
  private final boolean upgraded; // the folder's last run was by a build that noted no schemas
  private volatile boolean closed;

  private Admission(SchemaHost host, BoroughOptions options, Future<Void> joined, Context context,
      AcceptedSchemas accepted) {
    this.host = host;
    this.options = options;
    this.joined = joined;
    this.context = context;
    this.accepted = accepted;
    this.store = new SchemaStore(host.cluster().partition(FeedScope.SCHEMA_PARTITION, CALL_MS));
    this.upgraded = accepted.list().digests().isEmpty() && host.savedRing() != null
        && host.savedLevel() < FeatureLevel.LEVEL_11;
    host.resources().add(() -> {
      closed = true;
      ExecutorService thread = host.ticker().environment().newPool("close", 1, 1); // the Vert.x may be closed
      return Future.fromCompletionStage(CompletableFuture.runAsync(accepted::close, thread))
          .onComplete(done -> thread.shutdown());
    });
  }

  /**
   * Reads what the node has served before.
   *
   * @param joined completes when the node is UP in its ring
   */
  static Future<Admission> open(SchemaHost host, BoroughOptions options, Future<Void> joined) {
    Context context = host.contexts().get();
    return context.executeBlocking(() -> new AcceptedSchemas(host.file()), false)
        .map(accepted -> new Admission(host, options, joined, context, accepted));
  }

  /** Returns whether {@link #admit} waits until the node has joined. */
  boolean asksCluster(OfferedCode candidate) {
    return options.getSchemaCheck().refuses() && (!upgraded || joined.isComplete())
        && !candidate.parts().stream().allMatch(part -> accepted.list().has(part.digest()));
  }

  /**
   * Completes when a candidate may serve. Fails with {@code INCOMPATIBLE_SCHEMA} or {@code UNAVAILABLE}.
   *
   * @param isStart whether the node starts with the candidate, so that its views belong to it
   */
  Future<Void> admit(OfferedCode candidate, boolean isStart) {
    DigestList served = accepted.list();
    Future<Boolean> remembered = !asksCluster(candidate) ? Future.succeededFuture(false)
        : CallerContext.later(context, joined).compose(_ ->
            ask(candidate, isStart, served, Deadline.after(host.ticker(), options.getStartTimeoutMs()), 0));
    return remembered.compose(done -> {
      if (!done) {
        CallerContext.later(context, joined).onSuccess(now -> rememberLater(candidate, served, 0));
      }
      return context.executeBlocking(Executors.callable(() -> accepted.add(candidate)), false).mapEmpty();
    });
  }

  /** Checks a candidate, and returns whether the cluster has remembered it too. */
  private Future<Boolean> ask(OfferedCode candidate, boolean isStart, DigestList served, Deadline deadline,
      int retries) {
    return store.histories(candidate, Consistency.LINEARIZABLE)
        // Without a quorum, a stale history still suffices for a candidate that it already contains.
        .recover(cause -> store.histories(candidate, Consistency.LOCAL).compose(stale ->
            changed(candidate, served, stale).isEmpty() ? Future.succeededFuture(stale) : Future.failedFuture(cause)))
        .compose(histories -> changed(candidate, served, histories).isEmpty() ? Future.succeededFuture(false)
            : objections(candidate, served, histories)
                .compose(objections -> isStart ? withViews(objections) : Future.succeededFuture(objections))
                .compose(objections -> objections.isEmpty() ? rememberNow(candidate, histories)
                    : Future.failedFuture(refusal(objections))))
        .recover(cause -> {
          if (limitOf(cause) != null) {
            return Future.failedFuture(refusal(List.of("The cluster cannot remember the schemas of "
                + candidate.actors().keySet() + ", so it could not check their changes: " + Failures.messageOf(cause)
                + ". Raise " + limitOf(cause) + " on every node.")));
          } else if (!isTransient(cause)) {
            return Future.failedFuture(cause);
          } else if (closed || deadline.hasPassed()) {
            return Future.failedFuture(ErrorCode.UNAVAILABLE.failure("the deployment was not checked within"
                + " startTimeoutMs: " + SchemaGate.NEEDS_CLUSTER + ": " + Failures.messageOf(cause), cause));
          }
          return Contexts.timer(context, AWAITED.delayMs(retries))
              .compose(later -> ask(candidate, isStart, served, deadline, retries + 1));
        });
  }

  private Future<List<String>> withViews(List<String> objections) {
    return host.views().misreadRows(context).map(more -> Stream.concat(objections.stream(), more.stream()).toList());
  }

  /**
   * Finds for each pattern without a schema whether it has partitions, which other code may have written. A pattern is
   * left out when the cluster does not answer at once.
   *
   * @param asks false to assume that there are none
   */
  private Future<Map<String, Boolean>> metData(OfferedCode candidate, Map<String, SchemaStore.History> histories,
      boolean asks) {
    Map<String, Boolean> met = new HashMap<>();
    return Future.all(candidate.actors().keySet().stream().filter(pattern -> histories.get(pattern).revision() == 0)
        .map(pattern -> (asks ? host.cluster().partitions(pattern.replace("*", ""), null, 1, CALL_MS)
                : Future.succeededFuture(List.<String>of()))
            .map(names -> met.put(pattern,
                names.stream().anyMatch(name -> NamePattern.longest(List.of(pattern), name) != null)))
            .otherwiseEmpty()).toList()).map(met);
  }

  /**
   * Stores the schemas of a candidate without objections, and returns whether they were stored. A full disk does not
   * keep the candidate from serving, because its code may be what frees the space.
   */
  private Future<Boolean> rememberNow(OfferedCode candidate, Map<String, SchemaStore.History> histories) {
    return metData(candidate, histories, host.savedRing() != null) // a new cluster's start waits for no further shard
        .compose(met -> store.remember(candidate, histories, met)).map(true)
        .recover(cause -> limitOf(cause) != null
            || isTransient(cause) && Failures.of(cause).code() != ErrorCode.DISK_FULL
            ? Future.failedFuture(cause) : Future.succeededFuture(false));
  }

  /** Remembers a candidate that serves already. Retries until the node stops. */
  private void rememberLater(OfferedCode candidate, DigestList served, int retries) {
    if (closed) {
      return;
    }
    store.histories(candidate, Consistency.LINEARIZABLE)
        .compose(histories -> objections(candidate, served, histories).compose(objections -> {
          objections.forEach(each -> LOG.warn("The deployment serves despite an unsafe change: {}", each));
          return metData(candidate, histories, true).compose(met -> store.remember(candidate, histories, met));
        }))
        .onFailure(cause -> {
          if (!isTransient(cause)) {
            LOG.warn("The cluster does not remember the schemas of {}, so changes to them are not checked: {}",
                candidate.actors().keySet(), Failures.messageOf(cause));
          } else if (!closed) {
            Contexts.setTimer(context, BACKGROUND.delayMs(retries),
                later -> rememberLater(candidate, served, retries + 1));
          }
        });
  }

  private Future<List<String>> objections(OfferedCode candidate, DigestList served,
      Map<String, SchemaStore.History> histories) {
    List<String> subjects = changed(candidate, served, histories).stream()
        .filter(subject -> !histories.get(subject).list().digests().isEmpty()).toList();
    return new Review(host, context, store, candidate, served, () -> !closed).objections(subjects);
  }

  /** Returns the subjects of the parts that neither this node nor its cluster has served. */
  private static List<String> changed(OfferedCode candidate, DigestList served,
      Map<String, SchemaStore.History> histories) {
    return candidate.parts().stream()
        .filter(part -> !served.has(part.digest()) && !histories.get(part.subject()).list().has(part.digest()))
        .map(OfferedCode.Part::subject).toList();
  }

  /** Returns the option whose size a failed call has exceeded, or null. */
  private static String limitOf(Throwable cause) {
    return switch (Failures.of(cause).code()) {
      case KEY_TOO_LARGE -> "maxKeyBytes";
      case VALUE_TOO_LARGE -> "maxValueBytes";
      case BATCH_TOO_LARGE -> "maxBatchBytes";
      default -> null;
    };
  }

  private static boolean isTransient(Throwable cause) {
    return cause instanceof UnavailableException || cause instanceof UnknownOutcomeException
        || cause instanceof BoroughException failure && failure.code() == ErrorCode.REVISION_MISMATCH;
  }

  private static BoroughException refusal(List<String> objections) {
    objections.forEach(each -> LOG.error("The deployment is refused: {}", each));
    return ErrorCode.INCOMPATIBLE_SCHEMA.failure("the deployment does not fit the code that this cluster has run:\n- "
        + String.join("\n- ", objections) + "\nTo deploy it all the same, set the option schemaCheck to WARN once.");
  }
}
