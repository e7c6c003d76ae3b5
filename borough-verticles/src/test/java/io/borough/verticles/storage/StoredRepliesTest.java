package io.borough.verticles.storage;

import static io.borough.verticles.storage.StoreFixture.bytes;
import static io.borough.verticles.storage.StoreFixture.text;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.impl.command.Command;
import io.borough.impl.command.Command.Condition;
import io.borough.impl.command.Command.Mutation;
import io.borough.impl.topology.FeatureLevel;
import io.borough.testing.UnitTest;
import io.borough.verticles.entry.CommandResult;
import io.borough.verticles.entry.CommandResult.Status;
import io.borough.verticles.entry.LogEntry;
import io.borough.verticles.storage.batch.ExpiryIndex;
import io.borough.verticles.storage.format.KeyLayout;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Replies that are stored with the writes of their turns. */
@UnitTest
class StoredRepliesTest extends OpenStore {
  /** A turn that puts a value, and builds on another turn unless that is null. */
  private static Command turn(String id, String value, String former) {
    Command.Builder command = new Command.Builder("p").add(new Mutation.Put(bytes("k"), bytes(value)))
        .add(new Mutation.StoreReply(bytes(id), bytes("reply " + value), 100));
    return (former == null ? command : command.expect(bytes(former), Condition.REPLIED)).build();
  }

  private String reply(String id) {
    var found = store.reads().getMany(List.of(KeyLayout.reply(KeyLayout.prefix("p"), bytes(id)))).get(0);
    return found.value() == null ? null : found.value().toString();
  }

  /** Otherwise a turn could take effect on a state that never was. */
  @Test
  void aTurnCountsOnlyWhenTheOneThatItBuildsOnWasApplied() {
    assertThat(apply(1_000, turn("a", "1", null), turn("b", "2", "a"), turn("d", "4", "c"), turn("e", "5", "d")))
        .extracting(CommandResult::status)
        .containsExactly(Status.APPLIED, Status.APPLIED, Status.REFUSED, Status.REFUSED);
    assertThat(apply(1_000, turn("f", "6", "b"))).containsExactly(new CommandResult(Status.APPLIED, 3));
    assertThat(text(store, "p", "k")).isEqualTo("6");
    assertThat(reply("b")).isEqualTo("reply 2");
    assertThat(reply("d")).isNull();
  }

  @ParameterizedTest
  @ValueSource(ints = {FeatureLevel.TURNS, FeatureLevel.UNREAD_REPLIES})
  void aReplyIsForgottenAndItsWritesStay(int level) {
    apply(1_000, turn("a", "1", null));
    assertThat(store.nextExpiryMs()).isEqualTo(1_100);
    stores.close();
    open();
    assertThat(store.nextExpiryMs()).isEqualTo(1_100);
    apply(LogEntry.expire(level, 1_100, 10));
    assertThat(reply("a")).isNull();
    assertThat(text(store, "p", "k")).isEqualTo("1");
    assertThat(store.nextExpiryMs()).isEqualTo(ExpiryIndex.NEVER);
  }

  /** A replica of the former version stops at the bound of what it reads; this version must keep the same replies. */
  @ParameterizedTest
  @CsvSource({FeatureLevel.LIVES + ", 4", FeatureLevel.UNREAD_REPLIES + ", 0"})
  void theLevelOfAnEntryDecidesHowManyLargeRepliesItRemoves(int level, int left) {
    List<String> ids = IntStream.range(0, 20).mapToObj(i -> "request " + i).toList();
    String large = "x".repeat((int) ExpiryIndex.MAX_READ_BYTES / 16);
    ids.forEach(id -> apply(1_000, turn(id, large, null)));
    apply(LogEntry.expire(level, 1_100, 100));
    assertThat(ids.stream().filter(id -> reply(id) != null)).hasSize(left);
  }
}
