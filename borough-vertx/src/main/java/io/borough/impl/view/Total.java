package io.borough.impl.view;

import io.vertx.core.buffer.Buffer;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * The count and the sums of a group, or a change of them. A stored sum has 128 bits, which fewer than 2^63 amounts
 * cannot overflow. So a total does not depend on the order in which its rows came.
 */
record Total(long count, List<BigInteger> sums) {
  private static final int SUM_BYTES = 2 * Long.BYTES;

  static Total zero(int sums) {
    return new Total(0, Collections.nCopies(sums, BigInteger.ZERO));
  }

  /** Returns the change by a row that is added, with the sign 1, or removed, with -1. */
  static Total ofRow(List<Long> amounts, int sign) {
    List<BigInteger> sums = new ArrayList<>(amounts.size());
    for (long amount : amounts) {
      sums.add(sign < 0 ? BigInteger.valueOf(amount).negate() : BigInteger.valueOf(amount));
    }
    return new Total(sign, sums);
  }

  static int bytes(int sums) {
    return Long.BYTES + sums * SUM_BYTES;
  }

  Total plus(Total other) {
    List<BigInteger> added = new ArrayList<>(sums.size());
    for (int i = 0; i < sums.size(); i++) {
      added.add(sums.get(i).add(other.sums.get(i)));
    }
    return new Total(count + other.count, added);
  }

  boolean isZero() {
    return equals(zero(sums.size()));
  }

  Buffer encode() {
    Buffer bytes = Buffer.buffer(bytes(sums.size())).appendLong(count);
    sums.forEach(sum -> bytes.appendLong(sum.shiftRight(Long.SIZE).longValue()).appendLong(sum.longValue()));
    return bytes;
  }

  static Total decode(Buffer bytes) {
    List<BigInteger> sums = new ArrayList<>();
    for (int at = Long.BYTES; at < bytes.length(); at += SUM_BYTES) {
      sums.add(new BigInteger(bytes.getBytes(at, at + SUM_BYTES)));
    }
    return new Total(bytes.getLong(0), sums);
  }
}
