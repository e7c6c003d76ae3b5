package io.borough.verticles.backup.store;

import java.util.Comparator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The name of a backup, or of an attempt at one, such as {@code 3fa85f64-17}. Several clusters may share a target.
 *
 * @param cluster the first eight characters of the cluster's id
 * @param number grows within the cluster
 */
public record BackupId(String cluster, long number) implements Comparable<BackupId> {
  static final String MANIFESTS = "backups/";
  static final String FILES = "files/";

  private static final String ID = "([0-9a-f]{8})-([1-9][0-9]{0,17})";
  private static final Pattern TEXT = Pattern.compile(ID);
  private static final Pattern MANIFEST = Pattern.compile(MANIFESTS + ID + "\\.json");
  private static final Pattern FILE = Pattern.compile(FILES + ID + "/[0-9a-f]{64}");
  private static final Pattern LOG = Pattern.compile("logs/([0-9a-f]{8})/([1-9][0-9]{0,17})/[0-9a-f]{64}");
  private static final Pattern REMAINS = Pattern.compile("\\.[^/.]+\\.part$");
  /** Also matches the remains of an interrupted put, whose names are longer. */
  private static final Pattern ANY =
      Pattern.compile("(?:" + FILES + "|" + MANIFESTS + ")" + ID + "(?:/[0-9a-f]{64}|\\.json)(?:\\.[^/]+\\.part)?");

  /** Returns the id of a cluster's backup. */
  public static BackupId of(String clusterId, long number) {
    return new BackupId(clusterId.substring(0, 8), number);
  }

  /** Returns null when the text is no id. */
  public static BackupId parse(String text) {
    return of(TEXT.matcher(text));
  }

  /** Returns the backup whose manifest has this name, or null. */
  static BackupId ofManifest(String object) {
    return of(MANIFEST.matcher(object));
  }

  /** Returns the attempt that has uploaded a complete file of this name, or null. */
  static BackupId ofFile(String object) {
    return of(FILE.matcher(object));
  }

  /** Returns the attempt that has written or begun to write an object, or null when Borough has not written it. */
  static BackupId ofAny(String object) {
    return of(ANY.matcher(object));
  }

  /** Returns the attempt that has uploaded a complete {@link LogFile} of this name, or null. */
  static BackupId ofLog(String object) {
    return of(LOG.matcher(object));
  }

  /** Returns the name that the remains of an interrupted put were to get, and any other name as it is. */
  static String intended(String object) {
    return REMAINS.matcher(object).replaceFirst("");
  }

  private static BackupId of(Matcher name) {
    return name.matches() ? new BackupId(name.group(1), Long.parseLong(name.group(2))) : null;
  }

  /** Returns the name of this backup's manifest. */
  public String manifest() {
    return MANIFESTS + this + ".json";
  }

  /**
   * Returns the name of the empty object which says that the files of this attempt, and of the failed ones before it,
   * must not be shared. It is named like the remains of an interrupted put, so that every release prunes it.
   */
  String discardMarker() {
    return manifest() + ".discarded.part";
  }

  /** Returns the least id that a later attempt can have. */
  public BackupId next() {
    return new BackupId(cluster, number + 1);
  }

  /** Returns the name of a file that this attempt uploads. */
  public String file(String sha256) {
    return FILES + this + "/" + sha256;
  }

  /** Returns the name of a {@link LogFile} that this attempt uploads. */
  public String logFile(String sha256) {
    return logs() + number + "/" + sha256;
  }

  /** Returns the beginning of the names of the cluster's {@link LogFile}s. */
  String logs() {
    return "logs/" + cluster + "/";
  }

  boolean isOfSameCluster(BackupId other) {
    return other != null && cluster.equals(other.cluster);
  }

  @Override
  public int compareTo(BackupId other) {
    return Comparator.comparing(BackupId::cluster).thenComparingLong(BackupId::number).compare(this, other);
  }

  @Override
  public String toString() {
    return cluster + "-" + number;
  }
}
