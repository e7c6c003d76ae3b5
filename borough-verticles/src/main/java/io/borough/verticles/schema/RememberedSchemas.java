package io.borough.verticles.schema;

import io.borough.error.ErrorCode;
import io.borough.impl.async.CallerContext;
import io.borough.impl.error.Failures;
import io.borough.impl.message.feed.FeedMessages.FeedScope;
import io.borough.impl.schema.ActorSchema;
import io.borough.impl.schema.OldForms;
import io.borough.impl.topology.NamePattern;
import io.borough.options.Consistency;
import io.borough.verticles.handler.Deployment.Actors;
import io.vertx.core.Context;
import io.vertx.core.Future;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/** Keeps the schemas that the cluster remembers for the code that serves, during one run of a node. Thread: any. */
final class RememberedSchemas {
  private static final long CALL_MS = 2_000;

  private final SchemaHost host;
  private final SchemaStore store;
  private final Map<String, Remembered> remembered = new ConcurrentHashMap<>(); // by patterns
  private final Map<List<String>, Compared> compared = new ConcurrentHashMap<>(); // by a pattern and its predecessor

  /**
   * The schemas of a pattern, read at or after a revision of its history.
   *
   * @param uncheckedVersion the highest version that was deployed without the check of migrations. Lower versions are
   *     not compared, because stored values do not show whether a migration dropped a field on purpose or missed it
   */
  private record Remembered(long revision, List<ActorSchema> schemas, int uncheckedVersion) {
    List<ActorSchema> checked() {
      return schemas.stream().filter(each -> each.version() >= uncheckedVersion).toList();
    }
  }

  private record Compared(List<ActorSchema> history, Actors actors, OldForms forms) {}

  RememberedSchemas(SchemaHost host) {
    this.host = host;
    this.store = new SchemaStore(host.cluster().partition(FeedScope.SCHEMA_PARTITION, CALL_MS));
  }

  boolean hasRing() {
    return host.routes().ring() != null;
  }

  /** Reads the history each time, since new code may just have been accepted. */
  Future<List<ActorSchema>> of(String pattern, Consistency consistency) {
    return read(pattern, consistency).map(Remembered::schemas);
  }

  private Future<Remembered> read(String pattern, Consistency consistency) {
    return store.history(pattern, consistency).compose(history -> {
      Remembered known = remembered.get(pattern);
      return known != null && known.revision() >= history.revision() ? Future.succeededFuture(known)
          : store.read(pattern, SchemaJson::readActor)
              .compose(schemas -> store.uncheckedVersion(history.list())
                  .map(unchecked -> new Remembered(history.revision(), schemas, unchecked)))
              .onSuccess(read -> remembered.put(pattern, read));
    });
  }

  /**
   * Returns the forms that actors would misread in a partition. Fails with {@code UNAVAILABLE} when their schemas were
   * never read, and cannot be read now.
   *
   * @param origin the partition's version; a pattern that never had it may have taken the partition over
   * @param context on which the future completes
   */
  Future<OldForms> formsOf(Actors actors, String partition, int origin, Context context) {
    if (!hasRing()) {
      return Future.succeededFuture(OldForms.NONE);
    }
    String pattern = actors.pattern();
    Future<OldForms> forms = latest(pattern).compose(own ->
        own.schemas().isEmpty() || own.schemas().stream().anyMatch(each -> each.version() <= origin)
            ? compare(List.of(pattern), own.checked(), actors, context)
            : store.patterns().compose(all -> {
              String former =
                  NamePattern.longest(all.stream().filter(each -> !each.equals(pattern)).toList(), partition);
              return former == null || own.uncheckedVersion() > origin
                  ? compare(List.of(pattern), own.checked(), actors, context)
                  : latest(former).compose(taken -> compare(List.of(pattern, former),
                      Stream.concat(taken.checked().stream(), own.checked().stream()).toList(), actors, context));
            }));
    return CallerContext.later(context, forms.recover(cause ->
        Failures.of(cause).code() == ErrorCode.KEY_TOO_LARGE // nothing is remembered of such a pattern
            ? Future.succeededFuture(OldForms.NONE)
            : Future.failedFuture(ErrorCode.UNAVAILABLE.failure(
                "the schemas of " + pattern + " were not read: " + Failures.messageOf(cause), cause))));
  }

  /** Needs no quorum once the schemas have been read. */
  private Future<Remembered> latest(String pattern) {
    return read(pattern, Consistency.LOCAL).recover(cause -> remembered.containsKey(pattern)
        ? Future.succeededFuture(remembered.get(pattern)) : Future.failedFuture(cause));
  }

  private Future<OldForms> compare(List<String> patterns, List<ActorSchema> history, Actors actors, Context context) {
    Compared known = compared.get(patterns);
    return known != null && known.actors() == actors && known.history().equals(history)
        ? Future.succeededFuture(known.forms())
        : context.executeBlocking(() -> new OldForms(history, actors.schema(), actors.state()), false)
            .onSuccess(forms -> compared.put(patterns, new Compared(history, actors, forms)));
  }
}
