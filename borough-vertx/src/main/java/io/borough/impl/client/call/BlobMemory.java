package io.borough.impl.client.call;

import io.borough.impl.memory.ByteBudget;
import io.borough.impl.memory.MemoryPlan;
import io.borough.impl.memory.SpareBytes;

/**
 * What all blobs of a node may hold beyond a small page for each reader and a part for each upload.
 *
 * @param pages for large pages, and for pages that are fetched ahead
 * @param parts for further parts in flight
 */
public record BlobMemory(SpareBytes pages, SpareBytes parts) {
  private static final long MAX_PAGES_BYTES = 8 << 20; // many readers keep a connection busy by themselves
  private static final long MAX_PARTS_BYTES = 2 << 20; // many uploads fill a leader's queue by themselves

  /** Opens the accounts in a node's budget. */
  public static BlobMemory of(ByteBudget budget) {
    return new BlobMemory(new SpareBytes(budget, MemoryPlan.BLOB_PAGES_SHARE, MAX_PAGES_BYTES),
        new SpareBytes(budget, MemoryPlan.BLOB_PARTS_SHARE, MAX_PARTS_BYTES));
  }
}
