package io.borough.verticles.backup.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.borough.impl.message.backup.BackupMessages.BackupFile;
import io.borough.impl.topology.NodeId;
import io.borough.impl.topology.ShardId;
import io.borough.testing.UnitTest;
import io.vertx.core.json.JsonObject;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** The formats of the log in a backup: its files and its moments. */
@UnitTest
class LogFileTest {
  private static final ShardId SHARD = ShardId.of(2);
  private static final byte[] FILE = hex("""
      01424c4f4700000002 c08e1b2b
      0000000000000003000000000000000700000002 a4fe6022
      cafe 10f2682b
      00000000000000040000000000000008ffffffff 0d720803
      00000000000000000000000000000008fffffffe 3c516a94
      """);
  private static final String MOMENT = """
      {
        "format" : 1,
        "clusterId" : "0123abcd-0000-4000-8000-000000000000",
        "number" : 17,
        "previous" : 15,
        "time" : "2023-11-14T22:13:20.123Z",
        "featureLevel" : 11,
        "ringEpoch" : 40,
        "shards" : [ {
          "shard" : 2,
          "group" : "00000000-0000-0001-0000-000000000002",
          "node" : "n1",
          "term" : 4,
          "index" : 8,
          "revision" : 5,
          "digest" : "fffffffffffffffe",
          "time" : "2023-11-14T22:13:20.150Z",
          "log" : {
            "bytes" : 91,
            "sha256" : "abababababababababababababababababababababababababababababababab"
          }
        } ]
      }
      {"sha256":"bd62b1cd8b737eddf5f04b9e877f4644051c4b91d85cfb832c77a1d3c00c8b92"}
      """;
  private static final MomentId ID = MomentId.ofManifest("moments/0123abcd/17-15-1700000000123-1700000000150.json");

  private static byte[] hex(String digits) {
    return HexFormat.of().parseHex(digits.replaceAll("\\s", ""));
  }

  private static List<String> read(byte[] file) {
    List<String> entries = new ArrayList<>();
    try (LogFile.Reader reader = new LogFile.Reader(new ByteArrayInputStream(file), "it", null)) {
      for (LogFile.Entry entry = reader.next(); entry != null; entry = reader.next()) {
        entries.add(entry.term() + " " + entry.index() + " " + Arrays.toString(entry.commands()));
      }
    }
    return entries;
  }

  @Test
  void aFileIsTheseBytes() throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    LogFile.Writer writer = new LogFile.Writer(out, SHARD);
    writer.append(3, 7, hex("cafe"));
    assertThatThrownBy(() -> writer.append(3, 9, null)).hasMessage("entry 9 cannot follow entry 7");
    writer.append(4, 8, null);
    writer.finish();

    assertThat(out.toByteArray()).isEqualTo(FILE);
    assertThat(read(FILE)).containsExactly("3 7 [-54, -2]", "4 8 null");
  }

  @Test
  void everyChangedByteAndEveryOtherLengthIsDamage() {
    List<byte[]> damaged = new ArrayList<>(List.of(Arrays.copyOf(FILE, FILE.length + 1)));
    for (int at = 0; at < FILE.length; at++) {
      byte[] changed = FILE.clone();
      changed[at] ^= 0x40;
      damaged.addAll(List.of(changed, Arrays.copyOf(FILE, at)));
    }
    damaged.forEach(file -> assertThatThrownBy(() -> read(file)).hasMessageContaining("it is damaged"));
  }

  @Test
  void aMomentIsThisText() {
    String hash = "ab".repeat(32);
    Moment moment = new Moment(StoredChain.CLUSTER, 17, 15, 1_700_000_000_123L, 11, 40, List.of(new Moment.Cut(SHARD,
        new UUID(1, 2), new NodeId("n1"), 4, 8, 5, -2, 1_700_000_000_150L,
        new BackupFile(SHARD, LogFile.NAME, "logs/0123abcd/17/" + hash, 91, hash))), List.of());

    assertThat(moment.toBytes()).asString(StandardCharsets.UTF_8).isEqualTo(MOMENT);
    assertThat(Moment.read(MOMENT.getBytes(StandardCharsets.UTF_8), ID, "it")).isEqualTo(moment);
  }

  @Test
  void aMomentWithSplitsHasFormatTwo() {
    Moment plain = Moment.read(MOMENT.getBytes(StandardCharsets.UTF_8), ID, "it");
    Moment moment = new Moment(StoredChain.CLUSTER, 17, 15, plain.timeMs(), 12, 40, plain.cuts(),
        List.of(new Moment.Split(SHARD, 7, ShardId.of(3), 3L << 62)));

    assertThat(new String(moment.toBytes(), StandardCharsets.UTF_8).replaceAll("\\s", "")).contains("{\"format\":2,",
        "\"splits\":[{\"parent\":2,\"index\":7,\"child\":3,\"point\":\"c000000000000000\"}]}");
    assertThat(Moment.read(moment.toBytes(), ID, "it")).isEqualTo(moment);
  }

  @Test
  void laterFormatsRenamedMomentsAndPathsForHashesAreRefused() {
    assertThatThrownBy(() -> read(hex("02424c4f4700000002 d9211702"))).hasMessageContaining("it has format 2");
    assertThatThrownBy(() -> readMomentWith("\"format\" : 1", "\"format\" : 3")).hasMessageContaining("has format 3");
    assertThatThrownBy(() -> readMomentWith(": 15", ": 16")).hasMessageContaining("must be moments/0123abcd/17-16-");
    assertThatThrownBy(() -> readMomentWith("abab", "../a")).hasMessageContaining("is no SHA-256");
  }

  private static void readMomentWith(String text, String replacement) {
    String json = MOMENT.substring(0, MOMENT.lastIndexOf('{')).replace(text, replacement);
    Moment.read(SealedJson.write(new JsonObject(json)), ID, "it");
  }
}
