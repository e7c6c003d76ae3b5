package io.borough.impl.codec;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonKey;
import com.fasterxml.jackson.databind.introspect.Annotated;
import com.fasterxml.jackson.databind.introspect.AnnotatedMember;
import com.fasterxml.jackson.databind.introspect.AnnotatedMethod;
import com.fasterxml.jackson.databind.introspect.NopAnnotationIntrospector;
import java.util.Arrays;
import java.util.Locale;
import java.util.UUID;

/**
 * Gives three annotations the meaning that they have in Jackson 2.21, with which releases have stored values. Later
 * versions of Jackson write such values in another form, and cannot read the first two in the stored one.
 *
 * <p>It stands before the mapper's own introspector, which answers everything else. Thread: any.
 */
final class StoredForms extends NopAnnotationIntrospector {
  private static final long serialVersionUID = 1L;

  /** A method with {@code @JsonKey} gives only keys, also if it has {@code @JsonValue}. */
  @Override
  public Boolean hasAsValue(Annotated member) {
    JsonKey key = member.getAnnotation(JsonKey.class);
    return member instanceof AnnotatedMethod && key != null && key.value() ? Boolean.FALSE : null;
  }

  /** A locale such as {@code de-DE} is the name of one unknown language, so months have their English names. */
  @Override
  public JsonFormat.Value findFormat(Annotated member) {
    JsonFormat format = member.getAnnotation(JsonFormat.class);
    return format == null || !format.locale().contains("-") && !format.locale().contains("_") ? null
        : JsonFormat.Value.empty().withLocale(Locale.of(format.locale()));
  }

  /** The UUID of zeros is no default in a class without a default instance. It would be read back as null. */
  @Override
  public JsonInclude.Value findPropertyInclusion(Annotated annotated) {
    return annotated instanceof AnnotatedMember member && member.getRawType() == UUID.class
        && !member.hasAnnotation(JsonInclude.class) && omitsDefaultsOfTypes(member.getDeclaringClass())
        ? JsonInclude.Value.empty().withValueInclusion(JsonInclude.Include.NON_NULL) : JsonInclude.Value.empty();
  }

  private static boolean omitsDefaultsOfTypes(Class<?> type) {
    JsonInclude include = type.getAnnotation(JsonInclude.class);
    return include != null && include.value() == JsonInclude.Include.NON_DEFAULT
        && Arrays.stream(type.getDeclaredConstructors()).allMatch(each -> each.getParameterCount() > 0);
  }
}
