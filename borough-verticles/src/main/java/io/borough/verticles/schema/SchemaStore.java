package io.borough.verticles.schema;

import io.borough.Partition;
import io.borough.ScanOptions;
import io.borough.WriteBatch;
import io.borough.impl.error.Failures;
import io.borough.impl.schema.ActorSchema;
import io.borough.impl.topology.NamePattern;
import io.borough.options.Consistency;
import io.borough.options.ReadOptions;
import io.borough.verticles.logging.EscapingLogger;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.slf4j.Logger;

/**
 * The schemas that a cluster remembers, in the entries of one partition: {@code history/SUBJECT} is a {@link
 * DigestList}, and {@code schema/DIGEST} is JSON. The list {@code met/PATTERN} tells whether the pattern had partitions
 * before its first schema was stored: it names that schema if so, is empty if not, and is absent if that is not known.
 * The empty entry {@code checked/DIGEST} marks a schema whose migrations are checked; the release with feature level 11
 * writes none.
 *
 * <p>Thread: any; futures complete on the caller's context.
 */
final class SchemaStore {
  /** For each subject: two years of weekly changes. */
  static final int MAX_HISTORY = 100;
  private static final Logger LOG = EscapingLogger.of(SchemaStore.class);
  private static final String HISTORY = "history/";

  private final Partition partition;

  /** The history of a subject, and the revision of its entry, which is 0 while there is none. */
  record History(DigestList list, long revision) {}

  SchemaStore(Partition partition) {
    this.partition = partition;
  }

  Future<History> history(String subject, Consistency consistency) {
    return partition.getEntry(historyKey(subject), new ReadOptions().setConsistency(consistency))
        .map(entry -> entry == null ? new History(DigestList.EMPTY, 0)
            : new History(DigestList.read(entry.value()), entry.revision()));
  }

  /** Reads the histories of a candidate's parts, by their subjects. */
  Future<Map<String, History>> histories(OfferedCode candidate, Consistency consistency) {
    Map<String, History> found = new HashMap<>();
    return inOrder(candidate.parts(), part -> history(part.subject(), consistency)
        .map(history -> found.put(part.subject(), history))).map(found);
  }

  /** Reads what a subject's history names, the most recently deployed last. Skips what the reader throws for. */
  <T> Future<List<T>> read(String subject, Function<JsonObject, T> reader) {
    return history(subject, Consistency.LINEARIZABLE).compose(history -> read(history.list().digests(), reader));
  }

  /** Reads a pattern's most recent schema, or none. */
  Future<List<ActorSchema>> latest(String pattern) {
    return history(pattern, Consistency.LINEARIZABLE).map(history -> history.list().digests())
        .compose(all -> read(all.subList(Math.max(0, all.size() - 1), all.size()), SchemaJson::readActor));
  }

  /** Reads a pattern's first schema if it met existing partitions, and else none. Returns null if that is not known. */
  Future<List<ActorSchema>> metData(String pattern) {
    return partition.get(metKey(pattern)).compose(stored -> stored == null ? Future.succeededFuture()
        : read(DigestList.read(stored).digests(), SchemaJson::readActor));
  }

  /** Returns the highest version of a history that was deployed without the check of migrations, or 0. */
  Future<Integer> uncheckedVersion(DigestList history) {
    List<String> digests = history.digests();
    return digests.isEmpty() ? Future.succeededFuture(0)
        : partition.getMany(digests.stream().map(SchemaStore::checkedKey).toList())
            .compose(markers -> read(IntStream.range(0, digests.size()).filter(i -> markers.get(i) == null)
                .mapToObj(digests::get).toList(), SchemaJson::readActor))
            .map(schemas -> schemas.stream().mapToInt(ActorSchema::version).max().orElse(0));
  }

  /** Returns the patterns that have schemas. */
  Future<List<String>> patterns() {
    return partition.list(new ScanOptions().setPrefix(Buffer.buffer(HISTORY))).map(entries -> entries.stream()
        .map(entry -> entry.key().toString().substring(HISTORY.length())).filter(NamePattern::isValid).toList());
  }

  private <T> Future<List<T>> read(List<String> digests, Function<JsonObject, T> reader) {
    List<T> found = new ArrayList<>();
    return inOrder(digests,
        digest -> partition.get(schemaKey(digest)).andThen(read -> {
          try {
            if (read.result() != null) {
              found.add(reader.apply(read.result().toJsonObject()));
            }
          } catch (RuntimeException e) {
            LOG.warn("The entry {} of partition {} cannot be read, so no deployment is compared with it: {}",
                schemaKey(digest), partition.name(), Failures.messageOf(e));
          }
        })).map(found);
  }

  /**
   * Makes each part the last of its history, in one write or none. Fails with {@code REVISION_MISMATCH} when another
   * node has changed such a history since it was read.
   *
   * @param metData whether the patterns that get their first schemas have partitions, as far as that is known
   */
  Future<Void> remember(OfferedCode candidate, Map<String, History> histories, Map<String, Boolean> metData) {
    WriteBatch batch = partition.batch();
    boolean changes = false;
    for (OfferedCode.Part part : candidate.parts()) {
      History history = histories.get(part.subject());
      DigestList next = history.list().with(part.digest(), MAX_HISTORY);
      if (!next.equals(history.list())) {
        changes = true;
        batch.expect(historyKey(part.subject()), history.revision())
            .put(historyKey(part.subject()), next.toBuffer()).put(schemaKey(part.digest()), part.json());
        history.list().digests().stream().filter(old -> !next.has(old))
            .forEach(old -> batch.delete(schemaKey(old)).delete(checkedKey(old)));
        if (!history.list().has(part.digest())) {
          batch.put(checkedKey(part.digest()), Buffer.buffer());
        }
        if (metData.containsKey(part.subject())) {
          batch.put(metKey(part.subject()), (metData.get(part.subject()) ? next : DigestList.EMPTY).toBuffer());
        }
      }
    }
    return changes ? batch.write().mapEmpty() : Future.succeededFuture();
  }

  /** Runs a step for each item, one at a time, until one fails. */
  static <T> Future<Void> inOrder(Collection<T> items, Function<T, Future<?>> step) {
    Future<Void> done = Future.succeededFuture();
    for (T item : items) {
      done = done.compose(before -> step.apply(item).mapEmpty());
    }
    return done;
  }

  private static Buffer historyKey(String subject) {
    return Buffer.buffer(HISTORY + subject);
  }

  private static Buffer metKey(String pattern) {
    return Buffer.buffer("met/" + pattern);
  }

  private static Buffer checkedKey(String digest) {
    return Buffer.buffer("checked/" + digest);
  }

  private static Buffer schemaKey(String digest) {
    return Buffer.buffer("schema/" + digest);
  }
}
