package io.borough.verticles.statemachine.task;

import io.borough.impl.message.task.TaskMessages.DueTask;
import io.borough.impl.message.task.TaskMessages.StoredTask;
import io.borough.impl.message.task.TaskMessages.TaskPosition;
import java.util.List;
import java.util.Map;

/**
 * What one entry has done to the queues of tasks.
 *
 * @param started the first tasks that the entry has started and has not changed again, in the order of their positions
 * @param added the first position of each queue that has grown by other tasks
 * @param removed the tasks without a stored outcome that the entry has ended, cancelled, dropped or replaced
 */
public record QueueChanges(List<DueTask> started, Map<String, TaskPosition> added, List<StoredTask> removed) {}
