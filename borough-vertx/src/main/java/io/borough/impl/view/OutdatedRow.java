package io.borough.impl.view;

import io.borough.ViewPage;
import io.borough.ViewRow;
import io.borough.codec.Codec;
import io.borough.impl.codec.LostFields;
import io.borough.impl.spi.RowTypes.Typed;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.lang.reflect.RecordComponent;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * A stored row that its code still decodes, but would no longer make in that form. Pure.
 *
 * @param problem continues the words "a row"
 * @param isEvident false if the view's function may differ on purpose
 */
record OutdatedRow(String problem, boolean isEvident) {
  private static final Set<Class<?>> UNTYPED = Set.of(Buffer.class, String.class, JsonObject.class, JsonArray.class);

  /** Compares a row with those that the function now makes of its entry. Returns null if it is not outdated. */
  static OutdatedRow of(ViewPage.Row stored, List<Typed> made) {
    List<Typed> sameKey = made.stream().filter(each -> each.row().key().equals(stored.key())).toList();
    if (sameKey.size() == 1 && !UNTYPED.contains(sameKey.get(0).value())) {
      String loss = LostFields.in(stored.value(), sameKey.get(0).value());
      return loss == null ? null : new OutdatedRow("that its code may misread: " + loss, false);
    } else if (made.isEmpty() || !sameKey.isEmpty()) {
      return null;
    }
    return made.stream().anyMatch(each -> isWidened(stored.key(), each))
        ? new OutdatedRow("whose key has a number in a narrower type, so the new key does not find it", true)
        : new OutdatedRow("whose key its function no longer makes", false);
  }

  private static boolean isWidened(Buffer stored, Typed made) {
    if (!made.key().isRecord()) {
      return isSameNumber(stored, made.row().key(), made.key());
    }
    try {
      RecordComponent[] parts = made.key().getRecordComponents();
      List<Buffer> was = ViewLayout.components(stored);
      List<Buffer> now = ViewLayout.components(made.row().key());
      return was.size() == now.size() && IntStream.range(0, now.size())
          .allMatch(i -> was.get(i).equals(now.get(i)) || isSameNumber(was.get(i), now.get(i), parts[i].getType()));
    } catch (IllegalArgumentException e) { // the stored key is no record
      return false;
    }
  }

  private static boolean isSameNumber(Buffer stored, Buffer made, Class<?> type) {
    if (!List.of(Double.class, double.class, Float.class, float.class).contains(type)) {
      return false;
    }
    Double number = Codec.ordered(Double.class).decode(made); // which also reads the bytes of a Float
    return stored.equals(ViewRow.keyOf(number.floatValue()))
        || number == number.longValue() && stored.equals(ViewRow.keyOf(number.longValue()));
  }
}
