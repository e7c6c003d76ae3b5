package io.borough.impl.encoding;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.borough.impl.codec.Java17Digits;
import io.vertx.core.json.jackson.JacksonCodec;
import java.io.IOException;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The JSON text of a key, cut into the parts that equal keys may write in another order or with other digits. All else
 * keeps its characters. Pure.
 */
sealed interface Spelling {
  /** A part with its text, which is made once and not in each comparison. */
  record Written(Spelling part, String text) {
    /** The order of the sorted spelling, which is that of a TreeMap or a TreeSet of strings or numbers. */
    static final Comparator<Written> ORDER =
        Comparator.comparing((Written each) -> each.part.number(), Comparator.nullsLast(BigDecimal::compareTo))
            .thenComparing(each -> each.part.name()).thenComparing(Written::text);
  }

  /** Returns the number of the spellings of all equal keys, which may be huge. */
  double count();

  /** Returns those spellings. */
  List<String> all();

  /** Returns one spelling: with a choice for each scalar, and with maps and sets as they are, or sorted. */
  String text(Function<Scalar, String> choice, boolean sorts);

  /** Returns a field's name, or a string's content; otherwise nothing. */
  String name();

  /** Returns a number's value; otherwise null. */
  default BigDecimal number() {
    return null;
  }

  /** Returns the spelling that is the same for all equal keys. */
  default String sorted() {
    return text(scalar -> scalar.equal().getFirst(), true);
  }

  /**
   * A string, a number, a boolean or null.
   *
   * @param equal the texts that count as this value. They lack {@code own} if a reader would not keep its digits
   */
  record Scalar(String own, List<String> equal, String onJava17, String name, BigDecimal number) implements Spelling {
    @Override
    public double count() {
      return equal.size();
    }

    @Override
    public List<String> all() {
      return equal;
    }

    @Override
    public String text(Function<Scalar, String> choice, boolean sorts) {
      return choice.apply(this);
    }
  }

  /**
   * An object, an array, or a field with its value.
   *
   * @param gaps the text before each part, and after the last one
   */
  record Group(List<String> gaps, List<Spelling> parts, boolean isUnordered, String name) implements Spelling {
    @Override
    public double count() {
      double count = 1;
      for (int i = 0; i < parts.size(); i++) {
        count *= parts.get(i).count() * (isUnordered ? i + 1 : 1);
      }
      return count;
    }

    @Override
    public List<String> all() {
      List<List<String>> rows = List.of(new ArrayList<>());
      for (Spelling part : parts) {
        List<String> texts = part.all();
        if (!isUnordered && texts.size() == 1) { // without a copy, which would make a long array quadratic
          rows.forEach(row -> row.add(texts.getFirst()));
          continue;
        }
        List<List<String>> longer = new ArrayList<>();
        for (List<String> row : rows) {
          for (int at = isUnordered ? 0 : row.size(); at <= row.size(); at++) {
            for (String text : texts) {
              longer.add(new ArrayList<>(row));
              longer.getLast().add(at, text);
            }
          }
        }
        rows = longer;
      }
      return rows.stream().map(this::join).toList();
    }

    @Override
    public String text(Function<Scalar, String> choice, boolean sorts) {
      List<Written> all = new ArrayList<>(parts.size());
      for (Spelling part : parts) {
        all.add(new Written(part, part.text(choice, sorts)));
      }
      if (sorts && isUnordered) {
        all.sort(Written.ORDER);
      }
      return join(all.stream().map(Written::text).toList());
    }

    private String join(List<String> texts) {
      StringBuilder text = new StringBuilder(gaps.getFirst());
      for (int i = 0; i < texts.size(); i++) {
        text.append(texts.get(i)).append(gaps.get(i + 1));
      }
      return text.toString();
    }
  }

  /** Cuts the text that a codec has written. */
  static Spelling of(String json, KeyTraits traits) {
    try (JsonParser parser = JacksonCodec.createParser(json)) {
      parser.nextToken();
      return read(json, parser, traits, false);
    } catch (IOException e) {
      throw new IllegalArgumentException(e.getMessage(), e);
    }
  }

  /** Reads the field or the value that begins at the parser's token. */
  private static Spelling read(String json, JsonParser parser, KeyTraits traits, boolean inTree) throws IOException {
    JsonToken token = parser.currentToken();
    String content = parser.getText();
    int start = startOf(parser);
    if (token == JsonToken.FIELD_NAME) {
      parser.nextToken();
      List<String> gaps = List.of(json.substring(start, startOf(parser)), "");
      return new Group(gaps, List.of(read(json, parser, traits, inTree)), false, content);
    } else if (token.isNumeric()) {
      return new Scalar(content, inTree && !traits.isOfJava17(content) ? equalNumbers(content) : List.of(content),
          traits.onJava17().getOrDefault(content, content), "", new BigDecimal(content));
    } else if (token.isScalarValue()) {
      String own = json.substring(start, endOf(parser));
      return new Scalar(own, List.of(own), own, content, null);
    }
    String pointer = parser.getParsingContext().pathAsPointer().toString();
    boolean isTree = inTree || traits.trees().contains(pointer);
    List<String> gaps = new ArrayList<>();
    List<Spelling> parts = new ArrayList<>();
    while (!parser.nextToken().isStructEnd()) {
      gaps.add(json.substring(start, startOf(parser)));
      parts.add(read(json, parser, traits, isTree));
      start = endOf(parser);
    }
    gaps.add(json.substring(start, endOf(parser)));
    boolean isUnordered = isTree && token == JsonToken.START_OBJECT || traits.unordered().contains(pointer);
    return new Group(gaps, parts, isUnordered, "");
  }

  private static int startOf(JsonParser parser) {
    return (int) parser.currentTokenLocation().getCharOffset();
  }

  private static int endOf(JsonParser parser) throws IOException {
    return parser.currentToken() == JsonToken.VALUE_STRING ? (int) parser.currentLocation().getCharOffset()
        : startOf(parser) + parser.getTextLength();
  }

  /** Returns the texts of the numbers that equal one in a JsonObject, with the whole number first if there is one. */
  private static List<String> equalNumbers(String text) {
    BigDecimal value = new BigDecimal(text);
    double rounded = Double.parseDouble(text);
    boolean isWhole = text.chars().allMatch(each -> each == '-' || Character.isDigit(each));
    if (text.equals("-0.0")) {
      return List.of(text);
    } else if (Double.isFinite(rounded)) {
      boolean isLong = rounded == Math.rint(rounded) && Math.abs(rounded) < 0x1p63;
      String now = Double.toString(rounded);
      String former = Java17Digits.textOf(rounded);
      if (isWhole ? isLong && value.compareTo(new BigDecimal(rounded)) == 0
          : value.compareTo(new BigDecimal(now)) == 0 || value.compareTo(new BigDecimal(former)) == 0) {
        String formerAsRead = former.equals(now) ? now : new BigDecimal(former).toString();
        return Stream.of(isLong ? Long.toString((long) rounded) : now, now, former, formerAsRead).distinct().toList();
      }
    }
    return List.of(isWhole ? text : value.stripTrailingZeros().toString());
  }
}
