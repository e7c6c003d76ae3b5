package io.borough.impl.schema;

import io.borough.impl.schema.Shape.Cases;
import io.borough.impl.schema.Shape.Constants;
import io.borough.impl.schema.Shape.Container;
import io.borough.impl.schema.Shape.Fields;
import io.borough.impl.schema.Shape.MapOf;
import io.borough.impl.schema.Shape.Ref;
import io.borough.impl.schema.Shape.Simple;
import io.borough.impl.schema.Shape.Tuple;
import io.borough.impl.schema.ShapeComparison.Finding;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** A shape with the schema that resolves its references. */
record Form(ActorSchema schema, Shape shape) {
  Shape resolved() {
    return schema.resolve(shape);
  }

  Form part(Shape inner) {
    return new Form(schema, inner);
  }

  boolean isOrdered() {
    return shape instanceof Container container && container.kind().equals(Container.ORDERED);
  }

  /** Returns whether this is JSON with declared parts, which only an application with jackson-databind has. */
  boolean isStructured() {
    return !isOrdered() && !(shape instanceof Simple);
  }

  List<Finding> readAs(Form reader) {
    return ShapeComparison.of(schema, shape, reader.schema, reader.shape);
  }

  /** Returns whether two forms are equal in all the types that they use, and in the names of these. */
  boolean isSameAs(Form other) {
    return shape.equals(other.shape) && hasSameTypes(shape, other.schema, new HashSet<>());
  }

  private boolean hasSameTypes(Shape part, ActorSchema other, Set<Ref> visited) {
    return part instanceof Ref ref && !visited.add(ref) || schema.resolve(part).equals(other.resolve(part))
        && partsOf(schema.resolve(part)).stream().allMatch(each -> hasSameTypes(each, other, visited));
  }

  private static Collection<Shape> partsOf(Shape shape) {
    return switch (shape) {
      case Fields fields -> fields.fields().values();
      case Cases cases -> cases.cases().values();
      case Tuple tuple -> tuple.components();
      case MapOf map -> List.of(map.keys(), map.values());
      case Container container -> List.of(container.item());
      case Simple _, Constants _, Ref _ -> List.of();
    };
  }
}
