package io.borough.examples.peers.harness;

import java.util.List;

/** The client of a system: a {@link Store}, {@link Counters} with {@link Accounts}, or all of them. */
public interface Client extends AutoCloseable {
  /** Waits until the system has all its replicas, where it serves before that. */
  default void awaitReplicas() throws InterruptedException {}

  /** Returns the indexes of the servers that follow the leader of the first partition. */
  default List<Integer> followers() {
    throw new UnsupportedOperationException("the client does not know the followers");
  }

  @Override
  void close();

  /** Connects to a system. */
  interface Opener {
    /** Opens it; may be called before the system serves, if its client waits for that by itself. */
    Client open() throws Exception;
  }
}
