package io.borough.impl.client.export;

import io.borough.ScanOptions;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.async.Contexts;
import io.borough.impl.client.call.PartitionCalls;
import io.borough.impl.client.scan.ScanPages;
import io.borough.impl.command.Command.Condition;
import io.borough.impl.command.RangeCondition;
import io.borough.impl.message.StorageMessages.ScanEntry;
import io.borough.impl.stream.Digests;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.function.Consumer;

/**
 * Checks that an import replaces the state which its caller has exported. The whole export is compared once, and a
 * condition covers the first {@link RangeCondition#MAX_ENTRIES} entries from before that until the import's write.
 *
 * <p>Thread: the importer's context.
 */
final class ImportGuard {
  private final PartitionCalls partition;
  private final Context context;
  private int entries;
  private long newest;
  private Buffer end; // the first key that the condition does not cover; null when it covers all
  private long restEntries; // from that key on
  private long restNewest;

  private ImportGuard(PartitionCalls partition, Context context) {
    this.partition = partition;
    this.context = context;
  }

  /** Completes with the condition for the first write, or fails as {@link #changed} says. */
  static Future<Condition> check(PartitionCalls partition, Context context, byte[] sha256) {
    ImportGuard guard = new ImportGuard(partition, context);
    return guard.scan(RangeCondition.MAX_ENTRIES + 1).compose(scanned -> guard.digest().map(found -> {
      if (!Arrays.equals(found, sha256)) {
        throw changed(partition.name());
      }
      return guard.condition();
    }));
  }

  /** Notes the present state of all entries. */
  static Future<ImportGuard> ofAllEntries(PartitionCalls partition, Context context) {
    return new ImportGuard(partition, context).scan(ScanOptions.DEFAULT_LIMIT);
  }

  private Future<ImportGuard> scan(long limit) {
    ScanPages keys = partition.pages(new ScanOptions().setValues(false).setLimit(limit), false).asItIs();
    return read(keys, this::count).map(this);
  }

  Condition condition() {
    return new RangeCondition(Buffer.buffer(), end, entries, newest).toCondition();
  }

  /** Fails as {@link #changed} says if an entry that the condition does not cover has changed. */
  Future<Void> checkRest() {
    return end == null ? Future.succeededFuture() : ofAllEntries(partition, context).compose(now ->
        now.restEntries == restEntries && now.restNewest == restNewest ? Future.succeededFuture()
            : Future.failedFuture(changed(partition.name())));
  }

  static BoroughException changed(String partition) {
    return ErrorCode.REVISION_MISMATCH.failure("partition " + partition
        + " has changed since the export that was to be replaced. Nothing was written");
  }

  private void count(ScanEntry entry) {
    if (entries < RangeCondition.MAX_ENTRIES) {
      entries++;
      newest = Math.max(newest, entry.revision());
    } else {
      end = end == null ? entry.key() : end;
      restEntries++;
      restNewest = Math.max(restNewest, entry.revision());
    }
  }

  private Future<byte[]> digest() {
    MessageDigest digest = Digests.sha256();
    ExportItems items = new ExportItems(partition.name());
    return read(partition.exportPages(PartitionExport.PAGE_ITEMS),
        item -> digest.update(ExportWriter.bytesOf(items.lineOf(item))))
        .map(read -> digest.digest(ExportWriter.bytesOf(items.end())));
  }

  private Future<Void> read(ScanPages pages, Consumer<ScanEntry> reader) {
    Promise<Void> read = Contexts.promise(context);
    readPage(pages, reader, read);
    return read.future().onFailure(cause -> pages.close());
  }

  private static void readPage(ScanPages pages, Consumer<ScanEntry> reader, Promise<Void> read) {
    pages.next(null).map(page -> {
      page.entries().forEach(reader);
      return page.last();
    }).onFailure(read::fail).onSuccess(last -> {
      if (last) {
        read.complete();
      } else {
        readPage(pages, reader, read);
      }
    });
  }
}
