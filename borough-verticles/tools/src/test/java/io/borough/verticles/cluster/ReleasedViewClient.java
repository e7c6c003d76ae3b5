package io.borough.verticles.cluster;

import io.borough.Borough;
import io.borough.ScanOptions;
import io.borough.View;
import io.borough.options.BoroughOptions;
import io.borough.options.Role;
import io.borough.options.Transport;
import java.time.Duration;
import java.util.List;

/** A client for the release's jars, which declares a version 9 of a view that has no rows, and counts the rows. */
final class ReleasedViewClient {
  private ReleasedViewClient() {}

  /** Takes a node's address and the view's name. */
  public static void main(String[] arguments) {
    try {
      Borough client = Borough.create(new BoroughOptions().setRole(Role.CLIENT).setTransport(Transport.SOCKETS)
          .setBase(List.of(arguments[0])).setRequestTimeoutMs(60_000));
      client.start().await();
      View view = client.view(arguments[1], 9, arguments[1] + "/*", (partition, entry) -> List.of());
      view.awaitCurrent(Duration.ofMinutes(1)).await();
      System.out.println(view.list(new ScanOptions()).await().rows().size() + " rows in "
          + client.views().await().size() + " views");
    } catch (RuntimeException e) {
      System.out.println(e);
    } finally {
      System.exit(0);
    }
  }
}
