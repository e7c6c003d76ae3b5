package io.borough.verticles.offline.history;

import static io.vertx.core.buffer.Buffer.buffer;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Payload;
import io.borough.ServiceActor;
import io.borough.impl.client.export.ExportLine;
import io.borough.impl.client.export.ExportWriter;
import io.borough.impl.client.outbox.StoredMessage;
import io.borough.impl.client.task.TaskRules;
import io.borough.impl.command.Command;
import io.borough.impl.command.EncodedCommand;
import io.borough.impl.command.TaskChange;
import io.borough.testing.UnitTest;
import io.borough.verticles.storage.stopped.AppliedWrite;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@UnitTest
class RewindPlanTest {
  @TempDir
  private Path folder;

  private Path export(String name, ExportLine... lines) throws IOException {
    Buffer text = buffer(ExportWriter.bytesOf(new ExportLine.Header("p", 0, 0)));
    Stream.of(lines).forEach(line -> ExportWriter.append(text, line));
    ExportWriter.append(text, new ExportLine.End(lines.length));
    return Files.write(folder.resolve(name), text.getBytes());
  }

  private static ExportLine entry(String key, long expiresMs) {
    return new ExportLine.Entry(buffer(key), buffer("v"), expiresMs);
  }

  private static ExportLine timer(String id) {
    return new ExportLine.Timer(id, 9_000, 0, StoredMessage.encode(Payload.of("x")), null);
  }

  private RewindPlan plan(String then, String now) throws IOException {
    RewindPlan plan = new RewindPlan(20, true);
    plan.compare(export("then", new ExportLine.Entry(buffer("k"), buffer(then), 0)),
        export("now", new ExportLine.Entry(buffer("k"), buffer(now), 0)), 5_000);
    return plan;
  }

  @Test
  void aPersonIsToldATasksMethodOnlyIfItsNameLacksIt() {
    Payload call = Payload.of(null);
    call.headers().set(ServiceActor.METHOD, "refund");
    Buffer input = TaskRules.encodeInput(call, null);
    byte[] command = new Command("p", 0, List.of(), List.of(new TaskChange.Start("a", "Payments.refund", input),
        new TaskChange.Start("b", "payments", input))).toBytes();
    List<Event> events = new ArrayList<>();
    AppliedWrite write = new AppliedWrite(1, 1, 1, 1, EncodedCommand.checked(command), List.of());
    WriteEvents.of(write, new FormerValues("p", key -> null), events::add);

    assertThat(events).map(Event::toString)
        .containsExactly("start-task a running Payments.refund", "start-task b running payments calling refund");
    assertThat(events).map(event -> event.toJson().getString("method")).containsOnly("refund");

    // Scripts read this line, which the release with level 11 prints.
    events.clear();
    WriteEvents.of(write, events::add);
    assertThat(events.get(0)).hasToString("start-task a running Payments.refund calling refund");
  }

  @Test
  void longValuesAreShownWhereTheyDiffer() throws IOException {
    String same = "😀".repeat(300) + "cents:";
    String shown = "..." + "😀".repeat(31) + "cents:";

    assertThat(plan(same + "450", same + "4500").toText())
        .contains("put k = " + shown + "450 which is now " + shown + "4500\n");
  }

  @Test
  void whatHasExpiredIsLeftOutAndWhatIsEqualIsNoChange() throws IOException {
    Path past = export("past", entry("a", 1_000), new ExportLine.Anchor(buffer("b"), 2_000), entry("b1", 0),
        entry("c", 9_000), entry("ä", 0), timer("a"));
    Path selected = folder.resolve("selected");
    RewindPlan plan = new RewindPlan(20, true);

    plan.select(past, selected, true, 5_000);
    plan.compare(selected, export("present", entry("c", 0), entry("z", 0), entry("ä", 0), timer("a"), timer("b")),
        5_000);

    assertThat(selected).content().isEqualTo(Files.readString(
        export("wanted", entry("c", 9_000), entry("ä", 0), timer("a"))).replace("\"version\":1", "\"version\":2"));
    assertThat(plan.toText().replace("1970-01-01T00:00:", "")).isEqualTo("""
        changes:
          put c = v expires 09Z which is now v
          delete z which is now v
          cancel-timer b due 09Z with x
        leaves out:
          expired-entry a at 01Z
          expired-entry b at 02Z
        """);
  }
}
