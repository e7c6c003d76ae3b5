package io.borough.verticles.storage;

import static io.borough.verticles.storage.StoreFixture.bytes;
import static io.borough.verticles.storage.StoreFixture.entry;
import static io.borough.verticles.storage.StoreFixture.put;
import static io.borough.verticles.storage.StoreFixture.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.borough.error.ErrorCode;
import io.borough.error.StorageException;
import io.borough.impl.command.Command;
import io.borough.impl.command.Command.Condition;
import io.borough.impl.command.Command.Mutation;
import io.borough.impl.command.RangeCondition;
import io.borough.impl.command.WriteId;
import io.borough.impl.topology.Arc;
import io.borough.impl.topology.FeatureLevel;
import io.borough.impl.topology.ShardId;
import io.borough.testing.LongTest;
import io.borough.testing.Seeds;
import io.borough.testing.UnitTest;
import io.borough.verticles.entry.CommandBatch.Item;
import io.borough.verticles.entry.CommandResult;
import io.borough.verticles.entry.CommandResult.Status;
import io.borough.verticles.entry.LogEntry;
import io.borough.verticles.storage.apply.EntryApplier;
import io.vertx.core.buffer.Buffer;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What a faulty leader has put into the log is refused by every replica, and a damaged copy stops its replica. */
@UnitTest
class MalformedEntriesTest extends OpenStore {
  private static final int CHECKSUM_AT = 11;
  private static final int CONTENT_AT = 15;
  private static final int ENTRIES_OF_A_STORE = 1_000; // an arc by chance refuses most writes after it
  private static final byte[] GOOD = put("p", "a", "1").toBytes();

  @Test
  void aCommandThatCannotBeReadIsRefusedAndTheOthersAreApplied() {
    byte[] later = GOOD.clone();
    later[0] = 2;
    for (byte[] bad : List.of(Arrays.copyOf(GOOD, GOOD.length - 1), Arrays.copyOf(GOOD, GOOD.length + 1), new byte[0],
        later, put("x".repeat(70_000), "a", "1").toBytes(), put("", "a", "1").toBytes())) {
      byte[] other = put("p", "other", "of " + index).toBytes();
      String value = "of " + index;

      assertThat(apply(entry(0, List.of(new Item(null, bad), new Item(null, other)))))
          .extracting(CommandResult::status).containsExactly(Status.MALFORMED, Status.APPLIED);

      assertThat(text(store, "p", "other")).isEqualTo(value);
      assertThat(text(store, "p", "a")).isNull();
    }
  }

  /** The caller has heard that nothing was written, and a copy of its write may still be on its way. */
  @Test
  void theRefusalIsRecordedWithTheWritesIdAlsoAcrossARestart() {
    UUID session = new UUID(1, 2);
    WriteId id = new WriteId(session, 1, 1);
    apply(entry(0, List.of(new Item(new WriteId(session, 0, 0), GOOD), new Item(id, new byte[] {1}))));
    stores.close();
    open();

    assertThat(apply(entry(0, List.of(new Item(id, GOOD))))).containsExactly(new CommandResult(Status.MALFORMED, 0));
    assertThat(text(store, "p", "a")).isNull();
  }

  @Test
  void anEntryWhoseContentCannotBeReadIsRefusedAsAWhole() {
    byte[] two = entry(put("p", "a", "1"), put("p", "b", "2"));
    for (byte[] bad : List.of(Arrays.copyOf(two, two.length - 1), Arrays.copyOf(two, CONTENT_AT),
        LogEntry.expire(FeatureLevel.NEWEST, 0, 0))) {
      assertThat(apply(withChecksum(bad))).containsExactly(new CommandResult(Status.MALFORMED, 0));
      assertThat(store.appliedIndex()).isEqualTo(index);
    }
    assertThat(text(store, "p", "a")).isNull();
    assertThat(apply(two)).extracting(CommandResult::revision).containsExactly(1L, 2L);
  }

  /** The other replicas apply their copies, so that a refusal would set this replica apart from them. */
  @Test
  void noFlippedBitIsAppliedOrRefused() {
    byte[] entry = entry(put("p", "a", "1"));
    int level = FeatureLevel.NEWEST;
    Arc arc = new Arc(1, 1, 1, List.of(), List.of());
    for (byte[] whole : List.of(entry, LogEntry.expire(level, 7, 1), LogEntry.setClockLag(level, 7, 1),
        LogEntry.setArc(level, 7, arc), LogEntry.setSearchArc(level, 7, arc), LogEntry.trim(11, 7, arc, 1))) {
      for (int bit = 0; bit < whole.length * Byte.SIZE; bit++) {
        byte[] damaged = whole.clone();
        damaged[bit / Byte.SIZE] ^= (byte) (1 << bit % Byte.SIZE);
        assertThatThrownBy(() -> EntryApplier.decode(SHARD, 1, damaged), "kind %d, bit %d", whole[1], bit)
            .isInstanceOf(StorageException.class);
      }
    }
    entry[entry.length - 1]++;
    assertThatThrownBy(() -> apply(entry))
        .isInstanceOfSatisfying(StorageException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.CORRUPT_DATA));
    assertThat(store.appliedIndex()).isEqualTo(-1);
  }

  @Test
  void whateverALeaderWritesNoReplicaStopsAndAllAgree() {
    applyNonsense(2 * ENTRIES_OF_A_STORE);
  }

  @Test
  @LongTest
  @Timeout(1_800)
  void whateverALeaderWritesIntoAMillionEntriesNoReplicaStopsAndAllAgree() {
    applyNonsense(1_000_000);
  }

  private void applyNonsense(int entries) {
    long seed = Seeds.forTest();
    Random random = new Random(seed);
    Set<Status> seen = EnumSet.noneOf(Status.class);
    for (int done = 0; done < entries; done += ENTRIES_OF_A_STORE) {
      try {
        applyNonsense(random, "from-" + done, seen);
      } catch (RuntimeException | AssertionError e) {
        throw new AssertionError("-Dborough.seed=" + seed + " repeats it: " + e, e);
      }
    }
    assertThat(seen).as("seed " + seed).contains(Status.APPLIED, Status.MALFORMED, Status.UNSUPPORTED);
  }

  /** One of two replicas restarts again and again: what it has stored must open, and say what memory said. */
  private void applyNonsense(Random random, String name, Set<Status> seen) {
    ShardId other = ShardId.of(2);
    stores.find(SHARD).close();
    stores.open(SHARD, root.resolve(name + "-a"), null);
    stores.open(other, root.resolve(name + "-b"), null);
    for (int i = 1; i <= ENTRIES_OF_A_STORE; i++) {
      byte[] entry = withChecksum(mutated(valid(random, i), random));
      List<CommandResult> results = stores.find(SHARD).apply(1, i, entry);
      assertThat(stores.find(other).apply(1, i, entry)).isEqualTo(results);
      results.forEach(result -> seen.add(result.status()));
      if (i % (ENTRIES_OF_A_STORE / 2) == 0) {
        stores.find(other).close();
        stores.open(other, root.resolve(name + "-b"), null);
      }
    }
    stores.find(other).close();
  }

  private static byte[] valid(Random random, long timeMs) {
    int level = FeatureLevel.NEWEST;
    return switch (random.nextInt(20)) {
      case 0, 1 -> LogEntry.expire(level, timeMs, 1 + random.nextInt(9));
      case 2 -> LogEntry.setClockLag(level, timeMs, random.nextInt(9));
      case 3 -> LogEntry.setArc(level, timeMs, new Arc(1, 1, 1, List.of(), List.of()));
      default -> {
        List<Item> items = new ArrayList<>();
        for (int i = random.nextInt(3); i >= 0; i--) {
          int sequence = random.nextInt(4) == 0 ? 0 : (int) timeMs + random.nextInt(3);
          items.add(new Item(random.nextBoolean() ? null : new WriteId(new UUID(0, 1), sequence, sequence / 2),
              command(random).toBytes()));
        }
        yield entry(timeMs, items);
      }
    };
  }

  private static Command command(Random random) {
    Buffer key = bytes("k" + random.nextInt(3));
    List<Condition> conditions = List.of(new Condition(key, Condition.PRESENT), new Condition(key, Condition.REPLIED),
        new RangeCondition(key, null, 0, 0).toCondition());
    List<Mutation> mutations = List.of(new Mutation.Put(key, key), new Mutation.Delete(key), new Mutation.Drop(),
        new Mutation.PutExpiring(key, key, 5), new Mutation.Clear(key, null), new Mutation.StoreReply(key, key, 5),
        new Mutation.SetTimer(key, key, random.nextInt(9) - 4), new Mutation.RemoveTimer(key, random.nextInt(3)));
    return new Command("p", 0, random.nextInt(3) == 0 ? List.of(conditions.get(random.nextInt(3))) : List.of(),
        random.ints(2, 0, mutations.size()).mapToObj(mutations::get).toList());
  }

  /** Changes the kind, the clock or the content, or nothing. */
  private static byte[] mutated(byte[] entry, Random random) {
    byte[] bytes = entry;
    for (int i = random.nextInt(3); i > 0 && bytes.length > CONTENT_AT; i--) {
      int at = CONTENT_AT + random.nextInt(bytes.length - CONTENT_AT);
      switch (random.nextInt(12)) {
        case 0 -> bytes = Arrays.copyOf(bytes, at);
        case 1 -> bytes = Arrays.copyOf(bytes, bytes.length + 1);
        case 2 -> bytes[1] = (byte) random.nextInt(6);
        case 3 -> bytes[3 + random.nextInt(Long.BYTES)] ^= (byte) (random.nextInt(100) == 0 ? random.nextInt() : 0);
        case 4, 5 -> Arrays.fill(bytes, at, Math.min(bytes.length, at + 1 + random.nextInt(Long.BYTES)), (byte) -1);
        case 6, 7 -> bytes[at] = (byte) random.nextInt(12);
        default -> bytes[at] ^= (byte) (1 << random.nextInt(Byte.SIZE));
      }
    }
    return bytes;
  }

  private static byte[] withChecksum(byte[] entry) {
    CRC32C crc = new CRC32C();
    crc.update(entry, 0, CHECKSUM_AT);
    crc.update(entry, CONTENT_AT, entry.length - CONTENT_AT);
    return ByteBuffer.wrap(entry).putInt(CHECKSUM_AT, (int) crc.getValue()).array();
  }
}
