package io.borough.impl.client.export;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.borough.Principal;
import io.borough.error.ErrorCode;
import io.borough.error.RejectedException;
import io.borough.impl.client.request.SizeLimits;
import io.borough.impl.client.timer.StoredTimer;
import io.borough.impl.command.Cause;
import io.borough.impl.message.HandlerMessages.PayloadHeader;
import io.borough.impl.message.HandlerMessages.PayloadParts;
import io.borough.testing.UnitTest;
import io.vertx.core.buffer.Buffer;
import java.nio.charset.Charset;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Every later release imports the text of version 1, so a failure here is corrected in the product. */
@UnitTest
class ExportFormatTest {
  private static final String HEADER = "{\"type\":\"header\",\"format\":\"borough-export\",\"version\":1,"
      + "\"partition\":\"cart/ada\",\"omittedMessages\":2,\"omittedTasks\":1}\n";
  private static final String VERSION_1 = HEADER + """
      {"type":"entry","key":"","value":"gr\\u00fc\\u00df \\ud83d\\ude00\\t\\"\\\\\\r\\n"}
      {"type":"entry","key":"a","valueBase64":"AP8=","expires":"2030-01-01T00:00:00.001Z"}
      {"type":"lease","keyBase64":"YQA=","expires":"2030-01-01T00:00:00Z"}
      {"type":"timer","id":"0","due":"2030-01-01T00:00:00Z"}
      {"type":"timer","id":"1","due":"2030-01-01T00:00:00Z","everyMs":100,"kind":"bytes","bodyBase64":"AA=="}
      {"type":"timer","id":"2","due":"2030-01-01T00:00:00Z","kind":"text","body":"","headers":[["a","1"],["a","2"]]}
      {"type":"timer","id":"3","due":"2030-01-01T00:00:00Z","kind":"object","body":"{\\"n\\": 1.50}"}
      {"type":"timer","id":"4","due":"2030-01-01T00:00:00Z","kind":"array","body":"[]"}
      {"type":"timer","id":"5","due":"2030-01-01T00:00:00Z","kind":"typed","class":"shop.Item","body":"tea"}
      {"type":"end","count":9}
      """;
  private static final long AT_MS = 1_893_456_000_000L;
  private static final List<ExportLine> LINES = List.of(
      new ExportLine.Header("cart/ada", 2, 1),
      new ExportLine.Entry(Buffer.buffer(), Buffer.buffer("grüß 😀\t\"\\\r\n"), 0),
      new ExportLine.Entry(Buffer.buffer("a"), Buffer.buffer(new byte[] {0, -1}), AT_MS + 1),
      new ExportLine.Anchor(Buffer.buffer("a\0"), AT_MS),
      timer(0, 0, "", ""), timer(1, 100, "", "\0"),
      timer(2, 0, "", "", new PayloadHeader("a", "1"), new PayloadHeader("a", "2")),
      timer(3, 0, "", "{\"n\": 1.50}"), timer(4, 0, "", "[]"), timer(5, 0, "shop.Item", "tea"),
      new ExportLine.End(9));

  private static ExportLine timer(int kind, long everyMs, String type, String body, PayloadHeader... headers) {
    return new ExportLine.Timer(Integer.toString(kind), AT_MS, everyMs,
        new PayloadParts(kind, type, Buffer.buffer(body), List.of(headers), List.of()), null);
  }

  private static List<ExportLine> read(byte[] bytes, int partBytes) {
    ExportReader reader = new ExportReader(new SizeLimits(8, 32, 1_024));
    List<ExportLine> lines = new ArrayList<>();
    for (int at = 0; !reader.isEnded(); at += partBytes) {
      if (at < bytes.length) {
        reader.add(Buffer.buffer(Arrays.copyOfRange(bytes, at, Math.min(bytes.length, at + partBytes))));
      } else {
        reader.end();
      }
      Stream.generate(reader::next).takeWhile(Objects::nonNull).forEach(lines::add);
    }
    return lines;
  }

  @Test
  void version2HasWholeTimersWhichCannotBeEditedInPart() {
    String timer = "{\"type\":\"timer\",\"id\":\"t\",\"due\":\"2030-01-01T00:00:00Z\"";
    String text = HEADER.replace("\"version\":1", "\"version\":2") + timer + ",\"next\":\"2030-01-01T00:00:01Z\","
        + "\"storedBase64\":\"AQAAAbjaxbQAAAAAAAAAAAAAAAABAAAAAm5v"
        + "AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAANhZGE=\"}\n{\"type\":\"end\",\"count\":1}\n";
    Buffer stored = new StoredTimer(AT_MS, 0, 1, "no", StoredTimer.of(null, 0).payload(), null)
        .onBehalfOf(Principal.of("ada")).toBuffer();
    List<ExportLine> lines =
        List.of(LINES.get(0), ExportLine.Timer.of("t", AT_MS + 1_000, stored), new ExportLine.End(1));
    Buffer written = Buffer.buffer();
    lines.forEach(line -> ExportWriter.append(written, line, ExportLine.EXACT_VERSION));

    assertThat(written).hasToString(text);
    assertThat(read(text)).isEqualTo(lines);
    assertThat(text.lines().map(line -> ExportWriter.ordinary(line) + "\n"))
        .containsExactlyElementsOf(lines.stream().map(line -> new String(ExportWriter.bytesOf(line), UTF_8)).toList());
    assertThatThrownBy(() -> read(text.replace("00:00:00Z", "00:00:02Z"))).hasMessageContaining("differ from the");
    assertThatThrownBy(() -> read(text.replace("AQAAAbja", "AgAAAbja"))).hasMessageContaining("is no timer that");
    assertThatThrownBy(() -> read(text.replace("\"version\":2", "\"version\":1"))).hasMessageContaining("unknown");
  }

  private static List<ExportLine> read(String text) {
    return read(text.getBytes(UTF_8), 100_000);
  }

  @Test
  void version3NamesTasksAheadOfItsEntries() {
    String header = HEADER.replace("\"version\":1", "\"version\":3");
    String task = "{\"type\":\"task\",\"key\":\"pay\",\"id\":\"0a\"}\n";
    String entry = "{\"type\":\"entry\",\"key\":\"a\",\"value\":\"b\"}\n";
    String end = "{\"type\":\"end\",\"count\":2}\n";

    List<ExportLine> lines = read(header + task + entry + end);
    Buffer written = Buffer.buffer();
    lines.forEach(line -> ExportWriter.append(written, line, ExportLine.TASKS_VERSION));

    assertThat(lines.get(1)).isEqualTo(new ExportLine.Task("pay", "0a"));
    assertThat(written).hasToString(header + task + entry + end);
    assertThatThrownBy(() -> read(header + entry + task + end)).hasMessageContaining("tasks must come before");
    assertThatThrownBy(() -> read(header + task + task + end)).hasMessageContaining("that of the line before");
    assertThatThrownBy(() -> read(header + entry + end)).hasMessageContaining("it counts 2");
    assertThatThrownBy(() -> read(HEADER + task + entry + end)).hasMessageContaining("unknown in version 1");
  }

  @Test
  void version1IsThisText() {
    Buffer written = Buffer.buffer();
    LINES.forEach(line -> ExportWriter.append(written, line));

    assertThat(written).hasToString(VERSION_1);
    assertThat(read(VERSION_1)).isEqualTo(LINES);
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
  void anExportIsReadHoweverItWasSavedAndHoweverItsBytesArrive(String charset) {
    String unescaped = VERSION_1.replace("\\u00fc\\u00df \\ud83d\\ude00", "üß 😀");
    for (String mark : charset.equals("UTF-8") ? List.of("", "\ufeff") : List.of("\ufeff")) {
      for (String lineEnd : List.of("\n", "\r\n", "\r", " \r\n\r\n\t\n")) {
        byte[] bytes = (mark + unescaped.strip().replace("\n", lineEnd)).getBytes(Charset.forName(charset));
        IntStream.of(1, 3, 100_000).forEach(partBytes -> assertThat(read(bytes, partBytes)).isEqualTo(LINES));
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"2030-01-01 00:00:00Z", "2030-01-01T01:30:00+01:30", "2030-01-01T01:30:00+0130",
      "2029-12-31T23:59:59.9991Z"})
  void aTimeIsReadAsOtherProgramsWriteIt(String time) {
    assertThat(read(VERSION_1.replace("2030-01-01T00:00:00Z", time))).isEqualTo(LINES);
  }

  @Test
  void aTimerByCronHasItsExpressionAndItsZone() {
    String line = "{'type':'timer','id':'t','due':'2030-01-01T00:00:00Z','cron':'0 9 * * MON','zone':'Asia/Tokyo'}\n"
        .replace('\'', '"');
    String text = HEADER + line + "{\"type\":\"end\",\"count\":1}\n";

    assertThat(new String(ExportWriter.bytesOf(read(text).get(1)), UTF_8)).isEqualTo(line);
    assertThatThrownBy(() -> read(text.replace("* * MON", "30 2 *"))).hasMessageContainingAll("line 2", "never");
    assertThat(new String(ExportWriter.bytesOf(read(text.replace("* * MON", "30 2 */1")).get(1)), UTF_8))
        .as("what a release has exported").contains("0 9 30 2 0,*/1");
    assertThatThrownBy(() -> read(text.replace("Tokyo", "Atlantis"))).hasMessageContainingAll("line 2", "Atlantis");
    assertThatThrownBy(() -> read(text.replace("zone", "class"))).hasMessageContaining("\"zone\" is missing");
    assertThatThrownBy(() -> read(text.replace("\"cron", "\"everyMs\":100,\"cron"))).hasMessageContaining("both");
  }

  @Test
  void anExportThatIsCutOffAnywhereIsRefused() {
    for (int length = 0; length < VERSION_1.length() - 1; length++) {
      String cut = VERSION_1.substring(0, length);
      assertThatThrownBy(() -> read(cut), cut).isInstanceOf(RejectedException.class);
    }
    assertThatThrownBy(() -> read(HEADER)).hasMessageContaining("cut off after line 1");
    assertThatThrownBy(() -> read(VERSION_1.replaceFirst(".*lease.*\n", "")))
        .hasMessage("line 10: it counts 9 entries, leases and timers, but the export has 8");
    assertThatThrownBy(() -> read(VERSION_1 + VERSION_1)).hasMessageStartingWith("line 12: there is more text");
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
      [1]                                                         | no JSON object
      {'type':'entry' 'key':'c'}                                  | no JSON at column 17
      {'type':'entry','key':'c','value':''},                      | no JSON at column
      {'type':'entry','key':'c','value':''} {}                    | more text
      {'type':'entry','key':'c'                                   | ends within
      {'type':'entry','key':'c'}                                  | 'value' is missing
      {'type':'entry','key':'c','value':1}                        | 'value' is not a string
      {'type':'entry','key':'c','value':'','ttl':1}               | 'ttl' is unknown
      {'type':'entry','key':'c','value':'','value':''}            | one too many
      {'type':'entry','key':'c','value':'','valueBase64':''}      | both
      {'type':'entry','key':'c','valueBase64':'!'}                | not Base64
      {'type':'entry','key':'c','value':'\\ud800'}                | lone surrogate
      {'type':'entry','key':'c','value':'','expires':'2030-01-01'} | no time with a zone
      {'type':'lease','key':'c','expires':'2030-02-30T00:00:00Z'} | no time with a zone
      {'type':'entry','key':'b','value':''}                       | is that of the line before
      {'type':'entry','key':'a','value':''}                       | must be sorted
      {'type':'entry','key':'too long a key','value':''}          | at most 8
      {'type':'lease','key':'c'}                                  | 'expires' is missing
      {'type':'task'}                                             | 'task' is unknown
      {'type':'header'}                                           | second header
      {'type':'timer','id':''}                                    | 1 to 64 bytes
      {'type':'timer','id':'t','everyMs':99}                      | 100 ms or more
      {'type':'timer','id':'t','due':'1969-01-01T00:00:00Z'}      | 1970 to 9999
      {'type':'timer','id':'t','due':'2030-01-01T00:00:00Z','kind':'xml'}                | none of
      {'type':'timer','id':'t','due':'2030-01-01T00:00:00Z','kind':'array','body':'{}'}  | another kind
      {'type':'timer','id':'t','due':'2030-01-01T00:00:00Z','headers':[['a',[1]],2]}     | pairs of strings
      {'type':'timer','id':'t','due':'2030-01-01T00:00:00Z','headers':[['a']]}           | pairs of strings
      """)
  void aBrokenLineIsNamedByItsNumberWithItsFault(String line, String fault) {
    String text = HEADER + "\r\n{'type':'entry','key':'b','value':''}\r\n" + line + "\n";

    assertThatThrownBy(() -> read(text.replace('\'', '"'))).isInstanceOf(RejectedException.class)
        .hasMessageStartingWith("line 4: ").hasMessageContaining(fault.replace('\'', '"'));
  }

  @Test
  void otherBytesAndLaterVersionsAreRefusedByName() {
    assertThatThrownBy(() -> read(VERSION_1.replace("\"version\":1", "\"version\":4,\"new\":0")))
        .isInstanceOfSatisfying(RejectedException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.FORMAT_TOO_NEW));
    assertThatThrownBy(() -> read("{\"key\":\"a\"}")).hasMessageStartingWith("line 1 is not the header of an export");
    assertThatThrownBy(() -> read(VERSION_1.replace("\\u00fc", "ü").getBytes(ISO_8859_1), 100_000))
        .hasMessage("line 2: it is not UTF-8 text");
    for (String charset : List.of("UTF-16LE", "UTF-16BE", "UTF-32LE", "X-UTF-32LE-BOM")) {
      assertThatThrownBy(() -> read(VERSION_1.getBytes(Charset.forName(charset)), 100_000), charset)
          .hasMessageContainingAll("line 1", "UTF-16 with a byte order mark");
    }
    assertThatThrownBy(() -> read(HEADER + " ".repeat(3 << 20))).hasMessageStartingWith("line 2: it has more than");
  }

  /** Otherwise a timer that a rewind brings back would start tasks under the ids of its former run. */
  @Test
  void aWholeTimerLacksItsOrigin() {
    StoredTimer plain = StoredTimer.of(null, 0);
    Buffer caused = plain.causedBy(() -> new Cause(1, 2), "cluster").toBuffer();
    assertThat(ExportLine.Timer.of("t", 1, caused).stored()).isEqualTo(plain.toBuffer());
  }
}
