package io.borough.verticles.actor.reply;

import io.borough.ServiceActor;
import io.borough.error.ErrorCode;
import io.borough.error.RejectedException;
import io.borough.impl.command.Command.Mutation.StoreReply;
import io.borough.impl.encoding.BodyCodec;
import io.borough.impl.message.HandlerMessages.HandlerReply;
import io.borough.impl.message.HandlerMessages.HandlerRequest;
import io.borough.impl.message.HandlerMessages.PayloadHeader;
import io.borough.impl.message.HandlerMessages.PayloadParts;
import io.borough.impl.message.HandlerMessages.StreamDigest;
import io.borough.impl.wire.WireReader;
import io.borough.impl.wire.WireWriter;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.Json;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * The reply of a turn as the store keeps it: the format (1 byte), a checksum of the request (8), and the payload
 * without streams. The reply to a request that its caller has named ends with a {@link RequestFingerprint}. Earlier
 * releases neither write nor read that, and compare the checksum alone.
 */
public final class StoredReply {
  /** The most bytes of a stored reply, without its fingerprint. */
  static final int MAX_BYTES = 256 * 1024 + 1024;
  /** How long the reply to a request with an id of the caller's own is kept. */
  static final long KEEP_NAMED_MS = 600_000;
  /** How long any reply is kept after its request's deadline, when the caller's node sends the request no more. */
  static final long KEEP_LATER_MS = 10_000;

  private static final int VERSION = 1;
  private static final int USUAL_FIELDS_BYTES = 80; // beside the body, with a content type as the only header
  private static final String REPLAYED = "borough-replayed";
  private static final String KEPT_UNTIL = "borough-kept-until";

  /**
   * A stored reply for a request.
   *
   * @param streams the reply is the request's own only if the request's streams are found to have these digests
   */
  public record Replay(HandlerReply reply, List<StreamDigest> streams) {}

  private StoredReply() {}

  /**
   * Returns the mutation that stores a reply.
   *
   * @param read what the turn has read of the request's streams: see {@link RequestFingerprint#of}
   * @throws io.borough.error.RejectedException {@code PAYLOAD_TOO_LARGE}
   */
  public static StoreReply of(HandlerRequest request, List<StreamDigest> read, PayloadParts reply, long remainingMs) {
    WireWriter bytes = new WireWriter(USUAL_FIELDS_BYTES + reply.body().length());
    bytes.int8(VERSION).int64(checksum(request.payload())).message(reply);
    if (bytes.length() > MAX_BYTES) {
      throw ErrorCode.PAYLOAD_TOO_LARGE.failure("the reply of a turn that has written has " + bytes.length()
          + " bytes; at most " + MAX_BYTES + " are stored");
    }
    if (request.named()) { // a node never gives two requests one id
      bytes.message(RequestFingerprint.of(request, read));
    }
    return new StoreReply(request.requestId(), bytes.toBuffer(), keepMs(request, remainingMs));
  }

  private static long keepMs(HandlerRequest request, long remainingMs) {
    long keepMs = remainingMs + KEEP_LATER_MS;
    return request.named() ? Math.max(KEEP_NAMED_MS, 2 * keepMs) : keepMs;
  }

  /** Returns a reply without the headers that this class sets: an actor may pass on another partition's reply. */
  public static PayloadParts withoutOwnHeaders(PayloadParts reply) {
    for (PayloadHeader header : reply.headers()) {
      if (isOwn(header)) {
        return new PayloadParts(reply.kind(), reply.typeName(), reply.body(),
            reply.headers().stream().filter(each -> !isOwn(each)).toList(), reply.streams());
      }
    }
    return reply;
  }

  private static boolean isOwn(PayloadHeader header) {
    String name = header.name();
    return name.equalsIgnoreCase(HandlerReply.REVISION) || name.equalsIgnoreCase(REPLAYED)
        || name.equalsIgnoreCase(KEPT_UNTIL);
  }

  /** Returns a reply that says until when it is kept, if its caller has named the request and so can ask again. */
  public static PayloadParts dated(HandlerRequest request, long remainingMs, PayloadParts reply, long nowMs) {
    if (!request.named()) {
      return reply;
    }
    long keepMs = keepMs(request, remainingMs);
    long untilMs = nowMs + keepMs - keepMs / 100; // the log's clock may run one percent fast
    List<PayloadHeader> headers = new ArrayList<>(reply.headers());
    headers.add(new PayloadHeader(KEPT_UNTIL, Instant.ofEpochMilli(untilMs).toString()));
    return new PayloadParts(reply.kind(), reply.typeName(), reply.body(), headers, reply.streams());
  }

  /**
   * Returns the stored reply to a request.
   *
   * @param revision the one of the turn's writes
   * @throws io.borough.error.RejectedException {@code REQUEST_ID_REUSED} when it is the reply to another request,
   *     {@code REPLY_HAD_STREAMS}, {@code ERASED} when it is empty
   */
  public static Replay replay(HandlerRequest request, Buffer stored, long revision) {
    if (stored.length() == 0) {
      throw ErrorCode.ERASED.failure("a request with this id took effect at revision " + revision
          + ", and its reply was erased with its partition");
    }
    WireReader wire = new WireReader(stored.getBytes());
    wire.version(VERSION);
    long checksum = wire.int64();
    PayloadParts reply = PayloadParts.readFrom(wire);
    List<StreamDigest> toRead = List.of();
    if (wire.remaining() > 0) {
      toRead = RequestFingerprint.readFrom(wire).compare(request);
    } else if (checksum != checksum(request.payload()) && checksum != checksum(withDoubles(request.payload()))) {
      throw RequestFingerprint.reused(request);
    }
    if (!reply.streams().isEmpty()) {
      throw RejectedException.replyHadStreams("the request took effect at revision " + revision
          + ", and its reply had streams, which are not kept", reply.body());
    }
    return new Replay(withHeaders(reply, new PayloadHeader(HandlerReply.REVISION, Long.toString(revision)),
        new PayloadHeader(REPLAYED, "true")), toRead);
  }

  /** Returns the reply of a turn whose writes have a revision. */
  public static HandlerReply written(PayloadParts reply, long revision) {
    return withHeaders(reply, new PayloadHeader(HandlerReply.REVISION, Long.toString(revision)));
  }

  private static HandlerReply withHeaders(PayloadParts reply, PayloadHeader... more) {
    PayloadHeader[] all = reply.headers().toArray(new PayloadHeader[reply.headers().size() + more.length]);
    System.arraycopy(more, 0, all, reply.headers().size(), more.length);
    return new HandlerReply(
        new PayloadParts(reply.kind(), reply.typeName(), reply.body(), List.of(all), reply.streams()));
  }

  /** Returns a request as releases without fingerprints send it: their gateway writes JSON's decimals as doubles. */
  private static PayloadParts withDoubles(PayloadParts request) {
    if (request.kind() != BodyCodec.KIND_JSON_OBJECT && request.kind() != BodyCodec.KIND_JSON_ARRAY) {
      return request;
    }
    return new PayloadParts(request.kind(), request.typeName(), Json.encodeToBuffer(Json.decodeValue(request.body())),
        request.headers(), request.streams());
  }

  private static long checksum(PayloadParts request) {
    CRC32C sum = new CRC32C();
    sum.update(request.kind());
    sum.update(request.body().getBytes());
    for (PayloadHeader header : request.headers()) {
      if (header.name().equalsIgnoreCase(ServiceActor.METHOD)) { // two methods may have the same arguments
        sum.update(header.value().getBytes(StandardCharsets.UTF_8));
      }
    }
    return sum.getValue();
  }
}
