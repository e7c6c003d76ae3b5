package io.borough.codec;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamReadFeature;
import io.borough.testing.Seeds;
import io.borough.testing.UnitTest;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A text that is recognized without a parser is one that the parser reads, with the same size. */
@UnitTest
class SimpleJsonTest {
  private static final Buffer CART = Buffer.buffer("{\"items\":{\"tea\":2,\"milk\":-1.5},\"notes\":[true,null,\"\"]}");
  private static final List<String> SCALARS = List.of("0", "-12", "1.50", "true", "false", "null", "\"\"", "\"a,]\"");
  private static final List<String> EDITS =
      List.of("", "0", "-", ".", "e", ",", ":", "\"", "\\", "[", "]", "{", "}", " ", "\n", "\0", "\u00e9", "null");

  private final Random random = new Random(Seeds.forTest());

  @Test
  void theBodiesOfOrdinaryCallsNeedNoParser() {
    assertThat(SimpleJson.sizeOf(CART)).isEqualTo(2);
    assertThat(SimpleJson.sizeOf(Buffer.buffer("[7]"))).isEqualTo(1);
  }

  @Test
  void whatIsRecognizedIsReadByJackson() {
    int recognized = 0;
    for (int i = 0; i < 20_000; i++) {
      StringBuilder text = new StringBuilder(container(3));
      for (int edits = random.nextInt(3); edits > 0 && !text.isEmpty(); edits--) {
        int at = random.nextInt(text.length() + 1);
        text.replace(at, at + random.nextInt(2), EDITS.get(random.nextInt(EDITS.size())));
      }
      Buffer bytes = Buffer.buffer(text.toString());
      if (SimpleJson.sizeOf(bytes) != SimpleJson.UNKNOWN) {
        recognized++;
        assertThat(describe(JsonText.of(bytes))).as("%s", text).isEqualTo(describe(JsonText.parsed(bytes)));
      }
    }
    assertThat(recognized).isBetween(5_000, 15_000);
  }

  @Test
  void whatMayExceedALimitIsLeftToJackson() {
    assertThat(List.of("[".repeat(1_001) + "]".repeat(1_001), "[" + "9".repeat(1_001) + "]", "", "7"))
        .allMatch(text -> SimpleJson.sizeOf(Buffer.buffer(text)) == SimpleJson.UNKNOWN);
    assertThat(List.of(StreamReadConstraints.builder().maxNestingDepth(1), StreamReadConstraints.builder()
        .maxNameLength(2), StreamReadConstraints.builder().maxTokenCount(3)))
        .map(limits -> SimpleJson.sizeOf(CART, JsonFactory.builder().streamReadConstraints(limits.build()).build()))
        .containsOnly(SimpleJson.UNKNOWN);
    assertThat(SimpleJson.sizeOf(CART, JsonFactory.builder().enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
        .build())).isEqualTo(SimpleJson.UNKNOWN);
  }

  private static List<Object> describe(JsonText text) {
    return List.of(text.isObject(), text.isArray(), text.size());
  }

  private String container(int depth) {
    boolean isObject = random.nextBoolean();
    return IntStream.range(0, random.nextInt(4)).mapToObj(i -> (isObject ? "\"k" + i + "\":" : "")
        + (depth > 0 && random.nextInt(3) == 0 ? container(depth - 1) : SCALARS.get(random.nextInt(SCALARS.size()))))
        .collect(Collectors.joining(",", isObject ? "{" : "[", isObject ? "}" : "]"));
  }
}
