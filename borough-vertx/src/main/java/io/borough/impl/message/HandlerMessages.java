package io.borough.impl.message;

import io.borough.Principal;
import io.borough.codec.Codec;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.error.HandlerException;
import io.borough.error.RejectedException;
import io.borough.impl.encoding.BodyCodec;
import io.borough.impl.topology.ShardId;
import io.borough.impl.wire.RecordCodec.Nullable;
import io.borough.impl.wire.RecordMessage;
import io.borough.impl.wire.WireFormatException;
import io.borough.impl.wire.WireMessage;
import io.borough.impl.wire.WireReader;
import io.borough.impl.wire.WireWriter;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/** Requests to users' request verticles, replies, and the payloads of both. */
public sealed interface HandlerMessages extends RecordMessage {
  /**
   * A request for a partition's handler, sent to the node that leads its shard; answered with {@link HandlerReply} or
   * {@link HandlerRefusal}.
   *
   * @param requestId the same for every attempt of the request; empty from an earlier build
   * @param named whether the caller has chosen the id, and so may have sent the request before
   * @param readsRefusals whether the caller's build reads {@link HandlerRefusal}
   * @param callStack the partitions whose turns wait for this request, the first one first
   * @param term the Raft term of the leader that the sender knew; 0 when it knew none, and from an earlier build. A
   *     request that arrives in another term may come late, after another attempt was answered
   * @param digests of the streams whose bytes the sender of a named request holds completely in memory; empty from an
   *     earlier build
   * @param firstOpen of a request that is numbered in a session of its sender: the lowest number that the sender may
   *     send again. 0 for other requests, and from an earlier build
   * @param principal null for nobody
   * @param idleTimeoutMs how far each progress of the streams moves the deadline; 0 for a fixed deadline
   * @param repeat null unless the sender repeats the request when a change of the leader interrupts its handler. Needs
   *     feature level 13, because earlier builds refuse the empty principal before it
   */
  record HandlerRequest(ShardId shard, String partition, PayloadParts payload, Buffer requestId, boolean named,
      boolean readsRefusals, List<String> callStack, long term, List<StreamDigest> digests, long firstOpen,
      @Nullable Principal principal, long idleTimeoutMs, @Nullable RunPlace repeat) implements HandlerMessages {
    /** Stands for 0 before a further field: a build without that field reads an empty principal unless 0 follows. */
    private static final long NO_IDLE_TIMEOUT = -1;

    public HandlerRequest {
      callStack = List.copyOf(callStack);
      digests = List.copyOf(digests);
    }

    /** A request that is not repeated after its handler has failed. */
    public HandlerRequest(ShardId shard, String partition, PayloadParts payload, Buffer requestId, boolean named,
        boolean readsRefusals, List<String> callStack, long term, List<StreamDigest> digests, long firstOpen,
        Principal principal, long idleTimeoutMs) {
      this(shard, partition, payload, requestId, named, readsRefusals, callStack, term, digests, firstOpen,
          principal, idleTimeoutMs, null);
    }

    /** A request with a fixed deadline. */
    public HandlerRequest(ShardId shard, String partition, PayloadParts payload, Buffer requestId, boolean named,
        boolean readsRefusals, List<String> callStack, long term, List<StreamDigest> digests, long firstOpen,
        Principal principal) {
      this(shard, partition, payload, requestId, named, readsRefusals, callStack, term, digests, firstOpen,
          principal, 0);
    }

    /** A request without a principal. */
    public HandlerRequest(ShardId shard, String partition, PayloadParts payload, Buffer requestId, boolean named,
        boolean readsRefusals, List<String> callStack, long term, List<StreamDigest> digests, long firstOpen) {
      this(shard, partition, payload, requestId, named, readsRefusals, callStack, term, digests, firstOpen, null);
    }

    /** A request without a session. */
    public HandlerRequest(ShardId shard, String partition, PayloadParts payload, Buffer requestId, boolean named,
        boolean readsRefusals, List<String> callStack, long term, List<StreamDigest> digests) {
      this(shard, partition, payload, requestId, named, readsRefusals, callStack, term, digests, 0);
    }

    /** A request without digests. */
    public HandlerRequest(ShardId shard, String partition, PayloadParts payload, Buffer requestId, boolean named,
        boolean readsRefusals, List<String> callStack, long term) {
      this(shard, partition, payload, requestId, named, readsRefusals, callStack, term, List.of());
    }

    /** A request whose sender knows no leader. */
    public HandlerRequest(ShardId shard, String partition, PayloadParts payload, Buffer requestId, boolean named,
        boolean readsRefusals, List<String> callStack) {
      this(shard, partition, payload, requestId, named, readsRefusals, callStack, 0);
    }

    @Override
    public void writeTo(WireWriter wire) {
      wire.message(shard).text(partition).message(payload).bytes(requestId).bool(named).bool(readsRefusals);
      boolean followsPrincipal = idleTimeoutMs != 0 || repeat != null;
      boolean followsDigests = firstOpen != 0 || principal != null || followsPrincipal;
      boolean followsTerm = !digests.isEmpty() || followsDigests;
      if (!callStack.isEmpty() || term != 0 || followsTerm) {
        wire.list(callStack, WireWriter::text);
      }
      if (term != 0 || followsTerm) {
        wire.int64(term);
      }
      if (followsTerm) {
        wire.list(digests, WireWriter::message);
      }
      if (followsDigests) {
        wire.int64(firstOpen);
      }
      if (principal != null) {
        wire.text(principal.name()).text(principal.encodedClaims());
      } else if (followsPrincipal) {
        wire.text("").text(""); // no principal has an empty name
      }
      if (followsPrincipal) {
        wire.int64(idleTimeoutMs != 0 ? idleTimeoutMs : NO_IDLE_TIMEOUT);
      }
      if (repeat != null) {
        wire.int64(repeat.run()).int64(repeat.position());
      }
    }

    /** Returns the digest of the stream of this name; null when the sender has given none. */
    public StreamDigest digestOf(String stream) {
      return digests.stream().filter(digest -> digest.name().equals(stream)).findFirst().orElse(null);
    }

    @Override
    public int heldBytes() {
      long bytes = (long) payload.heldBytes() + partition.length() + requestId.length()
          + (principal == null ? 0 : principal.name().length() + principal.encodedClaims().length());
      for (StreamDigest digest : digests) {
        bytes += StorageMessages.ITEM_BYTES + digest.name().length() + digest.sha256().length();
      }
      for (String waiting : callStack) {
        bytes += StorageMessages.ITEM_BYTES + waiting.length();
      }
      return (int) Math.min(Integer.MAX_VALUE, bytes);
    }

    /** Returns the request, with an id of its own when an earlier build has sent none. */
    public HandlerRequest withId(Supplier<UUID> ids) {
      if (requestId.length() > 0) {
        return this;
      }
      UUID id = ids.get();
      Buffer made = Buffer.buffer(17).appendByte((byte) 0).appendLong(id.getMostSignificantBits())
          .appendLong(id.getLeastSignificantBits());
      return new HandlerRequest(shard, partition, payload, made, false, readsRefusals, callStack, term, List.of(), 0,
          principal, idleTimeoutMs, repeat);
    }

    public static HandlerRequest readFrom(WireReader wire) {
      ShardId shard = ShardId.readFrom(wire);
      String partition = wire.text();
      PayloadParts payload = PayloadParts.readFrom(wire);
      Buffer requestId = wire.remaining() == 0 ? Buffer.buffer() : wire.buffer();
      boolean named = wire.remaining() > 0 && wire.bool();
      boolean readsRefusals = wire.remaining() > 0 && wire.bool();
      List<String> callStack = wire.remaining() == 0 ? List.of() : wire.list(WireReader::text);
      long term = wire.remaining() == 0 ? 0 : wire.int64();
      List<StreamDigest> digests = wire.remaining() == 0 ? List.of() : wire.list(StreamDigest::readFrom);
      long firstOpen = wire.remaining() == 0 ? 0 : wire.int64();
      String name = wire.remaining() == 0 ? null : wire.text();
      String claims = name == null ? null : wire.text();
      long idleTimeoutMs = wire.remaining() == 0 ? 0 : wire.int64();
      Principal principal = name == null || name.isEmpty() && idleTimeoutMs != 0 ? null : principalOf(name, claims);
      RunPlace repeat = wire.remaining() == 0 ? null : new RunPlace(wire.int64(), wire.int64());
      return new HandlerRequest(shard, partition, payload, requestId, named, readsRefusals, callStack, term, digests,
          firstOpen, principal, idleTimeoutMs == NO_IDLE_TIMEOUT ? 0 : idleTimeoutMs, repeat);
    }

    /** Returns a principal that was read, or throws a {@link WireFormatException}. */
    public static Principal principalOf(String name, String claims) {
      try {
        return Principal.received(name, claims);
      } catch (RejectedException e) {
        throw new WireFormatException(e.getMessage());
      }
    }
  }

  /**
   * The place of an idempotent request in a <i>run</i>: the requests to one partition that a sender has in flight
   * together, and that a leader takes only in their order. A run and the runs that repeat it are a <i>series</i>.
   *
   * @param run 0 for a request that has no order. The high bits are random and name the series, and the low bits rise
   *     with each repetition. It is even, because a leader of release 14 spreads an odd run over blocking instances
   * @param position counts from 0
   */
  record RunPlace(long run, long position) {
    /** The place of a request that has no order. */
    public static final RunPlace UNORDERED = new RunPlace(0, 0);
    /** The same for a request whose attempts, which share its id, must not overlap. Needs feature level 14. */
    public static final RunPlace SEQUENTIAL = new RunPlace(0, 1);

    private static final int REPETITION_BITS = 10; // more would let the series of two senders collide

    /** Returns the first place of a new run. */
    public static RunPlace first(RandomGenerator random) {
      return new RunPlace(random.nextLong() << REPETITION_BITS | 2, 0);
    }

    public RunPlace next() {
      return new RunPlace(run, position + 1);
    }

    /** Returns the first place of the run that repeats this one. */
    public RunPlace repetition() {
      return new RunPlace(run + 2, 0);
    }

    public long series() {
      return run >>> REPETITION_BITS;
    }

    public boolean beginsRepetition() {
      return position == 0 && run - (series() << REPETITION_BITS) > 2;
    }

    /** Returns whether this run repeats that of another place, which may be null. */
    public boolean repeats(RunPlace other) {
      return other != null && other.series() == series() && other.run < run;
    }

    public boolean isOrdered() {
      return run != 0;
    }
  }

  /** A request that only a partition's actor takes. Its bytes are those of the request. */
  interface ActorRequest extends RecordMessage {
    /** Returns the request. */
    HandlerRequest request();

    @Override
    default void writeTo(WireWriter wire) {
      request().writeTo(wire);
    }

    @Override
    default int heldBytes() {
      return request().heldBytes();
    }
  }

  /**
   * A request that was sent before with an unknown outcome. Only a turn takes it, because a turn takes effect once; a
   * handler of another kind refuses it.
   */
  record RepeatedRequest(HandlerRequest request) implements HandlerMessages, ActorRequest {}

  /**
   * A request that a partition's actor answers without writing. Sent only to nodes that have turns for the partition:
   * one of an earlier build would call a handler, or not know the message.
   */
  record ReadTurnRequest(HandlerRequest request) implements HandlerMessages, ActorRequest {}

  /** A handler's reply. */
  record HandlerReply(PayloadParts payload) implements HandlerMessages {
    /** The header with the revision of what a turn has written. */
    public static final String REVISION = "borough-revision";

    /** The header of a reply whose handler still reads the request's streams, so that a route keeps them open. */
    public static final String KEEPS_READING = "borough-keeps-reading";

    @Override
    public void writeTo(WireWriter wire) {
      wire.message(payload);
    }

    @Override
    public int heldBytes() {
      return payload.heldBytes();
    }

    public static HandlerReply readFrom(WireReader wire) {
      return new HandlerReply(PayloadParts.readFrom(wire));
    }
  }

  /**
   * A failure that a handler gives as its answer: a {@code HandlerException}. Sent only to a caller that reads it.
   *
   * @param body the text of a JSON object, or null
   */
  record HandlerRefusal(int status, String reason, String text, @Nullable String body) implements HandlerMessages {
    private static final String STORED_BODY = "borough-stored-body";

    /** Returns the message for {@code REPLY_HAD_STREAMS}: failures themselves carry no bytes between nodes. */
    public static HandlerRefusal ofStoredBody(String text, Buffer stored) {
      return new HandlerRefusal(
          400, ErrorCode.REPLY_HAD_STREAMS.name(), text, new JsonObject().put(STORED_BODY, stored).encode());
    }

    /** Returns the message for an exception. */
    public static HandlerRefusal of(HandlerException refusal) {
      JsonObject body = refusal.body();
      return new HandlerRefusal(refusal.status(), refusal.reason(), refusal.getMessage(),
          body == null ? null : body.encode());
    }

    @Override
    public int heldBytes() {
      return text.length() + (body == null ? 0 : body.length());
    }

    /** Returns the exception for the caller. */
    public BoroughException toException() {
      JsonObject json = body == null ? null : Codec.json().decode(Buffer.buffer(body));
      return json != null && reason.equals(ErrorCode.REPLY_HAD_STREAMS.name()) && json.containsKey(STORED_BODY)
          ? RejectedException.replyHadStreams(text, json.getBuffer(STORED_BODY))
          : HandlerException.received(status, reason, text, json);
    }
  }

  /**
   * Makes the leader of a partition's shard migrate the partition to the version of its actors, without activating one;
   * answered with {@link MigrateReply}. It may be repeated, and goes on where the last one has stopped.
   */
  record MigrateRequest(ShardId shard, String partition) implements HandlerMessages {}

  /** The version that a partition has now, or {@link #EMPTY}. */
  record MigrateReply(int version) implements HandlerMessages {
    /** The partition has no entries, and therefore no version. */
    public static final int EMPTY = -1;
  }

  /**
   * Makes a node take no more requests for the partitions of a shard, because another node is to lead it; answered with
   * {@link Ack} when no request is open.
   *
   * @param forMs the longest time of the pause; 0 ends a pause
   * @param awaitsLong false to be answered as soon as only long requests are open
   */
  record PauseRequests(ShardId shard, long forMs, boolean awaitsLong) implements HandlerMessages {}

  /**
   * A payload between nodes: its body encoded, its streams by reference.
   *
   * @param kind of the body, as {@code BodyCodec} numbers it
   * @param typeName of a body with a codec of its own, otherwise null
   * @param treeBytes what a body of JSON takes when it is decoded. It is not sent: the constructor counts it, whatever
   *     it is given, because every budget on a message's way asks for it
   */
  record PayloadParts(int kind, String typeName, Buffer body, List<PayloadHeader> headers, List<StreamRef> streams,
      long treeBytes) implements WireMessage {
    public PayloadParts {
      headers = List.copyOf(headers);
      streams = List.copyOf(streams);
      boolean isJson = kind == BodyCodec.KIND_JSON_OBJECT || kind == BodyCodec.KIND_JSON_ARRAY;
      treeBytes = isJson ? BodyCodec.treeBytes(body) : 0;
    }

    public PayloadParts(int kind, String typeName, Buffer body, List<PayloadHeader> headers, List<StreamRef> streams) {
      this(kind, typeName, body, headers, streams, 0);
    }

    @Override
    public void writeTo(WireWriter wire) {
      wire.int32(kind).nullableText(typeName).bytes(body);
      wire.list(headers, WireWriter::message).list(streams, WireWriter::message);
    }

    @Override
    public int heldBytes() {
      long bytes = body.length() + treeBytes + (long) (headers.size() + streams.size()) * StorageMessages.ITEM_BYTES;
      for (PayloadHeader header : headers) {
        bytes += header.name().length() + header.value().length();
      }
      for (StreamRef stream : streams) {
        bytes += stream.name().length();
      }
      return (int) Math.min(Integer.MAX_VALUE, bytes + (typeName == null ? 0 : typeName.length()));
    }

    public static PayloadParts readFrom(WireReader wire) {
      return new PayloadParts(
          wire.int32(),
          wire.nullableText(),
          wire.buffer(),
          wire.list(PayloadHeader::readFrom),
          wire.list(StreamRef::readFrom));
    }
  }

  /** One header of a payload. */
  record PayloadHeader(String name, String value) implements WireMessage {
    @Override
    public void writeTo(WireWriter wire) {
      wire.text(name).text(value);
    }

    public static PayloadHeader readFrom(WireReader wire) {
      return new PayloadHeader(wire.text(), wire.text());
    }
  }

  /**
   * A stream that comes with a payload.
   *
   * @param streamId counted by the sender of the payload, which writes the stream
   */
  record StreamRef(String name, long streamId) implements WireMessage {
    @Override
    public void writeTo(WireWriter wire) {
      wire.text(name).int64(streamId);
    }

    public static StreamRef readFrom(WireReader wire) {
      return new StreamRef(wire.text(), wire.int64());
    }
  }

  /**
   * The digest of the first bytes of a payload's stream.
   *
   * @param length the number of these bytes
   * @param whole whether the stream has ended after them
   */
  record StreamDigest(String name, long length, boolean whole, Buffer sha256) implements WireMessage {
    @Override
    public void writeTo(WireWriter wire) {
      wire.text(name).int64(length).bool(whole).bytes(sha256);
    }

    public static StreamDigest readFrom(WireReader wire) {
      return new StreamDigest(wire.text(), wire.int64(), wire.bool(), wire.buffer());
    }
  }
}
