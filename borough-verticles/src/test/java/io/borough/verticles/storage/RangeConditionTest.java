package io.borough.verticles.storage;

import static io.borough.verticles.storage.StoreFixture.bytes;
import static io.borough.verticles.storage.StoreFixture.entry;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.impl.command.Command;
import io.borough.impl.command.Command.Mutation;
import io.borough.impl.command.RangeCondition;
import io.borough.impl.topology.ShardId;
import io.borough.testing.UnitTest;
import io.borough.verticles.entry.CommandResult.Status;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Writes that depend on a range, in a partition that has the keys b, c and d with the revisions 1 to 3. */
@UnitTest
class RangeConditionTest {
  private static final Mutation WRITE = put("z");

  @TempDir
  Path root;

  private RocksStores stores;
  private long index;

  @BeforeEach
  void open() {
    stores = new RocksStores(StoreFixture.options());
    stores.open(ShardId.of(1), root.resolve("store-" + index), null); // another store each time
    apply(Command.of("p", put("b")), Command.of("p", put("c")), Command.of("p", put("d")),
        Command.of("other", put("c")));
  }

  @AfterEach
  void close() {
    stores.close();
  }

  private static Mutation put(String key) {
    return new Mutation.Put(bytes(key), bytes("value"));
  }

  private List<Status> apply(Command... commands) {
    return stores.find(ShardId.of(1)).apply(1, ++index, entry(1_000, commands)).stream().map(each -> each.status())
        .toList();
  }

  private static Command when(String from, String to, int entries, long newest) {
    RangeCondition range = new RangeCondition(bytes(from), to == null ? null : bytes(to), entries, newest);
    return new Command("p", 0, List.of(range.toCondition()), List.of(WRITE));
  }

  private Status then(Mutation change, Command dependent) {
    apply(Command.of("p", change));
    return apply(dependent).get(0);
  }

  @Test
  void aWriteCountsWhenTheRangeIsAsItWas() {
    assertThat(apply(when("", "z", 3, 3), when("c", "d", 1, 2), when("x", "z", 0, 0), when("z", "a", 0, 0)))
        .containsOnly(Status.APPLIED);
    assertThat(apply(when("", "z", 2, 3), when("", "z", 4, 3), when("", "z", 3, 2)))
        .containsOnly(Status.REFUSED);
  }

  /** Each of them leaves the revisions of all keys that the scan has found as they were. */
  @Test
  void aNewKeyAndAMissingOneAreNoticed() {
    assertThat(then(put("bb"), when("b", "d", 2, 2))).isEqualTo(Status.REFUSED);
    assertThat(then(new Mutation.Delete(bytes("d")), when("d", null, 1, 3))).isEqualTo(Status.REFUSED);
    assertThat(then(new Mutation.Clear(bytes("c"), bytes("cc")), when("c", "d", 1, 2))).isEqualTo(Status.REFUSED);
    assertThat(then(put("e"), when("b", "bb", 1, 1))).as("outside of the range").isEqualTo(Status.APPLIED);
  }

  /** The store does not have them yet when the next command is decided. */
  @Test
  void whatTheSameLogEntryHasWrittenIsNoticed() {
    for (Mutation change : List.of(put("cc"), new Mutation.Delete(bytes("c")),
        new Mutation.Clear(bytes("a"), bytes("cc")), new Mutation.Drop())) {
      assertThat(apply(Command.of("p", change), when("c", "d", 1, 2)))
          .containsExactly(Status.APPLIED, Status.REFUSED);
      close();
      open();
    }
    assertThat(apply(Command.of("other", put("c")), when("c", "d", 1, 2))).containsOnly(Status.APPLIED);
  }
}
