package io.borough.verticles.io;

import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.Pipe;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * Recognizes errors of the operating system for which Java has no exception class. Java passes on only their text,
 * which is in the language of the process. So this class causes each error once, harmlessly, to learn its text.
 *
 * <p>Any thread.
 */
public final class SystemErrors {
  private static final String ENGLISH_NO_SPACE = "No space left on device";
  private static final String ENGLISH_BROKEN_PIPE = "Broken pipe";
  private static final String ENGLISH_IN_USE = "Address already in use";

  private static volatile String noSpace; // null until it has been learned
  private static volatile String inUse; // null until it has been learned

  private SystemErrors() {}

  /** Returns whether a failure itself, not one of its causes, says that the disk is full. */
  public static boolean isDiskFull(Throwable failure) {
    if (noSpace == null) {
      noSpace = writeToFullDevice();
    }
    return says(failure, noSpace) || says(failure, ENGLISH_NO_SPACE);
  }

  /** Returns whether a failure itself, not one of its causes, says that another socket has the address. */
  public static boolean isAddressInUse(Throwable failure) {
    if (inUse == null) {
      inUse = bindTwice();
    }
    return says(failure, inUse) || says(failure, ENGLISH_IN_USE);
  }

  /** Returns whether a failure itself, not one of its causes, says that the reader of a pipe has closed it. */
  public static boolean isBrokenPipe(Throwable failure) {
    return says(failure, ENGLISH_BROKEN_PIPE) || says(failure, writeToClosedPipe());
  }

  private static boolean says(Throwable failure, String text) {
    return text != null && failure.getMessage() != null && failure.getMessage().contains(text);
  }

  /** Returns the text of a write to a full disk; null when the device that is always full cannot be opened. */
  private static String writeToFullDevice() {
    try (FileChannel device = FileChannel.open(Path.of("/dev/full"), StandardOpenOption.WRITE)) {
      try {
        device.write(ByteBuffer.allocate(1));
        return null;
      } catch (IOException e) {
        return e.getMessage();
      }
    } catch (IOException e) {
      return null;
    }
  }

  /** Returns the text of a write to a pipe without a reader; null when no pipe can be opened. */
  private static String writeToClosedPipe() {
    try {
      Pipe pipe = Pipe.open();
      try (Pipe.SinkChannel sink = pipe.sink()) {
        pipe.source().close();
        try {
          sink.write(ByteBuffer.allocate(1));
        } catch (IOException e) {
          return e.getMessage();
        }
      }
      return null;
    } catch (IOException e) {
      return null;
    }
  }

  /** Returns the text of binding a taken port; null when no socket can be bound. Neither socket listens. */
  private static String bindTwice() {
    try (SocketChannel first = SocketChannel.open(); SocketChannel second = SocketChannel.open()) {
      first.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
      try {
        second.bind(first.getLocalAddress());
        return null;
      } catch (BindException e) {
        return e.getMessage();
      }
    } catch (IOException e) {
      return null;
    }
  }
}
