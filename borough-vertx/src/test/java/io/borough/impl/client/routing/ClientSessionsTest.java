package io.borough.impl.client.routing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.async.Ticker;
import io.borough.impl.command.WriteId;
import io.borough.impl.message.RaftMessages.WriteRequest;
import io.borough.impl.topology.ShardId;
import io.borough.testing.UnitTest;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import org.junit.jupiter.api.Test;

/** Numbers of writes, and the introductions before them. */
@UnitTest
class ClientSessionsTest {
  private static final ShardId SHARD = ShardId.of(1);
  private static final byte[] COMMAND = {1};

  private final ClientSessions sessions = new ClientSessions(Ticker.SYSTEM);
  private final List<WriteId> introduced = new ArrayList<>();
  private Promise<Void> answer = Promise.promise();

  private ClientSessions.Write unsent() {
    return sessions.write(COMMAND, (shard, id) -> {
      introduced.add(id);
      return answer.future();
    });
  }

  private ClientSessions.Write next() {
    ClientSessions.Write write = unsent();
    write.attempt(SHARD);
    return write;
  }

  private void isNotYetThere() {
    assertThatThrownBy(this::next).isInstanceOf(ClientSessions.PendingException.class);
  }

  @Test
  void aSessionIsIntroducedOnceBeforeItsFirstWrite() {
    isNotYetThere();
    isNotYetThere();
    answer.complete();
    ClientSessions.Write first = next();
    ClientSessions.Write second = next();
    assertThat(introduced).hasSize(1);
    assertThat(first.attempt(SHARD).id()).isEqualTo(new WriteId(introduced.get(0).session(), 1, 1));
    assertThat(second.attempt(SHARD).id()).isEqualTo(new WriteId(introduced.get(0).session(), 2, 1));
    first.end();
    assertThat(second.attempt(SHARD).id().firstOpen()).isEqualTo(2);
  }

  /** The leader died on the way: nothing is known of it, and another session harms nobody. */
  @Test
  void anIntroductionOfUnknownOutcomeIsFollowedByAnother() {
    isNotYetThere();
    answer.fail(ErrorCode.TIMEOUT.failure("?"));
    answer = Promise.promise();
    isNotYetThere();
    answer.complete();
    assertThat(next().attempt(SHARD).id().session()).isEqualTo(introduced.get(1).session())
        .isNotEqualTo(introduced.get(0).session());
  }

  @Test
  void aRefusalFailsAWriteThatHasWaitedForItAndNoLaterOne() {
    ClientSessions.Write waiting = unsent();
    assertThatThrownBy(() -> waiting.attempt(SHARD)).isInstanceOf(ClientSessions.PendingException.class);
    answer.fail(ErrorCode.DISK_FULL.failure("no room"));
    answer = Promise.promise();

    isNotYetThere();
    assertThat(introduced).hasSize(2);
    assertThatThrownBy(() -> waiting.attempt(SHARD)).isInstanceOfSatisfying(BoroughException.class,
        failure -> assertThat(failure.code()).isEqualTo(ErrorCode.DISK_FULL));
  }

  /** The Vert.x is closing: a session that waited for an answer for ever would hold up every later write. */
  @Test
  void anIntroductionThatCannotBeBegunIsTriedAnew() {
    assertThatThrownBy(() -> sessions.write(COMMAND, (shard, id) -> {
      throw new RejectedExecutionException("closed");
    }).attempt(SHARD)).isInstanceOf(ClientSessions.PendingException.class);
    assertThatThrownBy(() -> sessions.write(COMMAND, (shard, id) -> Future.succeededFuture()).attempt(SHARD))
        .isInstanceOf(ClientSessions.PendingException.class);
    assertThat(next().attempt(SHARD).id().sequence()).isEqualTo(1);
  }

  @Test
  void aForgottenSessionIsFollowedByAnother() {
    isNotYetThere();
    answer.complete();
    next().forgetSession();
    isNotYetThere();
    assertThat(introduced).hasSize(2);
  }

  /** Its first attempt may have been applied in the first shard, whose results another shard does not have. */
  @Test
  void aWriteStaysInTheShardOfItsFirstAttempt() {
    isNotYetThere();
    answer.complete();
    ClientSessions.Write write = next();
    assertThat(write.attempt(SHARD)).isEqualTo(new WriteRequest(SHARD, write.attempt(SHARD).id(), COMMAND));
    assertThatThrownBy(() -> write.attempt(ShardId.of(2))).isInstanceOfSatisfying(BoroughException.class,
        failure -> assertThat(failure.code()).isEqualTo(ErrorCode.STALE_EPOCH));
  }
}
