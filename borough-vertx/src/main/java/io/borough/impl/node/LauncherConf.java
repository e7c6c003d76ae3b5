package io.borough.impl.node;

import io.borough.error.ErrorCode;
import io.borough.impl.file.SettingsJson;
import io.borough.impl.file.TextFiles;
import io.vertx.core.json.DecodeException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads the {@code --conf} of this process once more. Of a key that stands twice, Vert.x's launcher keeps the last
 * value, and shows the text neither to its hooks nor to a verticle. Blocks on the disk.
 */
final class LauncherConf {
  private static final Pattern FLAG = Pattern.compile(" --?conf[ =]");

  private LauncherConf() {}

  /** Throws {@code INVALID_OPTION} if the file or the text of {@code --conf} gives one key two values. */
  static void refuseRepeatedKeys() {
    String command = System.getProperty("sun.java.command", "") + " ";
    Matcher flag = FLAG.matcher(command);
    while (flag.find()) {
      int end = command.indexOf(' ', flag.end()); // Java joins the arguments by blanks, which the value may have too
      while (end >= 0 && !check(command.substring(flag.end(), end))) {
        end = command.indexOf(' ', end + 1);
      }
    }
  }

  /** Returns whether a text is a JSON object, or names a file that has one. */
  private static boolean check(String value) {
    try {
      if (value.startsWith("{")) {
        SettingsJson.parse(value.getBytes(StandardCharsets.UTF_8));
      } else if (Files.isRegularFile(Path.of(value))) { // a pipe has nothing for a second reader
        SettingsJson.parse(TextFiles.read(Path.of(value)));
      } else {
        return false;
      }
      return true;
    } catch (IOException | DecodeException | InvalidPathException e) {
      return false;
    } catch (IllegalArgumentException e) {
      if (e.getMessage().endsWith(SettingsJson.GIVEN_TWICE)) {
        throw ErrorCode.INVALID_OPTION.failure(e.getMessage() + ", in the configuration of --conf. Keep one of them");
      }
      return false; // no text, and so the file of another program's flag
    }
  }
}
