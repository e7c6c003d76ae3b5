package io.borough.examples.embedding;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/**
 * A block of the tutorial, below {@code <!-- tutorial: action -->}. The file and the line that it changes are taken
 * from the paragraph above it, so a test knows no more than a reader does.
 *
 * @param line the number of the comment's line in the page
 */
record TutorialBlock(int line, Action action, String paragraph, String text) {
  private static final Path PAGE = Path.of("..", "docs", "start", "tutorial.md");
  private static final Pattern BLOCK = Pattern.compile("(?ms)^<!-- tutorial: (\\w+) -->\\n```\\w+\\n(.*?)^```$");

  /** What the reader does with a block. */
  enum Action { CREATE, REWRITE, ADD, INSERT, REPLACE, TEST, PACKAGE, START, RESTART, CURL }

  /** Returns the page's blocks in their order. */
  static List<TutorialBlock> all() throws IOException {
    String page = String.join("\n", Files.readAllLines(PAGE));
    List<TutorialBlock> blocks = BLOCK.matcher(page).results().map(found -> {
      String above = page.substring(0, found.start());
      String paragraph = above.substring(above.stripTrailing().lastIndexOf("\n\n")).strip().replace('\n', ' ');
      return new TutorialBlock((int) above.lines().count() + 1,
          Action.valueOf(found.group(1).toUpperCase(Locale.ROOT)), paragraph, found.group(2));
    }).toList();
    assertThat(blocks.size()).as("blocks with a comment, which only the installation lacks")
        .isEqualTo(page.lines().filter(each -> each.startsWith("```")).count() / 2 - 1);
    return blocks;
  }
}
