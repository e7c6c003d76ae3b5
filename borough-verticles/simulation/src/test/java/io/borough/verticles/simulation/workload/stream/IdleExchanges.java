package io.borough.verticles.simulation.workload.stream;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.Exchange;
import io.borough.Payload;
import io.borough.Request;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.error.Failures;
import io.borough.impl.stream.StreamRoom;
import io.borough.options.RequestOptions;
import io.borough.verticles.simulation.cluster.SimulatedNode;
import io.borough.verticles.simulation.workload.Users;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.stream.Stream;

/**
 * The part of {@link Exchanges} that makes streams run short. Each node keeps more idle exchanges than it has streams
 * for, and writes to them in turn. Now and then a node also has no room for any exchange for a while.
 */
final class IdleExchanges {
  static final String PARTITION = "exchange/idle";
  /** Leaves the other workloads all the streams that they need. */
  static final int MAX_STREAMS = 200;

  private static final int PER_NODE = MAX_STREAMS / 2 + 10;
  private static final int WRITES_OF_CALL = 12;

  private final Users users;
  private final Map<Borough, Queue<Member>> resting = new LinkedHashMap<>(); // by their node
  private int answers;

  IdleExchanges(Users users) {
    this.users = users;
  }

  /** Answers each item with the number that the request gives it. */
  static Future<Payload> serve(Request request) {
    long[] next = {request.exchange().firstItem()};
    return request.answerEach(Long.class, Long.class, item -> Future.succeededFuture(next[0]++));
  }

  void start() {
    users.repeat("idle exchanges", 200, (node, id) -> write(node, WRITES_OF_CALL), ErrorCode.NO_HANDLER);
    users.repeat("shortage of streams", 3_000, (node, id) -> takeAllRoom());
  }

  private Future<Void> write(Borough node, int count) {
    if (count == 0) {
      return Future.succeededFuture();
    }
    Queue<Member> members = resting.computeIfAbsent(node, first -> new ArrayDeque<>());
    Member member = members.size() < PER_NODE ? new Member(node) : members.remove();
    return member.exchange.write(++member.written).compose(answered -> {
      members.add(member);
      return write(node, count - 1);
    }, cause -> member.written == 1 && Failures.of(cause).code() == ErrorCode.NO_HANDLER ? Future.failedFuture(cause)
        : Callers.unexplained(users, node, "an idle exchange", cause));
  }

  /** Reserved room is kept only from exchanges, so no other workload meets a refusal. */
  private Future<Void> takeAllRoom() {
    List<SimulatedNode> up = users.cluster().running().stream().filter(SimulatedNode::isUp).toList();
    if (!up.isEmpty()) {
      StreamRoom room = up.get(users.random().nextInt(up.size())).streams().room();
      List<Runnable> reserved;
      try {
        reserved = reserveAll(room);
      } catch (BoroughException full) {
        return Future.failedFuture(full);
      }
      users.cluster().world().after(Duration.ofMillis(users.random().nextInt(1_000)).toNanos(),
          () -> reserved.forEach(Runnable::run));
    }
    return Future.succeededFuture();
  }

  private static List<Runnable> reserveAll(StreamRoom room) {
    return Stream.generate(() -> room.reserve(1)).limit(MAX_STREAMS).takeWhile(Objects::nonNull).toList();
  }

  /** When a connection is lost, an idle pair outlasts its streams by a task. So only lasting room is a fault. */
  private void checkRoom(SimulatedNode node) {
    users.eventually(() -> {
      List<Runnable> reserved = reserveAll(node.streams().room());
      reserved.forEach(Runnable::run);
      assertThat(reserved.size()).as("the pairs for which %s has room", node).isLessThanOrEqualTo(MAX_STREAMS / 2);
    });
  }

  /** Checks that no node has room beyond its limit, and ends the exchanges of the nodes that are up. */
  void end() {
    users.cluster().running().stream().filter(SimulatedNode::isUp).forEach(this::checkRoom);
    resting.forEach((node, members) -> {
      if (Callers.isUp(users, node)) {
        members.forEach(member -> users.cluster().await(member.exchange.end()));
      }
    });
  }

  int answers() {
    return answers;
  }

  /** One exchange, whose items are the numbers from 1. */
  private final class Member {
    private final Exchange<Long, Long> exchange;
    private long written;
    private long read;

    Member(Borough node) {
      exchange = node.exchange(PARTITION, Long.class, Long.class, new RequestOptions().setTimeoutMs(Callers.PATIENT_MS))
          .exceptionHandler(cause -> { }) // its next write gets the failure
          .handler(answer -> {
            answers++;
            Callers.require(users, answer == ++read, "an idle exchange has " + answer + " as answer " + read);
          });
    }
  }
}
