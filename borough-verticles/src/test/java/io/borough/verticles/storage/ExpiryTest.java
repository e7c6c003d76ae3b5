package io.borough.verticles.storage;

import static io.borough.verticles.storage.StoreFixture.bytes;
import static io.borough.verticles.storage.StoreFixture.clear;
import static io.borough.verticles.storage.StoreFixture.delete;
import static io.borough.verticles.storage.StoreFixture.get;
import static io.borough.verticles.storage.StoreFixture.put;
import static io.borough.verticles.storage.StoreFixture.putFor;
import static io.borough.verticles.storage.StoreFixture.text;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.impl.command.Command;
import io.borough.impl.command.Command.Mutation;
import io.borough.impl.command.WriteId;
import io.borough.impl.message.StorageMessages.ReadResult;
import io.borough.impl.message.StorageMessages.ScanEntry;
import io.borough.testing.UnitTest;
import io.borough.verticles.entry.CommandBatch;
import io.borough.verticles.entry.CommandResult;
import io.borough.verticles.entry.CommandResult.Status;
import io.borough.verticles.entry.LogEntry;
import io.borough.verticles.storage.batch.ExpiryIndex;
import io.borough.verticles.storage.format.KeyLayout;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.rocksdb.RocksDBException;

/** Entries that expire: they are there until the entry of the log that removes them, and no longer. */
@UnitTest
class ExpiryTest extends OpenStore {
  private static final CommandResult NOTHING = new CommandResult(Status.APPLIED, 0);

  private CommandResult expire(long timeMs, int limit) {
    return apply(LogEntry.expire(1, timeMs, limit)).get(0);
  }

  /** A read that looked at a clock would see other entries than the next read, or another replica. */
  @Test
  void anEntryIsThereUntilItIsRemovedAndNeverRemovedEarly() {
    apply(1_000, putFor(50, "p", "a", "1"));
    apply(5_000, put("p", "b", "2"));
    assertThat(get(store, "p", "a")).isEqualTo(new ReadResult(bytes("1"), 1, 1_050));
    assertThat(StoreFixture.read(stores.scans(), store, StoreFixture.all(SHARD, "p"))).containsExactly(
        new ScanEntry(bytes("a"), bytes("1"), 1, 1_050), new ScanEntry(bytes("b"), bytes("2"), 2));
    assertThat(store.nextExpiryMs()).isEqualTo(1_050);
    assertThat(expire(5_000, 10)).as("a revision of its own").isEqualTo(new CommandResult(Status.APPLIED, 3));
    assertThat(text(store, "p", "a")).isNull();
    assertThat(text(store, "p", "b")).isEqualTo("2");
    assertThat(store.nextExpiryMs()).isEqualTo(ExpiryIndex.NEVER);

    apply(5_000, putFor(50, "p", "a", "3"));
    assertThat(expire(5_049, 10)).isEqualTo(NOTHING);
    assertThat(text(store, "p", "a")).isEqualTo("3");
  }

  private static Command anchor(String key, long ttlMs) {
    return Command.of("p", new Mutation.PutAnchor(bytes(key), bytes(""), ttlMs));
  }

  @Test
  void anAnchorTakesTheKeysThatBeginWithItsKeyAlong() {
    apply(1_000, anchor("b", 50), put("p", "a", "1"), put("p", "b1", "1"), put("p", "b2", "1"), put("p", "c", "1"),
        put("q", "b1", "1"));
    apply(1_040, anchor("b", 50));
    expire(1_089, 10);
    assertThat(text(store, "p", "b1")).as("renewed").isEqualTo("1");
    expire(1_090, 10);
    assertThat(StoreFixture.keys(StoreFixture.read(stores.scans(), store, StoreFixture.all(SHARD, "p"))))
        .containsExactly("a", "c");
    assertThat(text(store, "q", "b1")).isEqualTo("1");
  }

  /** A finished blob must not go with a pointer that was left behind. */
  @Test
  void anAnchorThatWasEndedInAnyWayRemovesNothing() {
    apply(1_000, anchor("a", 50), anchor("b", 50), anchor("c", 50), anchor("d", 50), anchor("e", 50), delete("p", "e"));
    apply(1_000, delete("p", "a"), put("p", "b", "1"), putFor(50, "p", "c", "1"), clear("p", "d", "e"));
    List<String> keys = List.of("a1", "b1", "c1", "d1", "e1");
    keys.forEach(key -> apply(1_000, put("p", key, "1")));
    expire(2_000, 10);
    assertThat(keys).allSatisfy(key -> assertThat(text(store, "p", key)).isEqualTo("1"));
  }

  /** The time counts from the entry that applies the write, and the log's clock never goes back. */
  @Test
  void aLeaderWhoseClockIsBehindShortensNoTimeToLive() {
    apply(9_000, put("p", "b", "1"));
    apply(1_000, putFor(50, "p", "a", "1"));
    assertThat(get(store, "p", "a").expiresMs()).isEqualTo(9_050);
  }

  @Test
  void whoeverWritesTheKeyAnewDecidesAnew() {
    apply(1_000, putFor(50, "p", "plain", "1"), putFor(50, "p", "longer", "1"), putFor(50, "p", "cleared", "1"));
    apply(1_000, put("p", "plain", "2"), putFor(99, "p", "longer", "2"));
    apply(1_000, clear("p", "c", "d"));
    apply(1_000, put("p", "cleared", "2"));
    expire(1_098, 10);
    assertThat(text(store, "p", "plain")).isEqualTo("2");
    assertThat(text(store, "p", "longer")).isEqualTo("2");
    assertThat(text(store, "p", "cleared")).isEqualTo("2");
    expire(1_099, 10);
    assertThat(text(store, "p", "longer")).isNull();
    assertThat(text(store, "p", "plain")).isEqualTo("2");
  }

  /** After a night without a cluster there may be millions: no entry may take for ever. */
  @Test
  void theOldestGoFirstAndNotMoreThanTheLimit() {
    for (int i = 0; i < 10; i++) {
      apply(1_000, putFor(100 - i, "p", "k" + i, "v"));
    }
    expire(2_000, 4);
    assertThat(StoreFixture.keys(StoreFixture.read(stores.scans(), store, StoreFixture.all(SHARD, "p"))))
        .containsExactly("k0", "k1", "k2", "k3", "k4", "k5");
    assertThat(store.nextExpiryMs()).isEqualTo(1_095);
    close();
    open();
    assertThat(store.nextExpiryMs()).as("after a restart").isEqualTo(1_095);
    expire(2_000, 100);
    assertThat(StoreFixture.read(stores.scans(), store, StoreFixture.all(SHARD, "p"))).isEmpty();
  }

  /** A session that is kept alive by a write a second would otherwise leave a trace for each of them. */
  @Test
  void aKeyThatIsWrittenAgainAndAgainHasOnePointer() throws RocksDBException {
    for (int i = 0; i < 20; i++) {
      apply(1_000 + i, putFor(100, "p", "k", "v"));
    }
    assertThat(pointers()).isEqualTo(1);
    expire(1_119, 10);
    assertThat(pointers()).isZero();
    assertThat(text(store, "p", "k")).isNull();
  }

  /** A lock that is taken for a day and given back at once would otherwise leave a trace for a day each time. */
  @Test
  void aDeletedKeyHasNoPointer() throws RocksDBException {
    apply(1_000, putFor(9_000, "p", "other", "v"));
    for (int i = 0; i < 5; i++) {
      apply(1_000 + i, putFor(5_000, "p", "k", "v"));
      apply(1_000 + i, delete("p", "k"));
    }
    assertThat(pointers()).isEqualTo(1);
  }

  /** RocksDB reads all of a value to tell when it expires: 2,048 large ones would stop the shard for seconds. */
  @Test
  void anEntryReadsOnlySoManyBytesOfWhatItRemoves() throws RocksDBException {
    String value = "v".repeat(1 << 20);
    for (int i = 0; i < 6; i++) {
      apply(1_000, putFor(50 + i, "p", "k" + i, value));
    }
    expire(2_000, 100);
    assertThat(StoreFixture.keys(StoreFixture.read(stores.scans(), store, StoreFixture.all(SHARD, "p"))))
        .as("it reaches the bound with the fourth").containsExactly("k4", "k5");
    assertThat(store.nextExpiryMs()).isEqualTo(1_054);
    expire(2_000, 100);
    assertThat(pointers()).isZero();
  }

  /** What is left behind is no more than a trace, which goes when its time comes. */
  @Test
  void anEntryReadsOnlySoManyBytesOfWhatItDeletes() throws RocksDBException {
    String value = "v".repeat(1 << 20);
    Command[] deletions = new Command[6];
    for (int i = 0; i < 6; i++) {
      apply(1_000, putFor(50, "p", "k" + i, value));
      deletions[i] = delete("p", "k" + i);
    }
    apply(1_000, deletions);
    assertThat(StoreFixture.read(stores.scans(), store, StoreFixture.all(SHARD, "p"))).isEmpty();
    assertThat(pointers()).isEqualTo(2);
    assertThat(expire(1_050, 100)).isEqualTo(NOTHING);
    assertThat(pointers()).isZero();
  }

  private long pointers() throws RocksDBException {
    Path checkpoint = root.resolve("c" + index);
    store.checkpoint(checkpoint);
    return StoreFixture.contents(checkpoint).keySet().stream().filter(key -> key.startsWith("12")).count();
  }

  /** Without it a cluster that was down cannot tell how long it was down. */
  @Test
  void aStoreKnowsTheErrorOfItsClock() {
    assertThat(store.clockLagMs()).isZero();
    assertThat(apply(LogEntry.setClockLag(1, 1_000, -3_600_000))).containsExactly(NOTHING);
    assertThat(store.clockLagMs()).isEqualTo(-3_600_000);
    close();
    open();
    assertThat(store.clockLagMs()).as("after a restart").isEqualTo(-3_600_000);
    assertThat(store.timeMs()).isEqualTo(1_000);
  }

  /** Nodes of the former version can read a store for as long as the cluster may have any. */
  @Test
  void aStoreGetsTheNewFormatWithTheFirstEntryThatNeedsIt() throws RocksDBException {
    byte[] former = new CommandBatch(0, List.of(new CommandBatch.Item(null, put("p", "a", "1").toBytes()))).toBytes(0);
    apply(former);
    assertThat(format()).isEqualTo("0002");
    close();
    open();
    apply(0, putFor(5, "p", "b", "2"));
    assertThat(format()).isEqualTo("0003");
    assertThat(text(store, "p", "a")).isEqualTo("1");
  }

  private String format() throws RocksDBException {
    Path checkpoint = root.resolve("c" + index);
    store.checkpoint(checkpoint);
    Map<String, String> contents = StoreFixture.contents(checkpoint);
    return contents.get(HexFormat.of().formatHex(KeyLayout.FORMAT_KEY));
  }

  /** The sessions are read when a store opens, and other records lie behind them. */
  @Test
  void aStoreWithSessionsAndPointersOpens() {
    apply(0, putFor(5, "p", "b", "2"));
    byte[] registration = new Command("p", 0, List.of(), List.of()).toBytes();
    apply(StoreFixture.entry(0, List.of(new CommandBatch.Item(
        WriteId.registering(new UUID(1, 2)), registration))));
    close();
    open();
    assertThat(store.sessions().size()).isEqualTo(1);
  }
}
