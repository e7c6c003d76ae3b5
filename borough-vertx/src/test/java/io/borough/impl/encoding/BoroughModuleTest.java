package io.borough.impl.encoding;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.exc.MismatchedInputException;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.ser.std.StdDelegatingSerializer;
import com.fasterxml.jackson.databind.util.StdConverter;
import io.borough.codec.BoroughModule;
import io.borough.impl.codec.ExportedForms;
import io.borough.impl.codec.JsonMappers;
import io.borough.testing.UnitTest;
import java.io.IOException;
import java.math.BigDecimal;
import java.time.YearMonth;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;

/** The public module gives a mapper Borough's forms, and does not change what Borough derives from that mapper. */
@UnitTest
class BoroughModuleTest {
  private static final Bill BILL = new Bill(YearMonth.of(2031, 3), Optional.of("late"), OptionalInt.empty(),
      List.of(new BigDecimal("12.30")));

  record Bill(YearMonth month, Optional<String> note, OptionalInt days, List<BigDecimal> amounts) {}

  sealed interface Standing {
    record Trial() implements Standing {}

    record Active(long cents) implements Standing {}
  }

  private static ObjectMapper withModule() {
    return new ObjectMapper().registerModule(new BoroughModule());
  }

  @Test
  void aMapperWritesAndReadsTheFormsThatBoroughSends() throws IOException {
    String json = withModule().writeValueAsString(BILL);

    assertThat(json).isEqualTo(JsonValues.toText(BILL, Bill.class).bytes().toString());
    assertThat(withModule().readValue(json, Bill.class)).isEqualTo(BILL);
  }

  @Test
  void aSealedTypeHasItsNameOnceWithAndWithoutBoroughsMapper() throws IOException {
    for (ObjectMapper mapper : List.of(withModule(), JsonMappers.derive(withModule()))) {
      String json = mapper.writeValueAsString(new Standing.Active(5));

      assertThat(json).isEqualTo("{\"type\":\"Active\",\"cents\":5}");
      assertThat(mapper.readValue(json, Standing.class)).isEqualTo(new Standing.Active(5));
      assertThat(mapper.convertValue(mapper.convertValue(new Standing.Trial(), Map.class), Standing.class))
          .isEqualTo(new Standing.Trial());
    }
  }

  @Test
  void aDecimalWithoutADeclaredTypeStaysANumber() throws IOException {
    assertThat(withModule().writeValueAsString(Map.of("a", new BigDecimal("12.30")))).isEqualTo("{\"a\":12.30}");
  }

  @Test
  void boroughStoresTheSameBytesWithTheModule() throws IOException {
    String stored = JsonMappers.derive(new ObjectMapper()).writeValueAsString(BILL);

    assertThat(JsonMappers.derive(withModule()).writeValueAsString(BILL)).isEqualTo(stored).contains("[12.30]");
    assertThat(JsonMappers.derive(withModule()).readValue(stored, Bill.class)).isEqualTo(BILL);
    assertThatThrownBy(() -> JsonMappers.derive(withModule()).readValue("{\"days\":1.5}", Bill.class))
        .isInstanceOf(MismatchedInputException.class);
  }

  /** Schemas and the checks of types ask whether the application has a module for a class. */
  @Test
  void boroughDoesNotTakeTheModuleForOneOfTheApplication() {
    ObjectMapper rest = ExportedForms.removeFrom(withModule());

    assertThatThrownBy(() -> rest.writeValueAsString(BILL)).hasMessageContaining("jackson-datatype-jsr310");
    assertThat(rest.getDeserializationConfig().getAnnotationIntrospector())
        .isSameAs(new ObjectMapper().getDeserializationConfig().getAnnotationIntrospector());
  }

  @Test
  void aModuleOfTheApplicationKeepsItsFormInEitherOrder() throws IOException {
    SimpleModule months = new SimpleModule().addSerializer(YearMonth.class,
        new StdDelegatingSerializer(new StdConverter<YearMonth, Integer>() {
          @Override
          public Integer convert(YearMonth month) {
            return month.getMonthValue();
          }
        }));

    for (ObjectMapper mapper : List.of(withModule().registerModule(months),
        new ObjectMapper().registerModules(months, new BoroughModule()))) {
      assertThat(mapper.writeValueAsString(BILL)).contains("\"month\":3");
      assertThat(JsonMappers.derive(mapper).writeValueAsString(BILL)).contains("\"month\":3");
    }
  }
}
