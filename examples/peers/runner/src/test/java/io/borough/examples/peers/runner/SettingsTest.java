package io.borough.examples.peers.runner;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.borough.examples.peers.harness.Work;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class SettingsTest {
  private static Settings parse(String line) {
    return Settings.parse(line.split(" "));
  }

  private static List<String> names(Settings settings) {
    return settings.systems().stream().map(Contender::name).toList();
  }

  @Test
  void defaultsThatMatchNothingAreLeftOut() {
    assertEquals(List.of("borough", "rheakv"), names(parse("--work put/64")));
    assertEquals(List.of("borough", "pekko", "pekko-async"), names(parse("--work turn/64")));
    assertTrue(parse("--systems rheakv").rows().stream().noneMatch(row -> row.work().needsActors()));
  }

  @Test
  void servicesAreComparedWithPekkoAndWorkflowsWithDbos() {
    assertEquals(List.of("borough", "pekko"), names(parse("--work cart/64,count/64@1000000,pay/64@2")));
    assertEquals(List.of("borough", "dbos"), names(parse("--work workflow/64")));
    assertEquals(List.of(2, 0), parse("--systems dbos,dbos-single --work workflow/1").setups().stream()
        .map(setup -> setup.kind().standbys()).toList());
  }

  /** An older build, measured with --before, may have neither. */
  @Test
  void theDefaultWorksNeedNoServicesAndNoWorkflows() {
    assertTrue(Settings.parse().rows().stream().map(Row::work)
        .noneMatch(work -> work.needsServices() || work.operation() == Work.Operation.WORKFLOW));
  }

  @Test
  void theMostCartsAndCountersAreWrittenBeforeTheWarmUp() {
    String works = "--work cart/8@5,cart/1@9,count/8@1000000,pay/8@2,workflow/1";
    Settings settings = parse(works);
    Setup borough = settings.setups().get(0);

    assertEquals(List.of(Work.parse("cart/1@9"), Work.parse("count/8@1000000")), settings.preparedBy(borough));
    assertEquals(List.of(), settings.preparedBy(settings.setups().get(2)));
    assertEquals(List.of(Work.parse("cart/1@9")), parse(works + " --counters new").preparedBy(borough));
  }

  @Test
  void bothKindsOfPekkosCountersShareTheirServers() {
    assertEquals(List.of("pekko", "pekko-single"),
        parse("--systems pekko,pekko-async,pekko-single").setups().stream().map(Setup::name).toList());
  }

  @Test
  void aRowMayHaveRoundsAndSecondsOfItsOwn() {
    assertEquals(List.of(new Row("put/64+slow", Work.parse("put/64"), true, 5, 2),
        new Row("turn/64:1x60", Work.parse("turn/64"), false, 1, 60)),
        parse("--work put/64+slow,turn/64:1x60 --rounds 5 --seconds 2").rows());
  }

  @Test
  void anAddedSystemHasTheBuildAndTheFlagsOfItsBase() {
    Settings settings = parse("--systems borough --before old --shards 16 --add other=before,-Da=b,--zone=z");
    Setup other = settings.setups().get(2);

    assertEquals(List.of("borough", "before", "other"), names(settings));
    assertEquals(Path.of("old").toAbsolutePath(), other.build());
    assertEquals(List.of("--shards=16", "--zone=z"), other.nodeFlags());
    assertEquals(List.of("-Da=b"), other.jvmFlags());
  }

  @Test
  void theFlagsForAllJvmsReachEverySystem() {
    List<Setup> setups = parse("--before old --jvm -Xss1m,-Da=b --add other=pekko").setups();

    assertEquals(5, setups.size());
    setups.forEach(setup -> assertEquals(List.of("-Xss1m", "-Da=b"), setup.jvmFlags(), setup.name()));
  }

  @Test
  void theWarmUpHasABoundUnlessItsTimeIsFixed() {
    assertEquals(new WarmUp.Limit(600, false), Settings.parse().warmUp());
    assertEquals(new WarmUp.Limit(90, false), parse("--max-warmup 90").warmUp());
    assertEquals(new WarmUp.Limit(0, true), parse("--warmup 0").warmUp());
  }

  @Test
  void theHeaviestPutsAndTurnsAreMeasuredColdUnlessTheWarmUpIsFixed() {
    assertEquals(List.of(Row.parse("put/512@1000", 1, 100), Row.parse("turn/512@1000", 1, 100)),
        Settings.parse().coldRows());
    assertEquals(List.of(), parse("--warmup 40").coldRows());
    assertEquals(List.of(), parse("--cold none").coldRows());
    assertEquals(List.of(Row.parse("turn/8:3x70", 0, 0)), parse("--warmup 40 --cold turn/8:3x70").coldRows());
  }

  @Test
  void whatCannotBeMeasuredIsRefusedWithItsReason() {
    assertRefused(Map.of(
        "--systems borough,pekko --work put/1", "pekko can do none",
        "--systems rheakv --work put/1,turn/1", "can do turn/1",
        "--systems rheakv --work put/1,put/1+slow", "can do put/1+slow",
        "--systems redis", "redis is none of",
        "--work put/1@9+slow", "one partition",
        "--work put/1:0x5", "ROUNDSxSECONDS",
        "--add borough=borough", "name is new",
        "--add x=missing", "no folder",
        "--add x=pekko,--shards=2", "cannot take --shards=2",
        "--shards 0", "no number"));
    assertRefused(Map.of(
        "--warmup 5 --max-warmup 9", "give one of them",
        "--max-warmup 0", "no number",
        "--cold get/1", "none of plain puts",
        "--cold put/1+slow", "none of plain puts",
        "--systems rheakv --cold turn/1", "can do turn/1",
        "--systems pekko-async --work cart/1", "pekko-async can do none",
        "--systems pekko --work turn/1,workflow/1", "can do workflow/1",
        "--counters old", "neither stored nor new",
        "--work transfer/8", "two accounts"));
  }

  @Test
  void aFlagWithoutEffectGetsAWarning() {
    assertEquals(List.of("--rounds is repeated, and only its last value counts"),
        parse("--rounds 1 --rounds 2").warnings());
    assertEquals(List.of("--shards has no effect, since no system is Borough"),
        parse("--systems rheakv --shards 4").warnings());
    assertEquals(List.of(), parse("--shards 4 --add a=borough --add b=borough").warnings());
  }

  private static void assertRefused(Map<String, String> reasons) {
    reasons.forEach((line, reason) -> {
      String message = assertThrows(IllegalArgumentException.class, () -> parse(line), line).getMessage();
      assertTrue(message.contains(reason), message);
    });
  }
}
