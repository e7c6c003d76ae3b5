package io.borough.impl.client.export;

import io.borough.impl.client.call.PartitionCalls;
import io.borough.impl.client.request.SizeLimits;
import io.borough.impl.client.scan.ScanPages;
import io.borough.impl.client.task.TaskRules;
import io.borough.impl.command.Command.Mutation;
import io.borough.impl.command.ImportFlag;
import io.borough.impl.command.TaskChange;
import io.borough.impl.message.task.TaskMessages.ListedTask;
import io.borough.impl.message.task.TaskMessages.TasksPage;
import io.borough.impl.message.task.TaskMessages.TasksRequest;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayDeque;
import java.util.Queue;

/**
 * Compares the lines of an import with those of the partition's present export, and passes on only what differs. So
 * what is equal keeps its revision, and no feed sees it. If the import names its tasks, then all others are cancelled,
 * ahead of the other changes. Otherwise open tasks stay.
 *
 * <p>Thread: the importer's context. It holds one page of the partition.
 */
public final class ImportDifference {
  /** How many neighbouring keys are deleted one by one. One clear removes the rest, however many they are. */
  private static final int MAX_DELETES_IN_A_ROW = 100;

  private final PartitionCalls partition;
  private final ImportWrites writes;
  private final ExportItems items;
  private final ScanPages pages;
  private final Queue<ExportLine> present = new ArrayDeque<>();
  private boolean hasMoreTasks; // that are to be compared
  private String lastTask; // its key; null before the first page
  private ExportLine wanted; // null when it has been compared
  private long wantedNumber;
  private int deletes; // since the last line of the import
  private Buffer firstCleared; // null unless further keys have followed those deletes
  private Buffer lastCleared;

  ImportDifference(PartitionCalls partition, ImportWrites writes, boolean comparesTasks) {
    this.partition = partition;
    this.hasMoreTasks = comparesTasks;
    this.writes = writes;
    this.items = new ExportItems(partition.name());
    this.pages = partition.exportPages(PartitionExport.PAGE_ITEMS);
  }

  /** Takes the import's next line behind its header. */
  void add(ExportLine line, long number) {
    wanted = line;
    wantedNumber = number;
  }

  /** Returns whether the last line needs a further {@link #compare}. */
  boolean isComparing() {
    return wanted != null;
  }

  /** Compares the last line with one present line and returns null, or else returns the read that must come first. */
  Future<Void> compare() {
    ExportLine now = present.peek();
    if (now == null && hasMoreTasks) {
      return readTasks();
    } else if (now == null) {
      return pages.next(null).map(page -> {
        page.entries().forEach(item -> present.add(items.lineOf(item)));
        if (page.last()) {
          present.add(items.end());
        }
        return null;
      });
    } else if (now instanceof ExportLine.Header) {
      present.remove();
      return null;
    }
    int order = ExportLine.ORDER.compare(wanted, now);
    if (order >= 0) {
      present.remove();
    }
    if (order > 0 || order == 0 && now instanceof ExportLine.Task && !wanted.equals(now)) {
      remove(now);
      return null;
    }
    endDeletes();
    if (!wanted.equals(now) || now instanceof ExportLine.End
        || now instanceof ExportLine.Timer timer && timer.id().equals(ImportFlag.ID)) { // a flag may replace it
      writes.add(wanted, wantedNumber);
    }
    wanted = null;
    return null;
  }

  private Future<Void> readTasks() {
    return partition.<TasksPage>list(null, SizeLimits.MAX_LISTED,
        shard -> new TasksRequest(shard, partition.name(), lastTask, SizeLimits.MAX_LISTED)).map(page -> {
          for (ListedTask listed : page.tasks()) {
            lastTask = listed.task().key();
            present.add(new ExportLine.Task(lastTask, TaskRules.idOf(listed.task())));
          }
          hasMoreTasks = page.more();
          return null;
        });
  }

  private void remove(ExportLine line) {
    Buffer key = line.key();
    if (line instanceof ExportLine.Timer) {
      writes.remove(new Mutation.RemoveTimer(key, 0), key.length());
    } else if (line instanceof ExportLine.Task) {
      writes.remove(new TaskChange.Cancel(key.toString()), key.length());
    } else if (deletes < MAX_DELETES_IN_A_ROW) {
      deletes++;
      writes.remove(new Mutation.Delete(key), key.length());
    } else {
      firstCleared = firstCleared == null ? key : firstCleared;
      lastCleared = key;
    }
  }

  private void endDeletes() {
    if (firstCleared != null) {
      writes.remove(new Mutation.Clear(firstCleared, lastCleared), firstCleared.length() + lastCleared.length());
      writes.remove(new Mutation.Delete(lastCleared), lastCleared.length());
    }
    firstCleared = null;
    deletes = 0;
  }

  void close() {
    pages.close();
  }
}
