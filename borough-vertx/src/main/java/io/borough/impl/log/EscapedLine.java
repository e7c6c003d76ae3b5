package io.borough.impl.log;

/**
 * What a logging backend may be given: a message and a stack trace that are {@linkplain Escapes escaped} on creation,
 * so that users' text cannot forge a line. Both {@link EscapingLog} and a node's SLF4J logger write only these.
 *
 * @param cause null for a line without a stack trace
 */
public record EscapedLine(String text, Throwable cause) {
  /** Escapes the text and the messages of the cause. */
  public EscapedLine {
    text = Escapes.logged(text);
    cause = EscapedFailure.of(cause);
  }

  /** Escapes a line without a stack trace. */
  public EscapedLine(String text) {
    this(text, null);
  }
}
