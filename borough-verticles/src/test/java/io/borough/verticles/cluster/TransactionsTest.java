package io.borough.verticles.cluster;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.borough.KeyRange;
import io.borough.Partition;
import io.borough.ScanOptions;
import io.borough.Transaction;
import io.borough.testing.LongTest;
import io.borough.testing.NodeTest;
import io.borough.verticles.kit.LocalCluster;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Transactions of one partition, from three nodes at the same time. */
@NodeTest
@LongTest
class TransactionsTest {
  private static final int ACCOUNTS = 8;
  private static final int BALANCE = 100;

  /** All runs of a transaction share one deadline, and an audit may lose to the transfers until they end. */
  @RegisterExtension
  private static LocalCluster cluster = LocalCluster.ofThree().withRequestTimeoutMs(60_000);

  private static Buffer account(int number) {
    return Buffer.buffer("account/" + number);
  }

  private static Buffer money(int amount) {
    return Buffer.buffer().appendInt(amount);
  }

  private static Future<Integer> balance(Transaction transaction, int account) {
    return transaction.get(account(account)).map(value -> value.getInt(0));
  }

  private static Future<Void> transfer(Transaction transaction, int from, int to, int amount) {
    return balance(transaction, from).compose(first -> balance(transaction, to).map(second -> {
      if (first >= amount) {
        transaction.put(account(from), money(first - amount)).put(account(to), money(second + amount));
      }
      return null;
    }));
  }

  /** Reads the accounts one after the other, so that transfers come between the reads. */
  private static Future<Integer> sum(Transaction transaction, int from) {
    return from == ACCOUNTS ? Future.succeededFuture(0)
        : balance(transaction, from).compose(first -> sum(transaction, from + 1).map(rest -> first + rest));
  }

  /** A transfer that overwrites another one makes money; an audit between two transfers finds some, or misses some. */
  @Test
  void noMoneyIsMadeAndEveryAuditFindsItAll() {
    for (int i = 0; i < ACCOUNTS; i++) {
      await(cluster.node(0).partition("bank").put(account(i), money(BALANCE)));
    }
    Random random = new Random(7);
    List<Future<?>> transfers = new ArrayList<>();
    List<Future<Integer>> audits = new ArrayList<>();
    for (int round = 0; round < 10; round++) {
      List<Future<?>> running = new ArrayList<>();
      for (int node = 0; node < 3; node++) {
        Partition bank = cluster.node(node).partition("bank");
        for (int i = 0; i < 3; i++) {
          int from = random.nextInt(ACCOUNTS);
          int to = (from + 1 + random.nextInt(ACCOUNTS - 1)) % ACCOUNTS;
          int amount = 1 + random.nextInt(BALANCE);
          running.add(bank.transact(transaction -> transfer(transaction, from, to, amount)));
        }
        audits.add(bank.transact(transaction -> sum(transaction, 0)));
      }
      transfers.addAll(running);
      await(Future.all(running));
    }
    await(Future.all(audits));
    assertThat(audits).extracting(Future::result).containsOnly(ACCOUNTS * BALANCE);
    int left = await(cluster.node(1).partition("bank").transact(transaction -> sum(transaction, 0)));
    assertThat(left).isEqualTo(ACCOUNTS * BALANCE);
  }

  /** Every rival writes a key of its own, so that no revision of a key tells of the others. */
  @Test
  void aKeyThatWasNotThereWhenItWasLookedForIsNoticed() {
    AtomicInteger runs = new AtomicInteger();
    List<Future<Boolean>> seats = IntStream.range(0, 24).mapToObj(rival -> cluster.node(rival % 3).partition("theatre")
        .transact(transaction -> transaction.list(new ScanOptions().setPrefix(Buffer.buffer("seat/"))).map(taken -> {
          runs.incrementAndGet();
          if (taken.size() < 2) {
            transaction.put(Buffer.buffer("seat/" + rival), money(rival));
          }
          return taken.size() < 2;
        }))).toList();
    await(Future.all(seats));
    assertThat(seats).filteredOn(Future::result).hasSize(2);
    assertThat(await(cluster.node(0).partition("theatre").list(new ScanOptions()))).hasSize(2);
    assertThat(runs).hasValueGreaterThan(24);
  }

  @Test
  void aTransactionSeesItsOwnWritesAndAFailedOneHasNone() {
    Partition partition = cluster.node(2).partition("own");
    await(partition.batch().put(Buffer.buffer("a"), money(1)).put(Buffer.buffer("b"), money(2)).write());
    assertThatThrownBy(() -> await(partition.transact(transaction -> {
      transaction.clear(KeyRange.all());
      throw new IllegalStateException("no luck");
    }))).hasMessage("no luck");
    String seen = await(partition.transact(transaction -> transaction.delete(Buffer.buffer("a"))
        .put(Buffer.buffer("c"), money(3)).list(new ScanOptions().setReverse(true).setLimit(2))
        .map(entries -> entries.get(0).key() + " " + entries.get(1).key())));
    assertThat(seen).isEqualTo("c b");
    assertThat(await(partition.list(new ScanOptions()))).extracting(entry -> entry.key().toString())
        .containsExactly("b", "c");
  }
}
