package io.borough.impl.view;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.borough.Entry;
import io.borough.ViewRow;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.message.feed.SnapshotProgress;
import io.borough.info.ViewInfo;
import io.borough.options.BoroughOptions;
import io.borough.testing.UnitTest;
import io.vertx.core.buffer.Buffer;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Views are stored, so their bytes must not change by accident. */
@UnitTest
class ViewLayoutTest {
  private static final Buffer KEY = Buffer.buffer("k");
  private static final TotalsShape SHAPE = new TotalsShape(List.of(new KeyPart("name", "String")), List.of("cents"));

  private record Name(String name) {}

  private static String hex(Buffer bytes) {
    return HexFormat.of().formatHex(bytes.getBytes());
  }

  @Test
  void rowsAndSourcesAreTheseBytes() {
    EntryRows rows = EntryRows.of(7, "p", KEY, List.of(ViewRow.of("a\0", "v")), null, null, new BoroughOptions());
    String position = "6100ff" + "0000" + "29151198d87d8e8881ac0354dcebe526" + "0000";

    assertThat(hex(ViewLayout.rowKey(7, rows.source().positions().get(0))))
        .isEqualTo("67" + "0000000000000007" + "72" + position);
    assertThat(hex(rows.values().get(0))).isEqualTo("0000000170" + "000000016b" + "76");
    assertThat(hex(rows.sourceKey()))
        .isEqualTo("67" + "0000000000000007" + "73" + "148de9c5a7a44d19e56cd9ae1a554bf6" + "6b");
    assertThat(hex(rows.source().encode())).isEqualTo("000000016b" + "00000017" + position);
  }

  @Test
  void aHeadIsThisText() {
    Buffer stored = Buffer.buffer("{\"boroughView\":1,\"id\":\"i\",\"version\":2,\"partitions\":\"order/*\","
        + "\"start\":\"aw\",\"end\":null,\"node\":\"n\",\"served\":5,\"servedVersion\":1,\"building\":9,"
        + "\"cursor\":null,\"timeMs\":1000,"
        + "\"failure\":{\"partition\":\"order/1\",\"key\":\"aw\",\"message\":\"m\",\"attempts\":3}}");
    ViewHead head = new ViewHead("i", 2, new ViewScope("order/*", KEY, null, null), "n", new ViewHead.Builds(5, 1, 9),
        null, 1_000, new ViewInfo.Failure("order/1", KEY, "m", 3), 11);

    assertThat(head.encode()).isEqualTo(stored);
    assertThat(ViewHead.decode(new Entry(ViewLayout.HEAD, stored, 11))).isEqualTo(head);
  }

  @Test
  void theProgressOfABuildIsTheseBytesAndOneOfALaterFormatIsNone() {
    String arcs = "00000002" + "0000000000000000" + "0000000000000007" + "00"
        + "8000000000000000" + "0000000000000009" + "01" + "9000000000000000";
    String feed = "0000000000000001" + "0000000000000002" + "00000001";
    String text = base64("01" + feed + arcs + "0000000170" + "000000016b");
    SnapshotProgress progress = SnapshotProgress.parse(text);
    ViewHead head = new ViewHead("i", 1, new ViewScope("p*", KEY, null, null), "n", new ViewHead.Builds(0, 0, 9), null,
        1_000, null, 11, progress);

    assertThat(head.encode().toString()).endsWith("\"timeMs\":1000,\"progress\":\"" + text + "\"}");
    assertThat(ViewHead.decode(new Entry(ViewLayout.HEAD, head.encode(), 11))).isEqualTo(head);
    assertThat(progress.naming("p"::equals)).isEqualTo(progress);
    assertThat(progress.naming("q"::equals)).hasToString(base64("01" + feed + arcs + "ffffffff" + "ffffffff"));
    assertThat(head.building().progress()).as("that of a new build").isNull();
    assertThat(SnapshotProgress.parse(base64("02" + feed + arcs))).isNull();
  }

  private static String base64(String hex) {
    return Base64.getUrlEncoder().withoutPadding().encodeToString(HexFormat.of().parseHex(hex));
  }

  @Test
  void aSkippedEntryIsASourceWithoutPositionsAndTwoFieldsOfTheHead() {
    ViewInfo.Failure entry = new ViewInfo.Failure("p", KEY, "m", 1);
    ViewHead head = new ViewHead("i", 1, new ViewScope("p", KEY, null, null), "n", new ViewHead.Builds(0, 0, 9), null,
        1_000, null, 11).skipping(2, entry);

    assertThat(hex(EntryRows.skipped(7, entry, new BoroughOptions()).source().encode())).isEqualTo("000000016b");
    assertThat(head.encode().toString()).endsWith("\"timeMs\":1000,\"skipped\":2,"
        + "\"lastSkipped\":{\"partition\":\"p\",\"key\":\"aw\",\"message\":\"m\",\"attempts\":1}}");
    assertThat(ViewHead.decode(new Entry(ViewLayout.HEAD, head.encode(), 11))).isEqualTo(head);
  }

  @Test
  void totalsAndTheAmountsOfASourceAreTheseBytes() {
    ViewLayout.Source source = EntryRows.of(7, "p", KEY, List.of(ViewRow.of(new Name("a"), "v")), SHAPE,
        value -> List.of(-2L), new BoroughOptions()).source();
    TotalChanges changes = new TotalChanges(7);
    changes.add(source);

    assertThat(hex(source.encode())).isEqualTo("000000016b" + "00000019" + "6100ff00ff" + "0000"
        + "29151198d87d8e8881ac0354dcebe526" + "0000" + "ffffffff" + "fffffffffffffffe");
    assertThat(ViewLayout.Source.decode(source.encode())).isEqualTo(source);
    assertThat(changes.keys()).map(ViewLayoutTest::hex).containsExactlyInAnyOrder(
        "67" + "0000000000000007" + "74" + "00", "67" + "0000000000000007" + "74" + "01" + "610000");
    assertThat(changes.keys()).map(key -> hex(changes.corrected(key, null)))
        .containsOnly("0000000000000001" + "fffffffffffffffffffffffffffffffe");
  }

  @Test
  void aHeadWithTotalsShowsEarlierKeepersTheHighestVersion() {
    String shape = "{\"parts\":[\"name\"],\"types\":[\"String\"],\"sums\":[\"cents\"]}";
    Buffer stored = Buffer.buffer("{\"boroughView\":1,\"id\":\"i\",\"version\":2147483647,\"partitions\":\"p\","
        + "\"start\":\"aw\",\"end\":null,\"node\":\"n\",\"served\":5,\"servedVersion\":1,\"building\":9,"
        + "\"cursor\":null,\"timeMs\":1000,\"totals\":" + shape + ",\"servedTotals\":" + shape
        + ",\"versionWithTotals\":2}");
    ViewHead head = new ViewHead("i", 2, new ViewScope("p", KEY, null, SHAPE), "n",
        new ViewHead.Builds(5, 1, 9, 0, null, SHAPE), null, 1_000, null, 11);

    assertThat(head.encode()).isEqualTo(stored);
    assertThat(ViewHead.decode(new Entry(ViewLayout.HEAD, stored, 11))).isEqualTo(head);
  }

  @Test
  void aHeadOfALaterFormatIsRefused() {
    assertThatThrownBy(() -> ViewHead.decode(new Entry(ViewLayout.HEAD, Buffer.buffer("{\"boroughView\":2}"), 1)))
        .isInstanceOfSatisfying(BoroughException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.FORMAT_TOO_NEW));
  }
}
