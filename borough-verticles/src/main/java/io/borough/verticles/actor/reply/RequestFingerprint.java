package io.borough.verticles.actor.reply;

import io.borough.Principal;
import io.borough.ServiceActor;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.encoding.BodyCodec;
import io.borough.impl.message.HandlerMessages.HandlerRequest;
import io.borough.impl.message.HandlerMessages.PayloadHeader;
import io.borough.impl.message.HandlerMessages.PayloadParts;
import io.borough.impl.message.HandlerMessages.StreamDigest;
import io.borough.impl.message.HandlerMessages.StreamRef;
import io.borough.impl.stream.Digests;
import io.borough.impl.stream.StreamHasher;
import io.borough.impl.wire.WireMessage;
import io.borough.impl.wire.WireReader;
import io.borough.impl.wire.WireWriter;
import io.vertx.core.buffer.Buffer;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.List;

/**
 * What is kept of a request with its stored reply, to tell it from another request with the same id.
 *
 * <p>Headers other than the method do not count: proxies and tracers give each attempt their own.
 *
 * @param head the SHA-256 of the body, its kind, the method and the name of the principal, if there is one
 * @param streams one for each stream: of all its bytes if the caller had them, otherwise of what the turn has read,
 *     because the rest has had no effect
 */
public record RequestFingerprint(Buffer head, List<StreamDigest> streams) implements WireMessage {
  private static final String HTTP_BODY = "body";

  /**
   * Returns the fingerprint of a request.
   *
   * @param read the digests of what the turn has read of the streams for which the request has no digest
   */
  static RequestFingerprint of(HandlerRequest request, List<StreamDigest> read) {
    List<StreamDigest> streams = new ArrayList<>(request.digests());
    streams.addAll(read);
    return new RequestFingerprint(headOf(request.payload(), request.principal()), streams);
  }

  private static Buffer headOf(PayloadParts request, Principal principal) {
    List<String> methods = request.headers().stream()
        .filter(header -> header.name().equalsIgnoreCase(ServiceActor.METHOD)).map(PayloadHeader::value).toList();
    MessageDigest digest = Digests.sha256();
    if (principal != null) { // no body has this kind, so no request without a principal has these bytes
      digest.update(new WireWriter().int32(-1).text(principal.name()).toBytes());
    }
    digest.update(new WireWriter().int32(request.kind()).nullableText(request.typeName())
        .list(methods, WireWriter::text).toBytes());
    Digests.update(digest, request.body());
    return Buffer.buffer(digest.digest());
  }

  /**
   * Compares a request with this fingerprint, as far as that is possible without reading its streams.
   *
   * @return the digests that the request's streams must be found to have
   * @throws io.borough.error.RejectedException {@code REQUEST_ID_REUSED} when it is another request
   */
  List<StreamDigest> compare(HandlerRequest request) {
    PayloadParts payload = request.payload();
    // A reply for nobody is for anybody: the gateway has named no principal until the cluster was upgraded.
    if (!head.equals(headOf(payload, request.principal())) && !head.equals(headOf(payload, null))) {
      throw reused(request);
    }
    List<String> names = payload.streams().stream().map(StreamRef::name).toList();
    List<StreamDigest> expected = new ArrayList<>(streams);
    for (String name : names) {
      if (!repeatsBody(payload, name) && streams.stream().noneMatch(known -> known.name().equals(name))) {
        expected.add(StreamHasher.ofWhole(name, Buffer.buffer())); // an absent stream is like an empty one
      }
    }
    List<StreamDigest> toRead = new ArrayList<>();
    for (StreamDigest digest : expected) {
      StreamDigest given = request.digestOf(digest.name());
      boolean differs = false;
      if (!names.contains(digest.name())) {
        differs = digest.length() > 0 && !repeatsBody(payload, digest.name());
      } else if (given != null && digest.whole()) {
        differs = !given.equals(digest);
      } else if (digest.whole() || digest.length() > 0) {
        toRead.add(digest);
      }
      if (differs) {
        throw reused(request);
      }
    }
    return toRead;
  }

  /** Returns whether a stream is the one in which HTTP repeats a body, and which the same request from Java lacks. */
  private static boolean repeatsBody(PayloadParts request, String stream) {
    return stream.equals(HTTP_BODY) && request.kind() != BodyCodec.KIND_NULL;
  }

  /** Returns the refusal of a request whose id another request has had. */
  public static BoroughException reused(HandlerRequest request) {
    return ErrorCode.REQUEST_ID_REUSED.failure(
        "another request to partition " + request.partition() + " had the same id");
  }

  @Override
  public void writeTo(WireWriter wire) {
    wire.bytes(head).list(streams, WireWriter::message);
  }

  static RequestFingerprint readFrom(WireReader wire) {
    return new RequestFingerprint(wire.buffer(), wire.list(StreamDigest::readFrom));
  }
}
