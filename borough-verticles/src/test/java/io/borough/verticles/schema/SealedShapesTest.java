package io.borough.verticles.schema;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonTypeName;
import io.borough.impl.schema.Difference;
import io.borough.impl.schema.Difference.Kind;
import io.borough.testing.UnitTest;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The schema check knows a sealed type as a union. */
@UnitTest
class SealedShapesTest {
  sealed interface First {
    record Trial() implements First {}

    record Active(long cents) implements First {}
  }

  private static String changes(Class<?> before, Class<?> after) {
    List<Difference> found =
        SchemaComparison.ofActor("p", List.of(Declaring.valueOf(before)), Declaring.valueOf(after));
    assertThat(found).anyMatch(each -> each.kind() != Kind.WARNING);
    return found.toString();
  }

  @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "type")
  @JsonSubTypes({@JsonSubTypes.Type(value = Marked.Trial.class, name = "Trial"),
      @JsonSubTypes.Type(value = Marked.Active.class, name = "Active")})
  sealed interface Marked {
    record Trial() implements Marked {}

    record Active(long cents) implements Marked {}
  }

  sealed interface Kept {
    record Trial() implements Kept {}

    @JsonTypeName("Active")
    record Paying(long cents) implements Kept {}
  }

  record Plain(long cents) {}

  @Test
  void equalBytesAreAnEqualSchema() {
    assertThat(Declaring.valueOf(First.class)).isEqualTo(Declaring.valueOf(Marked.class))
        .isEqualTo(Declaring.valueOf(Kept.class));
    assertThat(Declaring.valueOf(First.Active.class)).isEqualTo(Declaring.valueOf(Plain.class));
  }

  sealed interface Renamed {
    record Trial() implements Renamed {}

    record Paying(long cents) implements Renamed {}
  }

  sealed interface Changed {
    record Trial() implements Changed {}

    record Active(long priceCents) implements Changed {}
  }

  @Test
  void anAddedARemovedAndAChangedVariantAreFound() {
    assertThat(changes(First.class, Renamed.class))
        .contains("the subtype Active is gone", "@JsonTypeName(\"Active\")", "cannot read the new subtype Paying");
    assertThat(changes(First.class, Changed.class)).contains("<Active>", "cents is gone");
  }

  @Test
  void aRecordAndAUnionDoNotReadEachOther() {
    assertThat(changes(Plain.class, First.class)).contains("from an object to subtypes named by the field type");
    assertThat(changes(First.class, Plain.class)).contains("from subtypes named by the field type to an object");
  }
}
