package io.borough.testing;

import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Writes to the file of each test class that runs, because no line says which of them has caused it. A class that has
 * ended gets what follows until another one begins. Nothing is buffered, so a JVM that hangs or is killed has its log.
 *
 * <p>Thread-safe.
 */
final class ClassLogs extends OutputStream {
  private final Path folder;
  private final Map<String, OutputStream> files = new HashMap<>(); // by the name of the class
  private final Set<String> ended = new HashSet<>();

  ClassLogs(Path folder) {
    this.folder = folder;
  }

  Path fileOf(String className) {
    return folder.resolve(className + ".log");
  }

  synchronized void begin(String className) {
    try {
      for (String each : ended) {
        files.remove(each).close();
      }
      ended.clear();
      Files.createDirectories(folder);
      // Unlike a channel, this stream stays open when a thread that was interrupted writes to it.
      files.put(className, new FileOutputStream(fileOf(className).toFile()));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  synchronized void end(String className) {
    if (files.containsKey(className)) {
      ended.add(className);
    }
  }

  @Override
  public void write(int oneByte) throws IOException {
    write(new byte[] {(byte) oneByte});
  }

  @Override
  public synchronized void write(byte[] bytes, int offset, int length) throws IOException {
    for (OutputStream file : files.values()) {
      file.write(bytes, offset, length);
    }
  }
}
