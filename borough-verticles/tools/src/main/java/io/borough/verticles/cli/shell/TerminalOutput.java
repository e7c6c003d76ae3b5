package io.borough.verticles.cli.shell;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.borough.impl.log.Escapes;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CodingErrorAction;

/**
 * Writes bytes to a terminal as text on which it does not act: everything but line feeds and tabs is {@linkplain
 * Escapes escaped}, and bytes that are not UTF-8 become U+FFFD. Closing it does not close the terminal.
 */
final class TerminalOutput extends OutputStream {
  private final OutputStream terminal;
  private final CharsetDecoder decoder = UTF_8.newDecoder().onMalformedInput(CodingErrorAction.REPLACE);
  private ByteBuffer pending = ByteBuffer.allocate(0); // the first bytes of a character whose others are to come

  TerminalOutput(OutputStream terminal) {
    this.terminal = terminal;
  }

  @Override
  public void write(int b) throws IOException {
    write(new byte[] {(byte) b});
  }

  @Override
  public void write(byte[] bytes, int offset, int length) throws IOException {
    pending = ByteBuffer.allocate(pending.remaining() + length).put(pending).put(bytes, offset, length).flip();
    writePending(false);
  }

  private void writePending(boolean last) throws IOException {
    CharBuffer text = CharBuffer.allocate(pending.remaining());
    decoder.decode(pending, text, last);
    terminal.write(Escapes.except("\n\t", text.flip().toString()).getBytes(UTF_8));
  }

  @Override
  public void flush() throws IOException {
    terminal.flush();
  }

  @Override
  public void close() throws IOException {
    writePending(true);
    flush();
  }
}
