package io.borough.verticles.actor;

import static io.borough.verticles.actor.ActorNode.take;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.PartitionActor;
import io.borough.Payload;
import io.borough.ScanOptions;
import io.borough.Turn;
import io.borough.impl.message.StorageMessages.ScanOpen;
import io.borough.impl.message.StorageMessages.ScanPage;
import io.borough.impl.transport.Inbound;
import io.borough.testing.UnitTest;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.junit5.VertxExtension;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** How a turn's scans reach the store. */
@UnitTest
@ExtendWith(VertxExtension.class)
class TurnScansTest {
  private static final class Listing extends PartitionActor {
    @Override
    public Future<Payload> turn(Turn turn) {
      return turn.list(new ScanOptions()).map(entries -> Payload.of(entries.size() + " entries"));
    }
  }

  /** A scan that is not local waits for a round to another node, while its turn holds the partition. */
  @Test
  void aTurnScansItsOwnReplicaWithoutABarrier(Vertx vertx) {
    try (ActorNode node = new ActorNode(vertx, Listing::new)) {
      Future<Payload> listed = node.turn("");
      Inbound<ScanOpen> scan = take(node.scans);
      assertThat(scan.message().local()).isTrue();
      scan.reply(new ScanPage(0, List.of(), true));
      assertThat(node.answered(listed).<String>body()).isEqualTo("0 entries");
    }
  }
}
