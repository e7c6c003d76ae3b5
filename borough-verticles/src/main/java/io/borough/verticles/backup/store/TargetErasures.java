package io.borough.verticles.backup.store;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The erasures that a target has recorded. Threads and failures are those of {@link BackupTarget}. A parameter
 * {@code any} is any id of the cluster that is meant.
 *
 * <p>A record is an empty object whose name has its format and its fields, so that one listing reads all records. An
 * erasure has one record while its replicas purge and a second one afterwards, so no listing can miss both.
 */
public final class TargetErasures {
  private static final int FORMAT = 1;
  private static final String PURGING = "purging";
  private static final long BY_RELATIVE = 999_999_999_999_999_999L; // a revision after all that a cluster has written
  private static final Pattern ANY_FORMAT = Pattern.compile("v([0-9]{1,9})-.*");
  private static final Pattern NAME = Pattern.compile(
      "v1-([0-9a-f]{16})-([0-9a-f]{64})-([0-9]{1,18})-([0-9]{1,18})-([0-9]{1,18}|" + PURGING + ")");

  private final BackupTarget target;
  private final RelativeErasures relatives; // null while nobody has chosen

  TargetErasures(BackupTarget target, RelativeErasures relatives) {
    this.target = target;
    this.relatives = relatives;
  }

  /** Records an erasure, or its last attempt. May be repeated. */
  public void add(BackupId any, ErasureRecord erasure) {
    String name = "v" + FORMAT + "-" + HexFormat.of().toHexDigits(erasure.point()) + "-" + keyOf(erasure) + "-"
        + erasure.timeMs() + "-" + (isPurging(erasure) ? PURGING : String.valueOf(erasure.lastAttempt()));
    if (!NAME.matcher(name).matches()) {
      throw new IllegalArgumentException("a target cannot record " + erasure);
    }
    target.put(prefixLike(any) + name, new byte[0]);
  }

  /** Records a cluster's erasures for its {@link Lineage relatives}, whose backups may outlive its own. */
  public void addForRelatives(String clusterId, List<ErasureRecord> erasures) {
    Map<String, BackupId> newest = new HashMap<>();
    Lineage.backupsOfRelatives(target, clusterId).forEach(its -> newest.put(its.clusterId(), BackupId.parse(its.id())));
    for (BackupId backup : newest.values()) {
      // An erasure that was open in a backup goes on in the restored cluster, and the original has its record already.
      Set<String> inherited = merged(stored(backup)).keySet();
      erasures.stream().filter(each -> !inherited.contains(keyOf(each))).forEach(each ->
          add(backup, new ErasureRecord(each.point(), each.nameHash(), BY_RELATIVE, each.timeMs(), backup.number())));
    }
  }

  /**
   * Returns each erasure once, the oldest first. An erasure by a relative counts only if this cluster has no backup or
   * log backup from that time on. Otherwise this cluster has kept running beside the relative with the partition
   * intact, and a restore must not drop that partition. None counts if the operator ignores them.
   *
   * @throws BoroughException also {@code CORRUPT_DATA} or {@code FORMAT_TOO_NEW}: no record is passed over
   */
  public List<ErasureRecord> list(BackupId any) {
    Map<String, ErasureRecord> stored = stored(any);
    if (stored.values().stream().anyMatch(each -> each.revision() == BY_RELATIVE)) {
      long lastMs = relatives == RelativeErasures.IGNORE ? Long.MAX_VALUE : lastBackedUpMs(any);
      stored.values().removeIf(each -> each.revision() == BY_RELATIVE && each.timeMs() <= lastMs);
    }
    return merged(stored).values().stream()
        .sorted(Comparator.comparingLong(ErasureRecord::timeMs).thenComparingLong(ErasureRecord::revision)).toList();
  }

  /**
   * Returns the erasures of {@link #list} that concern a reader, which is about to leave their partitions out.
   *
   * @throws BoroughException also {@code INVALID_ARGUMENT} when one is a relative's, and the operator has not chosen
   */
  public List<ErasureRecord> toApply(BackupId any, Predicate<ErasureRecord> concerns) {
    List<ErasureRecord> erasures = list(any).stream().filter(concerns).toList();
    List<ErasureRecord> foreign = erasures.stream().filter(each -> each.revision() == BY_RELATIVE).toList();
    if (relatives == null && !foreign.isEmpty()) {
      throw ErrorCode.INVALID_ARGUMENT.failure("another cluster with the data of cluster " + any.cluster()
          + " shares this target, and has erased partitions since the last backup (" + foreign.size()
          + ", the first at " + Instant.ofEpochMilli(foreign.getFirst().timeMs()) + "). Give --erasures-of-relatives"
          + " apply if that cluster has taken over, so that they stay erased; or ignore if it is a copy for tests");
    }
    return erasures;
  }

  private long lastBackedUpMs(BackupId any) {
    Manifest newest = target.newestBefore(new BackupId(any.cluster(), Long.MAX_VALUE));
    return target.log().ids(any).stream().mapToLong(MomentId::untilMs)
        .reduce(newest == null ? 0 : newest.timeMs(), Math::max);
  }

  /**
   * Returns the backups that may hold an erasure's bytes, themselves or in the log after them, the oldest first. A
   * backup also counts while it runs, and until a cleanup has deleted all that it has left. Reads their manifests.
   *
   * @param lastAttempt see {@link ErasureRecord}
   */
  public List<BackupId> holders(BackupId any, long lastAttempt) {
    NavigableSet<BackupId> holders = new TreeSet<>(target.idsLike(any));
    Set<String> loose = new HashSet<>(target.list(BackupId.FILES).keySet());
    holders.stream().map(target::intactManifest).filter(Objects::nonNull).map(BackupTarget::objectsOf)
        .forEach(loose::removeAll);
    loose.stream().map(BackupId::ofAny).filter(any::isOfSameCluster).forEach(holders::add);
    target.log().ids(any).stream().map(MomentId::attempt).findFirst().filter(first -> holders.floor(first) == null)
        .ifPresent(holders::add);
    return holders.stream().filter(id -> id.number() <= lastAttempt).toList();
  }

  /** Deletes the records of erasures that were complete before the oldest backup began. */
  void prune(BackupId oldest) {
    Map<String, ErasureRecord> stored = stored(oldest);
    Map<String, ErasureRecord> merged = merged(stored);
    stored.values().removeIf(erasure -> merged.get(keyOf(erasure)).lastAttempt() >= oldest.number());
    // The records with PURGING go first. If a crash left one without its second record, it would never be pruned.
    for (boolean purging : List.of(true, false)) {
      target.deleteAll(stored.keySet().stream().filter(name -> isPurging(stored.get(name)) == purging).toList());
    }
  }

  /** Returns the records by the names of their objects. An interrupted put counts too: the name is the record. */
  private Map<String, ErasureRecord> stored(BackupId any) {
    Map<String, ErasureRecord> stored = new HashMap<>();
    for (String object : target.list(prefixLike(any)).keySet()) {
      String name = BackupId.intended(object).substring(prefixLike(any).length());
      Matcher format = ANY_FORMAT.matcher(name);
      if (format.matches()) {
        SealedJson.requireFormat(target.describe(object), Integer.parseInt(format.group(1)), FORMAT);
        stored.put(object, parse(name, target.describe(object)));
      }
    }
    return stored;
  }

  private static ErasureRecord parse(String name, String where) {
    Matcher fields = NAME.matcher(name);
    if (!fields.matches()) {
      throw ErrorCode.CORRUPT_DATA.failure(where + " is damaged: its name is not that of an erasure's record");
    }
    return new ErasureRecord(HexFormat.fromHexDigitsToLong(fields.group(1)), fields.group(2),
        Long.parseLong(fields.group(3)), Long.parseLong(fields.group(4)),
        fields.group(5).equals(PURGING) ? ErasureRecord.PURGING : Long.parseLong(fields.group(5)));
  }

  private static Map<String, ErasureRecord> merged(Map<String, ErasureRecord> stored) {
    Map<String, ErasureRecord> merged = new HashMap<>();
    stored.values().forEach(erasure -> merged.merge(keyOf(erasure), erasure, (one, other) ->
        isPurging(other) || !isPurging(one) && one.lastAttempt() > other.lastAttempt() ? one : other));
    return merged;
  }

  private static boolean isPurging(ErasureRecord erasure) {
    return erasure.lastAttempt() == ErasureRecord.PURGING;
  }

  private static String keyOf(ErasureRecord erasure) {
    return erasure.nameHash() + "-" + erasure.revision();
  }

  private static String prefixLike(BackupId any) {
    return "erasures/" + any.cluster() + "/";
  }
}
