package io.borough.impl.view;

import io.borough.ViewPage;
import io.borough.impl.codec.LostFields;
import io.borough.impl.spi.RowTypes.Typed;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Set;

/** Finds a stored row that its code still decodes, but would no longer make in that form. Pure. */
final class OutdatedRows {
  private static final Set<Class<?>> UNTYPED = Set.of(Buffer.class, String.class, JsonObject.class, JsonArray.class);

  private OutdatedRows() {}

  /**
   * Compares a row with those that the function now makes of its entry.
   *
   * @return what continues the words "a row", or null if the row is not outdated
   */
  static String problemOf(ViewPage.Row stored, List<Typed> made) {
    List<Typed> sameKey = made.stream().filter(each -> each.row().key().equals(stored.key())).toList();
    if (sameKey.size() == 1 && !UNTYPED.contains(sameKey.get(0).value())
        && !sameKey.get(0).row().value().equals(stored.value())) {
      // Only this finds a field that has moved between two records: neither has both an unknown and a missing one.
      String loss = LostFields.in(stored.value(), sameKey.get(0).value());
      return loss == null ? null : "that its code may misread: " + loss;
    }
    return made.isEmpty() || !sameKey.isEmpty() ? null : "whose key its function no longer makes";
  }
}
