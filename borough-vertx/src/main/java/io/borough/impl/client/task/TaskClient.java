package io.borough.impl.client.task;

import io.borough.Listing;
import io.borough.TaskInfo;
import io.borough.error.BoroughException;
import io.borough.impl.client.call.PartitionCalls;
import io.borough.impl.command.Command;
import io.borough.impl.command.TaskChange;
import io.borough.impl.message.task.TaskMessages.ListedTask;
import io.borough.impl.message.task.TaskMessages.StoredTask;
import io.borough.impl.message.task.TaskMessages.TasksPage;
import io.borough.impl.message.task.TaskMessages.TasksRequest;
import io.vertx.core.Future;
import java.time.Instant;
import java.util.List;

/** Lists and cancels the tasks of one partition from outside its turns. Thread: any. */
public final class TaskClient {
  private final PartitionCalls partition;

  public TaskClient(PartitionCalls partition) {
    this.partition = partition;
  }

  public Future<Long> cancel(String key) {
    BoroughException bad = TaskRules.refusalOfKey(key);
    return bad != null ? partition.failed(bad)
        : partition.write(Command.of(partition.name(), new TaskChange.Cancel(key)));
  }

  /** Lists the tasks whose keys follow {@code after}, or the first ones when it is null. */
  public Future<List<TaskInfo>> list(String after, int limit) {
    return partition.<TasksPage>list(after == null ? null : TaskRules.refusalOfKey(after), limit,
            shard -> new TasksRequest(shard, partition.name(), after, limit))
        .map(page -> new Listing<>(page.tasks().stream().map(this::infoOf).toList(), page.more()));
  }

  private TaskInfo infoOf(ListedTask listed) {
    StoredTask task = listed.task();
    return new TaskInfo(TaskRules.idOf(task), task.key(), task.name(), listed.state(),
        Instant.ofEpochMilli(task.startedMs()), task.failures(), task.lastFailure(),
        Instant.ofEpochMilli(task.position().atMs()));
  }
}
