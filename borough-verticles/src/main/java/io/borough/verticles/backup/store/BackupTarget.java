package io.borough.verticles.backup.store;

import static io.borough.impl.invariant.Invariants.broken;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.async.Environment;
import io.borough.impl.error.Failures;
import io.borough.impl.message.backup.BackupMessages.BackupFile;
import io.borough.impl.topology.FeatureLevel;
import io.borough.impl.topology.NodeId;
import io.borough.verticles.io.SystemErrors;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The backups in a store. Any thread; every method blocks, and fails with {@code BACKUP_FAILED} when the store does.
 *
 * <p>No lock guards the store, and a deposed coordinator may still delete files while its successor uploads. So each
 * attempt uploads under its own id, and shares (reuses) only the files of its cluster's newest complete backup and of
 * the attempts after that backup. {@link #prune} deletes neither, however late it runs. To delete the files of failed
 * attempts, a coordinator first writes a marker, which tells later attempts not to share them.
 */
public final class BackupTarget implements AutoCloseable {
  private static final int BUFFER_BYTES = 256 << 10;
  private static final int DELETIONS_AT_ONCE = 8;
  private static final Pattern FULL = Pattern.compile("(?i)quota ?exceeded|" + BackupStore.SERVER_IS_FULL);

  private final BackupStore store;
  private final RelativeErasures relatives; // null while nobody has chosen

  /** A call of the store. */
  private interface Call<T> {
    T run() throws IOException;
  }

  /**
   * What the store has of one cluster.
   *
   * @param highestNumber as {@link BackupTarget#highestNumber} returns it
   * @param newest the newest complete backup, or null
   * @param discarded the number up to which failed attempts are discarded; 0 for none
   */
  public record Survey(long highestNumber, Manifest newest, long discarded) {}

  public BackupTarget(BackupStore store) {
    this(store, null);
  }

  /** Opens a target for a reader whose operator has said what the erasures of relatives mean; null if not. */
  public BackupTarget(BackupStore store, RelativeErasures relatives) {
    this.relatives = relatives;
    this.store = store;
  }

  /** Returns the log backups, which continue the backups. */
  public TargetLog log() {
    return new TargetLog(this);
  }

  public TargetErasures erasures() {
    return new TargetErasures(this, relatives);
  }

  /** Returns the backups of all clusters that have a manifest, each cluster's by their numbers. */
  public List<BackupId> ids() {
    return list(BackupId.MANIFESTS).keySet().stream().map(BackupId::ofManifest).filter(Objects::nonNull).sorted()
        .toList();
  }

  /** Returns the backups of one cluster that have a manifest, the newest first. */
  public List<BackupId> idsLike(BackupId any) {
    return ids().stream().filter(any::isOfSameCluster).sorted(Comparator.reverseOrder()).toList();
  }

  /**
   * Reads a manifest.
   *
   * @throws BoroughException also {@code NOT_FOUND}, {@code CORRUPT_DATA} or {@code FORMAT_TOO_NEW}
   */
  public Manifest manifest(BackupId id) {
    return Manifest.read(read(id.manifest(), () -> ErrorCode.NOT_FOUND.failure(store + " has no backup " + id)), id,
        describe(id.manifest()));
  }

  /** Returns the bytes of the manifest of a backup or a log backup. */
  byte[] read(String name, Supplier<BoroughException> ifMissing) {
    return call("read " + name + " in", () -> {
      try (InputStream in = store.get(name)) {
        return in.readNBytes(Manifest.MAX_BYTES);
      } catch (NoSuchFileException e) {
        throw ifMissing.get();
      }
    });
  }

  /** Returns a manifest, or null when it is damaged or gone: then there is no complete backup of that id. */
  public Manifest intactManifest(BackupId id) {
    return ifIntact(() -> manifest(id));
  }

  static <T> T ifIntact(Supplier<T> reader) {
    try {
      return reader.get();
    } catch (BoroughException e) {
      if (e.code() == ErrorCode.CORRUPT_DATA || e.code() == ErrorCode.NOT_FOUND) {
        return null;
      }
      throw e;
    }
  }

  /** Returns the newest complete backup of the same cluster before an attempt, or null. */
  public Manifest newestBefore(BackupId attempt) {
    return idsLike(attempt).stream().filter(id -> id.number() < attempt.number()).map(this::intactManifest)
        .filter(Objects::nonNull).findFirst().orElse(null);
  }

  /** Returns the highest number that a backup, a log backup or an attempt of the same cluster has left; 0 for none. */
  public long highestNumber(BackupId any) {
    Stream<BackupId> ofBackups = Stream.of(BackupId.MANIFESTS, BackupId.FILES)
        .flatMap(prefix -> list(prefix).keySet().stream()).map(BackupId::ofAny).filter(any::isOfSameCluster);
    return Stream.concat(ofBackups, log().ids(any).stream().map(MomentId::attempt)).mapToLong(BackupId::number).max()
        .orElse(0);
  }

  /** Returns what the store has of the same cluster. */
  public Survey survey(BackupId any) {
    long highest = highestNumber(any);
    return new Survey(highest, newestBefore(new BackupId(any.cluster(), highest + 1)), discarded(any));
  }

  private long discarded(BackupId any) {
    Set<String> names = list(BackupId.MANIFESTS).keySet();
    return names.stream().map(BackupId::ofAny).filter(any::isOfSameCluster)
        .filter(id -> names.contains(id.discardMarker())).mapToLong(BackupId::number).max().orElse(0);
  }

  /** Returns the files that an attempt need not upload again, with their sizes, by their names. */
  public Map<String, Long> shareable(BackupId attempt) {
    Manifest former = newestBefore(attempt);
    Set<String> kept = former == null ? Set.of() : objectsOf(former);
    long after = Math.max(former == null ? 0 : former.number(), discarded(attempt));
    Map<String, Long> files = new TreeMap<>(list(BackupId.FILES));
    files.keySet().removeIf(name -> {
      BackupId owner = BackupId.ofFile(name);
      boolean isLater = attempt.isOfSameCluster(owner) && owner.number() > after;
      return !isLater && !kept.contains(name);
    });
    return files;
  }

  static Set<String> objectsOf(Manifest manifest) {
    return manifest.files().stream().map(BackupFile::object).collect(Collectors.toSet());
  }

  public void upload(BackupFile file, BackupStore.Content content) {
    put(file.object(), file.bytes(), content);
  }

  /**
   * Writes a manifest, provided that the store has all its files. A successor may complete a later backup and prune
   * those files between the check and the write. So they are checked again, and the manifest is deleted if one is gone.
   */
  public void complete(Manifest manifest) {
    Map<String, Long> stored = list(BackupId.FILES);
    for (Manifest.Shard shard : manifest.shards()) {
      shard.files().forEach(file -> requireIn(stored, file, shard.node()));
    }
    byte[] bytes = manifest.toBytes();
    if (bytes.length > Manifest.MAX_BYTES) {
      throw ErrorCode.BACKUP_FAILED.failure("a manifest cannot list " + manifest.files().size() + " files");
    }
    put(manifest.id().manifest(), bytes);
    if (!areIn(list(BackupId.FILES), manifest)) {
      delete(manifest.id().manifest());
      throw ErrorCode.BACKUP_FAILED.failure(store + " does not have the files of backup " + manifest.id()
          + " any more");
    }
  }

  void requireIn(Map<String, Long> stored, BackupFile file, NodeId uploader) {
    if (!isIn(stored, file)) {
      throw ErrorCode.BACKUP_FAILED.failure("node " + uploader + " has uploaded " + file.object() + ", which " + store
          + " does not have here: backup.to must name the same place on all nodes");
    }
  }

  private static boolean areIn(Map<String, Long> stored, Manifest manifest) {
    return manifest.files().stream().allMatch(file -> isIn(stored, file));
  }

  static boolean isIn(Map<String, Long> stored, BackupFile file) {
    return stored.getOrDefault(file.object(), -1L) == file.bytes();
  }

  /**
   * Keeps {@code keep} complete backups, counted back from {@code newest}, and deletes the older ones. Also deletes the
   * files of earlier attempts that no remaining backup has. A backup that lacks a file does not count. Nor does one
   * below level 12 with more shards than the one before it, which a split may have forced. Later attempts and other
   * clusters are left alone. The log backups and the records of erasures stay from the oldest remaining backup on.
   */
  public void prune(BackupId newest, int keep) {
    Set<String> spared = new HashSet<>();
    Map<String, Long> stored = list(BackupId.FILES);
    int complete = 0;
    int countedShards = 0; // of the backup that was counted last, until the one before it is read
    BackupId oldest = newest;
    for (BackupId id : idsLike(newest)) {
      Manifest manifest = complete < keep || countedShards > 0 ? intactManifest(id) : null;
      if (manifest != null) {
        complete -= manifest.shards().size() < countedShards ? 1 : 0;
        countedShards = 0;
      }
      if (complete == keep) {
        assert id.number() < newest.number() && spared.size() >= keep
            || broken("backup " + id + " is pruned too early");
        delete(id.manifest());
        continue;
      }
      spared.add(id.manifest());
      oldest = id.number() < oldest.number() ? id : oldest;
      if (manifest != null) {
        spared.addAll(objectsOf(manifest));
        if (id.number() <= newest.number() && areIn(stored, manifest)) {
          complete++;
          countedShards = manifest.featureLevel() < FeatureLevel.LEVEL_12 ? manifest.shards().size() : 0;
        }
      } else if (id.equals(newest)) {
        throw ErrorCode.BACKUP_FAILED.failure(describe(id.manifest()) + " was written, and cannot be read");
      }
    }
    // A deposed coordinator may write its manifest after the first pass, and find its files before the second pass
    // deletes them. The third pass deletes that manifest.
    for (String prefix : List.of(BackupId.MANIFESTS, BackupId.FILES, BackupId.MANIFESTS)) {
      for (String name : list(prefix).keySet()) {
        BackupId owner = BackupId.ofAny(name);
        if (newest.isOfSameCluster(owner) && owner.number() < newest.number() && !spared.contains(name)) {
          delete(name);
        }
      }
    }
    deleteUnfinished(BackupId.FILES, BackupId::parse, newest);
    log().prune(oldest, newest);
    erasures().prune(oldest);
  }

  /**
   * Ends the sharing of what failed attempts have uploaded, if the store is full or these files are larger than a
   * backup. Otherwise they stay, so that a backup which is often interrupted still makes progress.
   *
   * @param bytes the size of the backup that has failed, as far as it is known
   */
  public void discardUnlessUseful(BackupId failed, long bytes, BoroughException failure) {
    Manifest former = newestBefore(failed);
    boolean isFull = SystemErrors.isDiskFull(failure) || FULL.matcher(failure.getMessage()).find();
    long usefulBytes = isFull ? 0 : Math.max(bytes, former == null ? 0 : former.info().bytes());
    if (leftovers(failed, idsLike(failed)).values().stream().reduce(0L, Long::sum) > usefulBytes) {
      put(failed.discardMarker(), new byte[0]);
    }
  }

  /**
   * Deletes what neither the kept backups nor the next attempt need.
   *
   * @param found the caller first takes this survey, and then learns from a change of the ring that no other attempt
   *     from {@code next} on has begun. Every such attempt will therefore see the backup and the marker of the survey
   */
  public void cleanBefore(BackupId next, Survey found, int keep) {
    if (found.newest() != null) {
      prune(found.newest().id(), keep);
    }
    if (found.discarded() > 0) {
      deleteDiscarded(new BackupId(next.cluster(), found.discarded()));
    }
    deleteUnfinished(BackupId.FILES, BackupId::parse, next);
  }

  private void deleteDiscarded(BackupId last) {
    List<BackupId> backups = idsLike(last);
    for (String name : leftovers(last, backups).keySet()) {
      if (!idsLike(last).equals(backups)) {
        return; // a deposed coordinator, or a release that ignores the marker, has completed a backup
      }
      delete(name);
    }
  }

  /**
   * Returns the sizes of the objects that the attempts after the newest backup have left, up to the attempt
   * {@code last} and without its marker.
   *
   * @param backups the newest first
   */
  private Map<String, Long> leftovers(BackupId last, List<BackupId> backups) {
    long after = backups.isEmpty() ? 0 : backups.get(0).number();
    Manifest newest = backups.isEmpty() ? null : intactManifest(backups.get(0));
    // A slow node of the newest backup may have found and shared a file that a later attempt had uploaded already.
    Set<String> kept = newest == null ? Set.of() : objectsOf(newest);
    Map<String, Long> objects = new TreeMap<>(list(BackupId.FILES));
    objects.putAll(list(BackupId.MANIFESTS));
    objects.keySet().removeIf(name -> {
      BackupId owner = BackupId.ofAny(name);
      return !last.isOfSameCluster(owner) || owner.number() <= after || owner.number() > last.number()
          || kept.contains(name) || name.equals(last.discardMarker());
    });
    return objects;
  }

  /** Deletes the unfinished uploads of earlier attempts. In a name, the segment after the prefix tells the attempt. */
  void deleteUnfinished(String prefix, Function<String, BackupId> ownerOf, BackupId attempt) {
    call("delete unfinished uploads in", () -> {
      store.deleteUnfinished(prefix, segment -> {
        BackupId owner = ownerOf.apply(segment);
        return attempt.isOfSameCluster(owner) && owner.number() < attempt.number();
      });
      return attempt;
    });
  }

  /**
   * Copies a file of a backup into a new file.
   *
   * @throws BoroughException also {@code CORRUPT_DATA}, which names the object, when it is missing or damaged;
   *     {@code NOT_FOUND} when the backup was deleted meanwhile
   * @throws IOException when the copy cannot be written
   */
  public void download(BackupId backup, BackupFile file, Path copy) throws IOException {
    try {
      download(file, copy);
    } catch (BoroughException e) {
      if (ids().contains(backup)) { // a manifest is deleted before its files
        throw e;
      }
      throw deleted("backup " + backup, e);
    }
  }

  /** Returns the failure for something that a cleanup has deleted while it was read; the cause may be null. */
  BoroughException deleted(String what, BoroughException cause) {
    return ErrorCode.NOT_FOUND.failure(what + " was deleted from " + store + " while it was read: a cluster keeps only"
        + " its newest backups. Run the command again with a newer backup, and raise backup.keep if this happens again",
        cause);
  }

  void download(BackupFile file, Path copy) throws IOException {
    String reading = "read " + file.object() + " in";
    byte[] buffer = new byte[BUFFER_BYTES];
    try (InputStream in = open(file); OutputStream out = Files.newOutputStream(copy, StandardOpenOption.CREATE_NEW)) {
      Call<Integer> read = () -> in.read(buffer);
      for (int count = call(reading, read); count >= 0; count = call(reading, read)) {
        out.write(buffer, 0, count);
      }
    }
  }

  CheckedStream open(BackupFile file) {
    return call("read " + file.object() + " in", () -> {
      try {
        return new CheckedStream(store.get(file.object()), file, describe(file));
      } catch (NoSuchFileException e) {
        throw ErrorCode.CORRUPT_DATA.failure(describe(file) + " is missing");
      }
    });
  }

  SortedMap<String, Long> list(String prefix) {
    return call("list", () -> store.list(prefix));
  }

  private void put(String name, long bytes, BackupStore.Content content) {
    call("write " + name + " to", () -> {
      store.put(name, bytes, content);
      return name;
    });
  }

  void put(String name, byte[] bytes) {
    BackupStore.Content content = () -> new ByteArrayInputStream(bytes);
    put(name, bytes.length, content.withPreview(content));
  }

  private void delete(String name) {
    call("delete " + name + " in", () -> {
      store.delete(name);
      return name;
    });
  }

  /** Deletes several objects at a time, because a day of the log has thousands and each takes a round trip. */
  void deleteAll(Collection<String> names) {
    // The threads are real also in a simulation: the caller blocks until they have ended.
    ExecutorService threads = Environment.SYSTEM.newPool("backup-cleanup", DELETIONS_AT_ONCE, Integer.MAX_VALUE);
    try {
      for (Future<String> deletion : names.stream().map(name -> threads.submit(() -> delete(name), name)).toList()) {
        deletion.get();
      }
    } catch (ExecutionException e) {
      throw Failures.of(e.getCause());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw ErrorCode.STOPPED.failure("the cleanup of " + store + " was interrupted", e);
    } finally {
      threads.shutdownNow();
    }
  }

  private <T> T call(String doing, Call<T> call) {
    try {
      return call.run();
    } catch (IOException e) {
      String why = e instanceof FileSystemException ? e.toString() : Failures.messageOf(e); // its message is a path
      throw ErrorCode.BACKUP_FAILED.failure("cannot " + doing + " " + store + ": " + why, e);
    }
  }

  String describe(BackupFile file) {
    return describe(file.object()) + " (" + file.name() + " of shard " + file.shard() + ")";
  }

  String describe(String object) {
    return store + "/" + object;
  }

  @Override
  public void close() {
    store.close();
  }

  @Override
  public String toString() {
    return store.toString();
  }
}
