package io.borough.verticles.gateway.flow;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.testing.UnitTest;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.internal.buffer.BufferInternal;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@UnitTest
class BodyChunksTest {
  @ParameterizedTest(name = "seed {0}")
  @ValueSource(ints = {0, 1, 2, 3, 50, 500, 2_000})
  void chunksOfAnySizeBecomeTheBodyWithoutSpareRoom(int count) {
    Random random = new Random(count);
    BodyChunks chunks = new BodyChunks();
    Buffer expected = Buffer.buffer();
    for (int i = 0; i < count; i++) {
      byte[] chunk = new byte[1 + random.nextInt(1 << random.nextInt(16))];
      random.nextBytes(chunk);
      chunks.add(Buffer.buffer(chunk));
      expected.appendBytes(chunk);
    }

    Buffer body = chunks.take();

    assertThat(body).isEqualTo(expected);
    assertThat(((BufferInternal) body).getByteBuf().unwrap().capacity()).isEqualTo(expected.length());
    assertThat(chunks.take().length()).isZero();
  }
}
