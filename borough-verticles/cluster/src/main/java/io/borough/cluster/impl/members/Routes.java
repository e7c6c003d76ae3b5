package io.borough.cluster.impl.members;

import io.borough.error.ErrorCode;
import io.vertx.core.Completable;
import io.vertx.core.spi.cluster.RegistrationInfo;
import io.vertx.core.spi.cluster.RegistrationListener;
import io.vertx.core.spi.cluster.RegistrationUpdateEvent;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Answers the event bus's look-ups of addresses, and keeps its cache of the answers current.
 *
 * <p>The cache ignores {@code registrationsLost}, so each address that differs is reported. It never completes a send
 * whose address is reported as empty during its look-up. So changes are reported after the answer, and an empty
 * address only if the cache has been told of a registration.
 */
final class Routes {
  private final Directory directory;
  private final Follower follower;
  private final RegistrationListener listener;
  private final Map<String, Integer> lookUps = new HashMap<>();
  private final Set<String> withheld = new HashSet<>();
  private final Set<String> told = new HashSet<>();

  Routes(Directory directory, Follower follower, RegistrationListener listener) {
    this.directory = directory;
    this.follower = follower;
    this.listener = listener;
  }

  /** Answers with every registration that has completed anywhere; without a leader, with those that are known. */
  void lookUp(String address, Completable<List<RegistrationInfo>> answer) {
    if (lookUps.size() >= Member.MAX_WAITING) {
      answer.fail(ErrorCode.OVERLOADED.failure(Member.MAX_WAITING + " addresses wait for their look-up"));
      return;
    }
    lookUps.merge(address, 1, Integer::sum);
    follower.catchUp().onComplete(caughtUp -> {
      List<RegistrationInfo> found = directory.registrations(address);
      lookUps.computeIfPresent(address, (same, count) -> count == 1 ? null : count - 1);
      if (!found.isEmpty()) {
        told.add(address);
      }
      answer.complete(found, found.isEmpty() ? caughtUp.cause() : null);
      if (withheld.remove(address)) {
        report(address);
      }
    });
  }

  void reportChanges() {
    directory.takeChanged().forEach(this::report);
  }

  private void report(String address) {
    if (lookUps.containsKey(address)) {
      withheld.add(address);
    } else if (listener.wantsUpdatesFor(address)) {
      List<RegistrationInfo> found = directory.registrations(address);
      if (!found.isEmpty()) {
        told.add(address);
      } else if (!told.remove(address)) {
        return;
      }
      listener.registrationsUpdated(new RegistrationUpdateEvent(address, found));
    } else {
      told.remove(address);
    }
  }
}
