package io.borough.verticles.actor.deadlock;

import io.borough.error.BoroughException;
import io.borough.impl.message.HandlerMessages.HandlerRequest;
import java.util.function.Predicate;

/** The queued requests of a partition that cannot begin until every turn that holds the partition has ended. */
public interface BlockedRequests {
  /** Returns whether a blocked request matches. */
  boolean isBlocked(Predicate<HandlerRequest> which);

  /** Removes the first blocked request that matches, and fails it. Returns false when there is none. */
  boolean withdraw(Predicate<HandlerRequest> which, BoroughException failure);
}
