package io.borough.impl.service;

import java.lang.reflect.GenericArrayType;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.lang.reflect.TypeVariable;
import java.lang.reflect.WildcardType;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The types of an interface's methods as they are at run time: a type parameter of a parent interface becomes its
 * argument, and a wildcard its upper bound.
 */
final class ServiceTypes {
  private final Map<TypeVariable<?>, Type> arguments = new HashMap<>();

  ServiceTypes(Class<?> service) {
    bindParents(service);
  }

  private void bindParents(Class<?> child) {
    for (Type parent : child.getGenericInterfaces()) {
      if (parent instanceof ParameterizedType generic) {
        TypeVariable<?>[] parameters = raw(parent).getTypeParameters();
        for (int i = 0; i < parameters.length; i++) {
          arguments.put(parameters[i], generic.getActualTypeArguments()[i]);
        }
      }
      bindParents(raw(parent));
    }
  }

  /**
   * Returns a type without variables and wildcards.
   *
   * @throws IllegalArgumentException with a variable that has no argument
   */
  Type resolve(Type type) {
    if (type instanceof TypeVariable<?> variable) {
      if (!arguments.containsKey(variable)) {
        throw new IllegalArgumentException("a type that is not known at run time, " + variable);
      }
      return resolve(arguments.get(variable));
    } else if (type instanceof WildcardType wildcard) {
      return resolve(wildcard.getUpperBounds()[0]);
    } else if (type instanceof GenericArrayType array) {
      Type element = resolve(array.getGenericComponentType());
      return element instanceof Class<?> single ? single.arrayType() : new GenericArray(element);
    } else if (!(type instanceof ParameterizedType generic) || isPlain(type)) {
      return type;
    } else {
      List<Type> resolved = new ArrayList<>();
      for (Type argument : generic.getActualTypeArguments()) {
        Type each = resolve(argument);
        Type bound = raw(type).getTypeParameters()[resolved.size()].getBounds()[0];
        resolved.add(each == Object.class ? raw(bound) : each); // Box<?> of Box<T extends Item> holds an Item
      }
      return new Generic(raw(type), resolved);
    }
  }

  /** Returns whether a type consists of classes alone. */
  static boolean isPlain(Type type) {
    return type instanceof Class<?> || type instanceof ParameterizedType generic
        && Arrays.stream(generic.getActualTypeArguments()).allMatch(ServiceTypes::isPlain);
  }

  /** Returns the class of a type's values. */
  static Class<?> raw(Type type) {
    if (type instanceof ParameterizedType generic) {
      return raw(generic.getRawType());
    } else if (type instanceof GenericArrayType array) {
      return raw(array.getGenericComponentType()).arrayType();
    }
    return type instanceof TypeVariable<?> variable ? raw(variable.getBounds()[0]) : (Class<?>) type;
  }

  private record Generic(Class<?> raw, List<Type> arguments) implements ParameterizedType {
    @Override
    public Type[] getActualTypeArguments() {
      return arguments.toArray(Type[]::new);
    }

    @Override
    public Type getRawType() {
      return raw;
    }

    @Override
    public Type getOwnerType() {
      return raw.getDeclaringClass();
    }

    @Override
    public String toString() {
      return arguments.stream().map(Type::getTypeName).collect(Collectors.joining(", ", raw.getName() + "<", ">"));
    }
  }

  private record GenericArray(Type element) implements GenericArrayType {
    @Override
    public Type getGenericComponentType() {
      return element;
    }

    @Override
    public String toString() {
      return element.getTypeName() + "[]";
    }
  }
}
