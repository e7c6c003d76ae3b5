package io.borough.examples;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.Partition;
import io.borough.ScanOptions;
import io.borough.TypedPartition;
import io.borough.codec.Codec;
import io.borough.junit5.BoroughTest;
import io.borough.testing.NodeTest;
import io.borough.testing.SmokeTest;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** The Java code of docs/guide/key-value.md. */
@NodeTest
@BoroughTest(nodes = 1, callSeconds = 60)
@SmokeTest
class KeyValueRecipeTest {
  @Test
  void keysAreWrittenReadAndScanned(Borough borough) {
    // snippet: kv-put-get
    TypedPartition<String, String> fruit = borough.partition("fruit").as(Codec.string(), Codec.string());
    Future<String> colour = fruit.put("apple", "red")
        .compose(revision -> fruit.get("apple")); // "red"
    // end
    assertThat(await(colour)).isEqualTo("red");

    // snippet: kv-batch
    Partition partition = borough.partition("fruit");
    Future<Long> written = partition.batch()
        .put(Buffer.buffer("apricot"), Buffer.buffer("orange"))
        .delete(Buffer.buffer("apple"))
        .write();
    // end
    await(written);
    await(fruit.put("banana", "yellow"));

    // snippet: kv-scan
    Future<List<String>> names = fruit.scan(new ScanOptions().setPrefix(Buffer.buffer("ap")))
        .collect(Collectors.mapping(entry -> entry.key(), Collectors.toList()));
    // end
    assertThat(await(names)).containsExactly("apricot");
  }
}
