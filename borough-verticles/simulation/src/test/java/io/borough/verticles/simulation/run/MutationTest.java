package io.borough.verticles.simulation.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.testing.ProcessTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The default seeds notice when a mechanism is taken out of the product. Only copies of the source are changed. */
@ProcessTest
class MutationTest {
  private static final Path SOURCES = Path.of("../src/main/java/io/borough/verticles");

  @TempDir
  Path overlay;

  @Test
  void withoutTheReceiversMarkAMessageTakesEffectTwice() throws Exception {
    replace("handler/turn/MessageTurn.java", "return formerMark >= message.number();", "return false;");
    assertThat(failure()).containsPattern("the effects of Payment.*(CREDITED, CREDITED|UNDONE, UNDONE)");
  }

  @Test
  void withoutTheTermsFenceAWriteCountsInALaterTerm() throws Exception {
    replace("storage/apply/CommandApplier.java", "command.term() != 0 && command.term() != term", "false");
    assertThat(failure()).contains("the leaders that wrote within one term");
  }

  @Test
  void withoutTheLookUpOfStoredRepliesARequestTakesEffectTwice() throws Exception {
    replace("handler/turn/ActorTurns.java", "request.mayBeKnown() ? chain.storedReply", "false ? chain.storedReply");
    assertThat(failure()).containsPattern("the effects of Payment.*SENT, SENT|took effect twice|the steps of job");
  }

  @Test
  void withoutTheHoldABackupIsNoConsistentCut() throws Exception {
    replace("storage/apply/CommandApplier.java", "held && command.setsMark()", "false");
    replace("storage/OutboxQueries.java", "store.holdsMessages()", "false");
    assertThat(failure()).containsPattern("the effects of Payment.*saved/");
  }

  @Test
  void withoutTheNewTermActorsOutliveASplit() throws Exception {
    replace("shard/split/SplitDriver.java", "group.isUntrimmed() ? group.log().stand()", "false ? group.log().stand()");
    replace("shard/split/SplitStep.java", "term > untrimmed.term()", "true");
    assertThat(failure()).contains("the parent's actors when the child may open");
  }

  @Test
  void withoutTheTrimOfASplitWorkOfTheOtherHalfNeverEnds() throws Exception {
    replace("storage/apply/ArcApplier.java", "byte[] rest = records", "byte[] rest = true ? null : records");
    assertThat(failure())
        .containsPattern("what is left after .* has (a timer|Outbox|\\{work)");
  }

  /** Compiles a changed copy of a file into the overlay. */
  private void replace(String file, String mechanism, String instead) throws IOException {
    String source = Files.readString(SOURCES.resolve(file));
    assertThat(source.split(Pattern.quote(mechanism)).length - 1).as("how often %s has %s", file, mechanism).isOne();
    Path copy = Files.writeString(overlay.resolve(Path.of(file).getFileName()), source.replace(mechanism, instead));
    assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, "-proc:none", "-encoding", "UTF-8", "-cp",
        System.getProperty("java.class.path"), "-d", overlay.toString(), copy.toString())).as("javac").isZero();
  }

  private String failure() throws IOException, InterruptedException {
    List<String> runs = ForkedRuns.of(List.of(overlay), SimulationTest.SEEDS);
    runs.forEach(System.out::println);
    assertThat(runs).last().asString().contains(ForkedRuns.FAILS);
    return runs.get(runs.size() - 1);
  }
}
