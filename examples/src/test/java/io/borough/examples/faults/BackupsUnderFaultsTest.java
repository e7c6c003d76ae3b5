package io.borough.examples.faults;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.impl.async.Contexts;
import io.borough.impl.message.backup.BackupMessages.MessagesHeld;
import io.borough.impl.node.AbstractNode;
import io.borough.junit5.BoroughCluster;
import io.borough.junit5.BoroughTest;
import io.borough.junit5.Configure;
import io.borough.junit5.Deploy;
import io.borough.junit5.TestNode;
import io.borough.options.ActorOptions;
import io.borough.options.BoroughOptions;
import io.borough.testing.LongTest;
import io.borough.testing.NodeTest;
import io.borough.verticles.backup.store.BackupId;
import io.borough.verticles.backup.store.BackupStores;
import io.borough.verticles.backup.store.BackupTarget;
import io.borough.verticles.backup.store.Chain;
import io.borough.verticles.backup.store.Manifest;
import io.borough.verticles.kit.LocalCluster;
import io.borough.verticles.kit.Pace;
import io.borough.verticles.kit.history.Bank;
import io.borough.verticles.kit.history.Ledger;
import io.borough.verticles.kit.history.Ledger.Payment;
import io.borough.verticles.kit.history.LedgerActor;
import io.borough.verticles.offline.BackupVerifier;
import io.borough.verticles.offline.Restore;
import io.vertx.core.Future;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A bank is backed up under load, while its nodes crash. */
@NodeTest
@BoroughTest(nodes = 3, perTest = true, callSeconds = 60)
class BackupsUnderFaultsTest {
  private static final int LEDGERS = 20;
  /** The calls of the target that a backup makes, in their order. */
  private static final List<String> STEPS = List.of("list backups/", "get backups/", "put files/", "has put files/",
      "put backups/", "has put backups/", "delete backups/", "delete files/");

  private static Path target; // of the present test

  @TempDir
  private Path folder;

  @BeforeEach
  void chooseTarget(@TempDir Path empty) {
    target = empty;
  }

  @Configure
  static void configure(BoroughOptions options, TestNode node) {
    options.getBackup().setTo("stepped://" + node.index() + target).setKeep(2);
    options.getRaft().setElectionTimeoutMs(10_000); // only a crash changes a leader
  }

  @Deploy
  static Future<?> deploy(Borough node) {
    return node.deployService("ledger/*", Ledger.class, LedgerActor::new, new ActorOptions());
  }

  private static BackupTarget backups(Path from) {
    return new BackupTarget(BackupStores.open("--from", from.toString()));
  }

  @Test
  void aBankThatIsBackedUpThroughCrashesHasItsSumWhenItIsRestored(BoroughCluster cluster) {
    backUpThroughCrashes(cluster, List.of("has put files/"), List.of(1));
  }

  /** Two shards exchange payments between the checkpoint of one and that of the other, unless messages are held. */
  @Test
  void soHasOneWhoseCheckpointsAreASecondApart(BoroughCluster cluster) {
    Borough client = cluster.borough(); // of a new cluster: each node gives the checkpoint of another's shard
    Bank bank = new Bank(client, "ledger/", LEDGERS);
    String coordinator = await(client.ring()).shards().get(0).leader();
    Map<Boolean, List<TestNode>> nodes = cluster.nodes().stream()
        .collect(Collectors.partitioningBy(node -> coordinator.equals(node.borough().nodeId())));
    TestNode late = nodes.get(false).get(0);
    List<String> others = bank.accounts().stream().filter(each -> cluster.leaderOf(each) != late).toList();
    Set<Payment> required;
    try (Callers callers = new Callers(cluster.random().nextLong())) {
      callers.add(4, 20, random -> bank.pay(random, others));
      callers.awaitReplies(20);
      required = bank.acknowledged();
      CompletableFuture<Void> stalled = stallBeforeCheckpoints(nodes.get(true).get(0), late, cluster.nodes().size());
      await(client.admin().backup());
      assertThat(stalled).isCompleted();
      callers.finish();
    }
    restoreNewest(folder.resolve("node-0"));
    audit(folder, 1, bank, required);
  }

  /** Blocks a node's event loop for a second, as soon as all shards have logged two steps of their holds. */
  private static CompletableFuture<Void> stallBeforeCheckpoints(TestNode coordinator, TestNode late, int shards) {
    AtomicInteger steps = new AtomicInteger();
    CompletableFuture<Void> stalled = new CompletableFuture<>();
    ((AbstractNode) coordinator.borough()).messenger().loseReplies(reply -> {
      if (reply instanceof MessagesHeld && steps.incrementAndGet() == 2 * shards) {
        Contexts.eventLoop(((AbstractNode) late.borough()).messenger().context()).execute(() ->
            stalled.completeOnTimeout(null, 1, TimeUnit.SECONDS).join());
      }
      return false;
    });
    return stalled;
  }

  @Test
  @LongTest
  @Timeout(value = 30, unit = TimeUnit.MINUTES)
  void soHasOneWhoseBackupsCrashAtEachStepInOneThreeAndFiveNodes(BoroughCluster cluster) {
    backUpThroughCrashes(cluster, STEPS, List.of(1, 3, 5));
  }

  /** Crashes the node that has come to each step. Restores each backup, into clusters of these sizes in turn. */
  private void backUpThroughCrashes(BoroughCluster cluster, List<String> steps, List<Integer> sizes) {
    Borough client = cluster.borough();
    Bank bank = new Bank(client, "ledger/", LEDGERS);
    List<Set<Payment>> required = new ArrayList<>();
    try (Callers callers = new Callers(cluster.random().nextLong())) {
      callers.add(4, 40, bank::pay);
      await(client.admin().backup());
      await(client.admin().backup()); // so that the next one prunes
      for (String step : steps) {
        callers.awaitReplies(20);
        required.add(bank.acknowledged());
        CompletableFuture<Integer> reached = SteppedStores.hangAt(step);
        long wanted = await(client.admin().startBackup()).wanted();
        TestNode crashed = cluster.node(await(Future.fromCompletionStage(reached))).crash();
        Awaitility.await(step).atMost(SagasUnderFaultsTest.LIMIT).ignoreExceptions()
            .until(() -> await(client.admin().backupStatus()).complete() >= wanted);
        Pace.duringStart(() -> {
          assertAllIntact(target, folder);
          restoreNewest(folder.resolve(required.size() + "/node-0"));
          return crashed.restart();
        });
      }
      callers.finish();
    }
    for (int i = 0; i < steps.size(); i++) {
      audit(folder.resolve(Integer.toString(i + 1)), sizes.get(i % sizes.size()), bank, required.get(i));
    }
  }

  /** Verifies the two newest backups; an older one may be being pruned. */
  static void assertAllIntact(Path from, Path scratch) {
    try (BackupTarget backups = backups(from)) {
      List<BackupId> ids = backups.ids();
      for (BackupId id : ids.subList(ids.size() - 2, ids.size())) {
        assertThat(new BackupVerifier(backups, scratch, bytes -> { }).verify(backups.manifest(id)))
            .flatMap(BackupVerifier.Found::problems).as("%s", id).isEmpty();
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void restoreNewest(Path data) {
    try (BackupTarget backups = backups(target)) {
      Manifest newest = backups.manifest(Collections.max(backups.ids()));
      new Restore(backups, Chain.Route.of(newest), bytes -> { }).into(data, "borough");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Starts a cluster on a restored folder, audits it, deletes it, and returns its payments. */
  static Set<Payment> audit(Path restored, int size, Bank bank, Set<Payment> required) {
    try (LocalCluster next = new LocalCluster(restored).start(size)) {
      next.nodes().forEach(node -> await(deploy(node)));
      Borough node = next.node(size - 1);
      await(node.admin().resume());
      SagasUnderFaultsTest.awaitEmptyOutboxes(node, bank.accounts());
      return bank.in(node).audit(required);
    }
  }
}
