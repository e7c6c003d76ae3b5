package io.borough.verticles.storage;

import static io.borough.verticles.storage.StoreFixture.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.impl.async.Ticker;
import io.borough.impl.command.Command;
import io.borough.impl.command.Command.Mutation;
import io.borough.impl.command.GeneratedId;
import io.borough.impl.command.WriteId;
import io.borough.impl.command.erasure.ErasureStep;
import io.borough.impl.command.erasure.OpenErasure;
import io.borough.impl.topology.FeatureLevel;
import io.borough.impl.topology.ShardId;
import io.borough.options.FeedOptions;
import io.borough.verticles.entry.CommandBatch;
import io.borough.verticles.entry.CommandResult;
import io.borough.verticles.entry.CommandResult.Status;
import io.borough.verticles.entry.LogEntry;
import io.borough.verticles.statemachine.ShardStore;
import io.borough.verticles.storage.apply.SessionTable;
import io.borough.verticles.storage.feed.FeedWalk;
import io.borough.verticles.storage.format.KeyLayout;
import io.vertx.core.buffer.Buffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import java.util.UUID;
import org.rocksdb.RocksIterator;

/**
 * Applies random entries to one store whose limits are small. Results and sessions equal those of a model. A reply is
 * found until it expires or is released. An erasure hides earlier texts at once, and no record has one after its sweep.
 */
public final class StoreWalk {
  private static final ShardId SHARD = ShardId.of(1);
  private static final int ENTRIES = 96;
  private static final int SESSIONS = 5; // this and the next three are the least values of the store's limits
  private static final int RESULTS_OF_ONE = 8;
  private static final int RESULTS = 32;
  private static final int OPEN_ERASURES = 2;
  private static final CommandResult EXPIRED = new CommandResult(Status.EXPIRED, 0);

  private final Random random;
  private final RocksStores stores;
  private final RocksStore store;
  private final Map<UUID, Session> sessions = new TreeMap<>();
  private final List<Text> texts = new ArrayList<>();
  private final Map<Long, Command> open = new TreeMap<>(); // the erasures by revision
  private final Map<String, Long> erasedAt = new HashMap<>();
  private final int[] requests = new int[2]; // of each caller
  private long index;
  private long revision;
  private long nowMs = 1_000;

  private static final class Session {
    private final NavigableMap<Long, CommandResult> results = new TreeMap<>();
    private long firstOpen = 1;
    private long lastIndex;
    private long lastMs;
  }

  /** What one write has stored. The request is null unless that is a reply. */
  private record Text(String partition, long revision, long expiresMs, Buffer request) {
    String value() {
      return "<text " + revision + ">";
    }
  }

  private StoreWalk(Random random, RocksStores stores) {
    this.random = random;
    this.stores = stores;
    this.store = stores.find(SHARD);
  }

  /** Runs a walk. Each limit of {@link Probes} must have its least value. */
  public static void run(Random random, Path folder) {
    try (RocksStores stores = new RocksStores(StoreFixture.options(), new FeedOptions(), Ticker.SYSTEM)) {
      stores.open(SHARD, folder, null);
      new StoreWalk(random, stores).walk();
    }
  }

  /** Compares a store with a {@link ReferenceLog}, and then with the model of outboxes. Limits must be as usual. */
  public static void runReferences(Random random, Path folder) {
    try (RocksStores stores = new RocksStores(StoreFixture.options())) {
      ShardStore store = stores.open(SHARD, folder, null);
      ReferenceLog log = new ReferenceLog();
      while (log.last() < ENTRIES) {
        log.addCommands(random);
        store.apply(1, log.last(), log.entry(log.last()).bytes());
      }
      assertThat(log.difference(stores, SHARD)).as("the difference from the reference log").isNull();
    }
    OutboxModelTest.walk(random.nextLong(), folder.resolve("outboxes"), ENTRIES / 2);
  }

  private void walk() {
    while (index < ENTRIES) {
      nowMs += random.nextInt(60) == 0 ? SessionTable.IDLE_MS : random.nextInt(3) * 250;
      int choice = random.nextInt(12);
      if (choice < 3) {
        step(List.of());
      } else if (choice == 3) {
        step(open.keySet().stream().filter(each -> random.nextBoolean()).toList());
      } else {
        write();
      }
      check();
    }
    nowMs += SessionTable.IDLE_MS;
    step(List.of());
    for (int steps = 0; steps < 1_000 && store.isSweepDue(); steps++) {
      step(List.of());
    }
    assertThat(store.erasures()).as("the erasures after all sweeps").allMatch(OpenErasure::isSwept);
    check();
  }

  private void begin() {
    index++;
    sessions.values().removeIf(session -> nowMs - session.lastMs > SessionTable.IDLE_MS);
  }

  private void step(List<Long> completed) {
    begin();
    store.erasures().stream().filter(each -> each.isSwept() && completed.contains(each.revision()))
        .forEach(each -> open.remove(each.revision()));
    store.apply(1, index, LogEntry.erasure(FeatureLevel.NEWEST, nowMs, new ErasureStep(completed, 0)));
  }

  private void write() {
    begin();
    List<CommandBatch.Item> items = new ArrayList<>();
    List<CommandResult> expected = new ArrayList<>();
    UUID id = new UUID(0, random.nextInt(SESSIONS + 1));
    for (int count = random.nextInt(1, 7); count > 0; count--) {
      Session session = sessions.get(id);
      boolean registers = random.nextInt(10) < (session == null ? 8 : 1);
      long firstOpen = (session == null ? 1 : session.firstOpen) + (random.nextInt(8) == 0 ? random.nextInt(6) : 0);
      long sequence = Math.max(1, firstOpen + random.nextInt(-1, 2 * RESULTS_OF_ONE));
      WriteId write = registers ? WriteId.registering(id) : new WriteId(id, sequence, Math.min(firstOpen, sequence));
      CommandResult known = answer(write);
      Command command = known == null ? next() : StoreFixture.put("p0", "a write that", "does not happen");
      items.add(new CommandBatch.Item(write, command.toBytes()));
      expected.add(known == null ? keep(session, sequence, resultOf(command)) : known);
    }
    while (sessions.size() > SESSIONS || results() > RESULTS) {
      sessions.values().remove(
          sessions.values().stream().min(Comparator.comparingLong(each -> each.lastIndex)).orElseThrow());
    }
    assertThat(store.apply(1, index, StoreFixture.entry(nowMs, items))).as("entry %d", index).isEqualTo(expected);
  }

  private long results() {
    return sessions.values().stream().mapToLong(each -> each.results.size()).sum();
  }

  /** Returns the result of a write that is not new, or null. */
  private CommandResult answer(WriteId id) {
    Session session = sessions.computeIfAbsent(id.session(), absent -> id.registers() ? new Session() : null);
    if (session == null) {
      return EXPIRED;
    }
    session.lastIndex = index;
    session.lastMs = nowMs;
    if (id.registers()) {
      return new CommandResult(Status.APPLIED, 0);
    }
    session.firstOpen = Math.max(session.firstOpen, id.firstOpen());
    session.results.headMap(session.firstOpen).clear();
    return id.sequence() < session.firstOpen ? EXPIRED : session.results.get(id.sequence());
  }

  private static CommandResult keep(Session session, long sequence, CommandResult result) {
    session.results.put(sequence, result);
    if (session.results.size() > RESULTS_OF_ONE) {
      session.firstOpen = session.results.pollFirstEntry().getKey() + 1;
    }
    return result;
  }

  /** Returns a new write, and notes its text. A caller's requests overtake each other in pairs. */
  private Command next() {
    String partition = "p" + random.nextInt(3);
    int choice = random.nextInt(12);
    if (choice < 2) {
      return Command.of(partition, choice == 0 ? new Mutation.Erase() : new Mutation.Purge());
    }
    int caller = choice % 2;
    int number = choice < 8 ? requests[caller]++ : 0;
    long keepMs = random.nextInt(1, 6_000);
    Buffer request = choice < 8 ? new GeneratedId(new UUID(1, caller), (number ^ 1) + 2).toBuffer() : null;
    Text text = new Text(partition, revision + 1, nowMs + keepMs, request);
    texts.add(text);
    Buffer value = bytes(text.value());
    long firstOpen = Math.max(1, number - random.nextInt(3));
    return Command.of(partition, request != null ? new Mutation.StoreReply(request, value, keepMs, firstOpen)
        : choice < 10 ? new Mutation.PutExpiring(value, value, keepMs)
        : new Mutation.SetTimer(value, value, text.expiresMs()));
  }

  private CommandResult resultOf(Command command) {
    Mutation change = command.mutations().get(0);
    if (change instanceof Mutation.Erase || change instanceof Mutation.Purge) {
      if (change instanceof Mutation.Erase
          && open.values().stream().filter(each -> each.mutations().contains(change)).count() == OPEN_ERASURES) {
        return new CommandResult(Status.REFUSED, 0);
      }
      open.put(revision + 1, command);
      erasedAt.merge(command.partition(), change instanceof Mutation.Erase ? revision + 1 : 0, Math::max);
    }
    return new CommandResult(Status.APPLIED, ++revision);
  }

  private void check() {
    if (index % 4 == 0) {
      ReloadedState.verify(store);
    }
    assertThat(List.of((long) store.sessions().size(), store.sessions().answers())).as("the sessions and results")
        .isEqualTo(List.of((long) sessions.size(), results()));
    assertThat(store.erasures().stream().map(OpenErasure::revision).toList()).as("the open erasures")
        .isEqualTo(List.copyOf(open.keySet()));
    String records = records();
    String history = index % 16 == 0 ? FeedWalk.historyOf(stores.feeds(), SHARD) : "";
    for (Text text : texts) {
      boolean isErased = text.revision() < erasedAt.getOrDefault(text.partition(), 0L);
      boolean isSwept = store.erasures().stream().anyMatch(each -> each.drops() && each.isSwept()
          && each.partition().equals(text.partition()) && each.revision() > text.revision());
      if (isErased && history.contains(text.value()) || isSwept && records.contains(text.value())) {
        throw new AssertionError(text + " is left at entry " + index + ", beside " + store.erasures());
      } else if (text.request() == null && !isErased && !records.contains(text.value())) {
        throw new AssertionError(text + " is lost at entry " + index);
      } else if (text.request() != null && nowMs < text.expiresMs() && isOpen(text)) {
        assertThat(store.reads().storedReply(KeyLayout.prefix(text.partition()), text.request()).value()).as("%s", text)
            .isEqualTo(bytes(isErased ? "" : text.value()));
      }
    }
  }

  /** Returns whether no request can have released a reply. */
  private boolean isOpen(Text reply) {
    GeneratedId request = GeneratedId.of(reply.request());
    return request.sequence() >= requests[(int) request.session().getLeastSignificantBits()] - 1;
  }

  private String records() {
    StringBuilder all = new StringBuilder();
    return store.onCurrent(current -> current.use("read all records", db -> {
      try (RocksIterator each = db.newIterator()) {
        for (each.seekToFirst(); each.isValid(); each.next()) {
          all.append(new String(each.key(), StandardCharsets.ISO_8859_1))
              .append(new String(each.value(), StandardCharsets.ISO_8859_1));
        }
      }
      return all.toString();
    }));
  }
}
