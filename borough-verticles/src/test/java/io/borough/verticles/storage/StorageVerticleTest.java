package io.borough.verticles.storage;

import static io.borough.testing.Futures.await;
import static io.borough.testing.Ids.busId;
import static io.borough.verticles.metrics.MetricValues.valueOf;
import static io.borough.verticles.storage.StoreFixture.bytes;
import static io.borough.verticles.storage.StoreFixture.entry;
import static io.borough.verticles.storage.StoreFixture.put;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.command.Command;
import io.borough.impl.command.Command.Mutation;
import io.borough.impl.message.Ack;
import io.borough.impl.message.RingMessages.BootstrapRequest;
import io.borough.impl.message.Service;
import io.borough.impl.message.StorageMessages.CompactRequest;
import io.borough.impl.message.StorageMessages.PropertyReply;
import io.borough.impl.message.StorageMessages.PropertyRequest;
import io.borough.impl.message.StorageMessages.ReadReply;
import io.borough.impl.message.StorageMessages.ReadRequest;
import io.borough.impl.message.StorageMessages.ReadResult;
import io.borough.impl.message.StorageMessages.ScanClose;
import io.borough.impl.message.StorageMessages.ScanNext;
import io.borough.impl.message.StorageMessages.ScanPage;
import io.borough.impl.message.StorageMessages.SizeReply;
import io.borough.impl.message.StorageMessages.SizeRequest;
import io.borough.impl.message.StorageMessages.StoredReplyRequest;
import io.borough.impl.message.timer.TimerMessages.DueTimer;
import io.borough.impl.message.timer.TimerMessages.StoredTimerRequest;
import io.borough.impl.topology.Arc;
import io.borough.impl.topology.BusId;
import io.borough.impl.topology.ShardId;
import io.borough.impl.wire.WireMessage;
import io.borough.options.StorageOptions;
import io.borough.testing.UnitTest;
import io.borough.verticles.TestInbound;
import io.borough.verticles.entry.LogEntry;
import io.borough.verticles.io.DurableFiles;
import io.borough.verticles.storage.DirectMessenger.Asked;
import io.borough.verticles.storage.rocks.ReadBounds;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.junit5.VertxExtension;
import io.vertx.junit5.VertxTestContext;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

@UnitTest
@ExtendWith(VertxExtension.class)
class StorageVerticleTest {
  private static final ShardId SHARD = ShardId.of(1);
  private static final int MAX_REPLY_BYTES = 1_000;

  @TempDir
  Path root;

  private final StorageOptions options = StoreFixture.options().setScanIdleMs(1_000).setMaxOpenScans(2);
  private final DirectMessenger messenger = new DirectMessenger();
  private Vertx vertx;
  private RocksStores stores;
  private String deployment;

  @BeforeEach
  void deploy(Vertx vertx, VertxTestContext test) throws Exception {
    this.vertx = vertx;
    stores = new RocksStores(options);
    for (ShardId shard : List.of(SHARD, ShardId.of(2))) {
      stores.open(shard, root.resolve("s" + shard), null);
      stores.find(shard).apply(1, 1, entry(put("p", "a", "1"), put("p", "b", "2"), put("q", "a", "s" + shard)));
    }
    vertx.deployVerticle(new StorageVerticle(messenger, stores, options, new ReadBounds(MAX_REPLY_BYTES, 24)))
        .onSuccess(id -> deployment = id)
        .onComplete(test.succeedingThenComplete());
  }

  @AfterEach
  void close() throws Exception {
    await(vertx.close()); // before the stores that its verticle reads
    stores.close();
  }

  private WireMessage ask(WireMessage message) throws Exception {
    return await(messenger.ask(message).get(0).answer());
  }

  private static void hold(CountDownLatch latch) {
    try {
      latch.await();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void assertFails(ErrorCode code, Asked asked) {
    assertThatThrownBy(() -> await(asked.answer()))
        .isInstanceOfSatisfying(BoroughException.class, e -> assertThat(e.code()).as(e.toString()).isEqualTo(code));
  }

  private static ReadRequest read(ShardId shard, String partition, String... keys) {
    List<Buffer> wanted = new ArrayList<>();
    for (String key : keys) {
      wanted.add(bytes(key));
    }
    return new ReadRequest(shard, false, partition, wanted);
  }

  @Test
  void aRefusedNameIsNotReadAsThePartitionBeforeIt() {
    ReadRequest refused = read(SHARD, "x".repeat(70_000), "a");
    List<Asked> asked = messenger.ask(read(SHARD, "p", "a"), refused, refused);

    assertFails(ErrorCode.NAME_INVALID, asked.get(2));
  }

  /** A batch is read at once, and everyone must still get his own answer, or his own failure. */
  @Test
  void aBatchOfReadsIsAnsweredOneByOne() throws Exception {
    List<Asked> asked = messenger.ask(read(SHARD, "p", "b", "none", "a"), read(ShardId.of(2), "q", "a"),
        read(ShardId.of(9), "p", "a"), read(SHARD, "q", "a"), read(SHARD, "p"), read(SHARD, "x".repeat(70_000), "a"),
        read(SHARD, "p", "a"));

    assertThat(await(asked.get(0).answer())).isEqualTo(new ReadReply(List.of(
        new ReadResult(bytes("2"), 2), new ReadResult(null, 0), new ReadResult(bytes("1"), 1))));
    assertThat(await(asked.get(1).answer())).isEqualTo(new ReadReply(List.of(new ReadResult(bytes("s2"), 3))));
    assertFails(ErrorCode.NOT_LEADER, asked.get(2));
    assertThat(await(asked.get(3).answer())).isEqualTo(new ReadReply(List.of(new ReadResult(bytes("s1"), 3))));
    assertThat(await(asked.get(4).answer())).isEqualTo(new ReadReply(List.of()));
    assertFails(ErrorCode.NAME_INVALID, asked.get(5));
    assertThat(await(asked.get(6).answer())).isEqualTo(new ReadReply(List.of(new ReadResult(bytes("1"), 1))));
    assertThat(asked.get(0).answeredBy()).as("no disk is read on the event loop").contains("borough-storage-node.1");
  }

  /** "Absent" would be a lie: its entries are in another shard, and only the caller's ring is old. */
  @Test
  void aPartitionOfAnotherShardIsNotAbsentButRefused() throws Exception {
    stores.find(SHARD).apply(1, 2, LogEntry.setArc(1, 0, new Arc(1, 0, 1, List.of("p"), List.of())));
    List<Asked> asked = messenger.ask(read(SHARD, "q", "a"), read(SHARD, "p", "a"),
        read(SHARD, "q", "a", "b"), read(ShardId.of(2), "q", "a"),
        StoreFixture.scan(SHARD, "q", bytes(""), null, false, -1, 1, false));
    assertFails(ErrorCode.PARTITION_MOVED, asked.get(0));
    assertThat(await(asked.get(1).answer())).isEqualTo(new ReadReply(List.of(new ReadResult(bytes("1"), 1))));
    assertFails(ErrorCode.PARTITION_MOVED, asked.get(2));
    assertThat(await(asked.get(3).answer())).isEqualTo(new ReadReply(List.of(new ReadResult(bytes("s2"), 3))));
    assertFails(ErrorCode.PARTITION_MOVED, asked.get(4));
    assertThat(stores.scans().count()).isZero();
    messenger.ask(new SizeRequest(SHARD, "q", bytes(""), null), new CompactRequest(SHARD, "q", bytes(""), null))
        .forEach(each -> assertFails(ErrorCode.PARTITION_MOVED, each));
  }

  /** A request whose stored reply seemed absent would run a second time. */
  @Test
  void storedRepliesAndTimersOfAnotherShardAreNotAbsentButRefused() {
    stores.find(SHARD).apply(1, 2, LogEntry.setArc(1, 0, new Arc(1, 0, 1, List.of("p"), List.of())));
    messenger.ask(new StoredReplyRequest(SHARD, "q", bytes("id")),
            new StoredTimerRequest(SHARD, "q", List.of(new DueTimer("q", bytes("id"), 1))))
        .forEach(asked -> assertFails(ErrorCode.PARTITION_MOVED, asked));
    messenger.ask(new StoredReplyRequest(SHARD, "p", bytes("id")),
            new StoredTimerRequest(SHARD, "p", List.of(new DueTimer("p", bytes("id"), 1))))
        .forEach(asked -> assertThat(await(asked.answer())).isEqualTo(new ReadReply(List.of(new ReadResult(null, 0)))));
  }

  @Test
  void theTablesOfAllStoresAreVerifiedInTheBackground() throws IOException {
    long tableBytes = 0;
    for (ShardId shard : List.of(SHARD, ShardId.of(2))) {
      Path checkpoint = root.resolve("checkpoint-" + shard);
      stores.find(shard).checkpoint(checkpoint); // which writes a table
      for (Path file : DurableFiles.list(checkpoint)) {
        tableBytes += file.toString().endsWith(".sst") ? Files.size(file) : 0;
      }
    }
    assertThat(valueOf(stores, "borough.storage.verified.bytes.total")).isZero().isLessThan(tableBytes);
    await(vertx.undeploy(deployment));
    await(vertx.deployVerticle(
        new StorageVerticle(new DirectMessenger(), stores, options, new ReadBounds(MAX_REPLY_BYTES, 24), 1)));
    Awaitility.await().until(() -> valueOf(stores, "borough.storage.verified.bytes.total"),
        Long.valueOf(tableBytes)::equals);
  }

  /** A few bytes of keys may ask for gigabytes of values: the answer must fit into memory and into a frame. */
  @Test
  void theValuesOfOneReadAreBounded() throws Exception {
    stores.find(SHARD).apply(1, 2, entry(put("p", "half", "x".repeat(500)), put("p", "more", "x".repeat(501)),
        put("p", "large", "x".repeat(5_000))));
    List<Asked> asked = messenger.ask(read(SHARD, "p", "half", "half"), read(SHARD, "p", "half", "more"),
        read(SHARD, "p", "large"), read(SHARD, "p", "large", "none"), read(SHARD, "p", "a"));

    assertThat(((ReadReply) await(asked.get(0).answer())).found()).hasSize(2);
    assertFails(ErrorCode.BATCH_TOO_LARGE, asked.get(1));
    assertThat(((ReadReply) await(asked.get(2).answer())).found().get(0).value().length()).isEqualTo(5_000);
    assertFails(ErrorCode.BATCH_TOO_LARGE, asked.get(3));
    assertThat(await(asked.get(4).answer())).isEqualTo(new ReadReply(List.of(new ReadResult(bytes("1"), 1))));
  }

  /** A page may pass over millions of deleted entries. */
  @Test
  void slowScansHoldUpNoRead() throws Exception {
    CountDownLatch slow = new CountDownLatch(1);
    try {
      for (int i = 0; i < options.getWorkerThreads(); i++) {
        Asked scan = new Asked(StoreFixture.all(SHARD, "p"), 30_000);
        scan.answer().onComplete(onWorker -> hold(slow));
        messenger.forward(Service.STORAGE, List.of(scan));
      }
      assertThat(ask(read(SHARD, "p", "a"))).isEqualTo(new ReadReply(List.of(new ReadResult(bytes("1"), 1))));
    } finally {
      slow.countDown();
    }
  }

  /** Work that nobody waits for any more would delay the work that somebody does wait for. */
  @Test
  void aReadAfterItsDeadlineIsNotDone() throws Exception {
    Asked late = new Asked(read(SHARD, "p", "a"), 0);
    Asked lateScan = new Asked(StoreFixture.scan(SHARD, "p", bytes(""), null, false, -1, 1, false), 0);
    messenger.forward(Service.STORAGE, List.of(late, lateScan));

    assertFails(ErrorCode.READ_TIMEOUT, late);
    assertFails(ErrorCode.READ_TIMEOUT, lateScan);
    assertThat(stores.scans().count()).isZero();
  }

  @Test
  void aScanIsReadPageByPage() throws Exception {
    ScanPage page = (ScanPage) ask(StoreFixture.scan(SHARD, "p", bytes(""), null, true, -1, 1, false));
    assertThat(StoreFixture.keys(page.entries())).containsExactly("b");
    page = (ScanPage) ask(new ScanNext(page.scanId(), null));
    assertThat(StoreFixture.keys(page.entries())).containsExactly("a");
    assertThat(page.last()).isTrue();

    assertFails(ErrorCode.SCAN_EXPIRED, messenger.ask(new ScanNext(page.scanId(), null)).get(0));
    assertFails(ErrorCode.NOT_LEADER, messenger.ask(StoreFixture.all(ShardId.of(9), "p")).get(0));
  }

  @Test
  void scansAreClosedByTheirReaderByItsEndAndByTime() throws Exception {
    ScanPage closed = (ScanPage) ask(StoreFixture.scan(SHARD, "p", bytes(""), null, false, -1, 1, true));
    ask(StoreFixture.scan(SHARD, "p", bytes(""), null, false, -1, 1, true));
    assertFails(ErrorCode.OVERLOADED, messenger.ask(StoreFixture.all(SHARD, "p")).get(0));
    assertThat(ask(new ScanClose(closed.scanId()))).isEqualTo(new Ack());
    assertThat(ask(new ScanClose(closed.scanId()))).as("again").isEqualTo(new Ack());
    assertFails(ErrorCode.SCAN_EXPIRED, messenger.ask(new ScanNext(closed.scanId(), null)).get(0));
    assertThat(stores.scans().count()).isEqualTo(1);

    messenger.peerIsGone(busId("reader.1"));
    await().until(() -> stores.scans().count() == 0);
    ScanPage idle = (ScanPage) ask(StoreFixture.scan(SHARD, "p", bytes(""), null, false, -1, 1, false));
    await().until(() -> stores.scans().count() == 0);
    assertFails(ErrorCode.SCAN_EXPIRED, messenger.ask(new ScanNext(idle.scanId(), null)).get(0));
  }

  /** Otherwise the reader's next scan could overtake the close on another worker, and find no place. */
  @Test
  void aClosedScanFreesItsPlaceWithoutAWorker() throws Exception {
    ScanPage open = (ScanPage) ask(StoreFixture.scan(SHARD, "p", bytes(""), null, false, -1, 1, true));
    CountDownLatch slow = new CountDownLatch(1);
    try {
      for (int i = 0; i < options.getWorkerThreads(); i++) {
        Asked unknown = new Asked(new ScanNext(-1, null), 30_000);
        unknown.answer().onComplete(onWorker -> hold(slow));
        messenger.forward(Service.STORAGE, List.of(unknown));
      }
      messenger.ask(new ScanClose(open.scanId()));
      await().until(() -> stores.scans().count() == 0);
    } finally {
      slow.countDown();
    }
  }

  @Test
  void sizesPropertiesAndCompactionsAreServed() throws Exception {
    Random random = new Random(1);
    for (int i = 0; i < 200; i++) {
      byte[] value = new byte[1_000];
      random.nextBytes(value);
      stores.find(SHARD).apply(1, 2 + i,
          entry(Command.of("big", new Mutation.Put(bytes("k" + i), Buffer.buffer(value)))));
    }

    assertThat(((SizeReply) ask(new SizeRequest(SHARD, "big", bytes(""), null))).bytes()).as("in memory").isPositive();
    stores.find(SHARD).checkpoint(root.resolve("c"));
    assertThat(((SizeReply) ask(new SizeRequest(SHARD, "big", bytes(""), null))).bytes()).isGreaterThan(100_000);
    assertThat(((SizeReply) ask(new SizeRequest(SHARD, "none", bytes(""), null))).bytes()).isLessThan(100_000);
    assertThat(((PropertyReply) ask(new PropertyRequest(SHARD, "rocksdb.estimate-num-keys"))).value()).isNotNull();
    assertThat(ask(new PropertyRequest(SHARD, "rocksdb.no-such"))).isEqualTo(new PropertyReply(null));
    assertThat(ask(new CompactRequest(SHARD, "big", bytes(""), null))).isEqualTo(new Ack());
    assertThat(ask(new CompactRequest(SHARD, "big", bytes("z"), bytes("a")))).as("crossed").isEqualTo(new Ack());
    assertThat(((SizeReply) ask(new SizeRequest(SHARD, "big", bytes("z"), bytes("a")))).bytes()).isZero();
    assertFails(ErrorCode.UNSUPPORTED, messenger.ask(new BootstrapRequest()).get(0));
  }

  /** The node closes its stores next: whatever is being read must have ended, and its answers sent. */
  @Test
  void stoppingAnswersWhatWasTakenAndRefusesTheRest() throws Exception {
    ask(StoreFixture.scan(SHARD, "p", bytes(""), null, false, -1, 1, true));
    List<Asked> taken = new ArrayList<>();
    for (int i = 0; i < 200; i++) {
      taken.addAll(messenger.ask(read(SHARD, "p", "a"), new CompactRequest(SHARD, "p", bytes(""), null)));
    }
    await(vertx.undeploy(deployment));

    assertThat(taken).allSatisfy(asked -> assertThat(asked.answer().isComplete()).isTrue());
    assertThat(stores.scans().count()).isZero();
    assertFails(ErrorCode.STOPPED, messenger.ask(read(SHARD, "p", "a")).get(0));
    assertThat(StoreFixture.text(stores.find(SHARD), "p", "a")).as("the stores stay open").isEqualTo("1");
  }

  /** The scan's owner would miss entries without a word. */
  @Test
  void anotherNodeNeitherReadsNorClosesAScan() throws Exception {
    long id = ((ScanPage) ask(StoreFixture.scan(SHARD, "p", bytes(""), null, true, -1, 1, false))).scanId();
    for (WireMessage foreign : List.of(new ScanNext(id, null), new ScanClose(id))) {
      Promise<WireMessage> answer = Promise.promise();
      messenger.forward(Service.STORAGE,
          List.of(new TestInbound<>(foreign, new BusId("other.1"), System.nanoTime() + 60_000_000_000L, answer)));
      await(answer.future().otherwiseEmpty());
    }
    assertThat(StoreFixture.keys(((ScanPage) ask(new ScanNext(id, null))).entries())).containsExactly("a");
  }
}
