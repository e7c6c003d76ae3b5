package io.borough.verticles.release;

import io.borough.error.ErrorCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** Lines of text, grouped by their subjects. A file has each subject on a line, and its facts indented below it. */
final class Facts {
  private static final String INDENT = "  ";

  private final Map<String, Set<String>> bySubject = new LinkedHashMap<>();

  static Facts read(Path file) throws IOException {
    Facts facts = new Facts();
    String subject = null;
    for (String line : Files.readAllLines(file)) {
      if (line.startsWith(INDENT)) {
        facts.add(subject, line);
      } else {
        subject = line;
      }
    }
    if (facts.bySubject.isEmpty()) {
      throw new IOException(file + " has no facts");
    }
    return facts;
  }

  /** Returns the number and the exception of each error code of the Borough on the class path. */
  static Facts ofErrorCodes() {
    Facts facts = new Facts();
    for (ErrorCode code : ErrorCode.values()) {
      facts.add(code.name(), code.number() + " " + code.failure("failed").getClass().getSimpleName());
    }
    return facts;
  }

  void write(Path file) throws IOException {
    StringBuilder text = new StringBuilder();
    bySubject.forEach((subject, facts) -> {
      text.append(subject).append('\n');
      facts.forEach(fact -> text.append(INDENT).append(fact).append('\n'));
    });
    Files.writeString(file, text);
  }

  void add(String subject, String fact) {
    bySubject.computeIfAbsent(subject, any -> new TreeSet<>()).add(fact.strip().replace("\n", "\\n"));
  }

  Set<String> subjects() {
    return bySubject.keySet();
  }

  Set<String> of(String subject) {
    return bySubject.getOrDefault(subject, Set.of());
  }

  /** Returns each of these facts that the others lack, with its subject. */
  List<String> missingFrom(Facts others) {
    List<String> missing = new ArrayList<>();
    bySubject.forEach((subject, facts) -> facts.stream().filter(fact -> !others.of(subject).contains(fact))
        .forEach(fact -> missing.add(subject + ": " + fact)));
    return missing;
  }

  /** Returns what the others have for the subjects of which they lack a fact. */
  List<String> differencesIn(Facts others) {
    return subjects().stream().filter(subject -> !others.of(subject).containsAll(of(subject)))
        .map(subject -> "\n" + subject + ": " + others.of(subject)).toList();
  }

  /** Fails unless this build has shown each of these facts. */
  void assertAmong(Facts seen) {
    List<String> missing = missingFrom(seen);
    if (!missing.isEmpty()) {
      throw new AssertionError("the release has\n" + String.join("\n", missing) + "\nbut this build has "
          + differencesIn(seen));
    }
  }
}
