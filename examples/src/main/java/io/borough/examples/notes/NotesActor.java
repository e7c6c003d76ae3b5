package io.borough.examples.notes;

import io.borough.Page;
import io.borough.ServiceActor;
import io.borough.Table;
import io.borough.Value;
import io.borough.error.HandlerException;

// snippet: notes
/** A notebook in its partition. */
public final class NotesActor extends ServiceActor implements Notes {
  private final Value<Long> last = declareValue("last", Long.class, 0L);
  private final Table<Long, String> notes = declareTable("notes", Long.class, String.class);

  @Override
  public long add(String text) {
    long number = last.update(previous -> previous + 1);
    notes.put(number, text);
    return number;
  }

  @Override
  public void append(long number, String text) {
    String note = notes.get(number).await();
    if (note == null) {
      throw new HandlerException(404, "NO_NOTE", "there is no note " + number);
    }
    notes.put(number, note + text);
  }

  @Override
  public Page<Long, String> newest(String cursor, int limit) {
    return notes.reversed().page(cursor, limit).await();
  }
}
// end
