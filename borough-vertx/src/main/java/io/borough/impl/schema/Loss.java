package io.borough.impl.schema;

import io.vertx.core.buffer.Buffer;
import java.util.List;

/**
 * A value in stored JSON that its reader loses without a failure.
 *
 * @param name of the value's field or key
 * @param heirs the fields that are read as null or 0 in its place, or the one whose value replaces it
 * @param merged whether the heir is stored too, and an alias has made the two names one
 */
public record Loss(String name, List<String> heirs, boolean merged) {
  /**
   * Returns whether bytes that were written after the reading show that nothing has replaced the lost value.
   *
   * @param replaces whether they replace the bytes that were read
   */
  public boolean lastsIn(Buffer written, boolean replaces) {
    return StoredJson.lacks(written, this, replaces);
  }

  /**
   * Returns whether bytes that are made in place of those that were read have gained a value in one of the heirs. Other
   * objects in both may have a field of that name.
   */
  public boolean isFilledIn(Buffer made, Buffer read) {
    return !merged
        && heirs.stream().anyMatch(heir -> StoredJson.valuesOf(made, heir) > StoredJson.valuesOf(read, heir));
  }

  /** Returns a sentence without its full stop. It advises an alias, since other data may have the new name already. */
  public String remedy() {
    return merged ? "Remove the alias" : "Mark a renamed field @JsonAlias(\"" + name
        + "\"), or confirm a removal by @JsonIgnoreProperties(\"" + name + "\") on the class";
  }

  /** Returns what is lost, as a sentence without its full stop. */
  @Override
  public String toString() {
    return merged ? "it has both " + name + " and " + heirs.get(0) + ", which an alias merges, so one value is lost"
        : "it has the field " + name + ", and " + String.join(" and ", heirs) + " would be read as null or 0";
  }
}
