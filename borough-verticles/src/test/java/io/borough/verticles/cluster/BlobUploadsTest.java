package io.borough.verticles.cluster;

import static io.borough.testing.Futures.await;
import static io.borough.testing.Futures.failure;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.BlobStream;
import io.borough.Borough;
import io.borough.Entry;
import io.borough.KeyRange;
import io.borough.Partition;
import io.borough.ScanOptions;
import io.borough.error.ErrorCode;
import io.borough.testing.NodeTest;
import io.borough.verticles.kit.ByteSource;
import io.borough.verticles.kit.SharedNode;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.junit5.VertxExtension;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;

/** What an upload leaves in its partition when it breaks off, waits or is overtaken. */
@NodeTest
@ExtendWith(VertxExtension.class)
class BlobUploadsTest {
  private static final Buffer KEY = Buffer.buffer("film");
  private static final int MIB = 1 << 20;
  private static final int CHUNKS_OF_A_MIB = 16;
  private static final long TIMEOUT_MS = 1_000; // an upload's lease is a multiple of it

  @RegisterExtension
  private static SharedNode shared = new SharedNode();
  private static Borough node;
  private static Vertx vertx;

  @BeforeAll
  static void start(Vertx given) {
    vertx = given;
    node = shared.borough();
  }

  private static Borough client() {
    return shared.client(TIMEOUT_MS);
  }

  private static List<Entry> keys(String partition) {
    return await(node.partition(partition).list(new ScanOptions().setValues(false)));
  }

  /** Begins an upload whose source gives a mebibyte and then waits, and returns when that is stored. */
  private static Future<Long> begin(Partition partition, ByteSource source) {
    Future<Long> upload = partition.putBlob(KEY, source.holdAt(MIB));
    Awaitility.await().until(() -> keys(partition.name()).size() >= CHUNKS_OF_A_MIB);
    return upload;
  }

  private static long lengthOf(String partition) {
    BlobStream blob = await(node.partition(partition).getBlob(KEY));
    return await(blob.collect(Collectors.summingLong(Buffer::length)));
  }

  /** The other two began earlier, so that their leases would have lapsed too. */
  @Test
  void thePartsOfAnUploadWhoseNodeOrVerticleHasEndedGoByThemselvesAndOtherBlobsStay() {
    Borough staying = client();
    Borough ending = client();
    await(staying.partition("finished").putBlob(KEY, new ByteSource(vertx, 2 * MIB, 65_536)));
    ByteSource slow = new ByteSource(vertx, 2 * MIB, 65_536);
    Future<Long> waiting = begin(staying.partition("waiting"), slow);
    begin(ending.partition("broken"), new ByteSource(vertx, 2 * MIB, 65_536));
    String writer = await(vertx.deployVerticle(context -> {
      staying.partition("undeployed").putBlob(KEY, new ByteSource(vertx, 2 * MIB, 65_536).holdAt(MIB));
      return Future.succeededFuture();
    }));
    Awaitility.await().until(() -> keys("undeployed").size() >= CHUNKS_OF_A_MIB);

    await(ending.stop());
    await(vertx.undeploy(writer));

    Awaitility.await().atMost(Duration.ofSeconds(30)).untilAsserted(() -> {
      assertThat(keys("broken")).as("of the stopped node").isEmpty();
      assertThat(keys("undeployed")).as("of the undeployed verticle").isEmpty();
    });
    slow.holdAt(Long.MAX_VALUE);
    assertThat(await(waiting)).isEqualTo(2 * MIB);
    assertThat(lengthOf("waiting")).isEqualTo(2 * MIB);
    assertThat(lengthOf("finished")).isEqualTo(2 * MIB);
    assertThat(keys("finished")).as("the head and the chunks").hasSize(1 + 2 * CHUNKS_OF_A_MIB);
  }

  @Test
  void anUploadWhosePartsWereRemovedFailsAndLeavesNothing() {
    Partition partition = node.partition("cleared");
    ByteSource source = new ByteSource(vertx, 4 * MIB, 65_536);
    Future<Long> upload = begin(partition, source);

    await(partition.clear(KeyRange.all()));
    source.holdAt(Long.MAX_VALUE);

    assertThat(failure(upload).code()).isEqualTo(ErrorCode.UNAVAILABLE);
    assertThat(keys("cleared")).isEmpty();
  }

  /** {@code collect} sets the handler of the end after that of the data, when an empty blob has ended already. */
  @Test
  void anEmptyBlobIsCollected() {
    Partition partition = node.partition("empty");
    await(partition.putBlob(KEY, new ByteSource(vertx, 0, 1)));

    Future<Long> collected = partition.getBlob(KEY).compose(blob -> blob.collect(Collectors.counting()));

    Awaitility.await().until(collected::isComplete);
    assertThat(collected.result()).isZero();
  }
}
