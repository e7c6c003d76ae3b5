package io.borough.impl.message;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.impl.message.erasure.PurgeMessages.PurgeState;
import io.borough.impl.transport.MessageType;
import io.borough.impl.wire.RecordCodec;
import io.borough.impl.wire.WireReader;
import io.borough.impl.wire.WireWriter;
import io.borough.testing.UnitTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A leader that misses a replica's wait for the log backup asks for none, and the backup gets a gap. */
@UnitTest
class PurgeStateTest {
  /** The index 258, and "the log is kept until it is in the backup". */
  private static final String RELEASED = "0000000000000102" + "00000029"
      + "746865206c6f67206973206b65707420756e74696c20697420697320696e20746865206261636b7570";

  /** The message as feature level 11 declares it. */
  record ReleasedState(long purgedIndex, String clause) {}

  @Test
  void aNodeOfLevel11FindsItsSentenceBeforeTheNumber() {
    byte[] sent = WireWriter.bytesOf(PurgeState.of(258, PurgeReason.KEPT_FOR_BACKUP, ""));

    assertThat(HexFormat.of().formatHex(sent)).isEqualTo(RELEASED + "0000000c");
    assertThat(RecordCodec.of(ReleasedState.class).read(new WireReader(sent)))
        .isEqualTo(new ReleasedState(258, "the log is kept until it is in the backup"));
  }

  @Test
  void theSentenceOfLevel11IsRecognizedWithoutANumber() {
    assertThat(read(RELEASED).reason()).isEqualTo(PurgeReason.KEPT_FOR_BACKUP);
    assertThat(read("0000000000000102" + "0000000178").reason()).isEqualTo(PurgeReason.NONE);
  }

  @Test
  void aNumberCountsWhateverTheSentenceSays() {
    assertThat(read("0000000000000102" + "0000000178" + "0000000c").reason()).isEqualTo(PurgeReason.KEPT_FOR_BACKUP);
    assertThat(read(RELEASED + "00000001").reason()).isEqualTo(PurgeReason.WORKING);
    assertThat(read(RELEASED + "000003e8").reason()).as("of a later build").isEqualTo(PurgeReason.NONE);
  }

  @Test
  void thePageHasExactlyTheReasonsAndTheirNumbers() throws IOException {
    String page = Files.readString(Path.of("../docs/internals/erasures.md"));

    assertThat(Pattern.compile("(?m)^\\| (\\d+) \\| `(\\w+)` \\|").matcher(page).results()
        .map(row -> row.group(1) + " " + row.group(2)))
        .containsExactlyElementsOf(Stream.of(PurgeReason.values()).map(each -> each.number() + " " + each).toList());
    assertThat(PurgeReason.values()).extracting(PurgeReason::number).doesNotHaveDuplicates();
  }

  private static PurgeState read(String hex) {
    return (PurgeState) MessageType.PURGE_STATE.read(new WireReader(HexFormat.of().parseHex(hex)));
  }
}
