package io.borough.verticles.cluster;

import io.borough.Borough;
import io.borough.options.BoroughOptions;
import io.borough.options.Role;
import io.borough.options.Transport;
import io.borough.workflows.Workflows;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

/** A client for the jars of a release, which makes a backup, runs a {@link KeyedOrder}, and prints its keys. */
final class KeyedOrderClient {
  private static final int POLLS = 600;

  private KeyedOrderClient() {}

  /** Takes a node's address. */
  public static void main(String[] base) {
    try {
      Borough client = Borough.create(new BoroughOptions().setRole(Role.CLIENT).setTransport(Transport.SOCKETS)
          .setBase(List.of(base)).setRequestTimeoutMs(60_000));
      client.start().await();
      client.admin().backup().await();
      System.out.println(keys(client));
    } catch (RuntimeException e) {
      System.out.println(e);
    } finally {
      System.exit(0);
    }
  }

  /** Starts the run, and returns its result. */
  static String keys(Borough client) {
    client.service(KeyedOrder.Till.class, "till/starter").startOrder().await();
    KeyedOrder run = client.service(KeyedOrder.class, KeyedOrder.RUN);
    for (int i = 0; i < POLLS && !run.status().map(status -> status.state().hasEnded()).otherwise(false).await(); i++) {
      LockSupport.parkNanos(Duration.ofMillis(100).toNanos());
    }
    return Workflows.result(client, KeyedOrder.class, KeyedOrder.RUN).await();
  }
}
