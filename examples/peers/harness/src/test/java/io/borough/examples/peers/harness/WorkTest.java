package io.borough.examples.peers.harness;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.borough.examples.peers.harness.Work.Operation;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class WorkTest {
  @Test
  void aWorkIsReadAsItIsWritten() {
    Map.of(
        "put/64", new Work(Operation.PUT, 64, false, 1),
        "turn/512@1000", new Work(Operation.TURN, 512, false, 1_000),
        "count/512@1000000", new Work(Operation.COUNT, 512, false, 1_000_000),
        "workflow/64", new Work(Operation.WORKFLOW, 64, false, 1),
        "get/20000/s@3", new Work(Operation.GET, 20_000, true, 3)).forEach((text, work) -> {
          assertEquals(work, Work.parse(text));
          assertEquals(text, work.toString());
        });
  }

  @Test
  void whatIsNoWorkIsRefused() {
    for (String text : List.of("", "put", "scan/1", "put/0", "put/10001", "put/0/s", "put/1@0", "put/1@100001",
        "cas/1@2", "put/99999999999", "put/1/m", "count/1@1000001", "cart/1@100001", "pay/8", "workflow/1@2")) {
      assertThrows(IllegalArgumentException.class, () -> Work.parse(text), text);
    }
  }
}
