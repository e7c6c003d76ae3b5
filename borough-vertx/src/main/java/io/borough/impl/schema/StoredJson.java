package io.borough.impl.schema;

import static io.borough.impl.codec.LostFields.isDefault;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.borough.impl.codec.JsonMappers;
import io.borough.impl.codec.LostFields;
import io.borough.impl.schema.Shape.Cases;
import io.borough.impl.schema.Shape.Constants;
import io.borough.impl.schema.Shape.Container;
import io.borough.impl.schema.Shape.Fields;
import io.borough.impl.schema.Shape.MapOf;
import io.borough.impl.schema.Shape.Simple;
import io.borough.impl.schema.Shape.Tuple;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Finds in stored JSON what a reader of some shape would lose without a failure. Pure; needs jackson-databind. */
final class StoredJson {
  private static final Pattern NUMBER = Pattern.compile("-?\\d+(\\.\\d+)?");

  private final ActorSchema schema;
  private final Shape shape;
  private final JsonNode json;

  StoredJson(ActorSchema reader, Shape shape, Buffer bytes) {
    this(reader, shape, parse(bytes));
  }

  private StoredJson(ActorSchema reader, Shape shape, JsonNode json) {
    this.schema = reader;
    this.shape = shape;
    this.json = json;
  }

  /** Bytes that are no JSON lose nothing: their reader fails. */
  static JsonNode parse(Buffer bytes) {
    try {
      return JsonMappers.current().readTree(bytes.getBytes());
    } catch (IOException e) {
      return MissingNode.getInstance();
    }
  }

  /** Returns one argument of a call's body, or no bytes if the call has another number of them. */
  static Buffer argumentOf(Buffer body, int index, int count) {
    JsonNode json = parse(body);
    return json.isObject() && count == 1 ? body
        : Buffer.buffer(json.isArray() && json.size() == count ? json.get(index).toString() : "");
  }

  /** Returns the names that the reader merges, and the fields that it misses after known renamings. */
  List<Loss> losses(Collection<Renaming> renamings) {
    return losses((name, absent) -> renamings.stream().filter(each -> each.lost().equals(name))
        .map(Renaming::heirs).filter(absent.keySet()::containsAll).findFirst().orElse(Set.of()));
  }

  /** Returns the losses where no history is known. An heir has a similar name, or is a field that must be there. */
  List<Loss> losses(Predicate<Shape> required) {
    return losses((name, absent) -> absent.keySet().stream()
        .filter(heir -> Renaming.areAlike(name, heir) || required.test(absent.get(heir))).collect(Collectors.toSet()));
  }

  /** The function gets an unknown name and the fields that its object lacks, and returns the possible heirs. */
  private List<Loss> losses(BiFunction<String, Map<String, Shape>, Set<String>> heirs) {
    List<Loss> found = new ArrayList<>();
    visit(shape, json, json, (read, object) -> {
      if (read instanceof Fields fields) {
        addMerged(object, name -> ShapeComparison.readerOf(fields, name), false, found);
        addUnknown(fields, object, heirs, found);
      } else if (read instanceof MapOf map && schema.resolve(map.keys()) instanceof Constants keys) {
        addMerged(object, name -> keys.successors().getOrDefault(name, name), true, found);
      }
    });
    return found.stream().distinct().toList();
  }

  private static void addMerged(ObjectNode object, UnaryOperator<String> readers, boolean ofMap, List<Loss> into) {
    Map<String, String> read = new HashMap<>();
    for (Map.Entry<String, JsonNode> each : object.properties()) {
      String reader = readers.apply(each.getKey());
      String former = reader == null ? null : read.put(reader, each.getKey());
      if (former != null && !isDefault(object.get(former)) && (ofMap || !object.get(former).equals(each.getValue()))) {
        into.add(new Loss(former, List.of(each.getKey()), true));
      }
    }
  }

  private void addUnknown(Fields fields, ObjectNode object, BiFunction<String, Map<String, Shape>, Set<String>> heirs,
      List<Loss> into) {
    Map<String, Shape> absent = new HashMap<>(fields.fields());
    object.fieldNames().forEachRemaining(name -> absent.remove(ShapeComparison.readerOf(fields, name)));
    for (Map.Entry<String, JsonNode> each : object.properties()) {
      String name = each.getKey();
      if (ShapeComparison.readerOf(fields, name) == null && !fields.ignored().contains(name)
          && !isDefault(each.getValue())) {
        List<String> possible = heirs.apply(name, absent).stream().sorted().toList();
        List<String> alike = possible.stream().filter(heir -> Renaming.areAlike(name, heir)).toList();
        List<String> likely = !alike.isEmpty() ? alike
            : possible.stream().filter(heir -> mayHold(schema.resolve(absent.get(heir)), each.getValue())).toList();
        if (!likely.isEmpty()) {
          into.add(new Loss(name, likely, false));
        }
      }
    }
  }

  /** A number, a text and a truth value do not become each other by a renaming. Any of them may be wrapped. */
  private static boolean mayHold(Shape field, JsonNode value) {
    String type = field instanceof Simple simple ? simple.name() : "";
    if (ShapeComparison.isNumber(type)) {
      return !value.isValueNode() || value.isNumber() || NUMBER.matcher(value.asText()).matches();
    } else if (type.equalsIgnoreCase("boolean")) {
      return value.isBoolean();
    }
    return value.isTextual() || !type.equals("String") && !(field instanceof Constants);
  }

  /** Returns whether the JSON has a name that its reader does not know, as it has for a computed property. */
  boolean hasUnknown(String name) {
    List<Fields> found = new ArrayList<>();
    visit(shape, json, json, (read, object) -> {
      if (read instanceof Fields fields && object.has(name) && ShapeComparison.readerOf(fields, name) == null) {
        found.add(fields);
      }
    });
    return !found.isEmpty();
  }

  /** Returns the names that the reader neither knows nor ignores, in objects for which their writer had no class. */
  Set<String> undeclaredBy(Form writer) {
    Set<ObjectNode> declared = Collections.newSetFromMap(new IdentityHashMap<>());
    new StoredJson(writer.schema(), writer.shape(), json).visit(writer.shape(), json, json, (written, object) -> {
      if (written instanceof Fields) {
        declared.add(object);
      }
    });
    Set<String> names = new TreeSet<>();
    visit(shape, json, json, (read, object) -> {
      if (read instanceof Fields fields && !declared.contains(object)) {
        object.properties().stream().map(Map.Entry::getKey)
            .filter(name -> ShapeComparison.readerOf(fields, name) == null && !fields.ignored().contains(name))
            .forEach(names::add);
      }
    });
    return names;
  }

  /** Returns the JSON without a lost value, or with that value in the place of its heirs. */
  Buffer change(Loss loss, boolean moves) {
    visit(shape, json, json, (read, object) -> {
      boolean concerned = loss.merged() ? object.has(loss.heirs().get(0))
          : read instanceof Fields fields && fields.fields().keySet().containsAll(loss.heirs());
      JsonNode value = concerned ? object.remove(loss.name()) : null;
      if (value != null && moves) {
        loss.heirs().forEach(heir -> object.set(heir, value));
      }
    });
    return Buffer.buffer(json.toString());
  }

  /**
   * Returns whether bytes that were written after a loss still have nothing in one of its heirs.
   *
   * @param replaces whether they replace those with the loss; otherwise a missing heir says nothing
   */
  static boolean lacks(Buffer written, Loss loss, boolean replaces) {
    JsonNode json = parse(written);
    return loss.merged() ? replaces : loss.heirs().stream().map(json::findValues)
        .anyMatch(values -> (replaces || !values.isEmpty()) && values.stream().allMatch(LostFields::isDefault));
  }

  /** Counts the fields of a name, at any depth, that have more than a default value. */
  static long valuesOf(Buffer bytes, String field) {
    return parse(bytes).findValues(field).stream().filter(value -> !LostFields.isDefault(value)).count();
  }

  /** Passes each object with the shape that reads it. */
  private void visit(Shape given, JsonNode value, JsonNode parent, BiConsumer<Shape, ObjectNode> visitor) {
    Shape read = schema.resolve(given);
    if (read instanceof Cases cases && value.isContainerNode()) {
      CallFit.Subtype subtype = CallFit.subtypeOf(cases, value, parent);
      if (subtype.shape() != null) {
        visit(subtype.shape(), subtype.content(), subtype.content(), visitor);
      }
    } else if (read instanceof Container items && value.isArray()) {
      value.forEach(item -> visit(items.item(), item, value, visitor));
    } else if (read instanceof Tuple tuple && value.isArray()) {
      for (int i = 0; i < Math.min(value.size(), tuple.components().size()); i++) {
        visit(tuple.components().get(i), value.get(i), value, visitor);
      }
    } else if (value instanceof ObjectNode object) {
      for (Map.Entry<String, JsonNode> each : object.properties()) {
        String field = read instanceof Fields fields ? ShapeComparison.readerOf(fields, each.getKey()) : null;
        if (field != null) {
          visit(((Fields) read).fields().get(field), each.getValue(), object, visitor);
        } else if (read instanceof MapOf map) {
          visit(map.values(), each.getValue(), object, visitor);
        }
      }
      visitor.accept(read, object);
    }
  }
}
