package io.borough.verticles.simulation.workload.workflow;

import java.util.List;

/**
 * The input of a checkout, with what the bank and the approver will do about it.
 *
 * @param items the first is never sold out, so that each run leaves a line in a journal
 * @param together how many of the items are reserved side by side
 * @param waitMs the timeout of the approval
 * @param bankMs the time of each attempt at the bank
 */
record Order(long number, Kind kind, List<Item> items, int together, long waitMs, boolean approved, long cents,
    Trouble charge, Trouble refund, long bankMs, long sleepMs) {
  static final String PREFIX = "checkout/";

  /** A usual run, one with a short deadline, and one that is cleared soon after its end. */
  enum Kind { USUAL, HURRIED, CLEARED }

  /** The last two fail in each attempt, with and without their effect, and so block the run. */
  enum Trouble { NONE, DECLINED, FIRST_REPLY_LOST, ALL_REPLIES_LOST, UNREACHABLE }

  record Item(String stock, int count) {}

  static String prefixOf(Kind kind) {
    return PREFIX + kind + "/";
  }

  String partition() {
    return prefixOf(kind) + number;
  }

  Order withCents(long other) {
    return new Order(number, kind, items, together, waitMs, approved, other, charge, refund, bankMs, sleepMs);
  }
}
