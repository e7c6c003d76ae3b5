package io.borough.impl.payload;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.borough.Subscribers;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.error.HandlerException;
import io.borough.impl.flow.QueuedStream;
import io.borough.testing.UnitTest;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import io.vertx.core.streams.ReadStream;
import java.lang.reflect.Type;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The streams of typed services as they are sent. */
@UnitTest
class JsonLinesTest {
  record Note(String text, int number) {}

  record Price(BigDecimal euros) {}

  /** A source whose elements the test adds. */
  private static final class Source<T> extends QueuedStream<T, T> {
    private boolean letGo;

    Source() {
      super(null);
    }

    @Override
    protected T open(T next) {
      return next;
    }

    @Override
    protected void released(Throwable cause) {
      letGo = true;
    }
  }

  private final Source<Buffer> bytes = new Source<>();
  private final List<Object> heard = new ArrayList<>();

  private ReadStream<Object> read(Type type) {
    ReadStream<Object> items = JsonLines.read(bytes, type, "news");
    items.exceptionHandler(heard::add).endHandler(end -> heard.add("end"));
    return items;
  }

  /** Nodes of two versions, and HTTP clients, read them. */
  @Test
  void objectsAreTheseLines() {
    assertThat(JsonLines.line(new Note("a\nb\u2028", 1), Note.class))
        .hasToString("{\"text\":\"a\\nb\u2028\",\"number\":1}\n");
    assertThat(JsonLines.line("tea", String.class)).hasToString("\"tea\"\n");
    assertThat(JsonLines.line(7L, Long.class)).hasToString("7\n");
    assertThat(JsonLines.line(new JsonObject().put("a", Map.of()), JsonObject.class)).hasToString("{\"a\":{}}\n");
    assertThat(JsonLines.line(new Price(new BigDecimal("12.30")), Price.class)).hasToString("{\"euros\":\"12.30\"}\n");
  }

  /** Frames begin and end anywhere. */
  @ParameterizedTest
  @ValueSource(ints = {1, 2, 13, 10_000})
  void linesArriveWholeHoweverTheyAreCut(int size) {
    ReadStream<Object> notes = read(Note.class).pause();
    notes.handler(heard::add);
    Buffer all = Buffer.buffer("\n");
    List<Object> expected = new ArrayList<>();
    for (int i = 0; i < 20; i++) {
      expected.add(new Note("x".repeat(i), i));
      all.appendBuffer(JsonLines.line(expected.get(i), Note.class));
    }
    all = all.slice(0, all.length() - 1); // the last line end may be missing
    for (int from = 0; from < all.length(); from += size) {
      bytes.add(all.slice(from, Math.min(all.length(), from + size)));
    }
    bytes.end(null);
    assertThat(heard).isEmpty();
    notes.fetch(3);
    assertThat(heard).isEqualTo(expected.subList(0, 3));
    notes.resume();
    expected.add("end");
    assertThat(heard).isEqualTo(expected);
  }

  private ErrorCode failure() {
    assertThat(heard).last().isInstanceOf(BoroughException.class);
    return ((BoroughException) heard.get(heard.size() - 1)).code();
  }

  /** Both ends hear of it, and what came before counts. */
  @ParameterizedTest
  @ValueSource(strings = {"{\"number\":\"one\"}\n", "null\n", "{}{}\n", "no JSON\n"})
  void whatIsNoSuchObjectFailsTheStream(String line) {
    read(Note.class).handler(heard::add);
    bytes.add(Buffer.buffer("{\"text\":\"a\",\"new\":true}\n" + line + "{}\n"));
    assertThat(heard).hasSize(2).startsWith(new Note("a", 0));
    assertThat(failure()).isEqualTo(ErrorCode.UNREADABLE_REPLY);
    assertThat(bytes.letGo).isTrue();
  }

  /** It would fill the memory of its reader. */
  @Test
  void aLineWithoutEndFailsTheStream() {
    read(String.class).handler(heard::add);
    Buffer part = Buffer.buffer("x".repeat(JsonLines.MAX_BYTES / 2));
    bytes.add(part);
    bytes.add(part);
    assertThat(heard).isEmpty();
    bytes.add(part);
    assertThat(failure()).isEqualTo(ErrorCode.UNREADABLE_REPLY);
    assertThat(bytes.letGo).isTrue();
  }

  @ParameterizedTest
  @ValueSource(ints = {65_536, 4 * JsonLines.MAX_BYTES})
  void aLongLineFailsAfterTheItemsBeforeItHoweverItIsCut(int size) {
    ReadStream<Object> texts = read(String.class).pause().handler(heard::add).fetch(1);
    Buffer all = Buffer.buffer("\"a\"\r\n\r\n\"b\"\n\"" + "x".repeat(JsonLines.MAX_BYTES) + "\"\n");
    for (int from = 0; from < all.length(); from += size) {
      bytes.add(all.slice(from, Math.min(all.length(), from + size)));
    }
    texts.resume();
    assertThat(heard).hasSize(3).startsWith("a", "b");
    assertThat(failure()).isEqualTo(ErrorCode.UNREADABLE_REPLY);
  }

  /** The beginning of a number is a number too. */
  @Test
  void aLineThatAFailureHasCutIsNoItem() {
    read(Integer.class).handler(heard::add);
    bytes.add(Buffer.buffer("100\n20"));
    bytes.end(ErrorCode.STREAM_BROKEN.failure("on purpose"));
    assertThat(heard).hasSize(2).startsWith(100);
  }

  @Test
  void theFailureOfTheSourceAndAReaderThatGoesArePassedOn() {
    read(Note.class).handler(heard::add);
    bytes.fail(ErrorCode.STREAM_BROKEN.failure("on purpose"));
    assertThat(failure()).isEqualTo(ErrorCode.STREAM_BROKEN);
    Source<Buffer> other = new Source<>();
    JsonLines.read(other, Note.class, "news").exceptionHandler(null);
    assertThat(other.letGo).isTrue();
  }

  /** Its reader would only ask for it again if it were told that the stream broke. */
  @Test
  void anObjectWithoutJsonFailsItsStreamForGood() {
    Source<Object> items = new Source<>();
    ReadStream<Buffer> lines = JsonLines.write(items, Object.class);
    lines.exceptionHandler(heard::add).handler(line -> heard.add(line.toString()));
    items.add("a");
    items.add(new Object() {
      @SuppressWarnings("unused") // called by Jackson
      public String getName() {
        throw new IllegalStateException("on purpose");
      }
    });
    assertThat(heard).hasSize(2).startsWith("\"a\"\n");
    assertThat(((HandlerException) heard.get(1)).reason()).isEqualTo("UNSENDABLE_ITEM");
    assertThat(items.letGo).isTrue();
  }

  /** A reply's stream gets its handlers some time after it was made; without the failure its reader would hang. */
  @Test
  void anUnsendableItemIsReportedToAHandlerThatIsSetLate() {
    Source<String> items = new Source<>();
    items.add("x".repeat(JsonLines.MAX_BYTES));
    items.end(null);
    ReadStream<Buffer> lines = JsonLines.write(items, String.class).handler(heard::add);
    lines.endHandler(end -> heard.add("end")).exceptionHandler(heard::add).exceptionHandler(heard::add);
    assertThat(heard).singleElement().isInstanceOfSatisfying(HandlerException.class,
        failure -> assertThat(failure.reason()).isEqualTo("UNSENDABLE_ITEM"));
  }

  @Test
  void allReadersHearOfAnItemThatCannotBePublished() {
    Subscribers<Object> subscribers = new Subscribers<>();
    JsonLines.write(subscribers.add(), String.class).exceptionHandler(heard::add)
        .handler(line -> heard.add(line.toString()));
    subscribers.publish("a");
    assertThatThrownBy(() -> subscribers.publish("x".repeat(JsonLines.MAX_BYTES)))
        .isInstanceOf(IllegalArgumentException.class).hasMessageContaining("1048576");
    assertThat(heard).hasSize(2).startsWith("\"a\"\n");
    assertThat(failure()).isEqualTo(ErrorCode.HANDLER_REFUSED);
    assertThat(subscribers.count()).isZero();
  }
}
