package io.borough.verticles.cluster.values;

import static io.borough.testing.Futures.await;
import static io.borough.testing.Futures.failureCode;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.BlobStream;
import io.borough.Entry;
import io.borough.Partition;
import io.borough.Payload;
import io.borough.ScanOptions;
import io.borough.error.ErrorCode;
import io.borough.error.HandlerException;
import io.borough.testing.NodeTest;
import io.borough.verticles.kit.ByteSource;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Collectors;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Blobs that a turn deletes, and blobs that expire. */
@NodeTest
public class BlobLifetimesTest {
  @RegisterExtension
  static final ServiceNode NODE = new ServiceNode();

  private static final Buffer KEY = Buffer.buffer("film");
  private static final Buffer NEIGHBOUR = Buffer.buffer("film2");
  private static final int BYTES = 1_000_000; // more than a reader fetches ahead
  private static final Duration SHORT = Duration.ofMillis(1_500);

  @BeforeAll
  static void deploy() {
    NODE.borough().turns("turn/*", turn -> {
      turn.deleteBlob(KEY).put(Buffer.buffer("deleted"), Buffer.buffer());
      if (turn.payload().body() != null) {
        throw new HandlerException(409, "NO", "after the deletion");
      }
      return Future.succeededFuture();
    });
  }

  private static ByteSource source() {
    return new ByteSource(NODE.vertx(), BYTES, 65_536);
  }

  private static List<Entry> entries(Partition partition) {
    return await(partition.list(new ScanOptions()));
  }

  private static List<String> keys(Partition partition) {
    return entries(partition).stream().map(entry -> entry.key().toString()).toList();
  }

  private static long length(BlobStream blob) {
    return await(blob.collect(Collectors.summingLong(Buffer::length)));
  }

  @Test
  void aTurnDeletesABlobWithItsOtherWritesOrNotAtAll() {
    Partition partition = NODE.borough().partition("turn/a");
    await(partition.putBlob(KEY, source(), Duration.ofDays(1)));
    await(partition.put(NEIGHBOUR, KEY));
    assertThat(failureCode(NODE.borough().request("turn/a", Payload.of("refuse"))))
        .isEqualTo(ErrorCode.HANDLER_REFUSED);
    assertThat(length(await(partition.getBlob(KEY)))).isEqualTo(BYTES);
    await(NODE.borough().request("turn/a", Payload.of(null)));
    assertThat(keys(partition)).containsExactly("deleted", "film2");
  }

  @Test
  void anUploadWhosePartsATurnHasDeletedFailsAndLeavesNothing() {
    Partition partition = NODE.borough().partition("turn/b");
    ByteSource slow = new ByteSource(NODE.vertx(), 2 << 20, 65_536).holdAt(1 << 20);
    Future<Long> upload = partition.putBlob(KEY, slow);
    Awaitility.await().until(() -> entries(partition).size() > 16);
    await(NODE.borough().request("turn/b", Payload.of(null)));
    slow.holdAt(Long.MAX_VALUE);
    assertThat(failureCode(upload)).isEqualTo(ErrorCode.UNAVAILABLE);
    assertThat(keys(partition)).containsExactly("deleted");
  }

  @Test
  void aBlobExpiresWithAllItsPartsUnlessItWasReplacedOrDeleted() {
    Partition replaced = NODE.borough().partition("replaced");
    await(replaced.putBlob(KEY, source(), SHORT));
    await(replaced.putBlob(KEY, source()));
    Partition deleted = NODE.borough().partition("deleted");
    await(deleted.putBlob(KEY, source(), Duration.ofDays(1)));
    await(deleted.deleteBlob(KEY));
    assertThat(keys(deleted)).isEmpty();
    Partition expiring = NODE.borough().partition("expiring");
    await(expiring.put(NEIGHBOUR, KEY));
    await(expiring.putBlob(KEY, source(), SHORT));
    BlobStream begun = await(expiring.getBlob(KEY));

    Awaitility.await().untilAsserted(() -> assertThat(keys(expiring)).containsExactly("film2"));

    assertThat(await(expiring.getBlob(KEY))).isNull();
    assertThat(length(begun)).isEqualTo(BYTES);
    BlobStream kept = await(replaced.getBlob(KEY));
    assertThat(kept.expiresAt()).isNull();
    assertThat(length(kept)).isEqualTo(BYTES);
    assertThat(entries(replaced)).hasSize(1 + 16);
  }

  /** The head has the smaller key, so it expires first; and the anchor comes before the key that a reader seeks. */
  @Test
  void theAnchorOfABlobHasItsHeadsTimeAndLiesBetweenHeadAndChunks() {
    assertThat(NODE.http().send("PUT", "/partitions/layout/blobs/film?ttlMs=3600000", "bytes").status()).isEqualTo(204);
    List<Entry> stored = entries(NODE.borough().partition("layout"));
    Buffer id = stored.get(0).value().getBuffer(1, 17);
    Buffer parts = KEY.copy().appendByte((byte) 0);
    assertThat(stored).extracting(Entry::key).containsExactly(
        KEY, parts.copy().appendBuffer(id, 0, 15), parts.copy().appendBuffer(id).appendInt(0));
    assertThat(stored.get(1).expiresAt()).isAfter(Instant.now().plusSeconds(3_000))
        .isEqualTo(stored.get(0).expiresAt())
        .isEqualTo(Instant.parse(NODE.header("/partitions/layout/blobs/film", "Borough-Expires")));
    assertThat(NODE.http().send("GET", "/partitions/layout/blobs/film", null).body()).isEqualTo("bytes");
  }

  @Test
  void aBadTimeToLiveStoresNothing() {
    Partition partition = NODE.borough().partition("bad");
    assertThat(failureCode(partition.putBlob(KEY, source(), null))).isEqualTo(ErrorCode.INVALID_ARGUMENT);
    assertThat(NODE.http().send("PUT", "/partitions/bad/blobs/film?ttlMs=0", "bytes").status()).isEqualTo(400);
    assertThat(keys(partition)).isEmpty();
  }
}
