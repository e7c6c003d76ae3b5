package io.borough.verticles.cluster;

import static io.borough.testing.Futures.await;
import static io.borough.testing.Futures.failure;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.ScanOptions;
import io.borough.Transaction;
import io.borough.WriteBatch;
import io.borough.error.ErrorCode;
import io.borough.error.UnavailableException;
import io.borough.testing.NodeTest;
import io.borough.verticles.kit.SharedNode;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A call of several steps has one deadline for all of them. */
@NodeTest
class CallDeadlinesTest {
  private static final long DEADLINE_MS = 300;
  private static final Buffer KEY = Buffer.buffer("k");

  @RegisterExtension
  private static SharedNode shared = new SharedNode();
  private static Borough patient;
  private static Borough hurried;

  @BeforeAll
  static void start() {
    patient = shared.borough();
    hurried = shared.client(DEADLINE_MS);
  }

  @Test
  void aTransactionThatOutlastsItsDeadlineFailsThenAndWritesNothing() {
    Promise<Void> slow = Promise.promise();
    AtomicReference<Transaction> open = new AtomicReference<>();
    Future<Void> call = hurried.partition("slow").transact(transaction -> {
      open.set(transaction.put(KEY, KEY));
      return slow.future();
    });

    assertThat(failure(call)).isInstanceOf(UnavailableException.class).hasMessageContaining("nothing was written");

    slow.complete();
    assertThat(failure(open.get().get(KEY)).code()).isEqualTo(ErrorCode.TURN_OVER);
    assertThat(await(patient.partition("slow").get(KEY))).isNull();
  }

  /** Each read is quick, and none of them reaches a deadline of its own. */
  @Test
  void theReadsOfATransactionShareItsDeadline() {
    assertThat(failure(hurried.partition("reads").transact(CallDeadlinesTest::readForEver)))
        .isInstanceOf(UnavailableException.class);
  }

  private static Future<Void> readForEver(Transaction transaction) {
    return transaction.get(KEY).compose(value -> readForEver(transaction));
  }

  /** Ten thousand round trips take longer than the deadline, and each of them far less. */
  @Test
  void thePagesOfAListShareItsDeadline() {
    WriteBatch batch = patient.partition("pages").batch();
    for (int i = 0; i < 10_000; i++) {
      batch.put(Buffer.buffer().appendInt(i), KEY);
    }
    await(batch.write());

    assertThat(failure(hurried.partition("pages").list(new ScanOptions().setPageSize(1))).code())
        .isEqualTo(ErrorCode.READ_TIMEOUT);
  }
}
