package io.borough.verticles.actor.version;

import io.borough.Entry;
import io.borough.KeyRange;
import io.borough.Listing;
import io.borough.ScanOptions;
import io.borough.codec.Codec;
import io.borough.error.ErrorCode;
import io.borough.impl.async.Deadline;
import io.borough.impl.client.sweep.StoredVersion;
import io.borough.impl.client.sweep.StoredVersion.Origin;
import io.borough.impl.command.Command.Mutation;
import io.borough.impl.error.Failures;
import io.borough.impl.probe.Probes;
import io.borough.impl.schema.Loss;
import io.borough.impl.schema.OldForms;
import io.borough.impl.schema.WaivedChanges;
import io.borough.impl.schema.WaivedChanges.Rewrite;
import io.borough.impl.service.ActorCalls.DeclaredState;
import io.borough.impl.spi.DecodedEntries;
import io.borough.verticles.actor.data.TurnData;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Fails a step of a migration that has misread state, and a last step that leaves state which its actors would misread.
 * The check is part of the step, because a migration that has ended must not be called again. It reads every
 * row of a changed table. If that takes too long, the step is repeated, and the check goes on where it has stopped.
 *
 * <p>Thread: the runner's context.
 */
public final class MigrationCheck implements DecodedEntries {
  private static final int PAGE_ROWS = 1_000;

  private final OldForms forms;
  private final TurnData data;
  private final int originVersion;
  private final Set<String> touched = new TreeSet<>();
  private final Map<Buffer, List<Loss>> misread = new LinkedHashMap<>(); // by the entries' keys
  private final Set<Rewrite> skipped = new LinkedHashSet<>();
  private final Map<Buffer, Buffer> lastKeys;
  private final Deadline enough;
  private boolean hasLeftRows;

  /**
   * Creates the check of one run of a step.
   *
   * @param lastKeys up to which the tables are checked, by their inspections; the check changes them
   * @param enough after which the check leaves further rows to the next run
   */
  public MigrationCheck(OldForms forms, TurnData data, StoredVersion from, Map<Buffer, Buffer> lastKeys,
      Deadline enough) {
    this.lastKeys = lastKeys;
    this.enough = enough;
    this.forms = forms;
    this.data = data;
    this.originVersion = from.originVersion();
    touched.addAll(from.origin() == null ? Set.of() : from.origin().touched());
  }

  @Override
  public void decodes(Buffer key, Codec<?> codec, Buffer bytes) {
    skipped.addAll(forms.skippedBy(codec, new Entry(key, bytes, 0), originVersion));
    List<Loss> losses = forms.lossesBy(codec, bytes);
    if (!losses.isEmpty()) {
      misread.put(key, losses);
    }
  }

  /**
   * Checks the step, whose actor has succeeded.
   *
   * @param walked the keys of the migration's progress
   * @param isLast whether the partition has the actors' version after the step
   * @return what the next step must know, or null
   */
  public Future<Origin> afterStep(Set<String> walked, boolean isLast) {
    if (!skipped.isEmpty()) {
      return unconverted(skipped.iterator().next().problem() + ". Read it in its previous type").mapEmpty();
    }
    List<Rewrite> rewrites = forms.rewrites(originVersion);
    Map<Buffer, Buffer> puts = misread.isEmpty() && rewrites.isEmpty() ? Map.of() : puts();
    misread.forEach((key, losses) -> losses.forEach(loss -> requireReplaced(key, loss, puts)));
    rewrites.stream().flatMap(each -> Stream.concat(Stream.of(each.key()), each.heirs().stream()))
        .filter(key -> walked.contains(key) || puts.keySet().stream().anyMatch(rangeOf(key)::contains))
        .forEach(touched::add);
    if (!isLast) {
      return Future.succeededFuture(rewrites.isEmpty() ? null : new Origin(originVersion, touched));
    }
    Future<Void> checked = Future.succeededFuture();
    for (DeclaredState state : forms.changed()) {
      checked = checked.compose(before ->
          inspect(state.storedKey().toString(), "", entry -> forms.problemOf(state, entry)));
    }
    for (Rewrite each : rewrites.stream().filter(each -> !each.isAmong(touched)).toList()) {
      String problem = each.problem() + ". Convert or delete it in migrateState";
      checked = checked.compose(before -> inspect(each.key(), problem,
          entry -> each.harms() == null || each.harms().test(entry) ? problem : null));
    }
    return checked.mapEmpty();
  }

  /** Returns whether the step must not be written yet, because rows are left to check. */
  public boolean hasLeftRows() {
    return hasLeftRows;
  }

  private Map<Buffer, Buffer> puts() {
    Map<Buffer, Buffer> puts = new LinkedHashMap<>();
    for (Mutation each : data.mutations()) {
      if (each instanceof Mutation.Put put) {
        puts.put(put.key(), put.value());
      } else if (each instanceof Mutation.PutExpiring put) {
        puts.put(put.key(), put.value());
      }
    }
    return puts;
  }

  /** An entry that is not replaced may have been copied, to any key. */
  private void requireReplaced(Buffer key, Loss loss, Map<Buffer, Buffer> puts) {
    boolean lasts = puts.containsKey(key) ? loss.lastsIn(puts.get(key), true)
        : puts.values().stream().anyMatch(value -> loss.lastsIn(value, false));
    if (lasts) {
      throw ErrorCode.TURN_FAILED.failure("it has misread the entry " + key + ": " + loss + ". " + loss.remedy()
          + ". Or read the entry in its previous type.");
    }
  }

  private static KeyRange rangeOf(String key) {
    Buffer bytes = Buffer.buffer(key);
    return WaivedChanges.isTable(key) ? KeyRange.prefix(bytes) : KeyRange.all().gte(bytes).lte(bytes);
  }

  /**
   * Fails with the first problem in the entries of a value or a table.
   *
   * @param purpose tells several inspections of one table apart
   */
  private Future<Void> inspect(String key, String purpose, Function<Entry, String> problems) {
    if (hasLeftRows) {
      return Future.succeededFuture();
    }
    Buffer id = Buffer.buffer(key + purpose);
    int rows = Probes.limit("the rows of a page of a migration's check", PAGE_ROWS, 1);
    return list(rangeOf(key).gt(lastKeys.get(id)), rows).compose(entries -> {
      for (Entry entry : entries) {
        String problem = problems.apply(entry);
        if (problem != null) {
          return unconverted(problem);
        }
      }
      if (entries.isEmpty() || !Listing.isCut(entries) || !WaivedChanges.isTable(key)) {
        return Future.succeededFuture();
      }
      lastKeys.put(id, entries.get(entries.size() - 1).key());
      hasLeftRows = enough.hasPassed();
      return inspect(key, purpose, problems);
    });
  }

  private Future<List<Entry>> list(KeyRange range, int limit) {
    return data.list(new ScanOptions().setRange(range).setLimit(limit))
        .recover(cause -> limit > 1 && Failures.of(cause).code() == ErrorCode.BATCH_TOO_LARGE
            ? list(range, limit / 10) : Future.failedFuture(cause));
  }

  private static Future<Void> unconverted(String problem) {
    return Future.failedFuture(ErrorCode.TURN_FAILED.failure("it has not converted " + problem + "."));
  }
}
