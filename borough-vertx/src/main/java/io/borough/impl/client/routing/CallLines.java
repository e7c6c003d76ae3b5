package io.borough.impl.client.routing;

import io.borough.impl.async.Contexts;
import io.vertx.core.Context;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Keeps the order of the writes and turns that one context begins on a partition while the ring, the leader or the
 * session is not known. Each would otherwise try again after a pause of its own. A call that has to wait opens a line.
 * Only the first call of a line makes attempts, and it leaves when it has been sent to the leader.
 *
 * <p>A call that is refused because of an import returns to its line, and closes it. The first call of a closed line
 * stays until it is answered, and its success opens the line.
 *
 * <p>Thread: any. Bound: a call that follows another counts as one of the router's waiting calls.
 */
final class CallLines {
  private static final AtomicLong PLACES = new AtomicLong(); // only their order counts

  private final Map<Key, NavigableMap<Long, Member>> lines = new ConcurrentHashMap<>(); // changed under the lock
  private final Set<Key> closed = ConcurrentHashMap.newKeySet(); // among the lines; likewise
  private volatile int following;

  /** A call in a line. */
  interface Call {
    Context context();

    /** Returns the hash of the partition's name. */
    long point();

    long place();

    /** Makes the next attempt in a later task. Thread: any. */
    void proceed();
  }

  /** Vert.x makes a new context for each call of a thread that has none, always on the same event loop. */
  private record Key(Object caller, long point) {
    Key(Context context, long point) {
      this(context.deploymentID() == null && context.isEventLoopContext() ? (Object) Contexts.eventLoop(context)
          : Contexts.original(context), point);
    }
  }

  private static final class Member {
    private final Call call;
    private boolean follows; // makes no attempt until it is told to proceed

    Member(Call call) {
      this.call = call;
    }
  }

  /** Returns a place behind those of all calls that have begun. */
  static long nextPlace() {
    return PLACES.incrementAndGet();
  }

  boolean isEmpty() {
    return lines.isEmpty();
  }

  boolean has(Context context, long point) {
    return !lines.isEmpty() && lines.containsKey(new Key(context, point));
  }

  boolean isClosed(Context context, long point) {
    return !closed.isEmpty() && closed.contains(new Key(context, point));
  }

  /** Joins a line and closes it. The calls that have followed in the open line decide again whether they wait. */
  void close(Call call) {
    markClosed(call).forEach(Call::proceed);
  }

  private synchronized List<Call> markClosed(Call call) {
    join(call);
    Key key = new Key(call.context(), call.point());
    List<Call> followers = new ArrayList<>();
    if (closed.add(key)) {
      for (Member member : lines.get(key).values()) {
        if (setFollows(member, false)) {
          followers.add(member.call);
        }
      }
    }
    return followers;
  }

  synchronized void open(Call call) {
    closed.remove(new Key(call.context(), call.point()));
  }

  /** Returns how many calls wait for an earlier one. */
  int following() {
    return following;
  }

  /** Puts a call that waits for its next attempt into its line, unless it is there. */
  synchronized void join(Call call) {
    lines.computeIfAbsent(new Key(call.context(), call.point()), _ -> new TreeMap<>())
        .computeIfAbsent(call.place(), _ -> new Member(call));
  }

  /** Joins a line, and returns whether an earlier call is in it. Then the call is told when it may proceed. */
  synchronized boolean follow(Call call) {
    join(call);
    NavigableMap<Long, Member> line = lines.get(new Key(call.context(), call.point()));
    Member member = line.get(call.place());
    setFollows(member, line.firstEntry().getValue() != member);
    return member.follows;
  }

  /** Lets a call proceed although an earlier one still waits. Returns false when it does not follow any. */
  synchronized boolean stopFollowing(Call call) {
    NavigableMap<Long, Member> line = lines.get(new Key(call.context(), call.point()));
    Member member = line == null ? null : line.get(call.place());
    return member != null && setFollows(member, false);
  }

  /** Removes a call, and lets the next one proceed. */
  void leave(Call call) {
    Call next = remove(call);
    if (next != null) {
      next.proceed();
    }
  }

  private synchronized Call remove(Call call) {
    Key key = new Key(call.context(), call.point());
    NavigableMap<Long, Member> line = lines.get(key);
    Member member = line == null ? null : line.get(call.place());
    if (member == null || member.call != call) { // a write keeps its place when it is sent in another session
      return null;
    }
    line.remove(call.place());
    setFollows(member, false);
    if (line.isEmpty()) {
      lines.remove(key);
      closed.remove(key);
      return null;
    }
    Member first = line.firstEntry().getValue();
    return setFollows(first, false) ? first.call : null;
  }

  /** Returns whether the member has followed until now. */
  private boolean setFollows(Member member, boolean follows) {
    boolean before = member.follows;
    member.follows = follows;
    following += (follows ? 1 : 0) - (before ? 1 : 0);
    return before;
  }
}
