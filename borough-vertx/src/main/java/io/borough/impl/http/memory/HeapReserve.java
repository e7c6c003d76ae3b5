package io.borough.impl.http.memory;

import java.lang.ref.SoftReference;
import java.util.ArrayList;
import java.util.List;

/**
 * Tells that the heap is about to run out, while there is still room to react. The reserve is softly referenced, so the
 * collector frees it before any thread gets an {@link OutOfMemoryError}. Thread: any.
 */
final class HeapReserve {
  private static final int PIECE_BYTES = 64 << 10;
  private static final long PIECES = Math.min(Runtime.getRuntime().maxMemory() / 16, 32L << 20) / PIECE_BYTES;

  private static SoftReference<List<byte[]>> reserve = new SoftReference<>(null);

  private HeapReserve() {}

  /** Returns whether the heap has room for the reserve. The collector also frees a reserve that is merely unused. */
  static synchronized boolean fits() {
    if (reserve.get() != null) {
      return true;
    }
    reserve = new SoftReference<>(new ArrayList<>((int) PIECES));
    for (int i = 0; i < PIECES; i++) {
      if (!add(new byte[PIECE_BYTES])) {
        return false;
      }
    }
    return true;
  }

  /** No variable refers to the reserve while a piece is allocated, so filling it cannot exhaust the heap. */
  private static boolean add(byte[] piece) {
    List<byte[]> pieces = reserve.get();
    return pieces != null && pieces.add(piece);
  }
}
