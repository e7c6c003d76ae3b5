package io.borough.verticles.cluster;

import io.borough.Borough;
import io.borough.Partition;
import io.borough.options.BoroughOptions;
import io.borough.options.Role;
import io.borough.options.Transport;
import io.vertx.core.Vertx;
import io.vertx.core.file.OpenOptions;
import java.util.List;

/** A client for the release's jars, which prints a partition's timers and the outcome of its export. */
final class ReleasedTimerClient {
  private ReleasedTimerClient() {}

  /** Takes a node's address, the partition, and the file for the export. */
  public static void main(String[] arguments) {
    try {
      Borough client = Borough.create(new BoroughOptions().setRole(Role.CLIENT).setTransport(Transport.SOCKETS)
          .setBase(List.of(arguments[0])).setRequestTimeoutMs(60_000));
      client.start().await();
      Partition partition = client.partition(arguments[1]);
      partition.timers(null, 9).await()
          .forEach(timer -> System.out.println(timer.id() + " at " + timer.due() + " every " + timer.every()));
      System.out.println(Vertx.vertx().fileSystem().open(arguments[2], new OpenOptions())
          .compose(partition::exportTo).map("exported").otherwise(Throwable::getMessage).await());
    } catch (RuntimeException e) {
      System.out.println(e);
    } finally {
      System.exit(0);
    }
  }
}
