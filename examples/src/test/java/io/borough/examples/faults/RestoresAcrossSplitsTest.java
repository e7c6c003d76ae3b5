package io.borough.examples.faults;

import static io.borough.examples.faults.SagasUnderFaultsTest.LIMIT;
import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.PartitionActor;
import io.borough.Payload;
import io.borough.Turn;
import io.borough.ViewRow;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.info.ShardInfo;
import io.borough.options.BoroughOptions;
import io.borough.testing.Futures;
import io.borough.testing.LongTest;
import io.borough.testing.ProcessTest;
import io.borough.testing.Seeds;
import io.borough.verticles.backup.store.BackupStores;
import io.borough.verticles.backup.store.BackupTarget;
import io.borough.verticles.backup.store.ErasureRecord;
import io.borough.verticles.cli.InProcessCommand;
import io.borough.verticles.kit.ForkedCluster;
import io.borough.verticles.kit.ForkedNode;
import io.borough.verticles.kit.LocalCluster;
import io.borough.verticles.kit.RandomMarkers;
import io.borough.verticles.kit.history.Bank;
import io.borough.verticles.kit.history.LedgerActor;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A bank grows from three processes to six through splits, kills, erasures and an outage of the target. */
@ProcessTest
@LongTest
class RestoresAcrossSplitsTest {
  private static final long LOG_EVERY_MS = 2_000;
  private static final List<String> ERASED = List.of("customer/1", "customer/2", "customer/3");
  private static final String KEPT = "customer/4";

  @TempDir
  private Path folder;

  private final Random random = new Random(Seeds.forTest());
  private final RandomMarkers markers = new RandomMarkers();
  private final List<Long> splitsMs = new ArrayList<>();
  private final NavigableMap<Long, Instant> requests = new TreeMap<>(); // for log backups, by the times of those
  private final NavigableMap<Long, Boolean> isFaulty = new TreeMap<>(Map.of(0L, false)); // from each time on
  private Borough client;
  private Bank bank;

  /** Of a request's three words it stores one, and sends the others. A message has one word, and is not stored. */
  public static final class Customer extends PartitionActor {
    @Override
    public Future<Payload> turn(Turn turn) {
      String[] words = turn.payload().body(String.class).split(" ");
      if (words.length == 3) {
        turn.put(Buffer.buffer("card"), Buffer.buffer(words[0]));
        turn.sendAfter(Duration.ofDays(1), turn.partition(), Payload.of(words[1]));
        turn.sendAfter(Duration.ofSeconds(20), "customer/mail", Payload.of(words[2])); // pending at the first split
      }
      return Future.succeededFuture(Payload.of("done"));
    }
  }

  @Test
  @Timeout(value = 30, unit = TimeUnit.MINUTES)
  void everyRestoreHasTheSumAndWhatWasAcknowledgedAndNothingErased() throws IOException {
    System.out.println("-Dborough.seed=" + Seeds.forTest());
    mount(Files.createDirectory(folder.resolve("disk")));
    try (ForkedCluster cluster = new ForkedCluster(folder.resolve("cluster"), "--shards", "2", "--backup-to", target(),
        "--actor", "ledger/*=" + LedgerActor.class.getName(), "--actor", "customer/*=" + Customer.class.getName())
        .with("backup", JsonObject.of("logEveryMs", LOG_EVERY_MS)).withElectionTimeoutMs(2_000).onSockets()
        .with("placement", JsonObject.of("tickMs", 100, "maxShards", 0))) { // only the test splits
      client = cluster.start(3).client(new BoroughOptions().setRequestTimeoutMs(80_000));
      bank = new Bank(client, "ledger/", 8);
      writeMarkers();
      try (Callers callers = new Callers(random.nextLong())) {
        callers.add(2, 300, bank::pay);
        callers.awaitReplies(10);
        backUpLog();
        killAfterASplit(cluster, callers);
        erase(ERASED.get(0));
        grow(cluster);
        splitDuringAnOutage(callers);
        killDuringASplit(cluster.awaitSettled(), callers);
        erase(ERASED.get(2));
        callers.awaitReplies(30);
        callers.finish();
      }
      awaitRecordedErasures();
      backUpLog();
      assertThat(await(client.admin().backupSpans())).as("the spans").hasSize(1);
      assertThat(await(client.admin().backups())).as("the full backups").hasSize(1);
    }
    long fromMs = requests.firstKey();
    long toMs = requests.lastKey();
    for (int i = 0; i < Integer.getInteger("borough.restores", 20); i++) {
      long nearMs = splitsMs.get(i / 2 % splitsMs.size()) + random.nextLong(-2_000, 6_000);
      restoreAndAudit(i % 2 == 0 ? Math.max(fromMs, Math.min(toMs, nearMs)) : random.nextLong(fromMs, toMs));
    }
  }

  private void writeMarkers() {
    for (String name : Stream.concat(ERASED.stream(), Stream.of(KEPT)).toList()) {
      markers.of(name + " row");
      await(client.request(name, Payload.of(String.join(" ",
          markers.of(name + " state"), markers.of(name + " to itself"), markers.of(name + " to another")))));
    }
    await(client.view("cards", 1, "customer/*", (name, entry) -> List.of(ViewRow.of(markers.of(name + " row"), "")))
        .awaitCurrent(Duration.ofMinutes(1)));
    assertThat(markers.in(folder.resolve("cluster"))).containsOnlyKeys(markers.names());
  }

  private void killAfterASplit(ForkedCluster cluster, Callers callers) {
    ForkedNode leader = cluster.leaderOf(1);
    callers.awaitReplies(10);
    split(1, shardCount());
    kill(leader);
    recover(leader, cluster, callers);
  }

  private void grow(ForkedCluster cluster) {
    note("three nodes join", true); // their starts take the processors
    Stream.generate(() -> cluster.launch(cluster.make())).limit(3).toList().forEach(ForkedNode::awaitReady);
    cluster.awaitSettled();
    backUpLog();
    note("six nodes are settled", false);
  }

  /** Splits the child of the first split. */
  private void splitDuringAnOutage(Callers callers) throws IOException {
    callers.awaitReplies(20);
    note("the target goes", true);
    mount(Files.createFile(folder.resolve("no-disk")));
    assertThat(Futures.failureCode(client.admin().backupLog(), LIMIT)).isEqualTo(ErrorCode.BACKUP_FAILED);
    erase(ERASED.get(1));
    split(3, shardCount());
    callers.awaitReplies(5);
    mount(folder.resolve("disk"));
    backUpLog();
    note("the target is back", false);
  }

  /** The split may survive the kill of the coordinator. If it is abandoned, it is repeated. */
  private void killDuringASplit(ForkedCluster cluster, Callers callers) {
    callers.awaitReplies(20);
    ForkedNode coordinator = cluster.leaderOf(0);
    int count = shardCount();
    Future<Integer> split = client.admin().split(2);
    patiently().pollInterval(Duration.ofMillis(20))
        .until(() -> split.isComplete() || await(client.ring()).shards().stream().anyMatch(ShardInfo::splitting));
    kill(coordinator);
    split(2, count);
    recover(coordinator, cluster, callers);
  }

  /** Asks for a split until the ring has more shards than this count. */
  private void split(int shard, int count) {
    patiently().ignoreExceptionsInstanceOf(BoroughException.class)
        .until(() -> shardCount() > count || await(client.admin().split(shard)) >= count);
    splitsMs.add(System.currentTimeMillis());
    System.out.println(Instant.now() + ": shard " + shard + " is split");
  }

  private int shardCount() {
    return await(client.ring()).shards().size();
  }

  private void kill(ForkedNode node) {
    note("node " + node.nodeId() + " is killed and started", true);
    node.kill();
    node.launch();
  }

  private void recover(ForkedNode killed, ForkedCluster cluster, Callers callers) {
    killed.awaitReady();
    cluster.awaitSettled();
    backUpLog();
    note("the node is back", false);
    callers.awaitReplies(10);
  }

  /** An erasure leaves the messages to other partitions, so this one waits for their delivery. */
  private void erase(String name) {
    patiently().untilAsserted(() -> assertThat(await(client.partition(name).outbox(null, 10))).hasSize(1));
    await(client.admin().startErasure(name));
    System.out.println(Instant.now() + ": " + name + " is erased");
  }

  /** A restore needs only these records. The completions would wait for the expiry of the bank's replies. */
  private void awaitRecordedErasures() throws IOException {
    try (BackupTarget backups = new BackupTarget(BackupStores.open("--from", target()))) {
      patiently().untilAsserted(() -> assertThat(backups.erasures().list(backups.ids().get(0)))
          .map(ErasureRecord::nameHash).containsAll(ERASED.stream().map(ErasureRecord::hashOf).toList()));
    }
  }

  private void backUpLog() {
    Instant begun = Instant.now();
    requests.put(patiently().ignoreExceptionsInstanceOf(BoroughException.class)
        .until(() -> await(client.admin().backupLog()), Objects::nonNull).toEpochMilli(), begun);
  }

  private void note(String event, boolean beginsFault) {
    System.out.println(Instant.now() + ": " + event);
    isFaulty.put(System.currentTimeMillis(), beginsFault);
  }

  /** Points the target's parent at a folder or a file in one step, so that no running upload makes the folder anew. */
  private void mount(Path disk) throws IOException {
    Files.move(Files.createSymbolicLink(folder.resolve("link"), disk), folder.resolve("mount"),
        StandardCopyOption.ATOMIC_MOVE);
  }

  private String target() {
    return folder.resolve("mount/target").toString();
  }

  private void restoreAndAudit(long atMs) {
    Path restored = folder.resolve("restored");
    Instant at = Instant.ofEpochMilli(atMs);
    System.out.printf("--at %s, %+d ms from a split%n", at,
        splitsMs.stream().map(ms -> atMs - ms).min(Comparator.comparingLong(Math::abs)).orElseThrow());
    InProcessCommand run = InProcessCommand.run(Map.of(), List.of("restore", "--from", target(), "--at", at.toString(),
        "--data", restored.resolve("node-0").toString(), "--copies", "1", "-o", "json"));
    assertThat(run.exitCode()).as("%s", run.err()).isZero();
    Instant reached = Instant.parse(new JsonObject(run.out()).getString("time"));
    System.out.println("it reaches " + reached);
    assertThat(reached).isBeforeOrEqualTo(at);
    if (!isFaulty.floorEntry(atMs).getValue()) { // a fault delays log backups for as long as it lasts
      assertThat(reached).isAfter(at.minusMillis(10 * LOG_EVERY_MS));
    }
    assertOnlyKeptMarkers(restored);
    try (LocalCluster next = new LocalCluster(restored).start(1)) {
      Borough node = next.node(0);
      await(BackupsUnderFaultsTest.deploy(node));
      await(node.deployActor("customer/*", Customer::new, new DeploymentOptions()));
      await(node.admin().resume());
      SagasUnderFaultsTest.awaitEmptyOutboxes(node, Stream.concat(bank.accounts().stream(), ERASED.stream()).toList());
      Instant requiredUntil = Collections.max(List.of(reached, requests.floorEntry(atMs).getValue()));
      assertThat(bank.in(node).audit(bank.acknowledgedBefore(requiredUntil))).isNotEmpty();
      assertOnlyKeptMarkers(restored);
    }
  }

  /** The markers of the partition that was not erased show that the search can read the files. */
  private void assertOnlyKeptMarkers(Path restored) {
    assertThat(markers.in(restored)).containsKeys(KEPT + " state", KEPT + " to itself")
        .allSatisfy((name, files) -> assertThat(name).as("a marker in %s", files).startsWith(KEPT));
  }

  private static ConditionFactory patiently() {
    return Awaitility.await().pollInSameThread().pollDelay(Duration.ZERO).pollInterval(Duration.ofSeconds(1))
        .atMost(LIMIT);
  }
}
