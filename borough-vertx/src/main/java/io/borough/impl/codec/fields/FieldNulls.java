package io.borough.impl.codec.fields;

import com.fasterxml.jackson.annotation.Nulls;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.BeanProperty;
import com.fasterxml.jackson.databind.PropertyMetadata;
import com.fasterxml.jackson.databind.introspect.AnnotatedMember;
import com.fasterxml.jackson.databind.introspect.AnnotatedParameter;
import com.fasterxml.jackson.databind.introspect.BeanPropertyDefinition;
import java.lang.reflect.Executable;
import java.lang.reflect.Parameter;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/** Finds the {@link NullRule} of a field of JSON, in all members of its class that read or write it. */
public final class FieldNulls {
  private FieldNulls() {}

  /** Returns the rule of a field of the described class. A null that {@code @JsonSetter} handles is allowed. */
  public static NullRule of(BeanDescription owner, BeanProperty field) {
    NullRule declared = owner.findProperties().stream()
        .filter(each -> membersOf(each).stream().anyMatch(member -> member.equals(field.getMember())))
        .map(FieldNulls::of).reduce(of(field.getMember()), NullRule::and).within(field.getType().getRawClass());
    PropertyMetadata settings = Objects.requireNonNullElse(field.getMetadata(), PropertyMetadata.STD_OPTIONAL);
    return declared.and(
        new NullRule(0, (handles(settings.getValueNulls()) ? 1 : 0) | (handles(settings.getContentNulls()) ? 2 : 0)));
  }

  static NullRule of(BeanPropertyDefinition field) {
    return membersOf(field).stream().map(FieldNulls::of).reduce(NullRule.NONE, NullRule::and);
  }

  /** Takes null for a field without a member. */
  static NullRule of(AnnotatedMember member) {
    if (!(member instanceof AnnotatedParameter argument)) {
      return member == null ? NullRule.NONE : NullRule.of(member.getMember());
    }
    Parameter parameter = ((Executable) argument.getMember()).getParameters()[argument.getIndex()];
    Class<?> owner = argument.getDeclaringClass();
    // Some compilers do not repeat a component's annotations on the parameter of a compact constructor.
    return Arrays.stream(owner.getDeclaredFields())
        .filter(each -> owner.isRecord() && each.getName().equals(parameter.getName())).map(NullRule::of)
        .reduce(NullRule.of(parameter, argument.getRawType()), NullRule::and);
  }

  private static List<AnnotatedMember> membersOf(BeanPropertyDefinition field) {
    try {
      return Stream.of(field.getConstructorParameter(), field.getField(), field.getGetter(), field.getSetter())
          .filter(Objects::nonNull).map(AnnotatedMember.class::cast).toList();
    } catch (IllegalArgumentException e) { // Jackson minds two getters or setters only when it needs one
      return List.of();
    }
  }

  private static boolean handles(Nulls setting) {
    return setting == Nulls.SKIP || setting == Nulls.AS_EMPTY;
  }
}
