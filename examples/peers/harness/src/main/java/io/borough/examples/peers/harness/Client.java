package io.borough.examples.peers.harness;

import java.util.List;

/**
 * The client of a system: a {@link Store}, {@link Counters} with {@link Accounts}, or all of them. It may also have
 * {@link Services} and {@link Workflows}.
 */
public interface Client extends AutoCloseable {
  /** Waits until the system has all its replicas, where it serves before that. */
  default void awaitReplicas() throws InterruptedException {}

  /** Returns the indexes of the servers that follow the leader of the first partition. */
  default List<Integer> followers() {
    throw new UnsupportedOperationException("the client does not know the followers");
  }

  /** Returns its services. The driver asks once, and only for a work that needs them: an older build may lack them. */
  default Services services() {
    throw new UnsupportedOperationException("the system has no services");
  }

  /** Returns its workflows, which the driver asks for as it does for {@link #services}. */
  default Workflows workflows() {
    throw new UnsupportedOperationException("the system has no workflows");
  }

  @Override
  void close();

  /** Connects to a system. */
  interface Opener {
    /** Opens it; may be called before the system serves, if its client waits for that by itself. */
    Client open() throws Exception;
  }
}
