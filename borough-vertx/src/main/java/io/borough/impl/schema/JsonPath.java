package io.borough.impl.schema;

import com.fasterxml.jackson.databind.JsonNode;
import io.borough.impl.codec.LostFields;
import io.borough.impl.schema.Shape.Cases;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/** A way into JSON, such as {@code .lines[].price}. Pure; needs jackson-databind. */
record JsonPath(List<Step> steps) {
  static final JsonPath ROOT = new JsonPath(List.of());

  /** A value, with the object or array that holds it, which may name its subtype. */
  record Node(JsonNode value, JsonNode parent) {
    static Node of(Buffer json) {
      JsonNode root = StoredJson.parse(json);
      return new Node(root, root);
    }
  }

  record Step(String text, Function<Node, Stream<JsonNode>> into) {}

  /** Leads into a field, which newer code may write under another name. */
  JsonPath field(String name, String newName) {
    return then("." + name, node -> Stream.of(node.value.path(node.value.has(name) ? name : newName)));
  }

  JsonPath component(String name, int position) {
    return then("." + name, node -> Stream.of(node.value.path(position)));
  }

  /** Leads into the items of an array, or the values of a map. */
  JsonPath items() {
    return then("[]", node -> StreamSupport.stream(node.value.spliterator(), false));
  }

  JsonPath subtype(Cases cases, String name) {
    return then("<" + name + ">", node -> Stream.of(CallFit.subtypeOf(cases, node.value, node.parent))
        .filter(each -> cases.cases().get(name).equals(each.shape())).map(CallFit.Subtype::content));
  }

  private JsonPath then(String text, Function<Node, Stream<JsonNode>> into) {
    return new JsonPath(Stream.concat(steps.stream(), Stream.of(new Step(text, into))).toList());
  }

  String text() {
    return steps.stream().map(Step::text).collect(Collectors.joining());
  }

  /** Returns the beginning that two paths share. */
  JsonPath commonWith(JsonPath other) {
    int same = 0;
    while (same < Math.min(steps.size(), other.steps.size())
        && steps.get(same).text.equals(other.steps.get(same).text)) {
      same++;
    }
    return new JsonPath(steps.subList(0, same));
  }

  JsonPath after(JsonPath beginning) {
    return new JsonPath(steps.subList(beginning.steps.size(), steps.size()));
  }

  boolean hasOnlyFields() {
    return steps.stream().allMatch(step -> step.text.startsWith("."));
  }

  /** Returns the values at this path that are present and not null. */
  Stream<Node> valuesIn(Node start) {
    Stream<Node> nodes = Stream.of(start);
    for (Step step : steps) {
      nodes = nodes.flatMap(node -> step.into.apply(node).map(inner -> new Node(inner, node.value)));
    }
    return nodes.filter(node -> !node.value.isMissingNode() && !node.value.isNull());
  }

  /** Returns whether a value at this path differs from what a reader gets who misses it. */
  boolean isSetIn(Node start) {
    return valuesIn(start).anyMatch(node -> !LostFields.isDefault(node.value));
  }

  boolean isSetIn(Buffer json) {
    return isSetIn(Node.of(json));
  }
}
