package io.borough.impl.client;

import static io.borough.testing.Futures.await;
import static io.borough.testing.Futures.failureCode;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Payload;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.client.request.PayloadStreams;
import io.borough.impl.encoding.BodyCodec;
import io.borough.impl.message.HandlerMessages.HandlerReply;
import io.borough.impl.message.HandlerMessages.HandlerRequest;
import io.borough.impl.message.HandlerMessages.PayloadParts;
import io.borough.impl.message.Service;
import io.borough.options.BoroughOptions;
import io.borough.options.RequestOptions;
import io.borough.testing.UnitTest;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The encoded body of a request, and of a reply, may have as many bytes as {@code maxBatchBytes} says. */
@UnitTest
class BodyBoundTest {
  private static final Duration LIMIT = Duration.ofSeconds(20); // for a call to fail
  private static final String TOO_LARGE = "a reply that is too large, please";

  @ParameterizedTest
  @ValueSource(ints = {1_024, BoroughOptions.DEFAULT_MAX_BATCH_BYTES, 8 * 1_024 * 1_024, 16 * 1_024 * 1_024})
  void theOptionBoundsBodies(int maxBatchBytes) {
    Buffer largest = Buffer.buffer(new byte[maxBatchBytes]);
    Buffer larger = Buffer.buffer(new byte[maxBatchBytes + 1]);
    try (AloneNode node = new AloneNode(new BoroughOptions().setMaxBatchBytes(maxBatchBytes))) {
      node.serve(Service.HANDLER, inbound -> {
        PayloadStreams streams = node.client.callers().payloadStreams(inbound.from());
        Object asked = streams.receive(((HandlerRequest) inbound.message()).payload()).body();
        try {
          inbound.reply(new HandlerReply(streams.send(Payload.of(TOO_LARGE.equals(asked) ? larger : asked))));
        } catch (BoroughException refused) {
          inbound.fail(refused);
        }
      });
      Future<Payload> echoed = ask(node, largest);
      assertThat(await(echoed).<Buffer>body().length()).isEqualTo(maxBatchBytes);
      assertThat(failureCode(ask(node, larger), LIMIT)).isEqualTo(ErrorCode.PAYLOAD_TOO_LARGE);
      assertThat(failureCode(ask(node, TOO_LARGE), LIMIT)).isEqualTo(ErrorCode.PAYLOAD_TOO_LARGE);
    }
  }

  private static Future<Payload> ask(AloneNode node, Object body) {
    return node.client.request("orders", Payload.of(body), new RequestOptions());
  }

  /** Each of them is a map in memory, for as long as the request is open. */
  @ParameterizedTest
  @ValueSource(strings = {"[", "[\"\\\"\",", "[/* \" */"})
  void aBodyOfJsonCountsWithTheObjectsThatItBecomes(String beginning) {
    Buffer json = Buffer.buffer(beginning + "{},".repeat(1_000) + "0]");
    assertThat(new PayloadParts(BodyCodec.KIND_JSON_ARRAY, "", json, List.of(), List.of()).heldBytes())
        .isGreaterThan(60 * 1_000);
    assertThat(BodyCodec.treeBytes(Buffer.buffer("\"{},/\""))).as("in a text").isZero();
  }
}
