package io.borough.verticles.simulation.workload.erasure;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Makes a random text for each write, and finds these texts in bytes. Compression may replace some characters of a
 * text, so any third of it counts.
 */
final class Secrets {
  private static final int LETTERS = 3 * Long.BYTES;

  private final Map<Long, Secret> byThird = new HashMap<>();
  private final Random random;

  /** Where a write puts its text. The first four are entries. */
  enum Kind { ENTRY, EXPIRING, BLOB, REPLY, TIMER, TASK, LETTER, MESSAGE }

  /** The text of one write, and what its caller knows of that write. */
  static final class Secret {
    final long id;
    final Kind kind;
    final String text;
    final long begunMs;
    long acknowledgedMs = Long.MAX_VALUE;
    long revision; // 0 while it is not known
    long lastRevision = Long.MAX_VALUE; // no later write has the text

    private Secret(long id, Kind kind, String text, long begunMs) {
      this.id = id;
      this.kind = kind;
      this.text = text;
      this.begunMs = begunMs;
    }

    boolean isEntry() {
      return kind.compareTo(Kind.REPLY) <= 0;
    }

    /** Returns whether the text travels in a message, so that later writes have it too. */
    boolean isSent() {
      return kind == Kind.LETTER || kind == Kind.MESSAGE;
    }

    @Override
    public String toString() {
      return kind + " " + id + " at revision " + revision;
    }
  }

  Secrets(Random random) {
    this.random = random;
  }

  Secret next(long id, Kind kind, long nowMs) {
    byte[] text = new byte[LETTERS];
    for (int at = 0; at < LETTERS; at++) {
      text[at] = (byte) ((random.nextBoolean() ? 'a' : 'A') + random.nextInt(26));
    }
    Secret secret = new Secret(id, kind, new String(text, ISO_8859_1), nowMs);
    for (ByteBuffer thirds = ByteBuffer.wrap(text); thirds.hasRemaining();) {
      byThird.put(thirds.getLong(), secret);
    }
    return secret;
  }

  Set<Secret> in(byte[] bytes) {
    Set<Secret> found = new LinkedHashSet<>();
    long last = 0; // eight bytes
    int letters = 0; // in a row
    for (byte next : bytes) {
      last = last << Byte.SIZE | next & 0xff;
      letters = next >= 'A' && next <= 'z' ? letters + 1 : 0;
      if (letters >= Long.BYTES && byThird.containsKey(last)) {
        found.add(byThird.get(last));
      }
    }
    return found;
  }

  Set<Secret> in(Stream<String> texts) {
    return in(String.join(" ", texts.toList()).getBytes(ISO_8859_1));
  }

  Set<Secret> in(Path file) {
    try {
      return Files.exists(file) ? in(Files.readAllBytes(file)) : Set.of();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  static List<Path> filesBelow(Path folder) {
    try (Stream<Path> all = Files.walk(folder)) {
      return all.filter(Files::isRegularFile).sorted().toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
