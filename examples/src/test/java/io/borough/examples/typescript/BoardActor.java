package io.borough.examples.typescript;

import io.borough.ServiceActor;
import io.borough.Subscribers;
import io.borough.Table;
import io.borough.TableDeclaration;
import io.borough.Value;
import io.borough.error.HandlerException;
import io.vertx.core.streams.ReadStream;

/** A board in its partition. */
public final class BoardActor extends ServiceActor implements Board {
  static final TableDeclaration<Long, Note> NOTES = TableDeclaration.of("notes", Long.class, Note.class);
  private static final int PAGE = 10; // small, so that a reader who is behind meets MORE

  private final Value<Long> last = declareValue("last", Long.class, 0L);
  private final Table<Long, Note> notes = declareTable(NOTES);
  private final Subscribers<Note> readers = new Subscribers<>();

  @Override
  public Note pin(String text) {
    if (text.isBlank()) {
      throw new HandlerException(400, "BLANK", "a note needs a text");
    }
    Note note = new Note(last.update(number -> number + 1), text);
    notes.put(note.number(), note);
    turn().onCommit(revision -> readers.publish(note));
    return note;
  }

  @Override
  public ReadStream<Note> notes(long after) {
    return readers.add(notes.from(after + 1).page(PAGE).await().values(), PAGE);
  }
}
