package io.borough.impl.schema;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** The form in which a type is stored or sent. The names of the application's classes are no part of it. */
public sealed interface Shape {
  /** JSON of any form. */
  Shape ANY = new Simple("any JSON");
  /** What a codec or a deserializer of the application reads. */
  Shape CUSTOM = new Simple("custom");
  /** Bytes that are not decoded. */
  Shape BYTES = new Simple("raw bytes");
  /** The result of a method that has none. */
  Shape VOID = new Simple("Void");

  /** One of the constants above, or a class of Java or Vert.x by its simple name, such as {@code long}. */
  record Simple(String name) implements Shape {}

  /** Stands for one of {@link ActorSchema#types}, so that types may contain themselves. */
  record Ref(String name) implements Shape {}

  /** Any number of items, or with {@link #ORDERED} one item in the bytes of {@code Codec.ordered}. */
  record Container(String kind, Shape item) implements Shape {
    public static final String LIST = "list";
    public static final String SET = "set";
    public static final String STREAM = "stream";
    public static final String ORDERED = "ordered";
  }

  /** An object whose names are data. */
  record MapOf(Shape keys, Shape values) implements Shape {}

  /**
   * An object with named fields.
   *
   * @param aliases further names that are read, each with its field
   * @param required the fields without which the object is not read
   * @param ignored the names that {@code @JsonIgnoreProperties} lists
   * @param demanded the fields without which a request is refused. Only running code knows them: they are not stored or
   *     compared
   * @param computed the fields that a record's getters write, and that are never read; likewise
   */
  record Fields(Map<String, Shape> fields, Map<String, String> aliases, Set<String> required,
      Set<String> ignored, Set<String> demanded, Set<String> computed) implements Shape {
    /** Creates the shape of a class whose code is not at hand, or has not been asked yet. */
    public Fields(Map<String, Shape> fields, Map<String, String> aliases, Set<String> required, Set<String> ignored) {
      this(fields, aliases, required, ignored, new TreeSet<>(), new TreeSet<>());
    }

    @Override
    public boolean equals(Object other) {
      return other instanceof Fields that && fields.equals(that.fields) && aliases.equals(that.aliases)
          && required.equals(that.required) && ignored.equals(that.ignored);
    }

    @Override
    public int hashCode() {
      return fields.hashCode();
    }
  }

  /** Components that are stored by position. Their names only reveal that two have changed places. */
  record Tuple(List<String> names, List<Shape> components) implements Shape {}

  /**
   * An enum, by the stored names of its constants, and the further names that are read.
   *
   * @param successors the constant that reads each alias. Only running code knows them: they are not stored or compared
   * @param hasDefault whether an unknown name is read as one of the constants; likewise known only to running code
   */
  record Constants(Set<String> names, Set<String> aliases, Map<String, String> successors,
      boolean hasDefault) implements Shape {
    /** Creates the shape of an enum whose code is not at hand, or has no aliases. */
    public Constants(Set<String> names, Set<String> aliases) {
      this(names, aliases, Map.of(), false);
    }

    @Override
    public boolean equals(Object other) {
      return other instanceof Constants constants && names.equals(constants.names) && aliases.equals(constants.aliases);
    }

    @Override
    public int hashCode() {
      return names.hashCode();
    }
  }

  /**
   * A type whose values name their subtype.
   *
   * @param discriminator where that name stands, such as "the field type"
   * @param cases the subtypes by each name that is read, and by {@link #UNMARKED} that of values without a name
   */
  record Cases(String discriminator, Map<String, Shape> cases) implements Shape {
    public static final String UNMARKED = "(default)";
    /** Precedes the name of the value's own field that names the subtype. Stored schemas have these words. */
    public static final String INNER_FIELD = "the field ";
    /** Likewise precedes the name of a field of the enclosing object. */
    public static final String OUTER_FIELD = "the outer field ";
  }
}
