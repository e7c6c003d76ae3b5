package io.borough.verticles.floods;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.Payload;
import io.borough.Request;
import io.borough.RequestVerticle;
import io.borough.options.BoroughOptions;
import io.borough.options.RequestOptions;
import io.borough.testing.ListStream;
import io.borough.testing.LongTest;
import io.borough.testing.PacedReader;
import io.borough.testing.ProcessTest;
import io.borough.verticles.kit.ForkedCluster;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.nio.file.Path;
import java.util.Collections;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node with {@code -Xmx256m} on sockets, whose handlers stop reading after a fast start. */
@ProcessTest
@LongTest
class StalledStreamsTest {
  private static final int MIB = 1 << 20;
  private static final int STREAMS = 1_000;
  private static final Buffer PIECE = Buffer.buffer(new byte[MIB]);
  private static final RequestOptions PATIENT = new RequestOptions().setTimeoutMs(30_000);

  @TempDir
  private Path folder;

  /** Reads as many MiB of a stream as the request says, and then replies and stalls. */
  public static final class Staller extends RequestVerticle {
    @Override
    protected Future<Payload> handle(Request request) {
      long wanted = Long.parseLong(request.payload().body()) * MIB;
      Promise<Payload> reply = Promise.promise();
      request.keepReading();
      new PacedReader(request.payload().stream("body"),
          bytes -> bytes >= wanted && reply.tryComplete(Payload.of("read")) ? PacedReader.STALL : 0);
      return reply.future();
    }
  }

  @Test
  void aThousandOfThemLeaveTheHeapFlatAndStarveNoNewStream() {
    try (ForkedCluster cluster = new ForkedCluster(folder, "--handler", Staller.class.getName())
        .onSockets().measured().start(1)) {
      Borough client = cluster.client(new BoroughOptions());
      for (int done = 1; done <= STREAMS; done++) {
        upload(client, done <= 20 ? 32 : 1); // the first ones warm the node up, so that their windows do grow
        if (done % (STREAMS / 5) == 0) {
          // A reading includes what the node has allocated since the collection, so the least is the truest.
          long mib = LongStream.generate(() -> FloodTest.heapOf(cluster.node(0))).limit(3).min().orElseThrow();
          System.out.printf("%,d stalled streams: %d MiB of heap%n", done, mib);
          assertThat(mib).isLessThan(96);
        }
      }
      upload(client, 64);
      await(client.partition("p").put(Buffer.buffer("key"), PIECE));
    }
  }

  private static void upload(Borough client, int readMib) {
    Payload payload = Payload.of(Integer.toString(readMib))
        .stream("body", new ListStream<>(Collections.nCopies(readMib + 16, PIECE), null));
    assertThat(await(client.request("p", payload, PATIENT)).<String>body()).isEqualTo("read");
  }
}
