package io.borough.examples;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.testing.UnitTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Every link in the repository leads somewhere, and every page of the manual can be found. */
@UnitTest
class LinksTest {
  private static final Path CONTENTS = Pages.DOCS.resolve("README.md");
  private static final Path DECISIONS = Pages.DOCS.resolve("internals/decisions/README.md");
  private static final String SOURCES = ".*\\.(java|js|css|html|xml|ya?ml|conf|properties|sh|md)"
      + "|Dockerfile|borough|run|long-tests";
  private static final Pattern PATH = Pattern.compile("(?<!\\w/|\\w)docs/[\\w/-]+\\.md(#[\\w-]+)?");

  @Test
  void everyLinkHasItsFileAndItsHeading() throws IOException {
    List<String> broken = new ArrayList<>();
    for (Path page : Pages.all()) {
      broken(page, Pages.links(page)).forEach(link -> broken.add(page + ": " + link));
    }
    assertThat(broken).isEmpty();
  }

  @Test
  void everyPageThatASourceFileNamesExists() throws IOException {
    List<String> broken = new ArrayList<>();
    for (Path file : Pages.files(Pages.ROOT, SOURCES)) {
      String text = Files.readString(file);
      if (text.contains("docs/")) {
        broken(Pages.ROOT.resolve("README.md"), PATH.matcher(text).results().map(MatchResult::group).toList())
            .forEach(path -> broken.add(file + ": " + path));
      }
    }
    assertThat(broken).isEmpty();
  }

  /** The site's navigation is made of the table of contents. The decisions have a list of their own. */
  @Test
  void everyPageIsInTheTableOfContents() throws IOException {
    List<Path> missing = new ArrayList<>(Pages.below(Pages.DOCS));
    missing.remove(CONTENTS);
    Pages.links(CONTENTS).forEach(link -> missing.remove(target(CONTENTS, link)));
    Pages.links(DECISIONS).stream().map(link -> target(DECISIONS, link))
        .filter(page -> page.startsWith(DECISIONS.getParent())).forEach(missing::remove);
    assertThat(missing).isEmpty();
  }

  /** A link that the patterns do not read would never be broken. */
  @Test
  void brokenLinksAreFound(@TempDir Path folder) throws IOException {
    Path page = Files.writeString(folder.resolve("a.md"), """
        # A node's `max_bytes`: 1.5 / [two](a.md)
        ## Twice
        ## Twice
        ```
        # comment [a](in-a-block.md)
        ```
        [a](#a-nodes-max_bytes-15--two) [a](a.md#twice-1) `[a](in-code.md)` [a](https://example.org/b.md)
        [`a`](#twice-2) [two
        lines](a.md#comment) ![a](b.png "title") [a](/)

        [label]: b.md
        """);
    assertThat(broken(page, Pages.links(page))).containsExactly("#twice-2", "a.md#comment", "b.png", "/", "b.md");
  }

  /** Returns the links that are not relative, or lead nowhere. */
  private static List<String> broken(Path page, List<String> links) throws IOException {
    List<String> broken = new ArrayList<>();
    for (String link : links) {
      Path target = target(page, link);
      String anchor = link.replaceFirst("[^#]*#?", "");
      if (link.startsWith("/") || !Files.exists(target)
          || !anchor.isEmpty() && !(target.toString().endsWith(".md") && Pages.anchors(target).contains(anchor))) {
        broken.add(link);
      }
    }
    return broken;
  }

  private static Path target(Path page, String link) {
    Path target = link.startsWith("#") ? page : page.resolveSibling(link.replaceFirst("#.*", "")).normalize();
    return Files.exists(target.resolve("README.md")) ? target.resolve("README.md") : target;
  }
}
