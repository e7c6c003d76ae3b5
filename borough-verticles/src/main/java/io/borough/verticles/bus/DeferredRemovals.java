package io.borough.verticles.bus;

import io.vertx.core.Completable;
import io.vertx.core.spi.cluster.RegistrationInfo;
import io.vertx.core.spi.cluster.RegistrationListener;
import io.vertx.core.spi.cluster.RegistrationUpdateEvent;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * Tells Vert.x that an address has lost its last consumer only when no look-up of that address is open.
 *
 * <p>Messages wait in Vert.x's {@code DefaultNodeSelector} while it looks their address up. When the selector learns of
 * the removal meanwhile and the look-up then finds nothing, those messages are neither sent nor failed, and their bytes
 * would be counted for ever. A late removal does no harm: it only makes the selector look the address up again.
 *
 * <p>Thread: any. Bound: one record for each address with an open look-up.
 */
final class DeferredRemovals implements RegistrationListener {
  private final RegistrationListener selector;
  private final Supplier<String> ownNodeId;
  private final Map<String, Integer> openLookUps = new HashMap<>(); // by the address; guarded by this
  private final Map<String, RegistrationUpdateEvent> deferred = new HashMap<>(); // by the address; guarded by this

  DeferredRemovals(RegistrationListener selector, Supplier<String> ownNodeId) {
    this.selector = selector;
    this.ownNodeId = ownNodeId;
  }

  /** Notes that a look-up begins, and returns the callback to complete once in the place of {@code found}. */
  synchronized Completable<List<RegistrationInfo>> lookUp(String address, Completable<List<RegistrationInfo>> found) {
    openLookUps.merge(address, 1, Integer::sum);
    return (registrations, failure) -> {
      try {
        found.complete(registrations, failure);
      } finally {
        lookedUp(address);
      }
    };
  }

  private synchronized void lookedUp(String address) {
    Integer left = openLookUps.compute(address, (same, open) -> open == 1 ? null : Integer.valueOf(open - 1));
    if (left == null && deferred.containsKey(address)) {
      selector.registrationsUpdated(deferred.remove(address));
    }
  }

  @Override
  public void registrationsUpdated(RegistrationUpdateEvent event) {
    if (event.registrations().stream().anyMatch(this::isReachable)) {
      selector.registrationsUpdated(event); // outside the lock, because the selector may send waiting messages
    } else {
      removed(event);
    }
  }

  private boolean isReachable(RegistrationInfo registration) {
    return !registration.localOnly() || registration.nodeId().equals(ownNodeId.get());
  }

  private synchronized void removed(RegistrationUpdateEvent event) {
    if (openLookUps.containsKey(event.address())) {
      deferred.put(event.address(), event);
    } else {
      selector.registrationsUpdated(event);
    }
  }

  @Override
  public void registrationsLost() {
    selector.registrationsLost();
  }

  @Override
  public boolean wantsUpdatesFor(String address) {
    return selector.wantsUpdatesFor(address);
  }
}
