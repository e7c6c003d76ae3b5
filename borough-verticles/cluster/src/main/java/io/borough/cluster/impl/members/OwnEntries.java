package io.borough.cluster.impl.members;

import io.borough.Partition;
import io.borough.WriteBatch;
import io.borough.error.ErrorCode;
import io.borough.error.RejectedException;
import io.borough.error.UnknownOutcomeException;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.spi.cluster.RegistrationInfo;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Writes a member's entry and its registrations, as the directory has them. One write is in flight, and the changes
 * that come meanwhile share the next one.
 *
 * <p>Each write renews the member's entry, under the condition that the entry is that of the write before. So a write
 * with an unknown outcome cannot overtake a later one, and a member notices that its entry has lapsed. It then writes
 * everything again, because others may have cleared its registrations.
 */
final class OwnEntries {
  private static final int MAX_BATCH_BYTES = 256 * 1024;
  /** Writes in a row that may have an unknown outcome or find another revision, before their callers fail. */
  private static final int MAX_ATTEMPTS = 5;

  private final Partition partition;
  private final Directory directory;
  private final String self;
  private final Duration lease;
  private final Runnable renewed;
  private final Map<RegistrationInfo, Promise<Void>> unwritten = new LinkedHashMap<>();
  private Promise<Void> renewal; // null unless the entry is to be written even without a registration
  private Buffer value = MemberFormat.memberValue(null);
  private long revision; // of the member's entry; 0 while it is absent
  private int attempts;
  private Future<Long> inFlight;
  private Throwable closed;

  /** Creates a writer that calls {@code renewed} after each acknowledged write. */
  OwnEntries(Partition partition, Directory directory, String self, Duration lease, Runnable renewed) {
    this.partition = partition;
    this.directory = directory;
    this.self = self;
    this.lease = lease;
    this.renewed = renewed;
  }

  /** Writes the member's entry with a new value. */
  Future<Void> describe(Buffer newValue) {
    value = newValue;
    return renew();
  }

  Future<Void> renew() {
    if (renewal == null) {
      renewal = Promise.promise();
    }
    Future<Void> written = renewal.future();
    flush();
    return written;
  }

  /** Stores or deletes a registration. After a failure it is still written, with a later renewal. */
  Future<Void> write(RegistrationInfo registration) {
    Future<Void> written = markChanged(registration).future();
    flush();
    return written;
  }

  /** Notes that a registration is to be stored or deleted by the next write. */
  Promise<Void> markChanged(RegistrationInfo registration) {
    return unwritten.computeIfAbsent(registration, any -> Promise.promise());
  }

  int waiting() {
    return unwritten.size();
  }

  /** Fails the changes that wait, and removes the member with its registrations. */
  Future<Void> close(Throwable cause) {
    closed = cause;
    failWaiting(cause);
    return (inFlight == null ? Future.succeededFuture() : inFlight).transform(ended -> remove(MAX_ATTEMPTS));
  }

  private Future<Void> remove(int attemptsLeft) {
    return partition.batch().delete(MemberFormat.memberKey(self)).clear(MemberFormat.registrationsOf(self))
        .put(MemberFormat.headKey(), MemberFormat.headValue()).write().<Void>mapEmpty()
        .recover(failure -> failure instanceof UnknownOutcomeException && attemptsLeft > 1
            ? remove(attemptsLeft - 1) : Future.failedFuture(failure));
  }

  private void flush() {
    if (inFlight != null || closed != null || renewal == null && unwritten.isEmpty()) {
      return;
    }
    Buffer key = MemberFormat.memberKey(self);
    WriteBatch batch = partition.batch().expect(key, revision).put(key, value, lease)
        .put(MemberFormat.headKey(), MemberFormat.headValue());
    Map<RegistrationInfo, Promise<Void>> taken = takeInto(batch);
    Promise<Void> takenRenewal = renewal == null ? Promise.promise() : renewal;
    renewal = null;
    inFlight = batch.write();
    inFlight.onComplete(written -> {
      if (written.succeeded()) {
        revision = written.result();
        attempts = 0;
        renewed.run();
        takenRenewal.complete();
        taken.values().forEach(Promise::complete);
      } else {
        taken.forEach((registration, promise) -> markChanged(registration).future().onComplete(promise));
        renew().onComplete(takenRenewal);
        if (closed != null || !mayRepeat(written.cause())) {
          attempts = 0;
          failWaiting(written.cause());
          inFlight = null;
          return; // the next tick or change writes again
        }
      }
      inFlight = null;
      flush();
    });
  }

  private Map<RegistrationInfo, Promise<Void>> takeInto(WriteBatch batch) {
    Map<RegistrationInfo, Promise<Void>> taken = new LinkedHashMap<>();
    Iterator<Map.Entry<RegistrationInfo, Promise<Void>>> waiting = unwritten.entrySet().iterator();
    for (int bytes = 0; bytes < MAX_BATCH_BYTES && waiting.hasNext();) {
      Map.Entry<RegistrationInfo, Promise<Void>> next = waiting.next();
      Buffer key = MemberFormat.registrationKey(self, next.getKey().seq());
      String address = directory.addressOf(next.getKey());
      bytes += key.length();
      if (address == null) {
        batch.delete(key);
      } else {
        Buffer stored = MemberFormat.registrationValue(address);
        bytes += stored.length();
        batch.put(key, stored);
      }
      taken.put(next.getKey(), next.getValue());
      waiting.remove();
    }
    return taken;
  }

  private boolean mayRepeat(Throwable failure) {
    if (failure instanceof RejectedException rejected && rejected.code() == ErrorCode.REVISION_MISMATCH) {
      long current = rejected.currentRevision().orElse(0);
      // a higher revision is that of an own write whose outcome was unknown
      if (current < revision) {
        directory.allOf(self).keySet().stream().filter(each -> !each.localOnly()).forEach(this::markChanged);
      }
      revision = current;
    } else if (!(failure instanceof UnknownOutcomeException)) {
      return false;
    }
    return ++attempts < MAX_ATTEMPTS;
  }

  private void failWaiting(Throwable cause) {
    List<Promise<Void>> failed = new ArrayList<>(unwritten.values());
    unwritten.replaceAll((registration, promise) -> Promise.promise());
    if (renewal != null) {
      failed.add(renewal);
      renewal = null;
    }
    failed.forEach(promise -> promise.fail(cause));
  }
}
