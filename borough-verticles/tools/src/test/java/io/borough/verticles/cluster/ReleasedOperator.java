package io.borough.verticles.cluster;

import io.borough.Borough;
import io.borough.options.BoroughOptions;
import io.borough.options.Role;
import io.borough.options.Transport;
import java.util.List;

/** A client for the jars of a release, which prints whether a cluster rests, resumes it, and splits a shard. */
final class ReleasedOperator {
  private ReleasedOperator() {}

  /** Takes a node's address. */
  public static void main(String[] base) {
    try {
      Borough client = Borough.create(new BoroughOptions().setRole(Role.CLIENT).setTransport(Transport.SOCKETS)
          .setBase(List.of(base)).setRequestTimeoutMs(60_000));
      client.start().await();
      System.out.println("resting " + client.ring().await().resting());
      client.admin().resume().await();
      System.out.println("child " + client.admin().split(1).await());
    } catch (RuntimeException e) {
      System.out.println(e);
    } finally {
      System.exit(0);
    }
  }
}
