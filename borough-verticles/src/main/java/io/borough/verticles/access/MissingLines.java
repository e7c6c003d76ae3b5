package io.borough.verticles.access;

import io.borough.impl.message.MembershipMessages.NodeAnnouncement;
import io.borough.impl.security.CertificateIdentity;
import io.borough.impl.security.CertificateLimits;
import io.borough.impl.topology.NodeId;
import io.borough.verticles.logging.EscapingLogger;
import io.vertx.core.shareddata.Shareable;
import java.security.cert.CertificateException;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;

/**
 * The limits of a node without a tokens file. It cannot tell which certificates the file of another node limits, so it
 * refuses those of all clients. A node that has stopped still counts. Thread: any.
 */
final class MissingLines implements CertificateLimits, Shareable {
  private static final Logger LOG = EscapingLogger.of(MissingLines.class);

  private final Set<NodeId> limiting = ConcurrentHashMap.newKeySet();
  private final AtomicLong version = new AtomicLong();

  /** Notes what another node of the cluster has announced. */
  void note(NodeAnnouncement other) {
    if (!other.limitsCertificates()) {
      limiting.remove(other.node().nodeId());
    } else if (limiting.add(other.node().nodeId())) {
      version.incrementAndGet();
      LOG.warn("The tokens file of the node at {} limits certificates, so this node, which has none, refuses the"
          + " certificates of all clients. Give this node the same security.tokensPath", other.node().address());
    }
  }

  boolean refusesClients() {
    return !limiting.isEmpty();
  }

  @Override
  public void check(CertificateIdentity holder) throws CertificateException {
    if (!holder.isNode() && refusesClients()) {
      throw new CertificateException("another node limits certificates, and this node has no tokens file: give it the"
          + " same security.tokensPath");
    }
  }

  @Override
  public long version() {
    return version.get();
  }
}
