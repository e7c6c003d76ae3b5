package io.borough.examples;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.info.ExportInfo;
import io.borough.junit5.BoroughCluster;
import io.borough.junit5.BoroughTest;
import io.borough.testing.NodeTest;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.file.FileSystem;
import io.vertx.core.file.OpenOptions;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The code of docs/operating/export.md. */
@NodeTest
@BoroughTest(nodes = 1, callSeconds = 60)
class ExportRecipeTest {
  @Test
  void aPartitionIsCopiedThroughAFile(Borough borough, BoroughCluster cluster, @TempDir Path folder) {
    Buffer key = Buffer.buffer("item");
    await(borough.partition("cart/ada").put(key, Buffer.buffer("tea")));
    FileSystem files = cluster.node(0).vertx().fileSystem();
    String path = folder.resolve("ada.jsonl").toString();

    // snippet: export-to-file
    Future<ExportInfo> exported = files.open(path, new OpenOptions().setCreateNew(true))
        .compose(file -> borough.partition("cart/ada").exportTo(file) // closes the file when it succeeds
            .onFailure(cause -> file.close()));
    // end
    await(exported);
    // snippet: import-from-file
    Future<ExportInfo> imported = files.open(path, new OpenOptions().setCreate(false).setWrite(false))
        .compose(file -> borough.partition("cart/bob").importFrom(file).eventually(file::close));
    // end

    assertThat(await(imported)).isEqualTo(await(exported)).isEqualTo(new ExportInfo("cart/ada", 1, 0, 0, 0));
    assertThat(await(borough.partition("cart/bob").get(key))).hasToString("tea");
  }
}
