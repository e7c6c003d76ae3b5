package io.borough.verticles.simulation.workload.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.error.ErrorCode;
import io.borough.impl.message.backup.BackupMessages.BackupFile;
import io.borough.impl.message.backup.BackupMessages.Checkpointed;
import io.borough.impl.stream.Digests;
import io.borough.impl.topology.NodeId;
import io.borough.impl.topology.ShardId;
import io.borough.verticles.backup.store.BackupId;
import io.borough.verticles.backup.store.BackupStore;
import io.borough.verticles.backup.store.BackupTarget;
import io.borough.verticles.backup.store.ChainVerifier;
import io.borough.verticles.backup.store.ErasureRecord;
import io.borough.verticles.backup.store.Lineage;
import io.borough.verticles.backup.store.LogFile;
import io.borough.verticles.backup.store.Manifest;
import io.borough.verticles.backup.store.Moment;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.LongFunction;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Takes a target in memory through random backups, moments, failed attempts, losses and erasures, which a cluster
 * rarely makes in one run. After each step the target has exactly the objects of a model, and its verification finds
 * exactly the gaps that the walk has made. The backups of other clusters stay.
 */
final class TargetWalk {
  private static final String CLUSTER = new UUID(0x0123abcdL << 32, 1).toString();
  private static final BackupId ANY = BackupId.of(CLUSTER, 1);
  private static final ShardId SHARD = ShardId.of(1);
  private static final NodeId NODE = new NodeId("n1");
  private static final int STEPS = 40;

  private final Map<String, byte[]> stored = new ConcurrentSkipListMap<>();
  private final BackupTarget target = new BackupTarget(new MemoryStore(stored));
  private final Map<String, Long> owners = new TreeMap<>(); // the expected objects, with the numbers of their attempts
  private final NavigableMap<Long, Manifest> backups = new TreeMap<>();
  private final NavigableMap<Long, Moment> moments = new TreeMap<>();
  private final Set<Long> gaps = new TreeSet<>(); // the moments that lack their first entry
  private final List<ErasureRecord> erasures = new ArrayList<>();
  private final Random random;
  private final int keep;

  TargetWalk(Random random) {
    this.random = random;
    this.keep = random.nextInt(1, 4);
  }

  void run() {
    final Manifest relative = foreign(Lineage.successorOf(CLUSTER, new UUID(-1, 2)));
    final Manifest stranger = foreign(new UUID(0, 2).toString());
    for (long number = 1; number <= STEPS; number++) {
      BackupId id = new BackupId(ANY.cluster(), number);
      switch (random.nextInt(10)) {
        case 0, 1, 2 -> backUp(id);
        case 3 -> erase(number);
        case 4 -> loseMoment();
        default -> backUpLog(id, false);
      }
      compare(number);
    }
    target.erasures().addForRelatives(CLUSTER, erasures);
    assertThat(target.erasures().list(relative.id()).stream().map(ErasureRecord::point)).isEqualTo(
        erasures.stream().filter(each -> each.timeMs() > relative.timeMs()).map(ErasureRecord::point).toList());
    assertThat(target.erasures().list(stranger.id())).isEmpty();
    assertThat(List.of(relative, stranger)).allMatch(
        each -> each.equals(target.manifest(each.id())) && stored.containsKey(each.files().get(0).object()));
  }

  private Manifest foreign(String cluster) {
    BackupId id = BackupId.of(cluster, random.nextInt(1, STEPS));
    return complete(cluster, id, List.of(upload(id::file, "CURRENT", new byte[1])));
  }

  private void backUp(BackupId id) {
    Manifest former = backups.isEmpty() ? null : backups.lastEntry().getValue();
    long after = former == null ? 0 : former.number();
    long discarded = highest(name -> name.endsWith(".part"));
    BackupTarget.Survey found = target.survey(ANY);
    assertThat(found).isEqualTo(new BackupTarget.Survey(highest(name -> !name.startsWith("logs/")), former, discarded));
    target.cleanBefore(id, found, keep);
    expectPruned();
    owners.keySet().removeAll(files(number -> number > after && number <= discarded));
    owners.entrySet().removeIf(each -> each.getKey().endsWith(".part") && each.getValue() < discarded);
    Set<String> shareable = files(number -> number > after);
    shareable.addAll(objects(Stream.ofNullable(former)));
    assertThat(target.shareable(id).keySet()).as("the files that %s may share", id).isEqualTo(shareable);
    List<BackupFile> files = random.ints(1, 9).distinct().limit(2).mapToObj(byte[]::new).map(content -> upload(
        hash -> shareable.stream().filter(name -> name.endsWith(hash)).findFirst().orElse(id.file(hash)),
        content.length + ".sst", content)).toList();
    if (random.nextInt(5) > 0) {
      backUpLog(id, true);
    }
    if (random.nextInt(3) > 0) {
      backups.put(id.number(), complete(CLUSTER, id, files));
      return;
    }
    boolean isFull = random.nextBoolean();
    long bytes = random.nextInt(16);
    target.discardUnlessUseful(id, bytes, ErrorCode.BACKUP_FAILED.failure(isFull ? "quota exceeded" : "no answer"));
    long leftBytes = files(number -> number > after).stream().mapToLong(name -> stored.get(name).length).sum();
    if (leftBytes > (isFull ? 0 : Math.max(bytes, former == null ? 0 : former.info().bytes()))) {
      owners.put(id.manifest() + ".discarded.part", id.number());
    }
  }

  private void expectPruned() {
    while (backups.size() > keep) {
      backups.pollFirstEntry();
    }
    if (!backups.isEmpty()) {
      moments.headMap(backups.firstKey()).clear();
      erasures.removeIf(each -> each.lastAttempt() < backups.firstKey());
      Set<String> needed = objects(backups.values().stream());
      backups.values().forEach(each -> needed.add(each.id().manifest()));
      moments.values().forEach(each -> needed.add(each.id().manifest()));
      Set<Long> logs = new TreeSet<>(moments.keySet());
      moments.values().forEach(each -> logs.add(each.previous())); // a lost manifest may be put back
      owners.entrySet().removeIf(each -> each.getKey().startsWith("logs/")
          ? each.getValue() <= backups.firstKey()
              || each.getValue() < backups.lastKey() && !logs.contains(each.getValue())
          : each.getValue() < backups.lastKey() && !needed.contains(each.getKey()));
    }
  }

  /** Makes a moment that ends at the index of twice its number. It may pass the last one by, or fail. */
  private void backUpLog(BackupId id, boolean mayBegin) {
    Long before = moments.isEmpty() || mayBegin && random.nextInt(3) == 0 ? null
        : moments.floorKey(moments.lastKey() - Math.max(0, random.nextInt(-6, 4)));
    if (before != null && random.nextInt(6) == 0) {
      gaps.add(id.number());
    }
    BackupFile log = before == null ? null : upload(id::logFile, LogFile.NAME, entries(before, id.number()));
    if (random.nextInt(6) > 0 && (mayBegin || log != null)) {
      long timeMs = 1_000 * id.number();
      Moment moment = new Moment(CLUSTER, id.number(), before == null ? 0 : before, timeMs, 11, 1, List.of(
          new Moment.Cut(SHARD, new UUID(1, 2), NODE, 3, 2 * id.number(), 4, anyLong(), timeMs + 10, log)), List.of());
      target.log().complete(moment);
      target.log().discard(id); // as after a lost reply
      moments.put(id.number(), moment);
      owners.put(moment.id().manifest(), id.number());
    } else if (log != null && random.nextBoolean()) {
      target.log().discard(id);
      owners.remove(log.object());
    }
  }

  private byte[] entries(long previous, long number) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    try {
      LogFile.Writer writer = new LogFile.Writer(out, SHARD);
      for (long index = 2 * previous + (gaps.contains(number) ? 2 : 1); index <= 2 * number; index++) {
        writer.append(3, index, new byte[random.nextInt(3)]);
      }
      writer.finish();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return out.toByteArray();
  }

  private void loseMoment() {
    Moment lost = moments.remove((long) random.nextInt(STEPS));
    if (lost != null) {
      stored.remove(lost.id().manifest());
      owners.remove(lost.id().manifest());
    }
  }

  /** Records an erasure as purging, and then as completed up to twice. The highest attempt counts. */
  private void erase(long number) {
    long point = anyLong();
    LongFunction<ErasureRecord> upTo =
        last -> new ErasureRecord(point, ErasureRecord.hashOf("p" + number), STEPS - number, 1_000 * number, last);
    long[] attempts = random.longs(random.nextInt(3), number, number + 9).toArray();
    LongStream.concat(LongStream.of(ErasureRecord.PURGING), LongStream.of(attempts))
        .forEach(last -> target.erasures().add(ANY, upTo.apply(last)));
    erasures.add(upTo.apply(LongStream.of(attempts).max().orElse(ErasureRecord.PURGING)));
  }

  private void compare(long number) {
    assertThat(stored.keySet().stream().filter(name -> name.contains("/" + ANY.cluster()))
        .filter(name -> !name.startsWith("erasures/")).toList()).as("the objects after step %d", number)
        .isEqualTo(List.copyOf(owners.keySet()));
    assertThat(target.erasures().list(ANY)).isEqualTo(erasures);
    Long last = moments.floorKey(number);
    assertThat(target.log().newest(ANY)).isEqualTo(
        last == null || backups.higherKey(last) != null ? null : moments.get(last));
    NavigableSet<Long> holders = new TreeSet<>(backups.keySet());
    Set<String> listed = objects(backups.values().stream());
    files(any -> true).stream().filter(name -> !listed.contains(name)).map(owners::get).forEach(holders::add);
    moments.keySet().stream().limit(1).filter(first -> holders.floor(first) == null).forEach(holders::add);
    long upTo = random.nextLong(number + 1);
    assertThat(target.erasures().holders(ANY, upTo).stream().map(BackupId::number))
        .containsExactlyElementsOf(holders.headSet(upTo, true));
    if (!backups.isEmpty() && number % 4 == 0) {
      new ChainModel(backups.keySet(), moments.values().stream().map(Moment::id).toList())
          .check(target.log().chain(ANY), random);
      Collection<Moment> later = moments.tailMap(backups.firstKey(), false).values();
      assertThat(new ChainVerifier(target, line -> { }).verify(backups.lastEntry().getValue().id(), true).problems())
          .hasSize((int) later.stream().filter(each -> moments.containsKey(each.previous())
              ? gaps.contains(each.number()) : each.previous() >= backups.firstKey()).count());
    }
  }

  private BackupFile upload(UnaryOperator<String> objectOfHash, String name, byte[] content) {
    String hash = HexFormat.of().formatHex(Digests.sha256().digest(content));
    BackupFile file = new BackupFile(SHARD, name, objectOfHash.apply(hash), content.length, hash);
    target.upload(file, () -> new ByteArrayInputStream(content));
    expect(file.object());
    return file;
  }

  private Manifest complete(String cluster, BackupId id, List<BackupFile> files) {
    Manifest manifest = new Manifest("shop", cluster, id.number(), 1_000 * id.number(), 11, 1, 2, 3,
        List.of(new Manifest.Shard(SHARD, anyLong(), NODE, new Checkpointed(4, 6, 5), files)));
    target.complete(manifest);
    expect(id.manifest());
    return manifest;
  }

  private void expect(String object) {
    if (object.contains("/" + ANY.cluster())) {
      owners.put(object, Long.parseLong(object.split("[-/.]")[2]));
    }
  }

  /** Returns a number with any count of leading zeros. */
  private long anyLong() {
    return random.nextLong() >>> Math.max(0, random.nextInt(-32, 64));
  }

  private long highest(Predicate<String> names) {
    return owners.keySet().stream().filter(names).mapToLong(owners::get).max().orElse(0);
  }

  private Set<String> files(LongPredicate numbers) {
    return owners.keySet().stream().filter(name -> name.startsWith("files/") && numbers.test(owners.get(name)))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  private static Set<String> objects(Stream<Manifest> manifests) {
    return manifests.flatMap(each -> each.files().stream()).map(BackupFile::object)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  private record MemoryStore(Map<String, byte[]> objects) implements BackupStore {
    @Override
    public void put(String name, long bytes, Content content) throws IOException {
      objects.put(name, content.open().readAllBytes());
    }

    @Override
    public InputStream get(String name) throws IOException {
      if (!objects.containsKey(name)) {
        throw new NoSuchFileException(name);
      }
      return new ByteArrayInputStream(objects.get(name));
    }

    @Override
    public SortedMap<String, Long> list(String prefix) {
      return objects.keySet().stream().filter(name -> name.startsWith(prefix)).collect(
          Collectors.toMap(name -> name, name -> (long) objects.get(name).length, Long::sum, TreeMap::new));
    }

    @Override
    public void delete(String name) {
      objects.remove(name);
    }

    @Override
    public void close() {}

    @Override
    public String toString() {
      return "memory";
    }
  }
}
