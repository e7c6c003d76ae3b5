package io.borough.impl.topology;

import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Keeps in a cluster's id the feature level at which the cluster was founded. Every ring and manifest has that id, so
 * the level outlasts upgrades, recoveries and restores.
 *
 * <p>Below level 13 an id is a random UUID, of version 4. Later ones are of version 8, whose bits are free for an
 * application's use, and have the level in the three digits after the version. Thread: any.
 */
public final class ClusterIds {
  private static final Pattern WITH_LEVEL = Pattern.compile("\\p{XDigit}{8}-\\p{XDigit}{4}-8(\\p{XDigit}{3})-");

  private ClusterIds() {}

  /** Returns a new id for a cluster with a founding level. */
  public static String of(UUID random, int foundingLevel) {
    long high = random.getMostSignificantBits();
    long marked = foundingLevel < FeatureLevel.LEVEL_13 ? high & ~0xf000L | 0x4000
        : high & ~0xffffL | 0x8000 | foundingLevel;
    return new UUID(marked, random.getLeastSignificantBits()).toString();
  }

  /** Returns the founding level, or {@link FeatureLevel#BASE} for any level below 13. */
  public static int foundingLevelOf(String clusterId) {
    Matcher id = WITH_LEVEL.matcher(clusterId);
    return id.lookingAt() ? Integer.parseInt(id.group(1), 16) : FeatureLevel.BASE;
  }
}
