package io.borough.verticles.release;

import java.util.List;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/**
 * Describes a command's text as a script reads it: line by line, and cell by cell. The widths of columns, times, UUIDs
 * and the working folder are left out. A {@link ScriptLine} marks what else differs between runs:
 *
 * <ul>
 *   <li>A column's title, with {@code _} for a blank: the cells of that column.
 *   <li>{@code numbers}: the numbers outside tables.
 *   <li>{@code events}: the number of lines, and the places of all lines but the first.
 *   <li>{@code titles}: all lines but the first.
 * </ul>
 */
final class TableFacts {
  private static final Pattern GAP = Pattern.compile(" {2,}");
  private static final Pattern TITLES = Pattern.compile("[A-Z/]+( +[A-Z/]+)+");
  private static final Pattern TIME = Pattern.compile("\\d{4}-\\d\\d-\\d\\dT\\d\\d:\\d\\d:\\d\\d(\\.\\d+)?Z");
  private static final Pattern UUID = Pattern.compile("\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}");
  private static final Pattern NUMBER = Pattern.compile("\\b\\d+(\\.\\d+)?\\b");

  private TableFacts() {}

  /** Describes the lines of a command that has worked in a folder. */
  static void describe(List<String> lines, String folder, ScriptLine script, Consumer<String> fact) {
    boolean hasEveryLine = !script.hasEvents() && !script.varies("titles");
    String[] titles = {}; // of the table that the line belongs to
    for (int i = 0; i < lines.size() && (i == 0 || !script.varies("titles")); i++) {
      String line = TIME.matcher(lines.get(i).replace(folder, "{home}")).replaceAll("{time}");
      line = UUID.matcher(line).replaceAll("{uuid}");
      String[] cells = GAP.split(line);
      if (line.isEmpty()) {
        titles = new String[0];
      } else if (TITLES.matcher(line).matches()) {
        titles = cells;
      } else {
        mask(cells, titles, script);
      }
      String place = hasEveryLine ? "line " + (i + 1) + " of " + lines.size() : i == 0 ? "line 1" : "some line";
      fact.accept(place + ": " + String.join(" | ", cells));
    }
  }

  private static void mask(String[] cells, String[] titles, ScriptLine script) {
    for (int column = 0; column < cells.length; column++) {
      if (column < titles.length && script.varies(titles[column].replace(' ', '_'))) {
        cells[column] = "*";
      } else if (titles.length == 0 && script.varies("numbers")) {
        cells[column] = NUMBER.matcher(cells[column]).replaceAll("#");
      }
    }
  }
}
