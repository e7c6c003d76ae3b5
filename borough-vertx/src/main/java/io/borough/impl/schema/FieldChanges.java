package io.borough.impl.schema;

import io.borough.codec.Codec;
import io.borough.impl.schema.JsonPath.Node;
import io.borough.impl.schema.Shape.Cases;
import io.borough.impl.schema.Shape.Container;
import io.borough.impl.schema.Shape.Fields;
import io.borough.impl.schema.Shape.MapOf;
import io.borough.impl.schema.Shape.Simple;
import io.borough.impl.schema.Shape.Tuple;
import io.borough.impl.schema.ShapeComparison.Finding;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Finds the fields of a whole value that go and come, and which of them belong together. {@link ShapeComparison} sees
 * one class at a time, so it misses a field that moves to another class. Pure; needs jackson-databind.
 */
final class FieldChanges {
  // Types may contain themselves. The walk is breadth first, so these bounds leave out only the deepest places.
  private static final int MAX_PLACES = 2_000;
  private static final int MAX_DEPTH = 12;
  private static final int MAX_LOST = 50;

  private final Queue<Place> waiting = new ArrayDeque<>();
  private final List<Place> places = new ArrayList<>();

  /**
   * A place in a value.
   *
   * @param field the name of the field that the path ends with, or null
   * @param outer the first field on the path that only one of the two types has, or null
   * @param written null if the place is new
   * @param read null if the place is gone
   */
  record Place(JsonPath path, String field, String outer, Form written, Form read) {}

  /**
   * A field that is gone, and the new field that may have taken its place.
   *
   * @param losesAll whether no field at all is still read
   */
  record Move(Place lost, Place heir, boolean losesAll) {
    private JsonPath common() {
      return lost.path.commonWith(heir.path);
    }

    private JsonPath from() {
      return lost.path.after(common());
    }

    private JsonPath to() {
      return heir.path.after(common());
    }

    private int distance() {
      return from().steps().size() + to().steps().size();
    }

    /** Returns whether both fields are of one object. */
    boolean isRenaming() {
      return distance() == 2;
    }

    private boolean isAlike() {
      return lost.field.equals(heir.field) || Renaming.areAlike(lost.field, heir.field);
    }

    private boolean keepsType() {
      return lost.written.readAs(heir.read).stream().noneMatch(Finding::isHarmful);
    }

    /** No value has two subtypes. */
    private boolean isPossible(boolean anyType) {
      return isAlike() ? !from().text().startsWith("<") : isRenaming() && (anyType || losesAll || keepsType());
    }

    /** Returns whether more than the coincidence of a removal and an addition speaks for this move. */
    private boolean isEvident() {
      if (isRenaming()) {
        return isAlike() || losesAll;
      }
      return lost.field.equals(heir.field) && from().hasOnlyFields() && to().hasOnlyFields() && keepsType();
    }

    /**
     * Returns whether JSON has a value in the lost field, and none for its heir.
     *
     * @param reader null if it is not at hand. Its class may fill the heir by itself, as by {@code @JsonAnySetter}
     */
    boolean harms(Buffer json, Codec<?> reader) {
      JsonPath from = from();
      JsonPath to = to();
      if (common().valuesIn(Node.of(json)).noneMatch(each -> from.isSetIn(each) && to.valuesIn(each).count() == 0)) {
        return false;
      }
      Buffer read = reader == null ? null : OldForms.rewritten(reader, json.copy());
      return read == null || countSet(read) <= countSet(json);
    }

    private long countSet(Buffer json) {
      return common().valuesIn(Node.of(json)).filter(to()::isSetIn).count();
    }

    String problem() {
      return "the field " + nameOf(lost) + " is gone, and the new " + nameOf(heir) + " would be read as null or 0";
    }

    String remedy(String howLong) {
      return "Keep the field" + howLong + ", or confirm a removal by @JsonIgnoreProperties(\"" + lost.outer
          + "\") on its class";
    }

    private static String nameOf(Place place) {
      return place.path.text().replaceFirst("^\\.", "");
    }
  }

  private FieldChanges() {}

  /**
   * Returns the likeliest move of each field that an accepted form still reads, and a new one does not.
   *
   * @param anyType whether a new field of the same object may be the heir although its name and its type differ
   */
  static List<Move> moves(Form written, Form accepted, Form read, boolean anyType) {
    Set<String> kept = placesOf(written, accepted).stream().filter(each -> each.read != null)
        .map(each -> each.path.text()).collect(Collectors.toSet());
    List<Place> fields = placesOf(written, read).stream().filter(each -> each.field != null).toList();
    List<Place> added = fields.stream().filter(each -> each.written == null).toList();
    boolean losesAll = fields.stream().allMatch(each -> each.written == null || each.read == null);
    Comparator<Move> likeliest = Comparator.comparing((Move move) -> !move.isEvident())
        .thenComparing(move -> !move.isAlike()).thenComparing(Move::distance).thenComparing(move -> !move.keepsType());
    return fields.stream().filter(each -> each.read == null && kept.contains(each.path.text())).limit(MAX_LOST)
        .flatMap(lost -> added.stream().map(heir -> new Move(lost, heir, losesAll))
            .filter(move -> move.isPossible(anyType)).min(likeliest).stream()).toList();
  }

  /** Returns the maps whose keys are still read, but as texts, or as decimals whose equality counts their digits. */
  static List<JsonPath> retypedKeys(Form written, Form read) {
    return placesOf(written, read).stream().filter(each -> each.written != null && each.read != null
        && each.written.resolved() instanceof MapOf was && each.read.resolved() instanceof MapOf now
        && (now.keys().equals(Shape.ANY) && !List.of(Shape.ANY, new Simple("String")).contains(was.keys())
            || now.keys().equals(new Simple("BigDecimal"))
                && List.<Shape>of(new Simple("Float"), new Simple("Double")).contains(was.keys())))
        .map(Place::path).toList();
  }

  /** Returns whether JSON has a value at the place of a finding. */
  static boolean concerns(Form written, Finding finding, Buffer json) {
    String lost = finding.lostField();
    return placesOf(written, written).stream().map(Place::path).filter(path -> path.text().equals(finding.path()))
        .anyMatch(path -> (lost == null ? path : path.field(lost, lost)).valuesIn(Node.of(json)).count() > 0);
  }

  private static List<Place> placesOf(Form written, Form read) {
    FieldChanges walk = new FieldChanges();
    walk.waiting.add(new Place(JsonPath.ROOT, null, null, written, read));
    while (!walk.waiting.isEmpty() && walk.places.size() < MAX_PLACES) {
      Place next = walk.waiting.remove();
      walk.places.add(next);
      if (next.path.steps().size() < MAX_DEPTH) {
        walk.enter(next);
      }
    }
    return walk.places;
  }

  /** A place that only one of the types has is compared with itself, and all its parts are new or gone with it. */
  private void enter(Place place) {
    Shape was = (place.written != null ? place.written : place.read).resolved();
    Shape now = (place.read != null ? place.read : place.written).resolved();
    if (was instanceof Fields before && now instanceof Fields after) {
      enterFields(place, before, after);
    } else if (was instanceof Container before && now instanceof Container after) {
      add(place, place.path.items(), null, before.item(), after.item());
    } else if (was instanceof MapOf before && now instanceof MapOf after) {
      add(place, place.path.items(), null, before.values(), after.values());
    } else if (was instanceof Tuple before && now instanceof Tuple after) {
      for (int i = 0; i < Math.min(before.names().size(), after.names().size()); i++) {
        add(place, place.path.component(before.names().get(i), i), null, before.components().get(i),
            after.components().get(i));
      }
    } else if (was instanceof Cases before && now instanceof Cases after) {
      before.cases().keySet().stream().filter(after.cases()::containsKey).forEach(name ->
          add(place, place.path.subtype(before, name), null, before.cases().get(name), after.cases().get(name)));
    } else if (was instanceof Fields && now instanceof Cases after && after.cases().containsKey(Cases.UNMARKED)) {
      add(place, place.path, null, was, after.cases().get(Cases.UNMARKED));
    }
  }

  private void enterFields(Place object, Fields was, Fields now) {
    Map<String, Shape> added = new TreeMap<>(now.fields());
    was.fields().forEach((name, shape) -> {
      String reader = ShapeComparison.readerOf(now, name);
      if (reader != null) {
        added.remove(reader);
        add(object, object.path.field(name, reader), name, shape, now.fields().get(reader));
      } else if (!now.ignored().contains(name)) {
        add(object, object.path.field(name, name), name, shape, null);
      }
    });
    added.forEach((name, shape) -> add(object, object.path.field(name, name), name, null, shape));
  }

  private void add(Place parent, JsonPath path, String field, Shape written, Shape read) {
    waiting.add(new Place(path, field, written == null || read == null ? field : parent.outer,
        parent.written == null || written == null ? null : parent.written.part(written),
        parent.read == null || read == null ? null : parent.read.part(read)));
  }
}
