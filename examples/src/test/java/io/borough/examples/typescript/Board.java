package io.borough.examples.typescript;

import io.borough.Shared;
import io.vertx.core.streams.ReadStream;

/** The service of docs/guide/browser.md. */
public interface Board {
  // snippet: board
  /** Stores a note under the board's next number. Refuses a blank one. */
  Note pin(String text);

  /** Returns the notes after a number, and then each new one. */
  @Shared
  ReadStream<Note> notes(long after);

  record Note(long number, String text) {}
  // end
}
