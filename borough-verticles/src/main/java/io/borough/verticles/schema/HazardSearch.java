package io.borough.verticles.schema;

import io.borough.Entry;
import io.borough.Listing;
import io.borough.OutboxSummary;
import io.borough.Partition;
import io.borough.Payload;
import io.borough.ScanOptions;
import io.borough.ServiceActor;
import io.borough.impl.async.Deadline;
import io.borough.impl.encoding.JsonText;
import io.borough.impl.log.Escapes;
import io.borough.impl.schema.Hazard;
import io.borough.impl.schema.Hazard.Evidence;
import io.borough.impl.schema.Hazard.Holder;
import io.borough.impl.schema.WaivedChanges;
import io.borough.impl.topology.NamePattern;
import io.borough.verticles.logging.EscapingLogger;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.Json;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.slf4j.Logger;

/**
 * Looks in a cluster for the stored bytes that the hazards of a deployment would harm.
 *
 * <p>Thread: one context. Bounds: {@value #SEARCH_MS} ms, and the first entries, timers and messages of each partition.
 */
final class HazardSearch {
  private static final Logger LOG = EscapingLogger.of(HazardSearch.class);
  private static final long SEARCH_MS = 15_000; // a node's start waits for the search
  private static final int AT_ONCE = 32;
  private static final int MAX_ENTRIES = 2_500; // above the steps and undos of a run
  private static final int MAX_CALLS = 1_000; // of each kind in a partition, so that others are searched too
  private static final String PARTIAL = " Only a part of the data was searched.";
  private static final String GROWING = " Other nodes are running and may store such data.";
  private static final String OR_NEW_METHOD = " Or add a method of another name for the new form.";

  private final SchemaHost host;
  private final SchemaStore store;
  private final OfferedCode candidate;
  private final Set<String> patterns;
  private final List<Hazard> hazards;
  private final Deadline deadline;
  private final Map<Hazard, String> harmed = new HashMap<>(); // the first place of each
  private boolean isPartial;

  /** Prepares a search. The longest of the patterns that matches a partition is the one that serves it. */
  HazardSearch(SchemaHost host, SchemaStore store, OfferedCode candidate, Set<String> patterns, List<Hazard> hazards) {
    this.host = host;
    this.store = store;
    this.candidate = candidate;
    this.patterns = patterns;
    this.hazards = hazards;
    this.deadline = Deadline.after(host.ticker(), SEARCH_MS);
  }

  /**
   * Returns a line for each hazard that the search has not ruled out.
   *
   * @param runsElsewhere tells whether other nodes serve a pattern
   */
  Future<List<String>> objections(Predicate<String> runsElsewhere) {
    List<Future<?>> searches = new ArrayList<>();
    hazards.stream().filter(each -> each.holder() != Holder.RESULT).map(Hazard::pattern).filter(Objects::nonNull)
        .distinct().forEach(pattern -> searches.add(inPartitions(pattern, this::inStateAndTimers)));
    if (hazards.stream().anyMatch(each -> each.holder() == Holder.ARGUMENTS && each.pattern() != null)) {
      searches.add(inPages(after -> host.cluster().outboxes("", true, after, AT_ONCE, SEARCH_MS)
          .map(page -> page.stream().map(OutboxSummary::partition).toList()), this::inOutbox));
    }
    if (hazards.stream().anyMatch(each -> each.holder() == Holder.RESULT)) {
      searches.add(store.patterns().compose(all -> SchemaStore.inOrder(all, this::inRunsOf)));
    }
    return Future.join(searches).map(searched -> judge(runsElsewhere));
  }

  private List<String> judge(Predicate<String> runsElsewhere) {
    List<String> objections = new ArrayList<>();
    for (Hazard each : hazards) {
      if (harmed.containsKey(each)) {
        objections.add(each + " Stored: " + Escapes.line(harmed.get(each)) + ".");
      } else if (isPartial) { // each remedy ends the hazard, so it needs no search
        objections.add(each + (each.isOfState() ? "" : OR_NEW_METHOD) + PARTIAL);
      } else if (each.isOfState() && each.evidence() != Evidence.BYTES && runsElsewhere.test(each.pattern())) {
        objections.add(each + GROWING);
      } else if (each.evidence() != Evidence.BYTES) {
        LOG.info("Nothing is stored that this change would harm: {}", each);
      }
    }
    return objections;
  }

  /** A workflow may run on other nodes, or be deployed later, so the cluster's schemas say where runs are. */
  private Future<Void> inRunsOf(String pattern) {
    return store.latest(pattern).compose(schemas -> schemas.stream().anyMatch(StoredStep::isOfWorkflow)
        ? inPartitions(pattern, this::inRun) : Future.succeededFuture());
  }

  private Future<Void> inPartitions(String pattern, Function<Partition, Future<?>> search) {
    return inPages(after -> host.cluster().partitions(pattern.replace("*", ""), after, AT_ONCE, SEARCH_MS), search);
  }

  private Future<Void> inPages(Function<String, Future<List<String>>> names, Function<Partition, Future<?>> search) {
    Promise<Void> done = Promise.promise();
    inPage(names, null, search, done);
    return done.future();
  }

  private void inPage(Function<String, Future<List<String>>> names, String after,
      Function<Partition, Future<?>> search, Promise<Void> done) {
    names.apply(after).compose(page -> Future.join(page.stream()
        .map(name -> host.cluster().partition(name, SEARCH_MS)).map(search).toList()).map(page)).onComplete(page -> {
          if (page.size() < AT_ONCE || harmed.size() == hazards.size()) {
            done.complete();
          } else if (deadline.hasPassed()) {
            isPartial = true;
            done.complete();
          } else {
            inPage(names, page.get(page.size() - 1), search, done);
          }
        }, done::fail);
  }

  private Future<?> inStateAndTimers(Partition partition) {
    List<Hazard> own = open().filter(each -> serves(each, partition.name())).toList();
    Future<Void> state = SchemaStore.inOrder(own.stream().filter(Hazard::isOfState).map(Hazard::name).distinct()
        .toList(), key -> read(partition, key, entry -> note(each -> each.name().equals(key) && own.contains(each)
            && each.harms(entry), "an entry", partition)));
    return own.stream().noneMatch(each -> each.holder() == Holder.ARGUMENTS) ? state
        : state.compose(read -> partition.timers(null, MAX_CALLS)).map(timers -> inEach(timers,
            timer -> inCall(partition.name(), timer.payload(), "the timer " + timer.id(), partition)));
  }

  private Future<?> inOutbox(Partition sender) {
    return sender.outbox(null, MAX_CALLS)
        .map(messages -> inEach(messages, each -> inCall(each.receiver(), each.message(), "a message", sender)))
        .compose(searched -> sender.deadLetters(0, MAX_CALLS))
        .map(letters -> inEach(letters, each -> inCall(each.receiver(), each.message(), "a dead letter", sender)));
  }

  private <T> Void inEach(List<T> page, Consumer<T> search) {
    isPartial |= Listing.isCut(page);
    page.forEach(search);
    return null;
  }

  private void inCall(String receiver, Payload call, String what, Partition holder) {
    Buffer body = call == null ? null : jsonOf(call);
    if (body != null) {
      note(each -> each.holder() == Holder.ARGUMENTS && each.name().equals(call.headers().get(ServiceActor.METHOD))
          && serves(each, receiver) && each.harms().test(body), what, holder);
    }
  }

  private static Buffer jsonOf(Payload call) {
    if (call.rawBody() instanceof JsonText text) {
      return text.bytes();
    }
    return call.rawBody() instanceof JsonObject || call.rawBody() instanceof JsonArray
        ? Json.encodeToBuffer(call.rawBody()) : null;
  }

  private Future<?> inRun(Partition run) {
    return run.get(Buffer.buffer(StoredStep.RUN)).compose(row -> !StoredStep.isOpenRun(row) ? Future.succeededFuture()
        : read(run, StoredStep.STEPS, entry -> StoredStep.in(entry.value()).ifPresent(step ->
            note(each -> harms(each, step), "the step " + step.name() + " of the open run", run))));
  }

  private boolean harms(Hazard hazard, StoredStep step) {
    boolean isCalled = step.receiver() == null
        ? hazard.pattern() == null && step.isOfTask(hazard.name(), candidate.outline().taskTypes())
        : serves(hazard, step.receiver()) && hazard.name().equals(step.method());
    return hazard.holder() == Holder.RESULT && isCalled && hazard.harms().test(step.result());
  }

  /** Passes a value's entry, or the first rows of a table. */
  private Future<Void> read(Partition partition, String key, Consumer<Entry> search) {
    Buffer bytes = Buffer.buffer(key);
    ScanOptions range = WaivedChanges.isTable(key) ? new ScanOptions().setPrefix(bytes)
        : new ScanOptions().setGte(bytes).setLte(bytes);
    Promise<Void> read = Promise.promise();
    int[] count = {0};
    partition.scan(range.setLimit(MAX_ENTRIES)).exceptionHandler(read::tryFail).endHandler(read::tryComplete)
        .handler(entry -> {
          isPartial |= ++count[0] == MAX_ENTRIES;
          search.accept(entry);
        });
    return read.future();
  }

  private boolean serves(Hazard hazard, String partition) {
    return hazard.pattern() != null && hazard.pattern().equals(NamePattern.longest(patterns, partition));
  }

  private Stream<Hazard> open() {
    return hazards.stream().filter(each -> !harmed.containsKey(each));
  }

  private void note(Predicate<Hazard> harms, String what, Partition holder) {
    open().filter(harms).toList().forEach(each -> harmed.put(each, what + " in partition " + holder.name()));
  }
}
