package io.borough.examples.peers.runner;

import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import java.util.stream.IntStream;

/** Text in aligned columns. */
final class Table {
  private final int nameColumns;
  private final List<List<String>> lines = new ArrayList<>();

  /**
   * Begins one.
   *
   * @param nameColumns so many first columns are aligned left, and the others right
   */
  Table(int nameColumns, String... headings) {
    this.nameColumns = nameColumns;
    add(headings);
  }

  void add(String... cells) {
    lines.add(List.of(cells));
  }

  /** Returns the table, its notes and an empty line; or nothing if it has only its headings. */
  String text(String... notes) {
    if (lines.size() == 1) {
      return "";
    }
    int[] widths = IntStream.range(0, lines.get(0).size())
        .map(column -> lines.stream().mapToInt(line -> line.get(column).length()).max().orElseThrow()).toArray();
    StringJoiner text = new StringJoiner("\n", "", "\n\n");
    for (List<String> line : lines) {
      StringJoiner cells = new StringJoiner("  ");
      for (int column = 0; column < widths.length; column++) {
        String padding = " ".repeat(widths[column] - line.get(column).length());
        cells.add(column < nameColumns ? line.get(column) + padding : padding + line.get(column));
      }
      text.add(cells.toString());
    }
    List.of(notes).forEach(text::add);
    return text.toString();
  }
}
