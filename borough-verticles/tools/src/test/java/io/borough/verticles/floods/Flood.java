package io.borough.verticles.floods;

import static io.borough.verticles.floods.Attacker.json;
import static io.borough.verticles.floods.Attacker.request;

import io.vertx.core.buffer.Buffer;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Ways to ask a node for more than it can hold. The partition {@code large} has values and replies of 1 MiB. */
enum Flood {
  /** A tree of the whole text would be 30 times as large as the text. */
  ARRAYS_OF_OBJECTS(on -> on.ask(16, always(json("/partitions/p/reads", repeated("{},"))))),
  REQUESTS_OF_OBJECTS(on -> on.ask(100,
      always(json("/partitions/p/requests", Buffer.buffer("[" + "{},".repeat(Flood.MIB / 4) + "0]"))))),
  KEYS_WITHOUT_END(on -> on.ask(16, always(json("/partitions/p/reads", repeated("\"aaaa\","))))),
  SCANS_THAT_NOBODY_READS(on -> on.neglect(150, 20_000, () -> request("GET", "/partitions/large/entries"))),
  VALUES_THAT_NOBODY_READS(on -> on.neglect(600, 20_000, () -> request("GET", large()))),
  READS_THAT_NOBODY_READS(on -> on.neglect(100, 20_000,
      () -> json("/partitions/large/reads?encoding=utf8", Buffer.buffer("[\"k1\",\"k2\",\"k3\"]")))),
  LARGE_VALUES_AT_ONCE(on -> on.ask(300, () -> request("PUT", large(), "Content-Length: " + Flood.MIB)
      .appendBytes(new byte[Flood.MIB]))),
  LARGE_READS_AT_ONCE(on -> on.ask(300, () -> request("GET", large()))),
  LARGE_REPLIES_AT_ONCE(on -> on.ask(1_000, always(
      request("POST", "/partitions/large/requests", "Content-Type: text/plain", "Content-Length: 5")
          .appendString("later")))),
  LARGE_READ_TURNS_AT_ONCE(on -> on.ask(1_000, always(
      request("POST", "/partitions/actor/requests", "Borough-Read: true", "Content-Type: text/plain",
          "Content-Length: 1").appendString("x")))),
  LARGE_TURN_REPLIES_AT_ONCE(on -> on.ask(1_000, () -> request("POST",
      "/partitions/actor-" + ThreadLocalRandom.current().nextInt(1_000) + "/requests", "Content-Type: text/plain",
      "Content-Length: 1").appendString("x"))),
  BODIES_THAT_DO_NOT_END(on -> on.drip(500, 1_000, () -> request("PUT", large() + "?timeoutMs=60000",
      "Content-Length: " + Flood.MIB).appendBytes(new byte[Flood.MIB / 2]))),
  BLOBS_THAT_DO_NOT_END(on -> on.drip(1_500, 1_000, always(request("PUT", "/partitions/p/blobs/b?timeoutMs=60000",
      "Content-Length: " + 4 * Flood.MIB).appendBytes(new byte[Flood.MIB])))),
  LARGE_BATCHES(on -> on.ask(32, always(json("/partitions/p/batch", batch())))),
  REQUESTS_IN_ONE_GO(on -> on.neglect(50, 5_000,
      always(Buffer.buffer(request("GET", large()).toString().repeat(500))))),
  HEADERS_WITHOUT_END(on -> on.drip(500, 100, () -> Buffer.buffer("GET / HTTP/1.1\r\nHost: localhost\r\nX-A: "
      + "a".repeat(7_000)))),
  NESTED_JSON_AND_LONG_NUMBERS(on -> {
    on.ask(8, always(json("/partitions/p/batch", repeated("["))));
    on.ask(8, always(json("/partitions/p/reads", repeated("9"))));
  }),
  CONNECTIONS_THAT_COME_AND_GO(on -> on.neglect(1_000, 10, () -> request("GET", "/ring"))),
  GARBAGE(on -> on.ask(200, () -> {
    byte[] garbage = new byte[ThreadLocalRandom.current().nextInt(1, 100_000)];
    ThreadLocalRandom.current().nextBytes(garbage);
    return Buffer.buffer(garbage);
  }));

  static final int LARGE_VALUES = 20;
  static final int MIB = 1 << 20;

  private final Consumer<Attacker> attack;

  Flood(Consumer<Attacker> attack) {
    this.attack = attack;
  }

  void begin(Attacker on) {
    attack.accept(on);
  }

  private static String large() {
    return "/partitions/large/entries/k" + ThreadLocalRandom.current().nextInt(LARGE_VALUES);
  }

  private static Supplier<Buffer> always(Buffer request) {
    return () -> request;
  }

  /** Returns an array's beginning of 12 MiB, nearly as long as a node reads. */
  private static Buffer repeated(String text) {
    return Buffer.buffer("[" + text.repeat(12 * MIB / text.length()));
  }

  private static Buffer batch() {
    StringBuilder text = new StringBuilder("[");
    for (int i = 0; i < 10_000; i++) {
      text.append(i == 0 ? "" : ",").append("{\"type\":\"put\",\"key\":\"").append(1_000_000 + i)
          .append("\",\"value\":\"").append("abcd".repeat(50)).append("\"}");
    }
    return Buffer.buffer(text.append(']').toString());
  }
}
