package io.borough.verticles.shard.task;

import io.borough.Partition;
import io.borough.impl.client.task.TaskSettings;
import io.borough.impl.message.task.TaskMessages.DueTask;
import io.borough.options.TaskOptions;
import io.borough.verticles.statemachine.task.TaskAttempt;
import io.vertx.core.Future;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * The application's functions for tasks.
 *
 * @param options returns the options of a name, or null while this node has no function of that name
 * @param blocks tells any thread whether the function of a name blocks, so that its attempts can be interrupted
 * @param caller makes an attempt unless its second argument says that the leadership has ended
 * @param held whether the application's code must not run yet
 * @param names returns the stored names that have functions
 * @param settings reads the operators' settings; its future completes on the caller's context
 * @param partition returns the partition of those settings, which also has the {@link LastAttempts}
 */
public record TaskFunctions(Function<String, TaskOptions> options, Predicate<String> blocks,
    BiFunction<DueTask, BooleanSupplier, TaskAttempt> caller, BooleanSupplier held,
    Supplier<List<String>> names, Supplier<Future<TaskSettings>> settings, Supplier<Partition> partition) {}
