package io.borough.examples.report;

import io.borough.Internal;
import io.borough.Shared;
import io.borough.TaskFailure;

/** The report of docs/guide/long-tasks.md, in the partition {@code report/ID}. */
public interface Report {
  /** Begins a report of so many lines. Repeating the call does nothing. */
  void start(int count);

  /** Returns the number of stored lines. */
  @Shared
  int written();

  /** Stores a line if it is the next one, counted from 0, and returns whether it did. */
  boolean append(int number, String text);

  @Internal
  void succeeded();

  @Internal
  void failed(TaskFailure failure);

  @Internal
  void forget();
}
