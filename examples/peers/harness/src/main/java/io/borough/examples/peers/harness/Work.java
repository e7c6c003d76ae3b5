package io.borough.examples.peers.harness;

import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * One thing to measure, written as {@code put/64}, {@code turn/512@1000} or {@code turn/2000/s@1000}.
 *
 * @param operation what is done
 * @param amount how many operations are open at any time, or at a fixed rate how many begin in a second
 * @param fixedRate whether operations begin by the clock, and not when others end
 * @param partitions over how many partitions the keys are spread; for a work of actors, how many there are
 */
public record Work(Operation operation, int amount, boolean fixedRate, int partitions) {
  /** The most operations that are open at a time. */
  public static final int MAX_IN_FLIGHT = 10_000;

  private static final int MAX_PER_SECOND = 1_000_000;
  private static final int MAX_PARTITIONS = 100_000;
  private static final int MAX_COUNTERS = 1_000_000;
  private static final Pattern FORM = Pattern.compile(
      "(put|get|mixed|cas|turn|transfer|cart|count|pay|workflow)/(\\d{1,9})(/s)?(?:@(\\d{1,9}))?",
      Pattern.CASE_INSENSITIVE);

  /** What is done with a random key. */
  public enum Operation {
    PUT, GET,
    /** Put or get, by chance. */
    MIXED,
    /** Counts in one key, the same for all, by a get and a compare-and-put, again until that succeeds. */
    CAS,
    /** Asks an actor to increment its durable counter. */
    TURN,
    /** Asks an actor to debit its balance and to send the credit to another; ends when that is durable. */
    TRANSFER,
    /** Asks a service to add a piece to its cart of ten products, and to reply with the cart. */
    CART,
    /** Asks a service to increment its counter, of which there may be more than a system keeps in memory. */
    COUNT,
    /** A transfer between services. */
    PAY,
    /** Starts a workflow of three steps; ends with its result. */
    WORKFLOW;

    private int maxPartitions() {
      return switch (this) {
        case CAS, WORKFLOW -> 1;
        case COUNT -> MAX_COUNTERS;
        default -> MAX_PARTITIONS;
      };
    }
  }

  /**
   * Checks the ranges.
   *
   * @throws IllegalArgumentException when a number is out of its range
   */
  public Work {
    if (amount < 1 || amount > (fixedRate ? MAX_PER_SECOND : MAX_IN_FLIGHT)) {
      throw new IllegalArgumentException("1 to " + MAX_IN_FLIGHT + " operations may be in flight, or 1 to "
          + MAX_PER_SECOND + " begin in a second, not " + amount);
    }
    if (partitions < 1 || partitions > operation.maxPartitions()) {
      throw new IllegalArgumentException("a work has 1 to " + MAX_PARTITIONS + " partitions, count has up to "
          + MAX_COUNTERS + ", and cas and workflow name none: not " + partitions);
    }
    if ((operation == Operation.TRANSFER || operation == Operation.PAY) && partitions < 2) {
      throw new IllegalArgumentException("a transfer needs two accounts or more, as in transfer/64@1000");
    }
  }

  /**
   * Reads it.
   *
   * @throws IllegalArgumentException when it has another form, or a number is out of its range
   */
  public static Work parse(String text) {
    Matcher parts = FORM.matcher(text);
    if (!parts.matches()) {
      throw new IllegalArgumentException(text + " is no work: it is put, get, mixed, cas, turn, transfer, cart, "
          + "count, pay or workflow, as in put/64, turn/512@1000 or put/2000/s");
    }
    return new Work(Operation.valueOf(parts.group(1).toUpperCase(Locale.ROOT)), Integer.parseInt(parts.group(2)),
        parts.group(3) != null, parts.group(4) == null ? 1 : Integer.parseInt(parts.group(4)));
  }

  /** Returns whether it needs actors or {@link Workflows}, and not a {@link Store}. */
  public boolean needsActors() {
    return operation == Operation.TURN || operation == Operation.TRANSFER || operation == Operation.WORKFLOW
        || needsServices();
  }

  /** Returns whether it needs {@link Services}. */
  public boolean needsServices() {
    return operation == Operation.CART || operation == Operation.COUNT || operation == Operation.PAY;
  }

  @Override
  public String toString() {
    return operation.name().toLowerCase(Locale.ROOT) + "/" + amount + (fixedRate ? "/s" : "")
        + (partitions > 1 ? "@" + partitions : "");
  }
}
