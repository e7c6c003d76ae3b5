package io.borough.verticles.cluster.values;

import static io.borough.testing.Futures.await;
import static io.borough.testing.Futures.failure;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.borough.Entry;
import io.borough.Listing;
import io.borough.Partition;
import io.borough.Payload;
import io.borough.ScanOptions;
import io.borough.TypedEntry;
import io.borough.TypedTurn;
import io.borough.WriteBatch;
import io.borough.codec.Codec;
import io.borough.error.ErrorCode;
import io.borough.options.RequestOptions;
import io.borough.testing.NodeTest;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Every list says whether it was cut. */
@NodeTest
public class CutListsTest {
  @RegisterExtension
  static final ServiceNode NODE = new ServiceNode();

  private static Buffer key(long number) {
    return Codec.int64().encode(number);
  }

  private static Partition filled(String name, int count) {
    Partition partition = NODE.borough().partition(name);
    WriteBatch batch = partition.batch();
    for (long i = 0; i < count; i++) {
      batch.put(key(i), Buffer.buffer("v" + i));
    }
    await(batch.write());
    return partition;
  }

  private static ScanOptions limit(long limit) {
    return new ScanOptions().setLimit(limit);
  }

  private static String shown(List<?> list) {
    return list.size() + (Listing.isCut(list) ? " cut" : " all");
  }

  private static void assertCutBelowThree(Function<ScanOptions, Future<? extends List<?>>> list) {
    assertThat(List.of(0, 2, 3, 4, -1)).map(limit -> shown(await(list.apply(limit(limit)))))
        .containsExactly("0 cut", "2 cut", "3 all", "3 all", "3 all");
    assertThat(shown(await(list.apply(limit(2).setReverse(true))))).isEqualTo("2 cut");
    assertThat(shown(await(list.apply(limit(2).setGt(key(0)))))).isEqualTo("2 all");
  }

  @Test
  void partitionsAndTransactionsSayWhetherTheLimitHasCutTheirList() {
    Partition partition = filled("three", 3);
    assertCutBelowThree(partition::list);
    assertCutBelowThree(partition.as(Codec.int64(), Codec.string())::list);
    assertCutBelowThree(options -> partition.transact(transaction -> transaction.list(options)));
    List<Entry> copy = List.copyOf(await(partition.list(limit(1))));
    assertThatThrownBy(() -> Listing.isCut(copy)).hasMessageContaining("no copy");
  }

  @Test
  void aListThatTheBoundOfTenThousandWouldCutFails() {
    Partition partition = filled("many", 10_001);
    NODE.borough().turns("many", turn -> turn.list(new ScanOptions()).map(all -> Payload.of(all.size())));
    assertThat(failure(partition.list(new ScanOptions())).code()).isEqualTo(ErrorCode.BATCH_TOO_LARGE);
    assertThat(failure(partition.list(limit(20_000))).code()).isEqualTo(ErrorCode.BATCH_TOO_LARGE);
    assertThat(failure(NODE.borough().request("many", Payload.of(null)))).hasMessageContaining("at most 10000");
    assertThat(failure(NODE.borough().partition("unwritten").transact(transaction -> {
      LongStream.range(0, 10_001).forEach(number -> transaction.put(key(number), key(number)));
      return transaction.list(new ScanOptions());
    })).code()).isEqualTo(ErrorCode.BATCH_TOO_LARGE);
    assertThat(shown(await(partition.list(limit(10_000))))).isEqualTo("10000 cut");
    assertThat(shown(await(partition.list(new ScanOptions().setGt(key(0)))))).isEqualTo("10000 all");
    assertThat(shown(await(partition.transact(transaction -> transaction.list(limit(1_000)))))).isEqualTo("1000 cut");
  }

  @Test
  void largeTimersAreListedUpToTheLimit() {
    Partition partition = NODE.borough().partition("timers");
    Payload large = Payload.of(Buffer.buffer(new byte[60_000]));
    await(Future.all(LongStream.range(0, 40)
        .mapToObj(id -> partition.setTimer("" + id, Instant.now().plusSeconds(3_600), large)).toList()));

    assertThat(List.of(39, 1_000)).map(limit -> shown(await(partition.timers(null, limit))))
        .containsExactly("39 cut", "40 all");
    assertThat(NODE.header("/partitions/timers/timers?limit=1000", "Borough-More")).isEqualTo("true");
  }

  @Test
  void aTransactionsOwnWritesCount() {
    Partition partition = filled("own", 3);
    assertThat(shown(await(partition.transact(each -> each.delete(key(2)).list(limit(2)))))).isEqualTo("2 all");
    assertThat(shown(await(partition.transact(each -> each.put(key(9), key(9)).list(limit(2)))))).isEqualTo("2 cut");
  }

  @Test
  void aTransactionRunsAgainWhenItsCompleteListHasGrown() {
    Partition partition = filled("growing", 2);
    AtomicInteger runs = new AtomicInteger();
    assertThat(shown(await(partition.transact(transaction -> transaction.list(limit(2)).compose(listed -> {
      transaction.put(key(0), key(0));
      return runs.incrementAndGet() > 1 ? Future.succeededFuture(listed) : partition.put(key(5), key(5)).map(listed);
    }))))).isEqualTo("2 cut");
  }

  @Test
  void aTypedTurnListsWithItsOwnWrites() {
    filled("typed", 2);
    NODE.borough().turns("typed", turn -> {
      TypedTurn<Long, String> typed = turn.as(Codec.int64(), Codec.string());
      return typed.put(-1L, "own").list(limit(2)).map(CutListsTest::reply);
    }, read -> read.as(Codec.int64(), Codec.string()).list(limit(3)).map(CutListsTest::reply));
    assertThat(await(NODE.borough().request("typed", Payload.of(null))).<String>body())
        .isEqualTo("[-1=own, 0=v0] true");
    assertThat(await(NODE.borough().request("typed", Payload.of(null), new RequestOptions().setRead(true)))
        .<String>body()).isEqualTo("[-1=own, 0=v0, 1=v1] false");
  }

  private static Payload reply(Listing<TypedEntry<Long, String>> entries) {
    return Payload.of(entries.stream().map(each -> each.key() + "=" + each.value()).toList() + " " + entries.isCut());
  }

  @Test
  void timersPartitionsAndScansSaySoOverHttp() {
    Partition partition = filled("http", 2);
    for (String id : List.of("a", "b")) {
      await(partition.setTimer(id, Instant.now().plusSeconds(3_600), null));
    }
    assertThat(List.of(1, 2)).map(limit -> shown(await(partition.timers(null, limit))))
        .containsExactly("1 cut", "2 all");
    assertThat(List.of("/http/timers?limit=1", "/http/timers?limit=2", "?prefix=http&limit=1", "?prefix=http"))
        .map(path -> NODE.header("/partitions" + path, "Borough-More"))
        .containsExactly("true", "false", "true", "false");
    assertThat(List.of("limit=1&more", "limit=2&more", "more", "limit=1"))
        .map(query -> NODE.http().send("GET", "/partitions/http/entries?keys=false&" + query, null).body()
            .replaceAll("\\{\"value.*\n", "entry "))
        .containsExactly("entry {\"more\":true}\n", "entry entry {\"more\":false}\n",
            "entry entry {\"more\":false}\n", "entry ");
  }
}
