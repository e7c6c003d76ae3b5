package io.borough.impl.client.request;

import io.borough.Principal;
import io.borough.ServiceActor;
import io.borough.impl.message.HandlerMessages.PayloadHeader;
import io.borough.impl.message.HandlerMessages.PayloadParts;
import io.borough.impl.message.HandlerMessages.StreamDigest;
import io.borough.impl.stream.Digests;
import io.borough.impl.wire.WireWriter;
import io.vertx.core.buffer.Buffer;
import java.security.MessageDigest;
import java.util.List;

/**
 * The <i>head</i> of a request tells it from another request with the same id. It is the SHA-256 of the body, its kind,
 * the method and the name of the principal, if there is one.
 *
 * <p>A sender says more about the head by a digest with the empty name, which no stream has. Its length is 0, so a node
 * of release 14 stores it with the reply and compares nothing with it.
 */
public final class RequestHeads {
  /** Marks a request that must get a stored reply or {@code REQUEST_ID_REUSED}, and must not run. */
  static final StreamDigest ONLY_REPEATS = new StreamDigest("", 0, false, Buffer.buffer());

  private RequestHeads() {}

  /** Returns the head of a request, whose principal may be null. */
  public static Buffer of(PayloadParts request, Principal principal) {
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

  /** Returns the digest that gives a request a second head: that of the same request with all its maps sorted. */
  static StreamDigest ofSorted(PayloadParts sorted, Principal principal) {
    return new StreamDigest("", 0, true, of(sorted, principal));
  }

  /** Returns a request's head, and its second one if the request's digests have that. */
  public static List<Buffer> withSorted(Buffer head, List<StreamDigest> digests) {
    for (StreamDigest digest : digests) {
      if (digest.name().isEmpty() && digest.whole()) {
        return List.of(head, digest.sha256());
      }
    }
    return List.of(head);
  }

  /** Returns whether a request with these digests must not run. */
  public static boolean onlyRepeats(List<StreamDigest> digests) {
    return digests.contains(ONLY_REPEATS);
  }
}
