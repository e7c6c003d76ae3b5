package io.borough.verticles.actor.reply;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.client.request.RequestHeads;
import io.borough.impl.encoding.BodyCodec;
import io.borough.impl.message.HandlerMessages.HandlerRequest;
import io.borough.impl.message.HandlerMessages.PayloadParts;
import io.borough.impl.message.HandlerMessages.StreamDigest;
import io.borough.impl.message.HandlerMessages.StreamRef;
import io.borough.impl.stream.StreamHasher;
import io.borough.impl.wire.WireMessage;
import io.borough.impl.wire.WireReader;
import io.borough.impl.wire.WireWriter;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * What is kept of a request with its stored reply, to tell it from another request with the same id.
 *
 * <p>Headers other than the method do not count: proxies and tracers give each attempt their own.
 *
 * @param head see {@link RequestHeads}
 * @param streams one for each stream: of all its bytes if the caller had them, otherwise of what the turn has read,
 *     because the rest has had no effect. One more may have the request's second head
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
    return new RequestFingerprint(RequestHeads.of(request.payload(), request.principal()), streams);
  }

  /**
   * Compares a request with this fingerprint, as far as that is possible without reading its streams.
   *
   * @return the digests that the request's streams must be found to have
   * @throws io.borough.error.RejectedException {@code REQUEST_ID_REUSED} when it is another request
   */
  List<StreamDigest> compare(HandlerRequest request) {
    PayloadParts payload = request.payload();
    List<Buffer> heads = RequestHeads.withSorted(RequestHeads.of(payload, request.principal()), request.digests());
    // A reply for nobody is for anybody: the gateway has named no principal until the cluster was upgraded.
    if (Collections.disjoint(heads, RequestHeads.withSorted(head, streams))
        && !head.equals(RequestHeads.of(payload, null))) {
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
