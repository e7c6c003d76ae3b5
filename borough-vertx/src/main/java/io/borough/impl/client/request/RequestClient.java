package io.borough.impl.client.request;

import io.borough.Payload;
import io.borough.Principal;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.async.CallerContext;
import io.borough.impl.async.Deadline;
import io.borough.impl.client.routing.RequestRouter;
import io.borough.impl.client.routing.RetryPolicy;
import io.borough.impl.command.GeneratedId;
import io.borough.impl.encoding.BodyCodec;
import io.borough.impl.encoding.JsonText;
import io.borough.impl.error.Failures;
import io.borough.impl.intercept.PayloadCopies;
import io.borough.impl.message.HandlerMessages.HandlerRefusal;
import io.borough.impl.message.HandlerMessages.HandlerReply;
import io.borough.impl.message.HandlerMessages.HandlerRequest;
import io.borough.impl.message.HandlerMessages.PayloadParts;
import io.borough.impl.message.HandlerMessages.ReadTurnRequest;
import io.borough.impl.message.HandlerMessages.RunPlace;
import io.borough.impl.message.HandlerMessages.StreamDigest;
import io.borough.impl.message.MembershipMessages.LeaderHint;
import io.borough.impl.payload.PayloadValue;
import io.borough.impl.payload.SentStreams;
import io.borough.impl.stream.IdleDeadline;
import io.borough.impl.stream.RepeatableStream;
import io.borough.impl.stream.StreamHasher;
import io.borough.impl.stream.StreamTransport;
import io.borough.impl.topology.BusId;
import io.borough.impl.topology.ShardId;
import io.borough.impl.wire.WireMessage;
import io.borough.options.RequestOptions;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Sends requests to partitions' handlers. Thread: any. */
public final class RequestClient {
  private final Vertx vertx;
  private final RequestRouter router;
  private final StreamTransport transport;
  private final int maxBodyBytes;
  private final Predicate<String> hasTurns;
  private final Supplier<String> patterns;
  private final RequestSession turns;
  private final UUID id; // with a number it is the id of another request
  private final AtomicLong requests = new AtomicLong();

  /**
   * Makes a client.
   *
   * @param hasTurns tells whether turns answer the requests to a partition
   * @param patterns describes the cluster's patterns
   */
  public RequestClient(Vertx vertx, RequestRouter router, StreamTransport transport, int maxBodyBytes,
      Predicate<String> hasTurns, Supplier<String> patterns) {
    this.patterns = patterns;
    this.vertx = vertx;
    this.hasTurns = hasTurns;
    this.router = router;
    this.transport = transport;
    this.maxBodyBytes = maxBodyBytes;
    this.id = router.ticker().environment().uuid();
    this.turns = new RequestSession(router.ticker());
  }

  /**
   * Does what {@link io.borough.Borough#request(String, Payload, RequestOptions)} says.
   *
   * @param callStack the partitions whose turns wait for the reply
   * @param origin the turn that sends the request, or null
   * @param place in a run, whose sender repeats the request; {@link RunPlace#SEQUENTIAL}; or else null
   */
  public Future<Payload> request(String partition, Payload payload, RequestOptions options, List<String> callStack,
      CallOrigin origin, RunPlace place) {
    String named = options.getRequestId();
    if (!named.isEmpty() && !RequestIds.isValid(named)) {
      return unsent(partition, payload, ErrorCode.INVALID_ARGUMENT.failure(
          "requestId: more than " + RequestIds.MAX_BYTES + " bytes, or with control characters"));
    }
    if (options.isRead() && !hasTurns.test(partition) && router.reaches(partition)) {
      return unsent(partition, payload, ErrorCode.NO_HANDLER.failure(
          "no node has actors for partition " + partition + ", and only actors answer reads; " + patterns.get()));
    }
    Payload sent = headed(payload == null ? Payload.of(null) : payload, options);
    boolean isSequential = RunPlace.SEQUENTIAL.equals(place);
    RunPlace inRun = isSequential ? null : place;
    RetryPolicy policy = policy(partition, options, inRun);
    long timeoutMs = Math.max(options.getTimeoutMs(), options.getIdleTimeoutMs());
    long longestMs = options.getIdleTimeoutMs() > 0 ? RequestOptions.MAX_TIMEOUT_MS : timeoutMs; // of a turn
    RequestSession.Numbered turn = policy == RetryPolicy.TURN && named.isEmpty() ? turns.begin(longestMs) : null;
    Buffer requestId = turn != null ? turn.id().toBuffer() : named.isEmpty() ? nextId() : Buffer.buffer(named);
    RunPlace alone = isSequential ? place : RunPlace.UNORDERED;
    RunPlace repeat = policy == RetryPolicy.IDEMPOTENT && !OfferedStreams.hasUpload(sent) ? alone : inRun;
    Sending sending = new Sending(partition, sent, requestId, turn, options, callStack, repeat);
    try {
      sending.encode();
    } catch (Throwable e) { // also whatever the body's own code throws
      BoroughException refusal = Failures.of(e);
      sending.end(refusal);
      return failed(partition, refusal);
    }
    if (origin == null) {
      return send(sending, policy, timeoutMs);
    }
    Future<Payload> reply = options.isRead() ? send(sending, policy, timeoutMs)
        : sendWhenCleared(sending, policy, timeoutMs, origin);
    origin.requested(partition, requestId, reply);
    return reply;
  }

  private Future<Payload> sendWhenCleared(Sending sending, RetryPolicy policy, long timeoutMs, CallOrigin origin) {
    Deadline deadline = Deadline.after(router.ticker(), timeoutMs);
    return origin.awaitClearance(timeoutMs)
        .onFailure(cause -> sending.end(Failures.of(cause)))
        .compose(cleared -> send(sending, policy, Math.max(1, deadline.remainingMs())));
  }

  private Future<Payload> send(Sending sending, RetryPolicy policy, long timeoutMs) {
    Deadline deadline = sending.named ? Deadline.after(router.ticker(), timeoutMs) : null;
    return router.<WireMessage>request(sending.partition, sending::attempt, policy, timeoutMs, sending.begin(timeoutMs))
        .map(answer -> sending.received(answer.busId(), answer.reply()))
        .recover(failure -> {
          BoroughException explained = sending.explain(Failures.of(failure));
          if (explained.code() == ErrorCode.REQUEST_ID_REUSED && sending.named && sending.turnIntoRelease14()) {
            return send(sending, policy, Math.max(1, deadline.remainingMs()));
          }
          sending.end(explained);
          return failed(sending.partition, explained);
        });
  }

  private Future<Payload> unsent(String partition, Payload payload, BoroughException failure) {
    return failed(partition, SentStreams.unsent(payload, failure));
  }

  private Future<Payload> failed(String partition, BoroughException failure) {
    return CallerContext.failed(vertx, failure.call().isPresent() ? failure : metIn(partition, failure));
  }

  /** Returns a failure that names the request to a partition. */
  public static BoroughException metIn(String partition, BoroughException failure) {
    return Failures.metIn("a request to partition " + partition, failure);
  }

  private RetryPolicy policy(String partition, RequestOptions options, RunPlace place) {
    return options.isRead() ? RetryPolicy.READ_TURN
        : hasTurns.test(partition) ? RetryPolicy.TURN
        : place != null ? (place.position() == 0 ? RetryPolicy.RUN_START : RetryPolicy.RUN_REST)
        : options.isIdempotent() ? RetryPolicy.IDEMPOTENT : RetryPolicy.ONCE;
  }

  /** Returns an id that no caller can choose, because it begins with a control character. */
  private Buffer nextId() {
    return new GeneratedId(id, requests.incrementAndGet()).toBuffer();
  }

  /** Returns the payload with the headers of the options added, without changing the caller's payload. */
  private static Payload headed(Payload payload, RequestOptions options) {
    return options.getHeaders().isEmpty() ? payload : PayloadCopies.withHeaders(payload, options.getHeaders());
  }

  /** One request with its attempts. */
  private final class Sending {
    private final String partition;
    private final Payload payload;
    private final Buffer requestId;
    private final RequestSession.Numbered turn; // null unless the reply is kept in this node's session
    private final boolean named;
    private final boolean read;
    private final Principal principal; // null for nobody
    private final List<String> callStack;
    private final OfferedStreams offered; // null without streams
    private final RunPlace repeat; // null unless a handler that a change of the leader interrupts is called again
    private final long idleMs;
    private final boolean moves; // the progress of an upload moves the deadline
    private IdleDeadline idle; // null without an idle timeout
    private PayloadParts encoded; // without the streams
    private List<StreamDigest> digests;
    private PayloadStreams streams;
    private BusId receiver; // of the last attempt

    Sending(String partition, Payload payload, Buffer requestId, RequestSession.Numbered turn, RequestOptions options,
        List<String> callStack, RunPlace repeat) {
      this.repeat = repeat;
      this.turn = turn;
      this.read = options.isRead();
      this.principal = options.getPrincipal();
      this.callStack = callStack;
      this.partition = partition;
      this.payload = payload;
      this.requestId = requestId;
      this.named = !options.getRequestId().isEmpty();
      this.digests = named && payload.rawBody() == null ? digestsOf(payload) : List.of(); // a body is compared itself
      this.offered = payload.streamNames().isEmpty() ? null : new OfferedStreams(transport, payload);
      this.idleMs = options.getIdleTimeoutMs();
      this.moves = idleMs > 0 && OfferedStreams.hasUpload(payload);
    }

    private static List<StreamDigest> digestsOf(Payload payload) {
      List<StreamDigest> known = new ArrayList<>();
      for (String name : payload.streamNames()) {
        if (payload.stream(name) instanceof RepeatableStream stream) {
          known.add(StreamHasher.ofWhole(name, stream.bytes()));
        }
      }
      return known;
    }

    /** Encodes the body and the headers, which the caller may change before the first attempt. */
    void encode() {
      encoded = PayloadStreams.withinDepth(payload, new PayloadStreams(transport, null, maxBodyBytes).encode(payload));
      if (named && payload.rawBody() instanceof JsonText json && json.hasOrderedMap()) {
        PayloadParts sorted = ofRelease14(); // an equal map in another order is the same request
        digests = sorted == null ? digests : List.of(RequestHeads.ofSorted(sorted, principal));
      }
    }

    /**
     * Has the next attempts ask for the reply that is stored for this request with the body of release 14. Returns
     * false if that body is no other one, or was tried.
     */
    boolean turnIntoRelease14() {
      PayloadParts former = offered != null || RequestHeads.onlyRepeats(digests) ? null : ofRelease14();
      if (former != null) {
        encoded = former;
        digests = List.of(RequestHeads.ONLY_REPEATS);
      }
      return former != null;
    }

    /** Returns null unless release 14 has other JSON for this request. */
    private PayloadParts ofRelease14() {
      boolean isJson = encoded.kind() == BodyCodec.KIND_JSON_OBJECT || encoded.kind() == BodyCodec.KIND_JSON_ARRAY;
      BodyCodec.Encoded body = isJson ? BodyCodec.encodeAsRelease14(payload.rawBody()) : null;
      return body == null || body.bytes().equals(encoded.body()) ? null
          : new PayloadParts(body.kind(), body.typeName(), body.bytes(), encoded.headers(), List.of());
    }

    /** Begins the request's time, and returns its moving deadline; null when the deadline is fixed. */
    LongSupplier begin(long timeoutMs) {
      if (idleMs > 0) {
        idle = new IdleDeadline(router.ticker(), idleMs, Deadline.after(router.ticker(), timeoutMs).nanos());
      }
      return moves ? idle::nanos : null;
    }

    WireMessage attempt(ShardId shard, BusId busId) {
      RunPlace place = place();
      streams = new PayloadStreams(transport, busId, maxBodyBytes);
      receiver = busId;
      PayloadParts parts = encoded;
      if (offered != null) {
        parts = streams.add(offered.offerTo(busId, idle), parts);
      }
      LeaderHint leader = router.routes().leaderOf(shard);
      HandlerRequest request = new HandlerRequest(shard, partition, parts, requestId, named, true, callStack,
          leader == null ? 0 : leader.term(), digests, turn == null ? 0 : turn.firstOpen(), principal,
          moves ? idleMs : 0, place);
      return read ? new ReadTurnRequest(request) : request;
    }

    /** Returns the next attempt's place. A first attempt has no other one to wait for. */
    private RunPlace place() {
      return RunPlace.SEQUENTIAL.equals(repeat) && receiver == null ? RunPlace.UNORDERED : repeat;
    }

    /** Decodes the reply. A reply that cannot be decoded still has streams, which are abandoned. */
    Payload received(BusId from, WireMessage reply) {
      release();
      if (reply instanceof HandlerRefusal refusal) {
        throw refusal.toException();
      }
      PayloadParts parts = ((HandlerReply) reply).payload();
      if (!from.equals(receiver)) { // an earlier attempt was answered after all: its node writes the reply's streams
        streams.abandon();
        streams = new PayloadStreams(transport, from, maxBodyBytes);
      }
      Payload decoded;
      try {
        decoded = streams.receive(parts);
        ((PayloadValue) decoded).markAsReply();
      } catch (Throwable e) {
        streams.refuse(parts);
        // The code of a rejection would say that the request had no effect.
        throw ErrorCode.UNREADABLE_REPLY.failure(
            "the request has run, but its reply cannot be read: " + Failures.messageOf(e), e);
      }
      if (offered != null) {
        offered.settle(null);
      }
      if (idle != null) {
        streams.failWhenStalled(CallerContext.of(vertx), idle);
      }
      return decoded;
    }

    /** Adds the remedy to the timeout of an upload. */
    BoroughException explain(BoroughException failure) {
      return failure.code() != ErrorCode.TIMEOUT || idleMs > 0 || !OfferedStreams.hasUpload(payload) ? failure
          : ErrorCode.TIMEOUT.failure(failure.getMessage()
              + "; with idleTimeoutMs an upload lasts for as long as it makes progress", failure.getCause());
    }

    /** Lets the shard release the reply, because the request is not sent again. */
    void release() {
      if (turn != null) {
        turns.end(turn);
      }
    }

    void end(BoroughException failure) {
      release();
      if (offered != null) {
        offered.settle(failure);
      }
      if (streams != null) {
        streams.abandon();
      }
    }
  }
}
