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
    assertEquals(List.of("borough", "etcd", "rheakv", "imap"), names(parse("--work put/64")));
    assertEquals(List.of("borough", "pekko", "pekko-async"), names(parse("--work turn/64")));
    assertTrue(parse("--systems etcd").rows().stream().noneMatch(row -> row.work().isTurn()));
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
  void whatCannotBeMeasuredIsRefusedWithItsReason() {
    Map.of(
        "--systems borough,pekko --work put/1", "pekko can do none",
        "--systems etcd --work put/1,turn/1", "can do turn/1",
        "--systems etcd --work put/1,put/1+slow", "can do put/1+slow",
        "--systems redis", "redis is none of",
        "--work put/1@9+slow", "one partition",
        "--work put/1:0x5", "ROUNDSxSECONDS",
        "--add borough=borough", "name is new",
        "--add x=missing", "no folder",
        "--add x=pekko,--shards=2", "cannot take --shards=2",
        "--shards 0", "no number").forEach((line, reason) -> {
          String message = assertThrows(IllegalArgumentException.class, () -> parse(line), line).getMessage();
          assertTrue(message.contains(reason), message);
        });
  }
}
