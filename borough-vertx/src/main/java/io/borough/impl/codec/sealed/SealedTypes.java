package io.borough.impl.codec.sealed;

import com.fasterxml.jackson.databind.BeanProperty;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.ObjectWriter;
import com.fasterxml.jackson.databind.introspect.AnnotatedMember;
import com.fasterxml.jackson.databind.jsontype.TypeDeserializer;
import com.fasterxml.jackson.databind.module.SimpleModule;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/**
 * The Jackson module that gives {@link Unions} their form, and completes the {@code @JsonSubTypes} of a sealed type
 * from its {@code permits}. It yields to annotations and to the other modules of its mapper.
 *
 * <p>Thread: any.
 */
public final class SealedTypes extends SimpleModule {
  /** The field that has the name of a value's variant. */
  public static final String NAME_FIELD = "type";

  private static final long serialVersionUID = 1L;

  private final transient BooleanSupplier namesOnlyInUnions;

  /**
   * Creates the module.
   *
   * @param namesOnlyInUnions tells whether a variant has its name only where a reader declares a union
   */
  public SealedTypes(BooleanSupplier namesOnlyInUnions) {
    super(SealedTypes.class.getName());
    this.namesOnlyInUnions = namesOnlyInUnions;
  }

  @Override
  public void setupModule(SetupContext context) {
    super.setupModule(context);
    Unions unions = new Unions(context.getOwner());
    Predicate<AnnotatedMember> unnamed = field -> field != null
        && (Unions.hasOwnForm(field) || namesOnlyInUnions.getAsBoolean() && unions.isOnlyWritten(field));
    context.appendAnnotationIntrospector(new SealedIntrospector(unions, unnamed));
    context.addBeanSerializerModifier(new VariantWriter.Modifier(unions, unnamed, namesOnlyInUnions));
    context.addBeanDeserializerModifier(new OwnName(unions));
  }

  /** Returns a writer of values that are read as a type. Any other writer takes its values' type for undeclared. */
  public static ObjectWriter declaring(ObjectWriter writer, JavaType declared) {
    return writer.withAttribute(VariantWriter.class, VariantWriter.slotOf(declared));
  }

  /** Returns whether a property of a variant's deserializer only checks the name, and is no field of the class. */
  public static boolean isName(BeanProperty property) {
    return property.getMember() != null && property.getMember().getDeclaringClass() == OwnName.class;
  }

  /** Returns the variants by each name that is read, or null if the names are not those of a union. */
  public static Map<String, Class<?>> variantsOf(TypeDeserializer typeIds) {
    return typeIds.getTypeIdResolver() instanceof VariantNames names ? names.variants() : null;
  }

  /** Returns whether the annotations of a field replace the form of the union that it holds. Takes null. */
  public static boolean hasOwnForm(BeanProperty field) {
    return field != null && field.getMember() != null && Unions.hasOwnForm(field.getMember());
  }
}
