package io.borough.verticles.statemachine;

import io.borough.impl.message.TaskMessages.StoredTask;
import io.borough.impl.message.TaskMessages.TaskPosition;
import java.util.List;
import java.util.Map;

/**
 * What one entry has done to the queues of tasks.
 *
 * @param added the first new position of each queue that has grown
 * @param removed the tasks without a stored outcome that the entry has ended, cancelled, dropped or replaced
 */
public record QueueChanges(Map<String, TaskPosition> added, List<StoredTask> removed) {}
