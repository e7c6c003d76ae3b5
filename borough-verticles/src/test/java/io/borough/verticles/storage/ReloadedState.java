package io.borough.verticles.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.verticles.statemachine.ShardStore;
import io.borough.verticles.storage.apply.EntryApplier;
import io.borough.verticles.storage.apply.StoreMemory;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.Collection;
import java.util.Map;
import java.util.Set;

/** Checks that what a store holds in memory equals what it would load from its database after a restart. */
public final class ReloadedState {
  /** The fields that a database does not determine, or that only serve one entry. */
  private static final Set<String> UNSTORED = Set.of("EntryApplier.store", "EntryApplier.writes", "StoreMemory.digests",
      "StoreMemory.indexes", "StoreMemory.outboxRecords", "StoreMemory.taskRecords", "StoreMemory.rangeDeletions",
      "HoldApplier.position", "HoldApplier.changedIndex", "SessionTable.index", "SessionTable.timeMs",
      "ReplyTable.index", "ReplyTable.nextExpiryMs", "ReplySession.mostReplies", "ErasureTable.replies",
      "ErasureTable.bounded", "ErasureTable.index", "ErasureTable.timersMs", "StoreMemory.emptyRanges",
      "FloorApplier.markRevision", "OpenImports.latest");

  private ReloadedState() {}

  /** Checks a store that has just applied an entry. */
  public static void verify(ShardStore store) {
    EntryApplier live = ((RocksStore) store).entries();
    EntryApplier loaded = ((RocksStore) store).onCurrent(((RocksStore) store)::load);
    assertThat(describe(live)).as("the memory of a store at entry %d", store.appliedIndex())
        .isEqualTo(describe(loaded));
    verifyNextTimes(live.memory(), loaded.memory());
  }

  private static void verifyNextTimes(StoreMemory live, StoreMemory loaded) {
    assertThat(live.nextExpiryMs()).as("the next expiry").isLessThanOrEqualTo(loaded.nextExpiryMs());
    assertThat(live.timers().nextMs()).as("the next timer").isEqualTo(loaded.timers().nextMs());
    assertThat(live.delayedMessages().nextMs()).as("the next message").isEqualTo(loaded.delayedMessages().nextMs());
  }

  private static String describe(Object value) {
    if (value instanceof Map<?, ?> map) {
      return map.entrySet().stream().map(each -> each.getKey() + "=" + describe(each.getValue())).sorted().toList()
          .toString();
    } else if (value instanceof Collection<?> all) {
      return all.stream().map(ReloadedState::describe).toList().toString();
    } else if (value == null || !value.getClass().getName().startsWith("io.borough.verticles.")) {
      return Arrays.deepToString(new Object[] {value});
    }
    StringBuilder text = new StringBuilder("{");
    for (Field field : value.getClass().getDeclaredFields()) {
      if (!Modifier.isStatic(field.getModifiers())
          && !UNSTORED.contains(value.getClass().getSimpleName() + "." + field.getName())) {
        field.setAccessible(true);
        try {
          text.append(field.getName()).append(": ").append(describe(field.get(value))).append("; ");
        } catch (IllegalAccessException e) {
          throw new AssertionError(e);
        }
      }
    }
    return text.append('}').toString();
  }
}
