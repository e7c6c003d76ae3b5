package io.borough.impl.codec;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.PropertyName;
import com.fasterxml.jackson.databind.SerializationConfig;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.deser.BeanDeserializerBuilder;
import com.fasterxml.jackson.databind.deser.BeanDeserializerModifier;
import com.fasterxml.jackson.databind.deser.SettableBeanProperty;
import com.fasterxml.jackson.databind.deser.impl.SetterlessProperty;
import com.fasterxml.jackson.databind.introspect.AnnotatedClass;
import com.fasterxml.jackson.databind.introspect.AnnotatedMember;
import com.fasterxml.jackson.databind.introspect.AnnotatedMethod;
import com.fasterxml.jackson.databind.introspect.NopAnnotationIntrospector;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.ser.BeanPropertyWriter;
import com.fasterxml.jackson.databind.ser.BeanSerializerModifier;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.StreamSupport;

/**
 * Keeps a method that only looks like a getter from changing a value. Jackson would write a record's {@code getName()}
 * in place of its component {@code name}, and would add to a collection once more for each getter that returns it.
 */
final class HelperGetters extends SimpleModule {
  private static final long serialVersionUID = 1L;

  /** Without refilling, a mapper has the properties of release 14, and is only good for inspecting them. */
  HelperGetters(boolean refills) {
    super(HelperGetters.class.getName());
    if (refills) {
      setDeserializerModifier(new Refilling());
    }
  }

  @Override
  public void setupModule(SetupContext context) {
    super.setupModule(context);
    if (!JsonMappers.isAsRelease14()) {
      context.insertAnnotationIntrospector(new Components());
      context.addBeanSerializerModifier(new Extras());
    }
  }

  /** Hides a record's method that would take the place of a component, unless it is annotated to do so. */
  static final class Components extends NopAnnotationIntrospector {
    private static final long serialVersionUID = 1L;

    @Override
    public String findImplicitPropertyName(AnnotatedMember member) {
      return isRival(member) ? member.getName() + "()" : null; // Jackson ignores all members of an ignored name
    }

    @Override
    public boolean hasIgnoreMarker(AnnotatedMember member) {
      return isRival(member);
    }

    private static boolean isRival(AnnotatedMember member) {
      if (!(member instanceof AnnotatedMethod method) || method.getParameterCount() > 0) {
        return false;
      }
      Class<?> owner = ownerOf(method);
      String name = method.getName();
      int prefix = name.startsWith("get") ? "get".length() : name.startsWith("is") ? "is".length() : 0;
      return prefix > 0 && owner.isRecord() && !isAnnotated(method)
          && Arrays.stream(owner.getRecordComponents()).noneMatch(each -> each.getName().equals(name))
          && Arrays.stream(owner.getRecordComponents())
              .anyMatch(each -> each.getName().equals(propertyOf(name.substring(prefix))));
    }

    /** Jackson lowers all capitals with which a name begins. */
    private static String propertyOf(String name) {
      int capitals = (int) name.chars().takeWhile(Character::isUpperCase).count();
      return name.substring(0, capitals).toLowerCase(Locale.ROOT) + name.substring(capitals);
    }

    /** Returns the class that is inspected, which may inherit the method from an interface. */
    @SuppressWarnings("deprecation") // nothing else leads from a member to that class
    private static Class<?> ownerOf(AnnotatedMethod method) {
      return method.getTypeContext() instanceof AnnotatedClass inspected
          ? inspected.getRawType() : method.getDeclaringClass();
    }

    private static boolean isAnnotated(AnnotatedMethod method) {
      return method.getAllAnnotations() != null
          && StreamSupport.stream(method.getAllAnnotations().annotations().spliterator(), false)
              .anyMatch(each -> each.annotationType().getName().startsWith("com.fasterxml."));
    }
  }

  /** Lets no further getter of a record refuse the record: by throwing, or by returning another one without end. */
  static final class Extras extends BeanSerializerModifier {
    private static final long serialVersionUID = 1L;

    @Override
    public List<BeanPropertyWriter> changeProperties(SerializationConfig config, BeanDescription description,
        List<BeanPropertyWriter> all) {
      Class<?> type = description.getBeanClass();
      all.removeIf(each -> isExtra(type, each) && each.getType().hasRawClass(type));
      all.replaceAll(each -> isExtra(type, each) ? new Extra(each) : each);
      return all;
    }

    private static boolean isExtra(Class<?> type, BeanPropertyWriter property) {
      return type.isRecord() && property.getClass() == BeanPropertyWriter.class
          && property.getMember() instanceof AnnotatedMethod getter && !Components.isAnnotated(getter)
          && Arrays.stream(type.getRecordComponents()).noneMatch(each -> each.getName().equals(getter.getName()));
    }
  }

  private static final class Extra extends BeanPropertyWriter {
    private static final long serialVersionUID = 1L;

    Extra(BeanPropertyWriter getter) {
      super(getter);
    }

    @Override
    protected BeanPropertyWriter _new(PropertyName name) {
      return new Extra(super._new(name));
    }

    @Override
    public void serializeAsField(Object bean, JsonGenerator json, SerializerProvider provider) throws Exception {
      try {
        super.serializeAsField(bean, json, provider);
      } catch (InvocationTargetException e) { // as for the average of nothing; Jackson has not written the name yet
        if (!(e.getCause() instanceof RuntimeException)) {
          throw e;
        }
      }
    }
  }

  /** Has the JSON of a getter without a setter replace the content of its collection or map. */
  static final class Refilling extends BeanDeserializerModifier {
    private static final long serialVersionUID = 1L;

    @Override
    public BeanDeserializerBuilder updateBuilder(DeserializationConfig config, BeanDescription description,
        BeanDeserializerBuilder builder) {
      List<SettableBeanProperty> all = new ArrayList<>();
      builder.getProperties().forEachRemaining(all::add);
      for (SettableBeanProperty each : all) {
        if (each instanceof SetterlessProperty && description.isRecordType()) {
          builder.removeProperty(each.getFullName());
          builder.addIgnorable(each.getName());
        } else if (each instanceof SetterlessProperty) {
          builder.addOrReplaceProperty(new Refilled(each), true);
        }
      }
      return builder;
    }
  }

  private static final class Refilled extends SettableBeanProperty.Delegating {
    private static final long serialVersionUID = 1L;

    Refilled(SettableBeanProperty getter) {
      super(getter);
    }

    @Override
    protected SettableBeanProperty withDelegate(SettableBeanProperty getter) {
      return new Refilled(getter);
    }

    @Override
    public void deserializeAndSet(JsonParser parser, DeserializationContext context, Object bean) throws IOException {
      try {
        switch (getMember().getValue(bean)) {
          case Collection<?> all when !all.isEmpty() -> all.clear();
          case Map<?, ?> map when !map.isEmpty() -> map.clear();
          case null, default -> { }
        }
      } catch (UnsupportedOperationException e) { // a view of what another property has filled
        parser.skipChildren();
        return;
      }
      delegate.deserializeAndSet(parser, context, bean);
    }
  }
}
