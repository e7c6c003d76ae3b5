package io.borough.examples.transfer;

import io.borough.Borough;
import io.borough.examples.OneNode;
import io.borough.examples.Polling;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import java.io.IOException;
import java.util.Map;
import java.util.TreeMap;

/** Makes a transfer that arrives and one that comes back, and prints the balances. */
public final class TransferExample {
  private TransferExample() {}

  /**
   * Runs the example.
   *
   * @param arguments none
   */
  public static void main(String[] arguments) throws IOException {
    System.out.println(OneNode.run(TransferExample::run));
  }

  /**
   * Runs the example.
   *
   * @param borough a node that serves
   * @return the balances when no money is on its way
   */
  public static Future<Map<String, Long>> run(Borough borough) {
    return borough.deployService("account/*", Account.class, AccountActor::new, new DeploymentOptions())
        .compose(deployed -> borough.run(Account.class, "account/ada", ada -> ada.open(100)))
        .compose(opened -> borough.run(Account.class, "account/bob", bob -> bob.open(100)))
        .compose(opened -> borough.run(Account.class, "account/ada", ada -> ada.transfer("bob", 30)))
        .compose(sent -> borough.run(Account.class, "account/ada", ada -> ada.transfer("nobody", 50)))
        .compose(sent -> Polling.until(() -> balances(borough), cents -> cents.get("ada") + cents.get("bob") == 200));
  }

  private static Future<Map<String, Long>> balances(Borough borough) {
    return borough.call(Account.class, "account/ada", Account::balance)
        .compose(first -> borough.call(Account.class, "account/bob", Account::balance)
            .map(second -> new TreeMap<>(Map.of("ada", first, "bob", second))));
  }
}
