package io.borough.verticles.gateway.syntax;

import static io.vertx.core.buffer.Buffer.buffer;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.testing.UnitTest;
import java.util.List;
import org.junit.jupiter.api.Test;

@UnitTest
class JsonDiffTest {
  private static JsonDiff between(String before, String after) {
    return JsonDiff.between(buffer(before.replace('\'', '"')), buffer(after.replace('\'', '"')));
  }

  private static List<String> changes(String before, String after) {
    return between(before, after).first().stream()
        .map(change -> (change.path() + " " + change.before() + " " + change.after()).replace('"', '\'')).toList();
  }

  @Test
  void onlyTheFieldsThatDifferAreListedByTheirPaths() {
    assertThat(changes("{'a':{'b':[1,{'c':2}],'d':3},'x.y':1,'e':{}}", "{'e':[],'a':{'d':3,'b':[1,{'c':'2'}]},'f':4}"))
        .containsExactly(".e {} []", ".a.b[1].c 2 '2'", ".f null 4", "['x.y'] 1 null");
    assertThat(changes("{'a':1,'b':2}", "{ 'b':2, 'a':1 }")).isEmpty();
    assertThat(changes("100.0", "100.000000000000000001")).containsExactly(" 100.0 100.000000000000000001");
    assertThat(between("{}", "{'a':null}").toJson().encode().replace('"', '\''))
        .isEqualTo("{'count':1,'first':[{'path':'.a','after':'null'}]}");
  }

  @Test
  void anInsertedOrRemovedElementIsOneChange() {
    assertThat(changes("[1,2,3]", "[1,9,2,3]")).containsExactly("[1] null 9");
    assertThat(changes("[1,2,3]", "[2,3]")).containsExactly("[0] 1 null");
    assertThat(changes("[1]", "[1,{'a':[2,'b']}]")).containsExactly("[1] null {'a':[2,'b']}");
  }

  @Test
  void changesBeyondTheBoundAreCounted() {
    JsonDiff many = between("[]", "[" + "0,".repeat(149) + "0]");
    assertThat(many.first()).hasSize(100);
    assertThat(many.count()).isEqualTo(150);
  }

  @Test
  void aValueThatIsNoJsonHasNoFields() {
    for (String other : List.of("", "tea", "1 2", "{'a':1,'a':2}", "[1", "{'a':", "[".repeat(101) + "]".repeat(101))) {
      assertThat(between("1", other)).as(other).isNull();
    }
    assertThat(JsonDiff.between(buffer(new byte[] {'"', -1, '"'}), buffer("1"))).isNull();
    assertThat(JsonDiff.between(null, buffer("1"))).isNull();
    assertThat(JsonDiff.between(buffer("1"), null)).isNull();
  }
}
