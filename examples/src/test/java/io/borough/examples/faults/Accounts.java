package io.borough.examples.faults;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.examples.transfer.Account;
import io.vertx.core.Future;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** Uses the example {@code transfer}, and knows what each balance must be. Thread: the test's; transfers any. */
final class Accounts {
  private static final int OPEN = 5; // one more account is never opened, and refuses its credits
  private static final long DEPOSIT = 100_000_000;

  private final Borough client;
  private final String prefix;
  private final AtomicLongArray gains = new AtomicLongArray(OPEN);

  Accounts(Borough client, String prefix) {
    this.client = client;
    this.prefix = prefix;
    await(Future.all(IntStream.range(0, OPEN).mapToObj(number -> run(number, each -> each.open(DEPOSIT))).toList()));
  }

  List<String> partitions() {
    return IntStream.rangeClosed(0, OPEN).mapToObj(number -> "account/" + prefix + number).toList();
  }

  Future<?> transfer(Random random) {
    int from = random.nextInt(OPEN);
    int to = random.nextInt(OPEN + 1);
    long cents = 1 + random.nextInt(1_000);
    if (to != OPEN) {
      gains.addAndGet(from, -cents);
      gains.addAndGet(to, cents);
    }
    return run(from, account -> account.transfer(prefix + to, cents));
  }

  /** Checks the balances when no message is on its way any more. */
  void audit() {
    for (int number = 0; number < OPEN; number++) {
      Future<Long> balance =
          client.call(Account.class, partitions().get(number), SagasUnderFaultsTest.patient(), Account::balance);
      assertThat(await(balance)).as("account %d", number).isEqualTo(DEPOSIT + gains.get(number));
    }
  }

  private Future<Void> run(int number, Consumer<Account> call) {
    return client.run(Account.class, partitions().get(number), SagasUnderFaultsTest.patient(), call);
  }
}
