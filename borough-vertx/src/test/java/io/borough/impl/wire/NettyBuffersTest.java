package io.borough.impl.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.testing.UnitTest;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.vertx.core.buffer.Buffer;
import org.junit.jupiter.api.Test;

@UnitTest
class NettyBuffersTest {
  @Test
  void aViewSharesTheBytesButNotTheIndexes() {
    Buffer buffer = Buffer.buffer("abc");
    ByteBuf view = NettyBuffers.view(buffer);
    buffer.setByte(0, (byte) 'x');
    assertThat(view.readByte()).isEqualTo((byte) 'x');
    view.clear();
    assertThat(buffer).hasToString("xbc");
  }

  @Test
  void writingToTheStorageExtendsTheBuffer() {
    Buffer buffer = Buffer.buffer("abc");
    NettyBuffers.unwrap(buffer).writeByte('d');
    assertThat(buffer).hasToString("abcd");
  }

  @Test
  void wrappedBytesAreNotCopied() {
    byte[] bytes = {1, 2};
    Buffer buffer = NettyBuffers.wrap(Unpooled.wrappedBuffer(bytes));
    bytes[1] = 3;
    assertThat(buffer.getBytes()).containsExactly(1, 3);
  }
}
