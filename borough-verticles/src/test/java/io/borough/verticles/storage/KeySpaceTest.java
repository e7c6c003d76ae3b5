package io.borough.verticles.storage;

import static io.borough.verticles.storage.StoreFixture.bytes;
import static io.borough.verticles.storage.StoreFixture.putFor;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Payload;
import io.borough.impl.client.outbox.StoredMessage;
import io.borough.impl.command.Command;
import io.borough.impl.command.Command.Mutation;
import io.borough.impl.command.GeneratedId;
import io.borough.impl.command.OutboxChange;
import io.borough.impl.command.TaskChange;
import io.borough.impl.command.WriteId;
import io.borough.impl.command.erasure.ErasureStep;
import io.borough.impl.command.erasure.OpenErasure;
import io.borough.impl.message.StorageMessages.ExportOpen;
import io.borough.impl.message.StorageMessages.PartitionsRequest;
import io.borough.impl.message.outbox.OutboxMessages.DeliveryFailure;
import io.borough.impl.topology.Arc;
import io.borough.impl.topology.FeatureLevel;
import io.borough.impl.topology.PartitionHash;
import io.borough.testing.ManualTicker;
import io.borough.testing.UnitTest;
import io.borough.verticles.entry.CommandBatch;
import io.borough.verticles.entry.LogEntry;
import io.borough.verticles.storage.erasure.ErasureLayout;
import io.borough.verticles.storage.format.JournalLayout;
import io.borough.verticles.storage.format.KeyLayout;
import io.borough.verticles.storage.format.KeyLayout.Expiring;
import io.borough.verticles.storage.format.KeySpace;
import io.borough.verticles.storage.format.KeySpace.Effect;
import io.borough.verticles.storage.format.KeySpace.Trait;
import io.borough.verticles.storage.inventory.ExportCursor;
import io.borough.verticles.storage.query.PartitionQueries;
import io.borough.verticles.storage.rocks.NativeDb;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.rocksdb.RocksIterator;

/** Holds each column of {@link KeySpace} against a store in which two partitions have records of every kind. */
@UnitTest
class KeySpaceTest extends OpenStore {
  private static final long NOW_MS = 1_000;
  private static final long HOUR_MS = 3_600_000;
  private static final String GONE = "leaver";
  private static final Buffer SECRET = bytes("secret");

  private Map<String, String> others; // the records before the partition GONE had any
  private Map<String, String> full;
  private final Map<String, String> journals = new HashMap<>(); // as they were before they were settled

  @BeforeEach
  void fillEverySpace() {
    apply(NOW_MS, Command.of("complete", new Mutation.Erase()), Command.of("open", new Mutation.Erase()));
    apply(LogEntry.erasure(FeatureLevel.NEWEST, NOW_MS, ErasureStep.SWEEP));
    apply(LogEntry.erasure(FeatureLevel.NEWEST, NOW_MS, new ErasureStep(List.of(1L), 0)));
    others = fill("stayer");
    full = fill(GONE);
  }

  private Map<String, String> fill(String partition) {
    UUID session = new UUID(1, index);
    Buffer message =
        new StoredMessage(StoredMessage.encode(Payload.of("secret")), null, null, 0, null, null).toBuffer();
    byte[] put = putFor(HOUR_MS, partition, "secret", "secret").toBytes();
    apply(StoreFixture.entry(NOW_MS, List.of(new CommandBatch.Item(WriteId.registering(session), put),
        new CommandBatch.Item(new WriteId(session, 1, 1), put))));
    long sent = (store.revision() + 1) * OutboxChange.MAX_MESSAGES;
    apply(NOW_MS, Stream.<Mutation>of(
        new OutboxChange.Send("r", message, 0),
        new OutboxChange.NoteFailure("r", sent, new DeliveryFailure(sent, 1, "secret", null).toBuffer(), 1),
        new OutboxChange.Send("r", message, HOUR_MS),
        new OutboxChange.AddDeadLetter(7, "r", message, OutboxStoreTest.refusal(7)),
        new OutboxChange.SetMark("s", 9),
        new Mutation.SetTimer(SECRET, SECRET, HOUR_MS),
        new Mutation.StoreReply(bytes("id"), SECRET, HOUR_MS),
        new Mutation.StoreReply(new GeneratedId(session, 1).toBuffer(), SECRET, 15_000, 1),
        new TaskChange.Start("secret", "mail", SECRET))
        .map(change -> Command.of(partition, change)).toArray(Command[]::new));
    journals.putAll(in(KeySpace.JOURNAL, records()));
    store.settle(JournalLayout.values());
    return records();
  }

  /** Returns all records but the applied index and the arc, with a character for each byte. */
  private Map<String, String> records() {
    Map<String, String> records = new HashMap<>();
    store.onCurrent(current -> current.use("read", db -> {
      try (RocksIterator each = db.newIterator()) {
        for (each.seekToFirst(); each.isValid(); each.next()) {
          records.put(text(each.key()), text(each.value()));
        }
      }
      records.remove(text(KeyLayout.ARC_KEY));
      return records.remove(text(KeyLayout.APPLIED_KEY));
    }));
    return records;
  }

  private void replaceRecords(Map<String, String> next) {
    store.onCurrent(current -> current.use("replace", db -> {
      NativeDb.drained(db).deleteRange(KeySpace.ENTRY.prefix(), new byte[] {-1});
      for (Map.Entry<String, String> each : next.entrySet()) {
        NativeDb.drained(db).put(each.getKey().getBytes(ISO_8859_1), each.getValue().getBytes(ISO_8859_1));
      }
      return null;
    }));
  }

  private static String text(byte[] bytes) {
    return new String(bytes, ISO_8859_1);
  }

  private static Map<String, String> in(KeySpace space, Map<String, String> records) {
    Map<String, String> found = new HashMap<>(records);
    found.keySet().removeIf(key -> key.charAt(0) != space.id());
    return found;
  }

  private void assertEffects(Function<KeySpace, Effect> column) {
    store.settle(JournalLayout.values());
    Map<String, String> after = records();
    store.erasures().stream().filter(OpenErasure::isOfSplit)
        .forEach(purge -> after.remove(text(ErasureLayout.open(purge.revision()))));
    after.remove(text(ErasureLayout.SEARCH_ARC_KEY)); // which the store's first arc has added
    for (KeySpace space : KeySpace.values()) {
      Map<String, String> expected = in(space, full);
      switch (column.apply(space)) {
        case KEPT, STALE -> assertThat(after).as("%s", space).containsAllEntriesOf(expected);
        case CLEARED, REMOVED, SWEPT -> assertThat(in(space, after)).as("%s", space).isEqualTo(in(space, others));
        case RECOUNTED -> assertThat(in(space, after)).as("%s", space).containsOnlyKeys(expected.keySet())
            .isNotEqualTo(expected);
        case AWAITED -> assertThat(in(space, after)).as("%s", space).isEmpty();
        default -> {
          expected.replaceAll((key, value) -> key.contains(GONE) ? value.replace("secret", "") : value);
          assertThat(in(space, after)).as("%s", space).isEqualTo(expected);
        }
      }
    }
    for (Expiring kind : Expiring.values()) {
      assertThat(column.apply(kind.pointers()) == Effect.STALE).as("%s", kind)
          .isEqualTo(in(kind.pointers(), after).size() > in(kind.records(), after).size());
    }
    store.checkpoint(root.resolve("after"));
    assertThat(OutboxStoreTest.problemsOf(root.resolve("after"))).isEmpty();
  }

  @Test
  void everySpaceThatIsWrittenOrThatALayoutDescribesHasOneRow() throws IOException {
    full.putAll(journals);
    List<Integer> rows = Stream.of(KeySpace.values()).map(space -> (int) space.id()).toList();
    assertThat(full.keySet().stream().map(key -> (int) key.charAt(0)).distinct().sorted()).isEqualTo(rows);
    List<Integer> described = new ArrayList<>();
    try (Stream<Path> files = Files.walk(Path.of("src/main/java/io/borough/verticles/storage"))) {
      for (Path layout : files.filter(Files::isRegularFile).toList()) {
        Pattern.compile(" \\* (\\p{XDigit}{2}) \\|").matcher(Files.readString(layout)).results()
            .forEach(line -> described.add(Integer.parseInt(line.group(1), 16)));
      }
    }
    assertThat(described).hasSameElementsAs(rows);
  }

  @Test
  void theRowsSayWhereKeysNameTheirPartitionAndWhereUsersContentIs() {
    String name = text(KeyLayout.prefix(GONE)).substring(1);
    full.putAll(journals);
    for (KeySpace space : KeySpace.values()) {
      assertThat(in(space, full).keySet().stream().mapToInt(key -> key.indexOf(name)).max()).as("%s", space)
          .hasValue(space.isByPartition() ? 1 : space.keyed() == KeySpace.Keyed.BY_TIME ? 1 + Long.BYTES : -1);
      assertThat(in(space, full).toString().contains("secret")).as("%s", space).isEqualTo(space.is(Trait.CONTENT));
    }
  }

  @Test
  void aDropDoesWhatTheRowsSay() {
    apply(NOW_MS, Command.of(GONE, new Mutation.Drop()));
    assertEffects(KeySpace::onDrop);
  }

  @Test
  void anErasureDoesWhatTheRowsSay() {
    apply(NOW_MS, Command.of(GONE, new Mutation.Erase()));
    apply(LogEntry.expire(FeatureLevel.NEWEST, 20_000, 10));
    apply(LogEntry.erasure(FeatureLevel.NEWEST, 20_000, ErasureStep.SWEEP));
    assertEffects(KeySpace::onErasure);
  }

  /** Each entry examines one record, and continues in a store that was opened anew. */
  @Test
  void aTrimDoesWhatTheRowsSayAndLeavesNoContentOfTheOtherHalf() {
    long stayer = PartitionHash.of("stayer");
    others.keySet().removeIf(key -> key.charAt(0) == KeySpace.OPEN_ERASURE.id()); // of a partition that leaves too
    apply(LogEntry.setArc(FeatureLevel.NEWEST, NOW_MS, new Arc(0, -1, 1, List.of(), List.of())));
    byte[] trim = LogEntry.trim(FeatureLevel.NEWEST, NOW_MS, new Arc(stayer, stayer, 2, List.of(), List.of()), 1);
    int entries = 0;
    do {
      apply(trim);
      Path copy = root.resolve("copy-" + ++entries);
      store.checkpoint(copy);
      store.install(copy);
    } while (store.untrimmed() != null);

    assertThat(entries).isGreaterThan(5);
    assertEffects(KeySpace::onSplit);
    for (KeySpace space : KeySpace.where(each -> each.is(Trait.CONTENT))) {
      assertThat(in(space, records()).toString()).as("%s", space).doesNotContain(GONE);
    }
  }

  @Test
  void exportsAndListsReadTheSpacesThatTheRowsSay() {
    for (KeySpace space : KeySpace.values()) {
      replaceRecords(in(space, full));
      ExportCursor export = store.export(new ExportOpen(SHARD, GONE, 9, true, false), 1 << 20, null);
      int records = export.page(0, null).entries().size() - 1; // behind the summary
      export.close();
      assertThat(records).as("%s", space).isEqualTo(space.is(Trait.EXPORTED) ? 1 : 0);
      assertThat(PartitionQueries.list(store, new PartitionsRequest(SHARD, 0, null, "", 9, 0), new ManualTicker())
          .names())
          .as("%s", space).hasSize(space.is(Trait.LISTED) ? 2 : 0);
    }
  }

  @Test
  void verifyFindsAKeyWithAWrongHashInEverySpaceOfPartitions() {
    for (KeySpace space : KeySpace.where(KeySpace::isByPartition)) {
      Map<String, String> damaged = new HashMap<>(full);
      in(space, full).forEach((key, value) -> damaged.put(key.replace(GONE, "beaver"), value));
      replaceRecords(damaged);
      store.checkpoint(root.resolve(space.name()));
      assertThat(OutboxStoreTest.problemsOf(root.resolve(space.name()))).as("%s", space).singleElement().asString()
          .contains("that no version writes");
    }
  }
}
