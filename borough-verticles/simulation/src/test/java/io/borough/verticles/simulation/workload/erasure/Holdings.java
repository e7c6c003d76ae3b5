package io.borough.verticles.simulation.workload.erasure;

import io.borough.DeadLetter;
import io.borough.Entry;
import io.borough.Partition;
import io.borough.ScanOptions;
import io.borough.TaskInfo;
import io.borough.Timer;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/** All that callers can read of a partition and that an erasure removes. */
record Holdings(List<Entry> entries, List<Timer> timers, List<TaskInfo> tasks, List<DeadLetter> letters) {
  private static final int PAGE = 100;

  static Future<Holdings> of(Partition partition) {
    Future<List<Entry>> entries = partition.list(new ScanOptions());
    Future<List<Timer>> timers = after(null, last -> partition.timers(last == null ? null : last.id(), PAGE));
    Future<List<TaskInfo>> tasks = after(null, last -> partition.tasks(last == null ? null : last.key(), PAGE));
    Future<List<DeadLetter>> letters =
        after(null, last -> partition.deadLetters(last == null ? 0 : last.number(), PAGE));
    return Future.join(entries, timers, tasks, letters)
        .map(all -> new Holdings(entries.result(), timers.result(), tasks.result(), letters.result()));
  }

  private static <T> Future<List<T>> after(T last, Function<T, Future<List<T>>> pages) {
    return pages.apply(last).compose(page -> page.isEmpty() ? Future.succeededFuture(page)
        : after(page.get(page.size() - 1), pages).map(rest -> Stream.concat(page.stream(), rest.stream()).toList()));
  }

  Stream<String> texts() {
    return Stream.of(entries.stream().map(each -> each.key() + " " + each.value()), timers.stream().map(Timer::id),
        tasks.stream().map(TaskInfo::key), letters.stream().map(each -> each.message().<String>body()))
        .flatMap(texts -> texts);
  }

  /** Returns the writes that remove all but the entries. */
  List<Function<Partition, Future<Long>>> removals() {
    List<Function<Partition, Future<Long>>> removals = new ArrayList<>();
    timers.forEach(timer -> removals.add(partition -> partition.cancelTimer(timer.id())));
    tasks.forEach(task -> removals.add(partition -> partition.cancelTask(task.key())));
    letters.forEach(letter -> removals.add(partition -> partition.dropDeadLetter(letter.number())));
    return removals;
  }
}
