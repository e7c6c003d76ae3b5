package io.borough.impl.message.task;

import io.borough.TaskInfo;
import io.borough.impl.command.Cause;
import io.borough.impl.message.StorageMessages;
import io.borough.impl.topology.ShardId;
import io.borough.impl.wire.RecordCodec.Added;
import io.borough.impl.wire.RecordCodec.Nullable;
import io.borough.impl.wire.RecordMessage;
import io.vertx.core.buffer.Buffer;
import java.util.List;

/** What the services of a node exchange to run durable tasks, and what lists them. */
public sealed interface TaskMessages extends RecordMessage {
  /** The name of the queue of the tasks whose outcomes are stored. Every other queue has the name of its function. */
  String OUTCOMES = "";

  /**
   * The place of a task in its queue.
   *
   * @param atMs when the task is due, by the time of timers
   * @param number of the last change of the task; unique in the shard
   */
  record TaskPosition(long atMs, long number) {
    /** Before every task. */
    public static final TaskPosition FIRST = new TaskPosition(0, 0);
    /** Behind every task. */
    public static final TaskPosition END = new TaskPosition(Long.MAX_VALUE, 0);

    /** Returns the earlier of two positions. */
    public TaskPosition min(TaskPosition other) {
      return atMs < other.atMs || atMs == other.atMs && number <= other.number ? this : other;
    }
  }

  /**
   * A task as the store has it, without its input or outcome.
   *
   * @param started the number of its start
   * @param startedMs the time of its start, by the time of timers
   * @param ended whether its outcome is stored
   * @param failures of its attempts, or once it has ended, of its outcome's turns
   * @param cause null when it was started below feature level 12
   */
  record StoredTask(String partition, String key, String name, long started, long startedMs, boolean ended,
      int failures, @Nullable String lastFailure, TaskPosition position, @Added @Nullable Cause cause) {
    /** Returns the name of the queue that the task is in. */
    public String queue() {
      return ended ? OUTCOMES : name;
    }

    /** Returns an estimate of the heap that the task takes while its shard's leader keeps it. */
    public int heapBytes() {
      return 300 + Character.BYTES
          * (partition.length() + key.length() + name.length() + (lastFailure == null ? 0 : lastFailure.length()));
    }
  }

  /**
   * Asks the own store for the due tasks of a queue, in their order; answered with {@link DueTasks}.
   *
   * @param from the first position that is read
   */
  record DueTasksRequest(ShardId shard, String queue, TaskPosition from, long upToMs, int limit)
      implements TaskMessages {}

  /**
   * A task that is due.
   *
   * @param input null in the queue of outcomes
   */
  record DueTask(StoredTask task, @Nullable Buffer input) {}

  /**
   * A page of due tasks.
   *
   * @param next the position of the first task behind the page, be it due or not, or {@link TaskPosition#END}
   */
  record DueTasks(List<DueTask> tasks, TaskPosition next) implements TaskMessages {}

  /**
   * Has the outcome of a task run its turn; answered with {@link TaskTurnEnded}. May be sent any number of times.
   *
   * @param task as it was read
   * @param outcome an encoded {@code TaskOutcome}; null when the store has it
   */
  record EndTask(ShardId shard, StoredTask task, @Nullable Buffer outcome) implements TaskMessages {
    @Override
    public int heldBytes() {
      return outcome == null ? 0 : outcome.length();
    }
  }

  /**
   * Tells what has become of an {@link EndTask}. With neither an effect nor a failure, the task had changed.
   *
   * @param tookEffect whether the turn has taken effect, and so has removed the task
   * @param failure why the turn has failed; nothing of it is written
   */
  record TaskTurnEnded(boolean tookEffect, @Nullable String failure) implements TaskMessages {}

  /** Asks the own store for one task; answered with {@link FoundTask}. */
  record FindTask(ShardId shard, String partition, String key) implements TaskMessages {}

  /**
   * A task, or none.
   *
   * @param outcome null unless the task has ended
   */
  record FoundTask(@Nullable StoredTask task, @Nullable Buffer outcome) implements TaskMessages {}

  /**
   * Asks a shard's leader for tasks of a partition, by their keys; answered with {@link TasksPage}.
   *
   * @param after the key behind which to begin, or null
   */
  record TasksRequest(ShardId shard, String partition, @Nullable String after, int limit) implements TaskMessages {}

  /** A task with what its leader knows of it. */
  record ListedTask(StoredTask task, TaskInfo.State state) {}

  /** A page of a partition's tasks, and whether more follow. */
  record TasksPage(List<ListedTask> tasks, boolean more) implements TaskMessages {
    @Override
    public int heldBytes() {
      return tasks.stream().map(ListedTask::task).mapToInt(task -> StorageMessages.ITEM_BYTES
          + task.partition().length() + (task.lastFailure() == null ? 0 : task.lastFailure().length())).sum();
    }
  }

  /** Asks the own store for what a {@link TasksRequest} lists; answered with {@link StoredTasks}. */
  record StoredTasksRequest(TasksRequest request) implements TaskMessages {}

  /** A page of a partition's tasks as the store has them, and whether more follow. */
  record StoredTasks(List<StoredTask> tasks, boolean more) implements TaskMessages {}

  /**
   * Asks a data node of feature level 12 for its names of tasks; answered with {@link NameLoads}.
   *
   * @param rereads whether the node first reads the operators' settings, and puts them in force
   */
  record NameLoadsRequest(boolean rereads) implements TaskMessages {}

  /**
   * A name on one node: the cluster's limits in its code, which are 0 where there are none, and the tasks of the shards
   * that it leads.
   */
  record NameLoad(String name, boolean registered, int rate, long periodMs, int maxRunning, long running, long waiting,
      long lateMs) {}

  /** The names that have a function or tasks on a node. */
  record NameLoads(List<NameLoad> names) implements TaskMessages {}

  /**
   * What one node has, and wants, of the cluster's limits for a name.
   *
   * @param reserved the attempts that may begin when their tasks have been read
   * @param ticket the place of the node's claim among those of all nodes, or 0 without a claim
   * @param claimed the most attempts that the node reserves with this ticket
   * @param begun the attempts since the node's start
   */
  record SlotUse(int running, int reserved, long ticket, int claimed, long begun) {
    /** The use of a node without tasks. */
    public static final SlotUse NONE = new SlotUse(0, 0, 0, 0, 0);

    /** Returns whether no other node has to wait for this one. */
    public boolean isIdle() {
      return running == 0 && reserved == 0 && ticket == 0;
    }
  }

  /**
   * A node's use of a name's limits at one moment.
   *
   * @param sequence grows with each report, because a request and a reply may overtake each other
   * @param microTokens the millionths of tokens that the node knows the rate to have; the largest long without a rate
   */
  record SlotReport(long sequence, SlotUse use, long microTokens) implements TaskMessages {
    /** The report of a node that has no function for the name. */
    public static final SlotReport NONE = new SlotReport(0, SlotUse.NONE, Long.MAX_VALUE);
  }

  /** Gives a data node of feature level 13 the sender's report; answered with the receiver's {@link SlotReport}. */
  record SlotExchange(String name, SlotReport report) implements TaskMessages {}
}
