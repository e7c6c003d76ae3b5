package io.borough.impl.client;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.error.ErrorCode;
import io.borough.impl.command.Command;
import io.borough.impl.command.Command.Mutation;
import io.borough.impl.command.EncodedCommand;
import io.borough.impl.message.ExportItem;
import io.borough.impl.message.RaftMessages.ClockLagReply;
import io.borough.impl.message.RaftMessages.ClockLagRequest;
import io.borough.impl.message.RaftMessages.WriteReply;
import io.borough.impl.message.RaftMessages.WriteRequest;
import io.borough.impl.message.Service;
import io.borough.impl.message.StorageMessages.ScanPage;
import io.borough.impl.message.erasure.ErasureMessages.ErasureList;
import io.borough.impl.message.erasure.ErasureMessages.ErasuresRequest;
import io.borough.options.BoroughOptions;
import io.borough.testing.BufferSink;
import io.borough.testing.ListStream;
import io.borough.testing.UnitTest;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

/** What an export and an import ask of a shard, in the cases that a single real node does not have. */
@UnitTest
class ExportCallsTest {
  private static final Buffer KEY = Buffer.buffer("k");

  /** After an outage a log's clock can be hours behind, and another cluster's is not. */
  @Test
  void anExportHasTheTimeOfDayAndAnOverloadedShardDelaysAnImport() {
    Queue<byte[]> written = new ConcurrentLinkedQueue<>();
    AtomicBoolean refused = new AtomicBoolean();
    try (AloneNode node = new AloneNode(new BoroughOptions().setRequestTimeoutMs(60_000))) {
      node.serve(Service.RAFT, request -> {
        if (request.message() instanceof ClockLagRequest) {
          request.reply(new ClockLagReply(3_600_000));
        } else if (!(request.message() instanceof WriteRequest write)) {
          request.reply(new ScanPage(1,
              List.of(new ExportItem.Summary(3_600_000, 0, 0).toItem(), ExportItem.ENTRY.item(KEY, KEY, 1_000)), true));
        } else if (EncodedCommand.checked(write.command()).mutations() > 0 && !refused.getAndSet(true)) {
          request.fail(ErrorCode.OVERLOADED.failure("refused on purpose"));
        } else {
          written.add(write.command());
          request.reply(new WriteReply(1));
        }
      });
      node.serve(Service.ERASURE, request -> request.reply(
          new ErasureList(((ErasuresRequest) request.message()).shard(), List.of(), List.of(), -1, false)));
      BufferSink out = new BufferSink();

      await(node.client.partition("p").exportTo(out));
      await(node.client.partition("p").importFrom(new ListStream<>(List.of(Buffer.buffer(out.text())), null)));

      assertThat(out.text()).contains("\"expires\":\"1970-01-01T01:00:01Z\"");
      assertThat(written).last().isEqualTo(
          Command.of("p", new Mutation.PutUntil(KEY, KEY, 1_000, false)).withFirst(new Mutation.Drop()).toBytes());
    }
  }
}
