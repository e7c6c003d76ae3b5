package io.borough.verticles.storage;

import static io.borough.verticles.storage.StoreFixture.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.borough.error.StorageException;
import io.borough.impl.command.Command;
import io.borough.impl.command.Command.Mutation;
import io.borough.impl.command.ErasureStep;
import io.borough.impl.command.OpenErasure;
import io.borough.impl.topology.Arc;
import io.borough.impl.topology.FeatureLevel;
import io.borough.impl.topology.PartitionHash;
import io.borough.testing.UnitTest;
import io.borough.verticles.entry.CommandBatch;
import io.borough.verticles.entry.LogEntry;
import io.borough.verticles.simulation.log.StoreAudit;
import io.borough.verticles.storage.apply.ExpiryIndex;
import io.borough.verticles.storage.format.KeyLayout;
import io.borough.verticles.storage.format.KeySpace;
import io.borough.verticles.storage.format.SharedPointer;
import io.vertx.core.buffer.Buffer;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The one pointer to the replies that a log entry stores. */
@UnitTest
class SharedPointersTest extends OpenStore {
  private static final long NOW_MS = 1_000;
  private static final long KEEP_MS = 100;

  private static Mutation reply(String id, long keepMs) {
    return new Mutation.StoreReply(bytes(id), bytes("reply"), keepMs);
  }

  private static Stream<Command> replies(String partition, int count) {
    return IntStream.range(0, count).mapToObj(i -> Command.of(partition, reply("id" + i, KEEP_MS)));
  }

  private void store(int level, Stream<Command> commands) {
    apply(new CommandBatch(NOW_MS, commands.map(each -> new CommandBatch.Item(null, each.toBytes())).toList())
        .toBytes(level));
  }

  private void expire(long timeMs, int limit) {
    apply(LogEntry.expire(FeatureLevel.NEWEST, timeMs, limit));
  }

  private void assertRecords(long replies, long pointers) {
    var counts = StoredRecords.count(stores, SHARD);
    assertThat(List.of(counts.getOrDefault(KeySpace.REPLY, 0L), counts.getOrDefault(KeySpace.REPLY_POINTER, 0L)))
        .as("the replies and their pointers").containsExactly(replies, pointers);
    store.checkpoint(root.resolve("checkpoint-" + index));
    StoreAudit.verify("the store", root.resolve("checkpoint-" + index));
  }

  private Buffer replyTo(String partition, String id) {
    return store.getMany(List.of(KeyLayout.reply(KeyLayout.prefix(partition), bytes(id)))).get(0).value();
  }

  @Test
  void aPointerHasTheseBytes() {
    HexFormat hex = HexFormat.of();
    byte[] value = SharedPointer.value(List.of(new byte[] {3, 1}, new byte[] {3}));
    assertThat(hex.formatHex(SharedPointer.key(0x102, 7))).isEqualTo("14" + "0000000000000102" + "0000000000000007");
    assertThat(hex.formatHex(value)).isEqualTo("01" + "00000002" + "00000002" + "0301" + "00000001" + "03");
    assertThat(SharedPointer.replies(value)).map(hex::formatHex).containsExactly("0301", "03");
    assertThatThrownBy(() -> SharedPointer.replies(Arrays.copyOf(value, value.length - 1)))
        .isInstanceOf(StorageException.class);
  }

  @Test
  void repliesSharePointersFromLevel13OnAndBothFormsExpireOnTime() {
    store(FeatureLevel.LEVEL_12, replies("old", 100));
    assertRecords(100, 100);
    store(FeatureLevel.LEVEL_13, replies("new", 100));
    assertRecords(200, 102);
    close();
    open();
    assertThat(store.nextExpiryMs()).isEqualTo(NOW_MS + KEEP_MS);
    expire(NOW_MS + KEEP_MS - 1, 1_000);
    assertRecords(200, 102);
    expire(NOW_MS + KEEP_MS, 1_000);
    assertRecords(0, 0);
    assertThat(store.nextExpiryMs()).isEqualTo(ExpiryIndex.NEVER);
  }

  @Test
  void anExpiryCountsEachReplyOfAPointerTowardsItsLimit() {
    store(FeatureLevel.LEVEL_13, replies("p", 3 * SharedPointer.MAX_REPLIES));
    expire(NOW_MS + KEEP_MS, SharedPointer.MAX_REPLIES + 1);
    assertRecords(SharedPointer.MAX_REPLIES, 1);
  }

  @Test
  void aLargeReplyAndOneWithAnotherExpiryHavePointersOfTheirOwn() {
    Buffer large = Buffer.buffer(new byte[SharedPointer.MAX_REPLY_BYTES + 1]);
    store(FeatureLevel.LEVEL_13, Stream.concat(replies("p", 2), Stream.of(Command.of("p", reply("later", 500)),
        Command.of("p", new Mutation.StoreReply(bytes("large"), large, KEEP_MS)))));
    assertRecords(4, 3);
    expire(NOW_MS + KEEP_MS, 1_000);
    assertRecords(1, 1);
    assertThat(replyTo("p", "later")).isNotNull();
  }

  /** Its pointers would otherwise have one key, since they have one revision. */
  @Test
  void theManyRepliesOfOneCommandAllExpire() {
    Command.Builder command = new Command.Builder("p");
    IntStream.range(0, 3 * SharedPointer.MAX_REPLIES).forEach(i -> command.add(reply("id" + i, KEEP_MS)));
    store(FeatureLevel.LEVEL_13, Stream.of(command.build()));
    expire(NOW_MS + KEEP_MS, 1_000);
    assertRecords(0, 0);
  }

  @Test
  void anErasureEmptiesOnlyItsPartitionsEarlierRepliesAndADropKeepsThem() {
    store(FeatureLevel.LEVEL_13, Stream.of(replies("p", 2), replies("other", 1),
        Stream.of(Command.of("other", new Mutation.Drop()), Command.of("p", new Mutation.Erase()),
            Command.of("p", reply("later", KEEP_MS)))).flatMap(each -> each));
    apply(LogEntry.erasure(FeatureLevel.NEWEST, NOW_MS, ErasureStep.SWEEP));
    assertThat(store.erasures()).map(OpenErasure::isSwept).containsExactly(true);
    assertRecords(4, 1);
    assertThat(List.of(replyTo("p", "id0"), replyTo("p", "id1"))).containsOnly(Buffer.buffer());
    assertThat(List.of(replyTo("p", "later"), replyTo("other", "id0"))).containsOnly(bytes("reply"));
    expire(NOW_MS + KEEP_MS, 1_000);
    assertRecords(0, 0);
  }

  @Test
  void afterASplitAPointerServesTheRepliesThatStay() {
    long point = PartitionHash.of("own");
    apply(LogEntry.setArc(FeatureLevel.NEWEST, NOW_MS, new Arc(0, -1, 1, List.of(), List.of())));
    store(FeatureLevel.LEVEL_13, Stream.concat(replies("foreign", 2), replies("own", 2)));
    apply(LogEntry.trim(FeatureLevel.NEWEST, NOW_MS, new Arc(point, point, 2, List.of(), List.of()), 100));
    assertRecords(2, 1);
    expire(NOW_MS + KEEP_MS, 1_000);
    assertRecords(0, 0);
  }
}
