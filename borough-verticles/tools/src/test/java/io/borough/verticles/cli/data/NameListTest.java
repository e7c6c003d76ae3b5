package io.borough.verticles.cli.data;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.borough.impl.topology.PartitionHash;
import io.borough.testing.UnitTest;
import io.borough.verticles.cli.shell.CommandException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

@UnitTest
class NameListTest {
  private static List<String> read(byte[] bytes) throws IOException, CommandException {
    NameList list = new NameList(new ByteArrayInputStream(bytes), "stdin");
    List<String> names = new ArrayList<>();
    for (String name = list.next(); name != null; name = list.next()) {
      names.add(name);
    }
    return names;
  }

  @Test
  void anyNameComesBackFromItsLine() throws Exception {
    List<String> names = List.of("order/é*", "two\nlines", "two\\nlines", "-x", "\"q\"", "{}", " ", "\033[2J\177",
        Character.toString(0xfeff) + "a", "\1".repeat(PartitionHash.MAX_NAME_BYTES));
    String text = names.stream().map(NameList::lineOf).collect(Collectors.joining("\n"));

    assertThat(text).startsWith("order/é*\n\"two\\nlines\"\n\"two\\\\nlines\"\n\"-x\"\n")
        .doesNotContain("\033", "\177");
    assertThat(read(text.getBytes(UTF_8))).isEqualTo(names);
  }

  @Test
  void aListMayComeFromAnEditorOrFromJson() throws Exception {
    String text = Character.toString(0xfeff) + "a b \r\n\r\n{\"partition\":\"c\",\"writes\":2}\n";
    assertThat(read(text.getBytes(UTF_8))).containsExactly("a b", "c");
  }

  @Test
  void aLineWithoutANameFailsWithItsNumber() {
    for (String line : List.of("\"open", "\"a\" \"b\"", "\"\"", "{}", "{\"partition\":1}", "\377",
        "b\rc", "b\t2", "x".repeat(20_000))) {
      assertThatThrownBy(() -> read(("a\n" + line).getBytes(ISO_8859_1))).isInstanceOf(CommandException.class)
          .hasMessageStartingWith("line 2 of stdin names no partition");
    }
  }
}
