package io.borough.verticles.storage.stopped;

import io.borough.impl.client.export.ExportLine;
import io.borough.impl.client.request.SizeLimits;
import io.borough.impl.client.task.TaskRules;
import io.borough.verticles.storage.task.TaskQueries;
import java.util.List;

/** Reads the open tasks of a store outside of a node. Thread: that of the store; blocks on the disk. */
public final class SeedTasks {
  private SeedTasks() {}

  /** Returns a page of a partition's tasks whose keys follow {@code after}, or for null the first page. */
  public static List<ExportLine.Task> list(StoreSeed seed, String partition, String after) {
    return TaskQueries.list(seed.store(), partition, after, SizeLimits.MAX_LISTED).tasks().stream()
        .map(task -> new ExportLine.Task(task.key(), TaskRules.idOf(task))).toList();
  }
}
