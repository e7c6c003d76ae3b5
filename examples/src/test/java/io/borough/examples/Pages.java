package io.borough.examples;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Finds the Markdown files of the repository, and reads their links and anchors. */
final class Pages {
  static final Path ROOT = Path.of("..");
  static final Path DOCS = ROOT.resolve("docs");

  private static final Pattern NOT_SOURCE = Pattern.compile("target|node_modules|\\.(?!ci$|mvn$|vitepress$).*");
  private static final Pattern FENCE = Pattern.compile("(?ms)^ *```.*?^ *```$");
  private static final Pattern CODE = Pattern.compile("(?s)(`+).+?\\1");
  private static final Pattern LINK = Pattern.compile("(?m)(?:\\]\\(\\s*|^\\[[^\\]\n]+\\]: +)([^)\\s]+)");
  private static final Pattern HEADING = Pattern.compile("(?m)^#{1,6} +(.+)$");

  private Pages() {}

  static List<Path> all() throws IOException {
    return below(ROOT);
  }

  static List<Path> below(Path folder) throws IOException {
    return files(folder, ".*\\.md");
  }

  /** Returns the files whose names match, without entering the folders that tools make. */
  static List<Path> files(Path folder, String names) throws IOException {
    List<Path> found = new ArrayList<>();
    try (Stream<Path> entries = Files.list(folder)) {
      for (Path entry : entries.sorted().toList()) {
        String name = entry.getFileName().toString();
        if (Files.isDirectory(entry, LinkOption.NOFOLLOW_LINKS) && !NOT_SOURCE.matcher(name).matches()) {
          found.addAll(files(entry, names));
        } else if (Files.isRegularFile(entry) && name.matches(names)) {
          found.add(entry);
        }
      }
    }
    return found;
  }

  /** Returns the targets of a page's links and pictures, without those on the web. */
  static List<String> links(Path page) throws IOException {
    return LINK.matcher(CODE.matcher(prose(page)).replaceAll("code")).results().map(found -> found.group(1))
        .filter(link -> !link.matches("https?://.*")).toList();
  }

  /** Returns the anchors that GitHub gives to a page's headings. */
  static Set<String> anchors(Path page) throws IOException {
    Set<String> anchors = new LinkedHashSet<>();
    for (MatchResult heading : HEADING.matcher(prose(page)).results().toList()) {
      String slug = heading.group(1).strip().replaceAll("\\]\\([^)]*\\)", "").toLowerCase(Locale.ROOT)
          .replaceAll("[^\\p{L}\\p{Nd}_ -]", "").replace(' ', '-');
      String anchor = slug;
      for (int repeat = 1; !anchors.add(anchor); repeat++) {
        anchor = slug + "-" + repeat;
      }
    }
    return anchors;
  }

  /** Returns a page's text without its blocks of code. */
  static String prose(Path page) throws IOException {
    return FENCE.matcher(Files.readString(page)).replaceAll("");
  }
}
