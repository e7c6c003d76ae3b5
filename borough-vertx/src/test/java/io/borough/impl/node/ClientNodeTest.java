package io.borough.impl.node;

import static io.borough.testing.Futures.failure;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.error.ErrorCode;
import io.borough.options.BoroughOptions;
import io.borough.options.Role;
import io.borough.testing.UnitTest;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** The start of a node with the role CLIENT. */
@UnitTest
class ClientNodeTest {
  private static final long START_TIMEOUT_MS = 100;

  /** Stands for a clustered Vert.x that looks for its cluster, and gives up only after the node's deadline. */
  private static final class SlowSource implements ClientNode.VertxSource {
    @Override
    public Future<Vertx> open() {
      return Promise.<Vertx>promise().future().timeout(10 * START_TIMEOUT_MS, TimeUnit.MILLISECONDS)
          .recover(late -> Future.failedFuture(ErrorCode.NODE_UNREACHABLE.failure("no cluster was found")));
    }

    @Override
    public Future<Void> close() {
      return Future.succeededFuture();
    }

    @Override
    public boolean isOwn() {
      return true;
    }
  }

  @Test
  void theDeadlineOfAStartIncludesTheOpeningOfItsVertx() {
    BoroughOptions options = new BoroughOptions().setRole(Role.CLIENT).setStartTimeoutMs(START_TIMEOUT_MS);

    assertThat(failure(new ClientNode(new SlowSource(), options).start()).code()).isEqualTo(ErrorCode.NO_RING);
  }
}
