package io.borough.verticles.cluster.values;

import static io.borough.testing.Futures.await;
import static io.borough.testing.Futures.failureCode;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Change;
import io.borough.ChangeOptions;
import io.borough.ChangeStream;
import io.borough.Entry;
import io.borough.KeyRange;
import io.borough.Partition;
import io.borough.Payload;
import io.borough.ScanOptions;
import io.borough.WriteBatch;
import io.borough.error.ErrorCode;
import io.borough.testing.ListStream;
import io.borough.testing.NodeTest;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A blob's parts go with its head, whichever write deletes that. */
@NodeTest
class ReplacedBlobsTest {
  @RegisterExtension
  static final ServiceNode NODE = new ServiceNode();

  private static final Buffer KEY = Buffer.buffer("film");
  private static final Buffer NEIGHBOUR = KEY.copy().appendLong(5);

  private static Partition withBlob(String name) {
    Partition partition = NODE.borough().partition(name);
    await(partition.putBlob(KEY, new ListStream<>(List.of(Buffer.buffer(new byte[200_000])), null)));
    await(partition.put(NEIGHBOUR, KEY));
    return partition;
  }

  private static List<Buffer> keysBehindTheHead(Partition partition) {
    return await(partition.list(new ScanOptions().setGt(KEY).setValues(false))).stream().map(Entry::key).toList();
  }

  @ParameterizedTest
  @ValueSource(strings = {"delete", "compare", "batch", "transaction", "turn", "clear", "http"})
  void noPartOutlastsItsHead(String way) {
    Partition partition = withBlob("replaced-" + way);

    switch (way) {
      case "delete" -> await(partition.delete(KEY));
      case "compare" -> await(partition.compareAndDelete(KEY, Partition.PRESENT));
      case "batch" -> await(partition.batch().put(KEY, KEY).delete(KEY).write());
      case "transaction" -> await(partition.transact(each -> Future.succeededFuture(each.delete(KEY))));
      case "clear" -> await(partition.clear(KeyRange.all().lte(KEY)));
      case "http" -> NODE.http().send("DELETE", "/partitions/" + partition.name() + "/entries/film", null);
      default -> {
        NODE.borough().turns(partition.name(), turn -> Future.succeededFuture(turn.delete(KEY)).map(Payload.of(null)));
        await(NODE.borough().request(partition.name(), Payload.of(null)));
      }
    }

    assertThat(keysBehindTheHead(partition)).containsExactly(NEIGHBOUR);
  }

  @Test
  void thePartsThatAPutHasLeftGoWithDeleteBlob() {
    Partition partition = withBlob("replaced-put");
    await(partition.put(KEY, KEY));
    assertThat(keysBehindTheHead(partition)).hasSize(5);

    await(partition.deleteBlob(KEY));

    assertThat(keysBehindTheHead(partition)).isEmpty();
  }

  @Test
  void anEmptyBlobLeavesNoAnchor() {
    Partition partition = NODE.borough().partition("replaced-empty");
    await(partition.putBlob(KEY, new ListStream<>(List.of(), null), Duration.ofHours(1)));

    await(partition.delete(KEY));

    assertThat(keysBehindTheHead(partition)).isEmpty();
  }

  @Test
  void aBlobThatIsCopiedAndDeletedInOneWriteLeavesNoPart() {
    Partition copy = NODE.borough().partition("replaced-copy");
    WriteBatch batch = copy.batch();
    await(withBlob("replaced-original").list(new ScanOptions())).forEach(each -> batch.put(each.key(), each.value()));

    await(batch.delete(KEY).write());

    assertThat(keysBehindTheHead(copy)).containsExactly(NEIGHBOUR);
  }

  @ParameterizedTest
  @CsvSource({"7, 3, 9, false", "7, 70000, 1, false", "7, -1, 0, false", "99999999999999, 100, 2, false",
      "0, 0, 0, true", "7, 100, 2, true"})
  void aValueThatLooksLikeAHeadTakesNothingAlong(long time, long length, int chunks, boolean isPlausible) {
    Partition partition = NODE.borough().partition("replaced-" + time + "-" + length);
    Buffer id = Buffer.buffer().appendLong(time).appendLong(0);
    Buffer other = KEY.copy().appendByte((byte) 0).appendBuffer(id).appendString("own");
    Buffer value = Buffer.buffer().appendByte((byte) 1).appendBuffer(id).appendLong(length).appendInt(chunks);
    await(partition.batch().put(KEY, value).put(other, KEY).write());
    if (!isPlausible) {
      assertThat(failureCode(partition.blobInfo(KEY))).isEqualTo(ErrorCode.INVALID_ARGUMENT);
    }

    await(partition.delete(KEY));
    await(partition.batch().put(KEY, value).delete(KEY).write());

    assertThat(keysBehindTheHead(partition)).containsExactly(other);
  }

  @Test
  void aHeadThatIsWrittenAgainKeepsItsParts() {
    Partition partition = withBlob("replaced-same");

    await(partition.batch().delete(KEY).put(KEY, await(partition.get(KEY))).write());

    assertThat(keysBehindTheHead(partition)).hasSize(5);
  }

  @Test
  void aFeedShowsThatThePartsAreGone() {
    Partition partition = withBlob("replaced-feed");
    Buffer part = keysBehindTheHead(partition).getLast();
    List<Change> changes = new CopyOnWriteArrayList<>();
    ChangeStream feed = partition.changes(new ChangeOptions());
    feed.handler(changes::add);
    await(feed.started());

    long revision = await(partition.delete(KEY));

    Awaitility.await().untilAsserted(() -> assertThat(changes)
        .anyMatch(change -> change.revision() == revision && change.range() != null && change.range().contains(part)));
    await(feed.close());
  }
}
