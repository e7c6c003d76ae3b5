package io.borough.examples.bus;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.Payload;
import io.borough.impl.transport.VertxCluster;
import io.borough.options.BoroughOptions;
import io.borough.options.Role;
import io.borough.options.Transport;
import io.borough.testing.FunctionHandler;
import io.borough.testing.ListStream;
import io.borough.testing.NodeTest;
import io.borough.testing.PacedReader;
import io.vertx.core.Future;
import io.vertx.core.VertxOptions;
import io.vertx.core.buffer.Buffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The guide's setting for bulk streams on an application's clustered Vert.x. */
@NodeTest
class BulkOnTheBusTest {
  @Test
  void aStreamCrossesABusWithALargeReceiveBufferIntact(@TempDir Path folder) {
    byte[] film = new byte[20_000_001];
    new Random(1).nextBytes(film);
    CRC32C checksum = new CRC32C();
    checksum.update(film);
    try (VertxCluster cluster = new VertxCluster()) {
      Borough node = start(cluster, new BoroughOptions().setDataDir(folder.toString()).setShards(1));
      await(FunctionHandler.deploy(node, request ->
          Future.succeededFuture(Payload.of(null).stream("body", request.payload().stream("body")))));
      Borough client = start(cluster, new BoroughOptions().setRole(Role.CLIENT));

      Payload sent = Payload.of(null).stream("body", new ListStream<>(List.of(Buffer.buffer(film)), null));
      PacedReader echo =
          await(client.request("film", sent).map(reply -> new PacedReader(reply.stream("body"), n -> 0)));

      await(echo.ended());
      assertThat(echo.checksum()).isEqualTo(checksum.getValue());
      await(client.stop());
      await(node.stop());
    }
  }

  private static Borough start(VertxCluster cluster, BoroughOptions options) {
    // snippet: bus-receive-buffer
    VertxOptions vertxOptions = new VertxOptions();
    vertxOptions.getEventBusOptions().setReceiveBufferSize(1024 * 1024);
    // end
    Borough borough = Borough.create(cluster.start(vertxOptions.getEventBusOptions().setPort(0)),
        options.setTransport(Transport.BUS).setRequestTimeoutMs(60_000));
    await(borough.start());
    return borough;
  }
}
