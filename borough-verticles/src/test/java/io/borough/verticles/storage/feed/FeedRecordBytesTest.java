package io.borough.verticles.storage.feed;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.testing.UnitTest;
import io.vertx.core.buffer.Buffer;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

@UnitTest
class FeedRecordBytesTest {
  /** Other bytes need a new version of the history's files. */
  @Test
  void aRecordInAFileIsTheseBytes() {
    byte[] literal = HexFormat.of().parseHex("0000000000000002" + "0000000000000003" + "0000000000000004"
        + "0000000000000007" + "00000002" + "abcd" + "00000003" + "00000001" + "00000000" + "00000002"
        + "00000001" + "00000001" + "70" + "00000001" + "6b" + "01");
    FeedRecord record = new FeedRecord(2, 3, 4, 7, 5, 6, new byte[] {(byte) 0xab, (byte) 0xcd}, new int[] {1, 0, 2},
        List.of(new FeedRecord.Expired("p", Buffer.buffer("k"), true)));

    assertThat(record.toBytes()).isEqualTo(literal);
    assertThat(FeedRecord.read(5, 6, literal)).usingRecursiveComparison()
        .withEqualsForType(Buffer::equals, Buffer.class).isEqualTo(record);
  }
}
