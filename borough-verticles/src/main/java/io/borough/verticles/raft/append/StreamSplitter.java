package io.borough.verticles.raft.append;

import io.borough.impl.async.Ticker;
import io.borough.verticles.logging.EscapingLogger;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.UnaryOperator;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcReplyProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.io.grpc.Attributes;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallExecutorSupplier;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.slf4j.Logger;

/**
 * Splits a peer's {@link SharedStream} into one call for each group. It must see a call before all other interceptors.
 * These and Ratis then take each part for a stream of its own, so every check of requests and replies applies to both
 * kinds of stream alike.
 *
 * <p>A part that is refused or fails ends alone, with a reply that sends its leader back to the group's own stream.
 * That stream also tells when the peer's process has ended, so the parts are not told of it.
 *
 * <p>Thread: a shared stream is read on gRPC's event loop, which never waits. Each part passes its requests on in their
 * order, on a thread that may wait for the group's lock or disk. Bounds, for each stream: {@value #MAX_QUEUED_BYTES}
 * bytes that wait for these threads, and {@value #MAX_PARTS} parts. More end the stream.
 */
public final class StreamSplitter implements ServerInterceptor, ServerCallExecutorSupplier, AutoCloseable {
  static final int MAX_QUEUED_BYTES = 2 * SharedStream.MAX_OPEN_BYTES;
  private static final int MAX_PARTS = 4_096;
  private static final int REQUEST_OVERHEAD_BYTES = 512; // in memory, beyond its serialized size
  private static final long IDLE_NANOS = TimeUnit.MINUTES.toNanos(1); // Ratis keeps a part's last request in memory
  private static final String APPENDS = RaftServerProtocolServiceGrpc.getAppendEntriesMethod().getFullMethodName();
  private static final Logger LOG = EscapingLogger.of(StreamSplitter.class);

  private final ExecutorService threads;
  private final UnaryOperator<Executor> inOrder;
  private final Ticker ticker = Ticker.SYSTEM;

  /**
   * Creates the splitter of a node's server.
   *
   * @param inOrder returns an executor that runs one task at a time on the given one
   */
  public StreamSplitter(String peerId, UnaryOperator<Executor> inOrder) {
    this.threads = Executors.newCachedThreadPool(SharedStreams.daemons(peerId + "-appends"));
    this.inOrder = inOrder;
  }

  private static boolean isShared(ServerCall<?, ?> call, Metadata headers) {
    return SharedStream.isShared(headers) && call.getMethodDescriptor().getFullMethodName().equals(APPENDS);
  }

  @Override
  public <Q, A> Executor getExecutor(ServerCall<Q, A> call, Metadata headers) {
    return isShared(call, headers) ? Runnable::run : null;
  }

  @Override
  public <Q, A> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
    if (!isShared(call, headers)) {
      return next.startCall(call, headers);
    }
    call.sendHeaders(SharedStream.headers());
    call.request(Integer.MAX_VALUE);
    return new Split<>(call, next);
  }

  /** Takes no more requests. The threads end after those that were taken. */
  @Override
  public void close() {
    threads.shutdown();
  }

  /** One shared stream. */
  private final class Split<Q, A> extends ServerCall.Listener<Q> {
    private final ServerCall<Q, A> stream; // its sending is guarded by this
    private final ServerCallHandler<Q, A> next;
    private final Map<ByteString, Part> parts = new ConcurrentHashMap<>(); // by group id
    private final AtomicLong queuedBytes = new AtomicLong();
    private long sweptNanos = ticker.nanos();
    private volatile boolean ended;

    Split(ServerCall<Q, A> stream, ServerCallHandler<Q, A> next) {
      this.stream = stream;
      this.next = next;
    }

    @Override
    public void onMessage(Q message) {
      RaftRpcRequestProto header = ((AppendEntriesRequestProto) message).getServerRequest();
      long bytes = ((AppendEntriesRequestProto) message).getSerializedSize() + REQUEST_OVERHEAD_BYTES;
      if (ended || queuedBytes.addAndGet(bytes) > MAX_QUEUED_BYTES || parts.size() > MAX_PARTS) {
        end(Status.RESOURCE_EXHAUSTED.withDescription("too many entries wait here"));
        return;
      }
      long now = ticker.nanos();
      if (now - sweptNanos >= IDLE_NANOS) {
        sweptNanos = now;
        parts.values().removeIf(part -> now - part.usedNanos >= IDLE_NANOS);
      }
      Part part = parts.computeIfAbsent(header.getRaftGroupId().getId(), Part::new);
      part.usedNanos = now;
      try {
        part.executor.execute(() -> {
          part.take(message, header.getCallId());
          queuedBytes.addAndGet(-bytes);
        });
      } catch (RejectedExecutionException e) {
        end(Status.UNAVAILABLE.withDescription("no thread takes entries here"));
      }
    }

    @Override
    public void onHalfClose() {
      end(Status.OK);
    }

    @Override
    public void onCancel() {
      ended = true;
    }

    private synchronized void reply(A reply) {
      if (!ended) {
        stream.sendMessage(reply);
      }
    }

    private synchronized void end(Status status) {
      if (!ended) {
        ended = true;
        stream.close(status, new Metadata());
      }
    }

    /** The requests and replies of one group. */
    private final class Part extends ServerCall<Q, A> {
      private final ByteString groupId;
      private final Executor executor = inOrder.apply(threads);
      private Listener<Q> listener; // null before the first request; belongs to the executor
      private long usedNanos; // belongs to the event loop
      private volatile long lastCallId;
      private volatile boolean closed;

      Part(ByteString groupId) {
        this.groupId = groupId;
      }

      void take(Q request, long callId) {
        lastCallId = callId;
        if (isCancelled()) {
          refuse();
          return;
        }
        try {
          listener = listener == null ? next.startCall(this, new Metadata()) : listener;
          listener.onMessage(request);
        } catch (RuntimeException | Error e) {
          LOG.warn("A request with entries has failed; its leader sends them again", e);
          refuse();
        }
      }

      /** Ends this part. The leader takes any reply but a success for the end of all its open requests. */
      @SuppressWarnings("unchecked") // the replies of the only method that is split
      private void refuse() {
        closed = true;
        parts.remove(groupId, this);
        reply((A) AppendEntriesReplyProto.newBuilder().setResult(AppendResult.INCONSISTENCY)
            .setServerReply(RaftRpcReplyProto.newBuilder().setCallId(lastCallId)).build());
      }

      @Override
      public void sendMessage(A message) {
        reply(message);
      }

      @Override
      public void close(Status status, Metadata trailers) {
        refuse();
      }

      @Override
      public boolean isCancelled() {
        return closed || ended;
      }

      @Override
      public void request(int messages) {
        // the stream asks for all requests
      }

      @Override
      public void sendHeaders(Metadata headers) {
        // the stream has sent its own
      }

      @Override
      public Attributes getAttributes() {
        return stream.getAttributes();
      }

      @Override
      public MethodDescriptor<Q, A> getMethodDescriptor() {
        return stream.getMethodDescriptor();
      }
    }
  }
}
