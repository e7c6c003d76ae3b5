package io.borough.verticles.kit;

import io.borough.testing.Seeds;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;

/**
 * Makes random texts, and finds them in files. Compression and shared beginnings of keys may replace some characters of
 * a text, so any third of it counts, also in the hexadecimal form in which RocksDB logs keys.
 */
public final class RandomMarkers {
  private static final int THIRD = 12;

  private final Random random = new Random(Seeds.forTest());
  private final Map<String, String> markers = new TreeMap<>();

  /** Returns the marker of a name, which is the same at each call. */
  public String of(String name) {
    return markers.computeIfAbsent(
        name, first -> new String(random.ints(3 * THIRD, 'a', 'z' + 1).toArray(), 0, 3 * THIRD));
  }

  public Set<String> names() {
    return markers.keySet();
  }

  /** Returns the files below a folder that have markers, by the markers' names. The folder may be in use. */
  public Map<String, Set<Path>> in(Path folder) {
    return in(folder, ".*");
  }

  /** Searches as above, in the files whose names match a pattern. */
  public Map<String, Set<Path>> in(Path folder, String fileNames) {
    Map<String, Set<Path>> found = new TreeMap<>();
    search(folder.toFile(), fileNames, found);
    return found;
  }

  private void search(File file, String fileNames, Map<String, Set<Path>> found) {
    File[] children = file.listFiles();
    if (children != null) {
      for (File child : children) {
        search(child, fileNames, found);
      }
    } else if (file.isFile() && file.getName().matches(fileNames)) {
      String content = read(file.toPath());
      markers.forEach((name, marker) -> {
        if (has(content, marker)) {
          found.computeIfAbsent(name, first -> new TreeSet<>()).add(file.toPath());
        }
      });
    }
  }

  private static boolean has(String content, String marker) {
    return IntStream.range(0, 3).mapToObj(i -> marker.substring(i * THIRD, (i + 1) * THIRD))
        .anyMatch(part -> content.contains(part)
            || content.contains(HexFormat.of().withUpperCase().formatHex(part.getBytes(StandardCharsets.US_ASCII))));
  }

  private static String read(Path file) {
    try {
      return Files.readString(file, StandardCharsets.ISO_8859_1);
    } catch (NoSuchFileException e) { // it has just been deleted
      return "";
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
