package io.borough.verticles.simulation.workload.script;

import io.borough.error.HandlerException;

/**
 * The argument of a script's task or call.
 *
 * @param action the id of the action, or {@link #FEE}
 * @param member of a set, by itself or within a longer text; empty for none
 * @param amount follows from the results that the script has awaited; for a fee, from the release
 */
record Booking(int script, int action, String member, int amount, boolean refused) {
  static final int FEE = 0;

  /** Returns the result of the step, which tells it from steps with other arguments, or throws its refusal. */
  int receipt() {
    if (refused) {
      throw new HandlerException(402, "DECLINED", "the booking is declined");
    }
    return (action * 31 + member.hashCode()) * 31 + amount;
  }

  /** Refuses a reversal that has the result of another step. */
  void checkReceipt(int given) {
    if (given != receipt()) {
      throw new HandlerException(409, "OTHER_RECEIPT", this + " does not have the receipt " + given);
    }
  }

  /** Returns what the bookings for all members of a set have in common. */
  Booking withoutMember() {
    return new Booking(script, action, "", amount, refused);
  }
}
