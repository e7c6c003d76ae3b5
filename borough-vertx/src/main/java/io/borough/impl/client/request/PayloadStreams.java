package io.borough.impl.client.request;

import io.borough.Payload;
import io.borough.ServiceActor;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.error.HandlerException;
import io.borough.impl.async.Deadline;
import io.borough.impl.codec.BusTypes;
import io.borough.impl.codec.fields.JsonReading;
import io.borough.impl.encoding.BodyCodec;
import io.borough.impl.encoding.JsonDepth;
import io.borough.impl.flow.Sources;
import io.borough.impl.flow.UncaughtInReaders;
import io.borough.impl.message.HandlerMessages.HandlerRequest;
import io.borough.impl.message.HandlerMessages.PayloadHeader;
import io.borough.impl.message.HandlerMessages.PayloadParts;
import io.borough.impl.message.HandlerMessages.StreamRef;
import io.borough.impl.payload.LayeredHeaders;
import io.borough.impl.payload.PayloadValue;
import io.borough.impl.payload.SentStreams;
import io.borough.impl.stream.IdleDeadline;
import io.borough.impl.stream.InboundStream;
import io.borough.impl.stream.OutboundStream;
import io.borough.impl.stream.StreamTransport;
import io.borough.impl.topology.BusId;
import io.borough.impl.transport.Inbound;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.MultiMap;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.streams.ReadStream;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Encodes and decodes the payloads of one request and its reply on one node, and owns their streams.
 *
 * <p>Thread: one caller at a time.
 */
public final class PayloadStreams {
  private static final int MAX_HEADER_BYTES = 64 * 1_024; // names and values together
  private static final int PATIENCES_PER_DEADLINE = 10; // as for the uploads through the partitions of a request

  private final StreamTransport transport;
  private final BusId peerBusId;
  private final int maxBodyBytes;
  private final List<InboundStream> received = new ArrayList<>(); // at most what a payload may have
  private final List<OutboundStream> sent = new ArrayList<>();
  private volatile HandlerException badItem; // that no reader has handled, or null
  private volatile BoroughException cutBy; // or null
  private volatile ReaderFault readerFault; // null on the caller's side
  private boolean answersBus; // the request has come from an exposed address
  private boolean answersRecord; // and was a record without a codec there
  private volatile Prepared prepared; // or null

  private record Prepared(Object body, BodyCodec.Encoded encoded, RuntimeException failure) {}

  /**
   * Makes the payload codec of one request, without streams.
   *
   * @param peerBusId the node on the other side
   * @param maxBodyBytes the largest encoded body of a payload that is sent
   */
  public PayloadStreams(StreamTransport transport, BusId peerBusId, int maxBodyBytes) {
    this.transport = transport;
    this.peerBusId = peerBusId;
    this.maxBodyBytes = maxBodyBytes;
  }

  /**
   * Encodes a payload for the other side. Its streams begin to flow when the other side reads them.
   *
   * @throws io.borough.error.RejectedException {@code PAYLOAD_TOO_LARGE}, or {@code INVALID_ARGUMENT} for a body that
   *     cannot be encoded; then no stream was touched
   */
  public PayloadParts send(Payload payload) {
    return send(payload, encode(payload));
  }

  /** Sends the streams of a payload, and adds them to what {@link #encode} has returned for it. */
  public PayloadParts send(Payload payload, PayloadParts encoded) {
    if (payload.streamNames().isEmpty()) {
      return encoded;
    }
    Map<String, OutboundStream> streams = new LinkedHashMap<>();
    for (String name : payload.streamNames()) {
      OutboundStream stream = transport.send(peerBusId, payload.stream(name));
      stream.ended().onComplete(ended -> SentStreams.report(payload, name, ended.cause()));
      streams.put(name, stream);
      if (badItem != null) { // it has come while a turn's reply waited for the log
        stream.failAfterSent(badItem);
      }
    }
    return add(streams, encoded);
  }

  /** Takes over streams that are being sent, and adds them to an encoded payload. */
  PayloadParts add(Map<String, OutboundStream> streams, PayloadParts encoded) {
    sent.addAll(streams.values());
    if (readerFault != null) {
      streams.values().forEach(readerFault::sent);
    }
    List<StreamRef> refs = new ArrayList<>();
    streams.forEach((name, stream) -> refs.add(new StreamRef(name, stream.streamId())));
    return new PayloadParts(encoded.kind(), encoded.typeName(), encoded.body(), encoded.headers(), refs);
  }

  /** Encodes a payload's body and headers as they are now, without its streams. Fails as {@link #send} does. */
  public PayloadParts encode(Payload payload) {
    BodyCodec.Encoded body = encoded(payload.rawBody());
    List<PayloadHeader> headers = headers(payload.headers());
    if (answersBus && payload.rawBody() instanceof Record record
        && (answersRecord || BusTypes.codecOf(record.getClass()) != null)) {
      headers.add(new PayloadHeader(BusTypes.RECORD, record.getClass().getName())); // its JSON does not name it
    }
    Buffer bytes = payload.rawBody() instanceof Buffer ? body.bytes().copy() : body.bytes(); // its own encoding
    return new PayloadParts(body.kind(), body.typeName(), bytes, headers, List.of());
  }

  /**
   * Returns the encoded parts of a request, a message, a timer or a task's input.
   *
   * @throws io.borough.error.RejectedException {@code INVALID_ARGUMENT} when the body or an argument is too deep
   */
  public static PayloadParts withinDepth(Payload payload, PayloadParts parts) {
    boolean isArray = parts.kind() == BodyCodec.KIND_JSON_ARRAY;
    if ((isArray || parts.kind() == BodyCodec.KIND_JSON_OBJECT) && parts.body().length() > JsonDepth.MAX_LEVELS) {
      MultiMap headers = payload.headers();
      boolean listsArguments = headers.contains(ServiceActor.METHOD) && (isArray || headers.contains(BusTypes.CALL));
      JsonDepth.require(listsArguments ? "an argument" : "the body", parts.body(), listsArguments ? 1 : 0);
    }
    return parts;
  }

  /** Runs the application's code that encodes a body, ahead of {@link #encode}, which has the outcome. Thread: any. */
  public void prepare(Payload payload) {
    Object body = payload.rawBody();
    try {
      prepared = new Prepared(body, BodyCodec.encode(body), null);
    } catch (RuntimeException e) {
      prepared = new Prepared(body, null, e);
    } catch (Error e) { // it is thrown again when the body is encoded
      prepared = null;
    }
  }

  private BodyCodec.Encoded encoded(Object body) {
    Prepared known = prepared instanceof Prepared last && last.body() == body ? last : null;
    prepared = null;
    if (known != null && known.failure() != null) {
      throw known.failure();
    }
    BodyCodec.Encoded encoded = known != null ? known.encoded() : BodyCodec.encode(body);
    int bytes = encoded.bytes().length();
    if (bytes > maxBodyBytes) {
      throw ErrorCode.PAYLOAD_TOO_LARGE.failure("a body of " + bytes + " bytes; at most " + maxBodyBytes
          + " (maxBatchBytes): send more as a stream, which ItemStream.of makes of an Iterable");
    }
    return encoded;
  }

  private static List<PayloadHeader> headers(MultiMap from) {
    List<PayloadHeader> headers = new ArrayList<>(2);
    LayeredHeaders.encode(from, (name, value) -> headers.add(new PayloadHeader(name, value)));
    int bytes = 0;
    for (PayloadHeader header : headers) {
      bytes += header.name().length() + header.value().length();
    }
    if (bytes > MAX_HEADER_BYTES && from instanceof LayeredHeaders layered) {
      return headers(layered.withoutOverridden()); // options that are reused may have one for each former request
    } else if (bytes > MAX_HEADER_BYTES) {
      throw ErrorCode.PAYLOAD_TOO_LARGE.failure("headers of " + bytes + " bytes; at most " + MAX_HEADER_BYTES);
    }
    return headers;
  }

  /** Decodes a request. With an idle timeout, the progress of its streams moves the deadline of its call. */
  public Payload receive(HandlerRequest request, Inbound<?> call) {
    Payload payload = receive(request.payload());
    ((PayloadValue) payload).setReading(JsonReading.REQUEST);
    answersBus = payload.headers().contains(BusTypes.CALL);
    answersRecord = answersBus && payload.headers().getAll(BusTypes.CALL).contains(BusTypes.RECORDS);
    received.forEach(InboundStream::failOnUndeploy);
    if (request.idleTimeoutMs() > 0) {
      IdleDeadline deadline = new IdleDeadline(call.ticker(), request.idleTimeoutMs(), call.deadlineNanos());
      received.forEach(stream -> stream.watch(deadline));
      call.moveDeadline(deadline::nanos);
    } else if (!received.isEmpty()) {
      long remainingMs = TimeUnit.NANOSECONDS.toMillis(call.deadlineNanos() - call.ticker().nanos());
      Deadline patience = Deadline.after(call.ticker(), Math.max(0, remainingMs) / PATIENCES_PER_DEADLINE);
      received.forEach(stream -> stream.setPatience(patience));
    }
    return payload;
  }

  /** Has a bad item of a request fail its call, or else its reply's streams, if its reader takes no failures. */
  public void failOnUnhandledItem(Payload request, Consumer<HandlerException> failOpenCall) {
    ((PayloadValue) request).onUnhandledItem(refusal -> {
      badItem = refusal;
      failOpenCall.accept(refusal);
      List.copyOf(sent).forEach(stream -> stream.failAfterSent(refusal));
    });
  }

  /** Has a call fail if the reader of a stream on the call's own context throws, as {@link ReaderFault} describes. */
  public void failOnThrow(Context own, ReaderFault.Call call) {
    readerFault = new ReaderFault(own, received, sent, call);
    UncaughtInReaders.listen(own, readerFault);
  }

  /** Decodes the payload of a message, a timer or a task. Nobody can correct it, so no field counts as missing. */
  public static Payload ofStored(PayloadParts parts) {
    Payload payload = new PayloadStreams(null, null, 0).receive(parts);
    ((PayloadValue) payload).setReading(JsonReading.SENT);
    return payload;
  }

  /** Decodes a payload that the other side sent. Its streams are paused. */
  public Payload receive(PayloadParts parts) {
    // A body that cannot be decoded fails before any stream is taken.
    Object body = BodyCodec.decodeKeepingText((byte) parts.kind(), parts.typeName(), parts.body());
    MultiMap headers = MultiMap.caseInsensitiveMultiMap();
    for (PayloadHeader header : parts.headers()) {
      headers = LayeredHeaders.addEncoded(headers, header.name(), header.value());
    }
    if (parts.streams().isEmpty()) {
      return Payload.received(body, headers, Map.of());
    }
    Map<String, ReadStream<Buffer>> streams = new LinkedHashMap<>();
    for (StreamRef ref : parts.streams()) {
      InboundStream stream = transport.receive(peerBusId, ref.streamId());
      received.add(stream);
      streams.put(ref.name(), stream);
    }
    return Payload.received(body, headers, streams);
  }

  /** Abandons the streams of a payload that cannot be decoded. */
  public void refuse(PayloadParts parts) {
    if (received.isEmpty()) { // otherwise they are abandoned with the others
      parts.streams().forEach(stream -> transport.receive(peerBusId, stream.streamId()).abandon());
    }
  }

  /** Fails the streams of both directions when none of them makes progress. Called when the reply has come. */
  void failWhenStalled(Context context, IdleDeadline deadline) {
    deadline.progress();
    received.forEach(stream -> stream.watch(deadline));
    deadline.onStall(context, ended(), this::abandon);
  }

  /** Completes on any thread when the streams of both directions have ended, in whichever way. */
  public Future<?> ended() {
    return Future.join(Stream.concat(received.stream().map(InboundStream::ended),
        sent.stream().map(OutboundStream::ended)).toList());
  }

  /** Returns the streams that were received. */
  public List<InboundStream> received() {
    return received;
  }

  /** Returns the streams that were sent. */
  public List<OutboundStream> sent() {
    return sent;
  }

  /** Fails every stream of both directions that has not ended, because the request has failed. */
  public void abandon() {
    if (!received.isEmpty() || !sent.isEmpty()) {
      cutOff(ErrorCode.STREAM_RESET.failure("the request has failed before the stream's end"));
    }
  }

  /** Fails every stream of both directions that has not ended. Only their exception handlers get the failure. */
  public void cutOff(BoroughException cause) {
    cutBy = cause;
    sent.forEach(stream -> stream.giveUp(cause));
    received.forEach(stream -> stream.cutOff(cause));
  }

  /** Fails every stream of both directions that has not ended, for a reason that its reader cannot know. Any thread. */
  public void abandon(BoroughException cause) {
    sent.forEach(stream -> stream.giveUp(cause));
    received.forEach(stream -> stream.abandon(cause));
  }

  /** Releases the streams of a reply that is not sent. */
  public void discard(Payload payload) {
    for (String name : payload.streamNames()) {
      BoroughException cause = ErrorCode.STREAM_RESET.failure("the reply with this stream was not sent");
      Sources.releaseUnclaimed(payload.stream(name), cause);
      SentStreams.report(payload, name, cause);
    }
  }

  /** Fails the received streams that were not read to their end, after every sent stream has ended. */
  public void abandonAfterSent() {
    if (!received.isEmpty()) {
      Future.join(sent.stream().map(OutboundStream::ended).toList()).onComplete(ended -> {
        BoroughException cause = cutBy != null ? cutBy : ErrorCode.STREAM_RESET.failure(
            "the request was answered before its stream was read to the end; a handler may call keepReading()");
        received.forEach(stream -> stream.cutOff(cause));
      });
    }
  }
}
