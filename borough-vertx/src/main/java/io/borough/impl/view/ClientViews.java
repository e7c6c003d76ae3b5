package io.borough.impl.view;

import io.borough.ViewFunction;
import io.borough.codec.Codec;
import io.borough.impl.codec.LostFields;
import io.borough.impl.encoding.StateCodecs;
import io.borough.impl.spi.RangedViewFunction;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.lang.reflect.Type;

/** Checks the entries of a view that a client keeps. A client has no schemas, so the bytes decide. Thread: any. */
public final class ClientViews {
  private ClientViews() {}

  /**
   * Returns a function that throws for an entry which has an unknown field, and lacks a declared one.
   *
   * @param function may be null, which the declaration refuses
   */
  public static ViewFunction checked(ViewFunction function) {
    if (!(function instanceof RangedViewFunction declared) || declared.values() == null) {
      return function;
    }
    Type type = StateCodecs.typeOf(declared.values());
    if (type == null || type == JsonObject.class || type == JsonArray.class
        || !declared.values().contentType().equals(Codec.json().contentType())) {
      return function;
    }
    return declared.checking(value -> {
      String loss = LostFields.in(value, type);
      if (loss != null) {
        throw new IllegalStateException("the entry has another form than the view reads: " + loss
            + ". If a migration converts it, finish the roll and run \"borough migrate\".");
      }
    });
  }
}
