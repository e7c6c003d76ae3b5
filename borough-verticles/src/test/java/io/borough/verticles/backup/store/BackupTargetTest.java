package io.borough.verticles.backup.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.borough.error.ErrorCode;
import io.borough.impl.message.backup.BackupMessages.BackupFile;
import io.borough.impl.message.backup.BackupMessages.Checkpointed;
import io.borough.impl.stream.Digests;
import io.borough.impl.topology.NodeId;
import io.borough.impl.topology.ShardId;
import io.borough.testing.UnitTest;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The format of a backup, and which objects are shared and pruned. */
@UnitTest
class BackupTargetTest {
  private static final String CLUSTER = "0123abcd-0000-4000-8000-000000000000";
  private static final String OTHER = "ffffffff-0000-4000-8000-000000000000";

  @TempDir
  private Path folder;

  private BackupTarget target;

  @BeforeEach
  void open() {
    target = new BackupTarget(BackupStores.open("backup.to", folder.toString()));
  }

  private BackupFile upload(String cluster, long number, String text) {
    byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
    String hash = HexFormat.of().formatHex(Digests.sha256().digest(bytes));
    BackupFile file = new BackupFile(ShardId.of(1), text, BackupId.of(cluster, number).file(hash), bytes.length, hash);
    target.upload(file, () -> new ByteArrayInputStream(bytes));
    return file;
  }

  private static Manifest manifest(String cluster, long number, BackupFile... files) {
    return new Manifest("shop", cluster, number, 1_700_000_000_123L, 10, 40, 2, 7, List.of(new Manifest.Shard(
        ShardId.of(1), Long.MIN_VALUE, new NodeId("n1"), new Checkpointed(3, 4, 5), List.of(files))));
  }

  private BackupId complete(String cluster, long number, BackupFile... files) {
    target.complete(manifest(cluster, number, files));
    return BackupId.of(cluster, number);
  }

  private boolean has(BackupFile file) {
    return Files.exists(folder.resolve(file.object()));
  }

  @Test
  void aManifestIsThisText() throws IOException {
    BackupFile file = upload(CLUSTER, 17, "CURRENT");
    BackupId id = complete(CLUSTER, 17, file);
    String text = """
        {
          "format" : 1,
          "clusterName" : "shop",
          "clusterId" : "0123abcd-0000-4000-8000-000000000000",
          "number" : 17,
          "time" : "2023-11-14T22:13:20.123Z",
          "featureLevel" : 10,
          "ringEpoch" : 40,
          "redundancy" : 2,
          "addedBytes" : 7,
          "shards" : [ {
            "shard" : 1,
            "arcStart" : "8000000000000000",
            "node" : "n1",
            "term" : 3,
            "index" : 4,
            "revision" : 5,
            "files" : [ {
              "name" : "CURRENT",
              "object" : "files/0123abcd-17/e3cc57e193d6512e6debf0e925febe757e87e85d66150a2f212aa8641940b027",
              "bytes" : 7,
              "sha256" : "e3cc57e193d6512e6debf0e925febe757e87e85d66150a2f212aa8641940b027"
            } ]
          } ]
        }
        {"sha256":"51534d8eb4f4ac89b1dd5335040e2aa4e233e85591f6f55a86bf877e623fccd1"}
        """;

    assertThat(Files.readString(folder.resolve("backups/0123abcd-17.json"))).isEqualTo(text);
    assertThat(Manifest.read(text.getBytes(StandardCharsets.UTF_8), id, "")).isEqualTo(manifest(CLUSTER, 17, file));
  }

  @Test
  void everyChangedByteOfAManifestIsFound() {
    byte[] intact = manifest(CLUSTER, 1, upload(CLUSTER, 1, "a")).toBytes();
    for (int at = 0; at < intact.length; at++) {
      byte[] changed = intact.clone();
      changed[at] ^= 0x20;
      assertThatThrownBy(() -> Manifest.read(changed, BackupId.of(CLUSTER, 1), "it"))
          .hasMessageContaining("is damaged");
    }
    assertThatThrownBy(() -> Manifest.read(intact, BackupId.of(CLUSTER, 2), "it"))
        .hasMessageContaining("the manifest of backup 0123abcd-1");
  }

  @Test
  void aManifestWhoseNamesLeadElsewhereIsRefused() {
    BackupFile file = upload(CLUSTER, 1, "a");
    for (BackupFile bad : List.of(new BackupFile(file.shard(), "../a", file.object(), 1, file.sha256()),
        new BackupFile(file.shard(), "a", "../" + file.object(), 1, file.sha256()))) {
      assertThatThrownBy(() -> Manifest.read(manifest(CLUSTER, 1, bad).toBytes(), BackupId.of(CLUSTER, 1), "it"))
          .hasMessageContaining("no backup has a file");
    }
  }

  @Test
  void noManifestIsWrittenForFilesThatTheTargetLacks() throws IOException {
    BackupFile file = upload(CLUSTER, 1, "a");
    Files.delete(folder.resolve(file.object()));

    assertThatThrownBy(() -> complete(CLUSTER, 1, file)).hasMessageContaining("the same place on all nodes");
    assertThat(target.ids()).isEmpty();
  }

  @Test
  void pruningCountsIntactBackupsAndSparesTheirFilesLaterAttemptsOtherClustersAndForeignFiles() throws IOException {
    BackupFile old = upload(CLUSTER, 1, "old");
    BackupFile shared = upload(CLUSTER, 1, "shared");
    complete(CLUSTER, 1, old, shared);
    BackupId kept = complete(CLUSTER, 2, shared);
    BackupFile abandoned = upload(CLUSTER, 3, "abandoned");
    BackupId damaged = complete(CLUSTER, 9, shared);
    Files.writeString(folder.resolve(damaged.manifest()), "{}");
    BackupFile own = upload(CLUSTER, 10, "own");
    BackupId newest = complete(CLUSTER, 10, own);
    BackupFile running = upload(CLUSTER, 11, "running");
    BackupFile foreign = upload(OTHER, 1, "foreign");
    BackupId other = complete(OTHER, 1, foreign);
    Path part = Files.writeString(folder.resolve(abandoned.object() + ".1.part"), "");
    Path notes = Files.writeString(folder.resolve(old.object()).resolveSibling("notes"), "");

    target.prune(newest, 2);

    assertThat(target.ids()).containsExactly(kept, damaged, newest, other);
    assertThat(Stream.of(shared, own, running, foreign)).allMatch(this::has);
    assertThat(Stream.of(old, abandoned)).noneMatch(this::has);
    assertThat(part.getParent()).doesNotExist();
    assertThat(notes).exists();
  }

  private BackupId completeAndKeepTwo(String cluster, long number, int shards, int level) {
    List<BackupFile> files = List.of(upload(cluster, number, "file" + number));
    Manifest manifest = new Manifest("shop", cluster, number, 0, level, 40, 2, 7, IntStream.rangeClosed(1, shards)
        .mapToObj(shard -> new Manifest.Shard(ShardId.of(shard), shard - 1, new NodeId("n1"),
            new Checkpointed(3, 4, 5), files)).toList());
    target.complete(manifest);
    target.prune(manifest.id(), 2);
    return manifest.id();
  }

  @Test
  void aBackupWithMoreShardsThanTheOneBeforeItInItsClusterDoesNotCountAndGoesWithTheOlderOnes() {
    BackupId other = completeAndKeepTwo(OTHER, 1, 1, 11);
    int[] shards = {3, 3, 4, 6, 6, 7, 7, 7};
    long[] oldestKept = {1, 1, 1, 1, 2, 2, 5, 7};

    for (int number = 1; number <= shards.length; number++) {
      BackupId newest = completeAndKeepTwo(CLUSTER, number, shards[number - 1], 11);

      assertThat(target.idsLike(newest).stream().map(BackupId::number).sorted())
          .isEqualTo(LongStream.rangeClosed(oldestKept[number - 1], number).boxed().toList());
      assertThat(target.ids()).contains(other).flatMap(id -> target.manifest(id).files()).allMatch(this::has);
    }
  }

  @Test
  void fromLevelTwelveOnABackupWithMoreShardsCounts() {
    completeAndKeepTwo(CLUSTER, 1, 3, 12);
    List<BackupId> later = List.of(completeAndKeepTwo(CLUSTER, 2, 4, 12), completeAndKeepTwo(CLUSTER, 3, 5, 12));

    assertThat(target.ids()).isEqualTo(later);
  }

  @Test
  void aBackupThatLacksAFileTakesNoPlaceOfAnIntactOne() throws IOException {
    BackupId intact = complete(CLUSTER, 1, upload(CLUSTER, 1, "intact"));
    BackupFile lost = upload(CLUSTER, 2, "lost");
    BackupId lacking = complete(CLUSTER, 2, lost);
    Files.delete(folder.resolve(lost.object()));
    BackupId newest = complete(CLUSTER, 3, upload(CLUSTER, 3, "newest"));

    target.prune(newest, 2);

    assertThat(target.ids()).containsExactly(intact, lacking, newest);
  }

  @Test
  void aDeposedCoordinatorLeavesNoManifestOfFilesThatItsSuccessorHasPruned() {
    Manifest late = manifest(CLUSTER, 1, upload(CLUSTER, 1, "late"));
    BackupId newest = complete(CLUSTER, 2, upload(CLUSTER, 2, "newest"));

    assertThatThrownBy(() -> before("put", () -> target.prune(newest, 7)).complete(late))
        .hasMessageContaining("does not have");
    assertThat(target.ids()).containsExactly(newest);

    upload(CLUSTER, 1, "late");
    AtomicBoolean first = new AtomicBoolean(true);
    before("delete", () -> {
      if (first.getAndSet(false)) {
        target.complete(late);
      }
    }).prune(newest, 7);
    assertThat(target.ids()).containsExactly(newest);
  }

  /** Returns the target as another node has it, which pauses before each call of a method while something happens. */
  private BackupTarget before(String call, Runnable meanwhile) {
    BackupStore store = BackupStores.open("backup.to", folder.toString());
    return new BackupTarget((BackupStore) Proxy.newProxyInstance(getClass().getClassLoader(),
        new Class<?>[] {BackupStore.class}, (proxy, method, arguments) -> {
          if (method.getName().equals(call)) {
            meanwhile.run();
          }
          return method.invoke(store, arguments);
        }));
  }

  /** A pruner may be paused for as long as it likes, so an attempt must not rely on what one could still delete. */
  @Test
  void anAttemptSharesOnlyWhatALatePrunerSpares() {
    BackupFile old = upload(CLUSTER, 1, "old");
    BackupFile shared = upload(CLUSTER, 1, "shared");
    complete(CLUSTER, 1, old, shared);
    upload(CLUSTER, 2, "abandoned");
    BackupId newest = complete(CLUSTER, 3, shared);
    BackupFile interrupted = upload(CLUSTER, 4, "interrupted");
    upload(OTHER, 9, "foreign");

    assertThat(target.shareable(BackupId.of(CLUSTER, 5))).containsOnlyKeys(shared.object(), interrupted.object());
    assertThat(target.highestNumber(newest)).isEqualTo(4);
    target.prune(newest, 1);
    assertThat(Stream.of(shared, interrupted)).allMatch(this::has);
  }

  @Test
  void discardedFilesAreNotSharedAndALateCleanupDeletesOnlyThem() throws IOException {
    BackupFile kept = upload(CLUSTER, 1, "kept");
    complete(CLUSTER, 1, kept);
    Path empty = Files.createDirectory(folder.resolve("files/" + BackupId.of(CLUSTER, 2)));
    BackupFile discarded = upload(CLUSTER, 3, "discarded");
    BackupFile foreign = upload(OTHER, 2, "foreign");
    BackupId failed = BackupId.of(CLUSTER, 3);
    target.discardUnlessUseful(failed, 100, ErrorCode.BACKUP_FAILED.failure("Disk quota exceeded"));
    BackupTarget.Survey found = target.survey(failed);

    assertThat(target.shareable(failed.next())).containsOnlyKeys(kept.object());
    BackupFile later = upload(CLUSTER, 4, "later");
    target.cleanBefore(failed.next(), found, 1);
    assertThat(Stream.of(kept, discarded, foreign, later).filter(this::has)).containsExactly(kept, foreign, later);
    assertThat(empty).doesNotExist();
    target.prune(complete(CLUSTER, 4, later), 1);
    assertThat(folder.resolve(failed.discardMarker())).doesNotExist();
  }

  @Test
  void aCleanupStopsWhenABackupIsCompletedWithDiscardedFiles() {
    BackupFile last = upload(CLUSTER, 2, "last");
    upload(CLUSTER, 1, "first");
    BackupId failed = BackupId.of(CLUSTER, 2);
    target.discardUnlessUseful(failed, 1, ErrorCode.BACKUP_FAILED.failure("broken"));

    before("delete", () -> complete(CLUSTER, 3, last)).cleanBefore(failed.next(), target.survey(failed), 1);

    assertThat(target.ids()).containsExactly(failed.next());
    assertThat(has(last)).isTrue();
  }

  @Test
  void aMissingShortOrLongFileIsNamed() throws IOException {
    BackupFile file = upload(CLUSTER, 1, "abc");
    for (String content : List.of("ab", "abcd")) {
      Files.writeString(folder.resolve(file.object()), content);
      assertThatThrownBy(() -> target.download(file, folder.resolve(content))).hasMessageContaining(file.object())
          .hasMessageContaining("than its 3 bytes");
    }
    Files.delete(folder.resolve(file.object()));
    assertThatThrownBy(() -> target.download(file, folder.resolve("none"))).hasMessageContaining("is missing");
  }

  @Test
  void aTargetThatCannotBeMeantIsRefusedByItsOption() {
    for (String bad : List.of("ftp://host/x", "file://host/x", "s3://a b", "s3:bucket/prefix", "")) {
      assertThatThrownBy(() -> BackupStores.open("backup.to", bad)).hasMessageStartingWith("backup.to: ");
    }
    assertThatThrownBy(new BackupTarget(BackupStores.open("--from", folder + "/not-mounted/backups"))::ids)
        .hasMessageContaining("there is no folder " + folder.resolve("not-mounted"));
  }
}
