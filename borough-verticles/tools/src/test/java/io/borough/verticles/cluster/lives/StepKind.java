package io.borough.verticles.cluster.lives;

/** What may happen to the nodes of a cluster, or to their files. */
enum StepKind {
  /** Some small writes. */
  WRITE(12),
  /** So many bytes that the stores are flushed, snapshots are taken and the log's beginning is deleted. */
  FILL(4),
  /** A node with an empty folder founds the cluster, or joins it. */
  JOIN(8),
  /** A node that does not run is started. */
  START(30),
  /** A node is started and killed before it is ready; the detail decides when. */
  START_AND_KILL(3),
  /** SIGTERM under load. */
  STOP(6),
  /** SIGKILL under load. */
  KILL(6),
  /** SIGKILL to all at once under load. */
  KILL_ALL(3),
  /** The power of a node fails under load: what was not synced is gone. */
  POWER(4),
  /** The power of all nodes fails at once under load. */
  POWER_ALL(3),
  /** The log of a node that does not run ends with a record that was not written to its end. */
  TEAR(5),
  /** The next start of a node is on other ports. */
  PORTS(2),
  /** The folder of a node that does not run is copied, for later. */
  COPY(14),
  /** A node is started on the copy that was made of its folder before: it must be refused. */
  OLD_COPY(20),
  /** A second node is started on a copy of the folder of one that runs: it must be refused. */
  CLONE(8),
  /** Two nodes that do not run change places: each machine gets the other's disk. */
  SWAP(10),
  /** The folder of one node of three is deleted. */
  WIPE(14),
  /** One byte changes in a file of one node of three that does not run. */
  FLIP(16),
  /**
   * The only node is started on a copy of its folder in which one byte has changed: what it answers is right, or it
   * does not answer. Then it gets its own folder back.
   */
  FLIP_IN_COPY(14),
  /** A disk becomes nearly full, or entirely. */
  FULL(3),
  /** A full disk has room again. */
  FREE(8),
  /** A node leaves the cluster for good. */
  LEAVE(3),
  /** All nodes run, and the cluster is at rest. */
  SETTLE(5);

  private final int weight;

  StepKind(int weight) {
    this.weight = weight;
  }

  /** Returns whether the step itself, and no node, changes files of one node that does not run. */
  boolean changesFiles() {
    return switch (this) {
      case TEAR, COPY, OLD_COPY, WIPE, FLIP, FLIP_IN_COPY -> true;
      default -> false;
    };
  }

  /** Returns how often it is chosen, relative to the others. */
  int weight() {
    return weight;
  }
}
