package io.borough.verticles.storage.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.testing.UnitTest;
import io.borough.verticles.entry.CommandResult;
import io.borough.verticles.entry.CommandResult.Status;
import io.vertx.core.buffer.Buffer;
import java.util.HexFormat;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** The records of sessions are on users' disks: every later version must read these bytes. */
@UnitTest
class WriteSessionTest {
  private static final CommandResult DONE = new CommandResult(Status.APPLIED, 258);
  private static final CommandResult COUNTED = new CommandResult(Status.APPLIED, 259, Buffer.buffer("n"));
  private static final String HEADER = "0000000000000007 0000000000000001 ";
  private static final String FORMER = "01" + HEADER + "00000001 0000000000000001 00 0000000000000102";
  private static final String WITH_PAYLOAD = "02" + HEADER + "00000002"
      + "0000000000000001 00 0000000000000102 ffffffff"
      + "0000000000000002 00 0000000000000103 00000001 6e";

  private static WriteSession session() {
    WriteSession session = new WriteSession(new UUID(1, 2));
    session.touch(5, 7);
    return session;
  }

  @Test
  void aRecordIsTheseBytes() {
    WriteSession session = session();
    session.add(1, DONE, 10);
    assertThat(session.take()).isEqualTo(hex(FORMER));
    WriteSession counting = session();
    counting.add(1, DONE, 10);
    counting.add(2, COUNTED, 10);
    assertThat(counting.take()).isEqualTo(hex(WITH_PAYLOAD));
  }

  @Test
  void theseBytesAreARecord() {
    WriteSession session = new WriteSession(new UUID(1, 2));
    session.restore(5, hex(FORMER));
    assertThat(session.answer(1)).isEqualTo(DONE);
    session.restore(6, hex(WITH_PAYLOAD));
    assertThat(session.answer(2)).isEqualTo(COUNTED);
    assertThat(session.lastTimeMs()).isEqualTo(7);
  }

  private static byte[] hex(String text) {
    return HexFormat.of().parseHex(text.replace(" ", ""));
  }
}
