package io.borough.verticles.cluster;

import static io.borough.testing.Futures.await;
import static io.borough.testing.Futures.failureCode;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.borough.Borough;
import io.borough.Entry;
import io.borough.EntryIterator;
import io.borough.KeyRange;
import io.borough.Partition;
import io.borough.Payload;
import io.borough.ScanOptions;
import io.borough.TypedEntryStream;
import io.borough.TypedPartition;
import io.borough.codec.Codec;
import io.borough.error.ErrorCode;
import io.borough.error.RejectedException;
import io.borough.impl.client.partition.PartitionClient;
import io.borough.info.PartitionInfo;
import io.borough.info.ReplicaRole;
import io.borough.options.BoroughOptions;
import io.borough.options.Consistency;
import io.borough.options.ReadOptions;
import io.borough.testing.NodeTest;
import io.borough.verticles.kit.BlockedThreads;
import io.borough.verticles.kit.SharedCluster;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Every operation of a partition, through three nodes: what one writes every other reads. */
@NodeTest
@ExtendWith(BlockedThreads.class)
class PartitionOperationsTest {
  private static final AtomicInteger NAMES = new AtomicInteger();

  @RegisterExtension
  private static SharedCluster cluster = new SharedCluster();

  private static String name() {
    return "partition-" + NAMES.incrementAndGet();
  }

  private static Buffer bytes(String text) {
    return Buffer.buffer(text);
  }

  private static List<Entry> entries(Partition partition, ScanOptions options) {
    List<Entry> entries = new ArrayList<>();
    Promise<Void> end = Promise.promise();
    partition.scan(options).exceptionHandler(end::fail).endHandler(end::complete).handler(entries::add);
    await(end.future());
    return entries;
  }

  private static List<String> keys(Partition partition, ScanOptions options) {
    return entries(partition, options).stream().map(entry -> entry.key().toString()).toList();
  }

  /** Without a common leader and a barrier a node would read what another has overwritten. */
  @Test
  void whatIsPutThroughOneNodeIsReadThroughEveryOther() {
    for (int i = 0; i < 12; i++) {
      String name = name();
      Borough writer = cluster.node(i % 3);
      long revision = await(writer.partition(name).put(bytes("key"), bytes("value" + i)));
      for (Borough reader : cluster.nodes()) {
        Entry entry = await(reader.partition(name).getEntry(bytes("key")));
        assertThat(entry).isEqualTo(new Entry(bytes("key"), bytes("value" + i), revision));
      }
    }
  }

  /** Every way of writing takes a time to live, and every reader sees when it ends. */
  @Test
  void entriesExpire() {
    Partition partition = cluster.node(1).partition(name());
    await(partition.put(bytes("kept"), bytes("v"), Duration.ofHours(1)));
    await(partition.put(bytes("put"), bytes("v"), Duration.ofMillis(200)));
    await(partition.compareAndPut(bytes("compared"), bytes("v"), 0, Duration.ofMillis(200)));
    await(partition.batch().put(bytes("batched"), bytes("v"), Duration.ofMillis(200)).put(bytes("plain"), bytes("v"))
        .write());
    await(partition.as(Codec.string(), Codec.string()).put("typed", "v", Duration.ofMillis(200)));
    Entry kept = await(cluster.node(2).partition(partition.name()).getEntry(bytes("kept")));
    assertThat(kept.expiresAt()).isBetween(Instant.now().plusSeconds(3_500), Instant.now().plusSeconds(3_700));
    Awaitility.await().until(() -> keys(partition, new ScanOptions()).equals(List.of("kept", "plain")));
    assertThat(entries(partition, new ScanOptions()).get(0)).isEqualTo(kept);
    for (Duration wrong : new Duration[] {null, Duration.ZERO, Duration.ofSeconds(-1)}) {
      assertThatThrownBy(() -> await(partition.put(bytes("k"), bytes("v"), wrong))).hasMessageContaining("ttl");
    }
  }

  /** The entries that live for an hour show that the others were written at all, and with which time. */
  @Test
  void entriesOfTurnsTransactionsAndTypedComparisonsExpire() {
    Partition partition = cluster.node(1).partition("expiring");
    cluster.nodes().forEach(node -> node.turns(partition.name(), turn -> {
      Duration ttl = Duration.parse(turn.payload().<String>body());
      turn.put(bytes("turn " + ttl), bytes("v"), ttl);
      turn.as(Codec.string(), Codec.string()).put("typed turn " + ttl, "v", ttl);
      return Future.succeededFuture(Payload.of(null));
    }));
    for (Duration ttl : List.of(Duration.ofMillis(200), Duration.ofHours(1))) {
      await(cluster.node(0).request(partition.name(), Payload.of(ttl.toString())));
      await(partition.transact(transaction -> {
        transaction.put(bytes("transaction " + ttl), bytes("v"), ttl);
        return Future.succeededFuture();
      }));
      await(partition.as(Codec.string(), Codec.string()).compareAndPut("compared " + ttl, "v", 0, ttl));
    }
    Awaitility.await().untilAsserted(() -> assertThat(keys(partition, new ScanOptions()))
        .containsExactly("compared PT1H", "transaction PT1H", "turn PT1H", "typed turn PT1H"));
    assertThat(entries(partition, new ScanOptions())).allSatisfy(kept ->
        assertThat(kept.expiresAt()).isBetween(Instant.now().plusSeconds(3_500), Instant.now().plusSeconds(3_700)));
  }

  @Test
  void aMissingKeyIsNull() {
    Partition partition = cluster.node(1).partition(name());
    assertThat(await(partition.get(bytes("missing")))).isNull();
    assertThat(await(partition.getEntry(bytes("missing")))).isNull();
    assertThat(await(partition.getMany(List.of(bytes("missing"))))).containsExactly((Buffer) null);
  }

  /** An empty value is not an absent one, and the empty key is a key like others. */
  @Test
  void theEmptyKeyAndTheEmptyValueAreKept() {
    Partition partition = cluster.node(0).partition(name());
    await(partition.put(Buffer.buffer(), Buffer.buffer()));
    assertThat(await(partition.get(Buffer.buffer()))).isEqualTo(Buffer.buffer());
    assertThat(entries(partition, new ScanOptions())).hasSize(1);
    await(partition.delete(Buffer.buffer()));
    assertThat(await(partition.get(Buffer.buffer()))).isNull();
  }

  @Test
  void binaryKeysOrderAsUnsignedBytes() {
    Partition partition = cluster.node(2).partition(name());
    List<Buffer> keys = List.of(Buffer.buffer(), Buffer.buffer(new byte[] {0}), Buffer.buffer(new byte[] {0, 0}),
        Buffer.buffer(new byte[] {1}), Buffer.buffer(new byte[] {127}), Buffer.buffer(new byte[] {-128}),
        Buffer.buffer(new byte[] {-1}), Buffer.buffer(new byte[] {-1, -1}));
    for (int i = keys.size() - 1; i >= 0; i--) {
      await(partition.put(keys.get(i), bytes("v" + i)));
    }
    assertThat(entries(partition, new ScanOptions()).stream().map(Entry::key)).containsExactlyElementsOf(keys);
    await(partition.put(Buffer.buffer(new byte[] {-1, -1, -1}), Buffer.buffer()));
    assertThat(await(partition.get(Buffer.buffer(new byte[] {-1, -1, -1})))).isEqualTo(Buffer.buffer());
  }

  @Test
  void writesOfOnePartitionLandInNoOther() {
    String name = name();
    await(cluster.node(0).partition(name).put(bytes("key"), bytes("value")));
    assertThat(await(cluster.node(1).partition(name + "x").get(bytes("key")))).isNull();
    assertThat(entries(cluster.node(2).partition(name.substring(1)), new ScanOptions())).isEmpty();
  }

  @Test
  void revisionsGrow() {
    Partition partition = cluster.node(0).partition(name());
    long first = await(partition.put(bytes("a"), bytes("1")));
    long second = await(cluster.node(1).partition(partition.name()).put(bytes("b"), bytes("2")));
    long third = await(partition.delete(bytes("a")));
    assertThat(List.of(first, second, third)).isSorted().doesNotHaveDuplicates();
    assertThat(first).isPositive();
  }

  /** Two writers with the same expectation: one wins, and the other learns the revision that beat it. */
  @Test
  void compareAndPutLetsOneOfManyWin() {
    Partition partition = cluster.node(0).partition(name());
    List<Future<Long>> attempts = new ArrayList<>();
    for (int i = 0; i < 30; i++) {
      attempts.add(cluster.node(i % 3).partition(partition.name()).compareAndPut(bytes("key"), bytes("v" + i), 0));
    }
    Awaitility.await().until(() -> attempts.stream().allMatch(Future::isComplete));
    assertThat(attempts.stream().filter(Future::succeeded)).hasSize(1);
    Entry winner = await(partition.getEntry(bytes("key")));
    attempts.stream().filter(Future::failed).forEach(lost -> {
      RejectedException refusal = (RejectedException) lost.cause();
      assertThat(refusal.code()).isEqualTo(ErrorCode.REVISION_MISMATCH);
      assertThat(refusal.currentRevision()).hasValue(winner.revision());
    });
  }

  @Test
  void compareAndDeleteNeedsTheRevision() {
    Partition partition = cluster.node(1).partition(name());
    long revision = await(partition.put(bytes("key"), bytes("value")));
    assertThatThrownBy(() -> await(partition.compareAndDelete(bytes("key"), revision + 1)))
        .isInstanceOf(RejectedException.class);
    await(partition.compareAndDelete(bytes("key"), revision));
    assertThat(await(partition.get(bytes("key")))).isNull();
    assertThatThrownBy(() -> await(partition.compareAndDelete(bytes("key"), Partition.PRESENT)))
        .isInstanceOf(RejectedException.class);
  }

  @Test
  void presentIsMetByAnyRevision() {
    Partition partition = cluster.node(1).partition(name());
    assertThatThrownBy(() -> await(partition.compareAndPut(bytes("key"), bytes("v"), Partition.PRESENT)))
        .isInstanceOfSatisfying(RejectedException.class, e -> assertThat(e.currentRevision()).hasValue(0));
    await(partition.put(bytes("key"), bytes("value")));
    await(partition.compareAndPut(bytes("key"), bytes("next"), Partition.PRESENT));
    assertThat(await(partition.get(bytes("key")))).isEqualTo(bytes("next"));
  }

  @Test
  void aBatchIsOneRevisionInItsOrder() {
    Partition partition = cluster.node(2).partition(name());
    await(partition.put(bytes("old"), bytes("old")));
    long revision = await(partition.batch().put(bytes("a"), bytes("1")).put(bytes("b"), bytes("2"))
        .delete(bytes("old")).put(bytes("a"), bytes("3")).write());
    assertThat(entries(partition, new ScanOptions())).containsExactly(new Entry(bytes("a"), bytes("3"), revision),
        new Entry(bytes("b"), bytes("2"), revision));
    await(partition.batch().put(bytes("c"), bytes("4")).clear(KeyRange.all()).put(bytes("d"), bytes("5")).write());
    assertThat(keys(partition, new ScanOptions())).containsExactly("d");
  }

  @Test
  void aBatchIsWrittenWhenEveryKeyIsAsExpected() {
    Partition partition = cluster.node(1).partition(name());
    long one = await(partition.put(bytes("one"), bytes("1")));
    long two = await(partition.put(bytes("two"), bytes("1")));
    assertThatThrownBy(() -> await(partition.batch().put(bytes("one"), bytes("2")).expect(bytes("one"), one)
        .expect(bytes("two"), two - 1).write()))
        .isInstanceOfSatisfying(RejectedException.class, e -> assertThat(e.currentRevision()).hasValue(two));
    assertThat(await(partition.getEntries(List.of(bytes("one"), bytes("none")))))
        .isEqualTo(Arrays.asList(new Entry(bytes("one"), bytes("1"), one), null));
    long written = await(partition.batch().expect(bytes("one"), one).expect(bytes("two"), Partition.PRESENT)
        .expect(bytes("none"), 0).put(bytes("one"), bytes("2")).write());
    assertThat(await(partition.getEntry(bytes("one")))).isEqualTo(new Entry(bytes("one"), bytes("2"), written));
  }

  /** Run by one node while another writes in between. */
  @Test
  void aTransactionRunsAgainWhenAKeyOrARangeThatItHasReadHasChanged() {
    Partition partition = cluster.node(1).partition(name());
    Partition elsewhere = cluster.node(2).partition(partition.name());
    AtomicInteger runs = new AtomicInteger();
    Supplier<Future<Long>> meanwhile = () -> runs.incrementAndGet() % 2 == 1
        ? elsewhere.put(bytes("k" + runs), bytes("meanwhile")) : Future.succeededFuture();
    String read = await(partition.transact(transaction -> transaction.get(bytes("k1"))
        .compose(value -> meanwhile.get().map(done -> {
          transaction.put(bytes("copy"), bytes("of " + value));
          return "of " + value;
        }))));
    assertThat(read).isEqualTo("of meanwhile").isEqualTo(await(partition.get(bytes("copy"))).toString());
    int found = await(partition.transact(transaction -> transaction.list(new ScanOptions().setPrefix(bytes("k")))
        .compose(entries -> meanwhile.get().map(done -> {
          transaction.put(bytes("count"), bytes("new"));
          return entries.size();
        }))));
    assertThat(found).isEqualTo(2);
    assertThat(runs).hasValue(4);
  }

  /** A batch of which one part is too large must not leave the others behind. */
  @Test
  void aRefusedBatchWritesNothing() {
    BoroughOptions limits = new BoroughOptions();
    Partition partition = cluster.node(0).partition(name());
    assertThatThrownBy(() -> await(partition.batch().put(bytes("a"), bytes("1"))
        .put(bytes("b"), Buffer.buffer(new byte[limits.getMaxValueBytes() + 1])).write()))
        .isInstanceOfSatisfying(RejectedException.class,
            e -> assertThat(e.code()).isEqualTo(ErrorCode.VALUE_TOO_LARGE));
    assertThat(keys(partition, new ScanOptions())).isEmpty();
  }

  @Test
  void sizesAreCheckedAtTheCaller() {
    BoroughOptions limits = new BoroughOptions();
    Partition partition = cluster.node(0).partition(name());
    Buffer largestKey = Buffer.buffer(new byte[limits.getMaxKeyBytes()]);
    Buffer largestValue = Buffer.buffer(new byte[limits.getMaxValueBytes()]);
    await(partition.put(largestKey, largestValue));
    assertThat(await(cluster.node(1).partition(partition.name()).get(largestKey))).isEqualTo(largestValue);
    assertThatThrownBy(() -> await(partition.put(largestKey.copy().appendByte((byte) 0), bytes("v"))))
        .isInstanceOfSatisfying(RejectedException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.KEY_TOO_LARGE));
    assertThatThrownBy(() -> await(partition.put(bytes("k"), largestValue.copy().appendByte((byte) 0))))
        .isInstanceOfSatisfying(RejectedException.class,
            e -> assertThat(e.code()).isEqualTo(ErrorCode.VALUE_TOO_LARGE));
    assertThatThrownBy(() -> await(partition.get(null)))
        .isInstanceOfSatisfying(RejectedException.class,
            e -> assertThat(e.code()).isEqualTo(ErrorCode.INVALID_ARGUMENT));
    var batch = partition.batch();
    for (int i = 0; i < 5; i++) {
      batch.put(bytes("k" + i), largestValue);
    }
    assertThatThrownBy(() -> await(batch.write()))
        .isInstanceOfSatisfying(RejectedException.class,
            e -> assertThat(e.code()).isEqualTo(ErrorCode.BATCH_TOO_LARGE));
  }

  @Test
  void getManyAnswersInOrder() {
    Partition partition = cluster.node(2).partition(name());
    await(partition.put(bytes("a"), bytes("1")));
    await(partition.put(bytes("c"), bytes("3")));
    assertThat(await(partition.getMany(List.of(bytes("c"), bytes("b"), bytes("a"), bytes("c")))))
        .isEqualTo(Arrays.asList(bytes("3"), null, bytes("1"), bytes("3")));
  }

  @Test
  void aLocalReadSeesTheWriteInTheEnd() {
    Partition partition = cluster.node(0).partition(name());
    await(partition.put(bytes("key"), bytes("value")));
    ReadOptions local = new ReadOptions().setConsistency(Consistency.LOCAL);
    for (Borough node : cluster.nodes()) {
      Awaitility.await().until(
          () -> bytes("value").equals(await(node.partition(partition.name()).get(bytes("key"), local))));
    }
  }

  @Test
  void clearRemovesTheRangeAlone() {
    Partition partition = filled(20);
    await(cluster.node(1).partition(partition.name()).clear(KeyRange.all().gte(bytes("k05")).lt(bytes("k15"))));
    assertThat(keys(partition, new ScanOptions())).containsExactly("k00", "k01", "k02", "k03", "k04", "k15", "k16",
        "k17", "k18", "k19");
    await(partition.clear(KeyRange.all().gt(bytes("z")).lt(bytes("a"))));
    assertThat(keys(partition, new ScanOptions())).hasSize(10);
    await(partition.clear(KeyRange.prefix(bytes("k0"))));
    assertThat(keys(partition, new ScanOptions())).hasSize(5);
  }

  private static Partition filled(int count) {
    Partition partition = cluster.node(0).partition(name());
    var batch = partition.batch();
    for (int i = 0; i < count; i++) {
      batch.put(bytes(String.format("k%02d", i)), bytes("v" + i));
    }
    await(batch.write());
    return partition;
  }

  @Test
  void aScanFollowsItsBoundsOrderAndLimit() {
    Partition partition = cluster.node(2).partition(filled(100).name());
    assertThat(keys(partition, new ScanOptions().setPageSize(7))).hasSize(100).isSorted();
    assertThat(keys(partition, new ScanOptions().setGt(bytes("k10")).setLte(bytes("k13"))))
        .containsExactly("k11", "k12", "k13");
    assertThat(keys(partition, new ScanOptions().setReverse(true).setLimit(3))).containsExactly("k99", "k98", "k97");
    assertThat(keys(partition, new ScanOptions().setPrefix(bytes("k5")).setReverse(true))).hasSize(10)
        .startsWith("k59");
    assertThat(keys(partition, new ScanOptions().setLimit(0))).isEmpty();
    Entry keyOnly = entries(partition, new ScanOptions().setValues(false).setLimit(1)).get(0);
    assertThat(keyOnly.value()).isNull();
    assertThat(keyOnly.key()).isEqualTo(bytes("k00"));
    assertThat(entries(partition, new ScanOptions().setKeys(false).setLimit(1)).get(0).key()).isNull();
  }

  @Test
  void aScanCanBeAListOrAnotherStream() {
    Partition partition = filled(30);
    assertThat(await(partition.list(new ScanOptions().setGte(bytes("k10")).setLimit(2)))).extracting(Entry::key)
        .containsExactly(bytes("k10"), bytes("k11"));
    Buffer large = Buffer.buffer(new byte[BoroughOptions.DEFAULT_MAX_VALUE_BYTES]);
    for (int i = 0; i < 5; i++) {
      await(partition.put(bytes("large" + i), large));
    }
    assertThatThrownBy(() -> await(partition.list(new ScanOptions())))
        .isInstanceOfSatisfying(RejectedException.class,
            e -> assertThat(e.code()).isEqualTo(ErrorCode.BATCH_TOO_LARGE));
    List<String> keys = new ArrayList<>();
    Promise<String> failed = Promise.promise();
    partition.scan(new ScanOptions()).map(entry -> {
      if (keys.size() == 3) {
        throw new IllegalStateException("three are enough");
      }
      return entry.key().toString();
    }).exceptionHandler(cause -> failed.complete(cause.getMessage())).handler(keys::add);
    assertThat(await(failed.future())).isEqualTo("three are enough");
    assertThat(keys).containsExactly("k00", "k01", "k02");
  }

  /** Writes after a scan began must not be in it, on whatever page. */
  @Test
  void aScanSeesOneMoment() {
    Partition partition = filled(50);
    EntryIterator iterator = cluster.node(1).partition(partition.name()).iterator(new ScanOptions().setPageSize(5));
    assertThat(await(iterator.next()).key()).isEqualTo(bytes("k00"));
    await(partition.clear(KeyRange.all()));
    await(partition.put(bytes("k25x"), bytes("new")));
    int count = 1;
    for (Entry entry = await(iterator.next()); entry != null; entry = await(iterator.next())) {
      assertThat(entry.key()).isNotEqualTo(bytes("k25x"));
      count++;
    }
    await(iterator.close());
    assertThat(count).isEqualTo(50);
    assertThat(keys(partition, new ScanOptions())).containsExactly("k25x");
  }

  @Test
  void anIteratorSeeksForwardBackAndAfterTheEnd() {
    EntryIterator iterator = cluster.node(2).partition(filled(30).name()).iterator(new ScanOptions().setPageSize(4));
    assertThat(await(iterator.seek(bytes("k10")).next()).key()).isEqualTo(bytes("k10"));
    assertThat(await(iterator.next()).key()).isEqualTo(bytes("k11"));
    assertThat(await(iterator.seek(bytes("k02x")).next()).key()).isEqualTo(bytes("k03"));
    assertThat(await(iterator.seek(bytes("zzz")).next())).isNull();
    assertThat(await(iterator.next())).isNull();
    assertThat(await(iterator.seek(bytes("k29")).next()).key()).isEqualTo(bytes("k29"));
    assertThat(await(iterator.next())).isNull();
    await(iterator.close());
    assertThatThrownBy(() -> await(iterator.next())).hasMessageContaining("closed");
  }

  @Test
  void aLimitCountsOverSeeks() {
    EntryIterator iterator = cluster.node(0).partition(filled(30).name()).iterator(new ScanOptions().setLimit(3));
    await(iterator.next());
    await(iterator.seek(bytes("k20")).next());
    await(iterator.seek(bytes("k05")).next());
    assertThat(await(iterator.next())).isNull();
    await(iterator.close());
  }

  /** A stream that is paused hands nothing over, and what it is asked for one by one comes one by one. */
  @Test
  void aPausedScanWaits() {
    Partition partition = filled(40);
    List<Entry> got = new ArrayList<>();
    Promise<Void> end = Promise.promise();
    var stream = partition.scan(new ScanOptions().setPageSize(3)).pause();
    stream.exceptionHandler(end::fail).endHandler(end::complete).handler(entry -> {
      got.add(entry);
      if (got.size() < 40) {
        stream.fetch(1);
      }
    });
    assertThat(got).isEmpty();
    stream.fetch(2);
    Awaitility.await().until(() -> got.size() == 40);
    await(end.future());
    await(stream.close());
  }

  @Test
  void typedPartitionsEncodeAndDecode() {
    TypedPartition<Long, JsonObject> typed = cluster.node(1).partition(name()).as(Codec.int64(), Codec.json());
    await(typed.put(-5L, new JsonObject().put("n", -5)));
    await(typed.put(7L, new JsonObject().put("n", 7)));
    assertThat(await(typed.get(-5L))).isEqualTo(new JsonObject().put("n", -5));
    List<Long> keys = new ArrayList<>();
    Promise<Void> end = Promise.promise();
    typed.scan(new ScanOptions()).exceptionHandler(end::fail).endHandler(end::complete)
        .handler(entry -> keys.add(entry.key()));
    await(end.future());
    assertThat(keys).containsExactly(-5L, 7L);
  }

  @Test
  void aTypedBatchIsOneWriteInWhichTheLastValueOfAKeyWins() {
    TypedPartition<Long, String> typed = cluster.node(1).partition(name()).as(Codec.int64(), Codec.string());
    long revision = await(typed.putAll(List.of("a", "bb", "c"), text -> (long) text.length()));
    assertThat(await(typed.list(new ScanOptions()))).map(entry -> entry.value() + entry.revision())
        .containsExactly("c" + revision, "bb" + revision);

    long second = await(typed.putAll(Map.of(2L, "two", 3L, "three")));
    assertThat(await(typed.putAll(List.of(), text -> 0L))).isGreaterThan(second);
    assertThat(await(typed.list(new ScanOptions()))).map(entry -> entry.value() + entry.revision())
        .containsExactly("c" + revision, "two" + second, "three" + second);
  }

  @Test
  void aTypedBatchWithABadValueWritesNothing() {
    TypedPartition<Long, String> typed = cluster.node(1).partition(name()).as(Codec.int64(), Codec.string());
    List<String> withNull = Arrays.asList("1", null);
    assertThat(List.of(typed.putAll(withNull, text -> 1L), typed.putAll(withNull, Long::valueOf),
        typed.putAll(List.of("1", "x"), Long::valueOf), typed.putAll(List.of("1"), text -> null),
        typed.putAll(List.<String>of("1"), null), typed.putAll(null, text -> 1L), typed.putAll(null)))
        .map(write -> failureCode(write)).containsOnly(ErrorCode.INVALID_ARGUMENT);
    String largest = "x".repeat(1 << 20);
    assertThat(failureCode(typed.putAll(Map.of(1L, "a", 2L, largest + "x")))).isEqualTo(ErrorCode.VALUE_TOO_LARGE);
    assertThat(failureCode(typed.putAll(Map.of(1L, largest, 2L, largest, 3L, largest, 4L, largest))))
        .isEqualTo(ErrorCode.BATCH_TOO_LARGE);
    assertThat(await(typed.list(new ScanOptions()))).isEmpty();
  }

  @Test
  void infoNamesLeaderAndReplicas() {
    String name = name();
    PartitionInfo info = await(cluster.node(0).partition(name).info());
    Set<String> nodes = cluster.nodes().stream().map(Borough::nodeId).collect(Collectors.toSet());
    assertThat(info.name()).isEqualTo(name);
    assertThat(info.replicas()).hasSize(3).allSatisfy(replica -> assertThat(nodes).contains(replica.node()));
    assertThat(info.replicas().stream().filter(replica -> replica.role() == ReplicaRole.LEADER)).singleElement()
        .satisfies(leader -> assertThat(leader.node()).isEqualTo(info.leader()));
    assertThat(info.term()).isPositive();
  }

  @Test
  void sizePropertyAndCompactionAnswer() {
    Partition partition = cluster.node(0).partition(name());
    for (int i = 0; i < 8; i++) {
      byte[] noise = new byte[200_000];
      new Random(i).nextBytes(noise);
      await(partition.put(bytes("k" + i), Buffer.buffer(noise)));
    }
    await(((PartitionClient) partition).compact(KeyRange.all()));
    assertThat(await(partition.approximateSize(KeyRange.all()))).isPositive();
    assertThat(await(((PartitionClient) partition).property("rocksdb.estimate-num-keys"))).isNotBlank();
    assertThat(await(((PartitionClient) partition).property("rocksdb.no-such-thing"))).isNull();
  }

  /** A batch without operations is a write too: it takes a revision and changes nothing. */
  @Test
  void anEmptyBatchTakesARevision() {
    Partition partition = cluster.node(0).partition(name());
    long before = await(partition.put(bytes("a"), bytes("1")));
    assertThat(await(partition.batch().write())).isGreaterThan(before);
    assertThat(await(partition.getEntry(bytes("a"))).revision()).isEqualTo(before);
  }

  /** {@code collect} sets the handler of failures last, when a short scan on another thread may have failed. */
  @Test
  void aTypedScanReportsAValueThatItCannotDecodeAlsoToALateHandler() {
    Partition partition = cluster.node(0).partition("undecodable");
    await(partition.put(Buffer.buffer("k"), Buffer.buffer("no number")));
    CompletableFuture<Void> decoding = new CompletableFuture<>();
    CompletableFuture<Throwable> failed = new CompletableFuture<>();
    Codec<String> refusing = new Codec<>() {
      @Override
      public Buffer encode(String value) {
        return Buffer.buffer(value);
      }

      @Override
      public String decode(Buffer bytes) {
        Vertx.currentContext().runOnContext(afterwards -> decoding.complete(null));
        throw new IllegalStateException("unreadable");
      }
    };
    TypedEntryStream<String, String> scan = partition.as(Codec.string(), refusing).scan(new ScanOptions());
    scan.handler(entry -> failed.complete(null));
    Awaitility.await().until(decoding::isDone);

    scan.exceptionHandler(failed::complete);

    Awaitility.await().until(failed::isDone);
    assertThat(failed.join()).hasMessageContaining("unreadable");
  }
}
