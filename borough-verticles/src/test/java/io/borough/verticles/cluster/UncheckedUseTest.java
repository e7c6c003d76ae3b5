package io.borough.verticles.cluster;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.Payload;
import io.borough.ServiceActor;
import io.borough.options.ActorOptions;
import io.borough.options.RequestOptions;
import io.borough.testing.NodeTest;
import io.borough.verticles.kit.CapturedLog;
import io.borough.verticles.kit.LocalCluster;
import io.vertx.core.Future;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The log tells an application when it uses Borough in a way that skips one of the usual checks. */
@NodeTest
class UncheckedUseTest {
  /** Asks another partition. */
  public interface Relay {
    Future<Void> ask(boolean byTurn);
  }

  private static final class RelayActor extends ServiceActor implements Relay {
    private final Borough node;

    RelayActor(Borough node) {
      this.node = node;
    }

    @Override
    public Future<Void> ask(boolean byTurn) {
      return (byTurn ? turn().request("echo", Payload.of(""), new RequestOptions())
          : node.request("echo", Payload.of(""))).mapEmpty();
    }
  }

  @Test
  void aTurnThatCallsThroughItsNodeIsNamedOnce(@TempDir Path folder) {
    try (CapturedLog log = new CapturedLog(); LocalCluster cluster = new LocalCluster(folder).withShards(1)) {
      Borough node = cluster.add(cluster.options(0));
      node.turns("echo", turn -> Future.succeededFuture(Payload.of("")));
      await(node.deployService("relay", Relay.class, () -> new RelayActor(node), new ActorOptions()));
      Relay relay = node.service(Relay.class, "relay");
      await(relay.ask(true));
      assertThat(log.text()).doesNotContain("Borough.request");

      await(relay.ask(false).compose(first -> relay.ask(false)));
      assertThat(log.text()).containsOnlyOnce("A turn of relay calls echo by Borough.request");
    }
  }
}
