package io.borough.verticles.storage.feed;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.async.Ticker;
import io.borough.impl.memory.ByteBudget;
import io.borough.impl.memory.MemoryPlan;
import io.borough.impl.message.feed.FeedMessages.FeedPage;
import io.borough.impl.message.feed.FeedMessages.FeedPoll;
import io.borough.impl.message.feed.FeedMessages.RecentWrites;
import io.borough.impl.message.feed.FeedMessages.RecentWritesRequest;
import io.borough.impl.probe.Probes;
import io.borough.impl.topology.PartitionHash;
import io.borough.impl.topology.ShardId;
import io.borough.impl.transport.Inbound;
import io.borough.options.FeedOptions;
import io.borough.verticles.logging.EscapingLogger;
import io.borough.verticles.metrics.MetricRegistrar;
import io.borough.verticles.metrics.MetricSource;
import io.borough.verticles.storage.feed.history.FeedLogs;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import org.slf4j.Logger;

/**
 * Answers the polls of feeds from this node's windows and files, as far as the replicas have applied their logs.
 *
 * <p>The node keeps nothing of a reader but its open poll, for a few seconds. Polls are bounded in number, and a page
 * counts in the budget of its reader's node until it is sent.
 *
 * <p>Thread: any. Pages are decoded on threads of this class, so that a thread that has applied an entry hands its
 * woken polls over in one step, and no event loop is in between.
 */
public final class FeedServer implements MetricSource {
  /** The time between two calls of {@link #releaseDue} while polls are open. */
  public static final long SWEEP_MS = 200;

  private static final Logger LOG = EscapingLogger.of(FeedServer.class);
  private static final long MAX_WAIT_MS = 10_000; // whatever a poll asks for
  private static final int POLLS_A_TASK = 64; // so that several workers serve the readers of one write
  private static final int WORKERS = 2; // readers leave the other cores to writers

  private final FeedWindows windows;
  private final long maxPolls;
  private final FeedLogs logs;
  private final ExecutorService workers;
  private final ExecutorService fileReaders; // a slow disk delays no poll of a window
  private final AtomicInteger open = new AtomicInteger();
  private final LongAdder pages = new LongAdder();
  private final LongAdder pageBytes = new LongAdder();
  private final LongAdder compacted = new LongAdder();
  private final LongAdder refused = new LongAdder();

  /**
   * Creates the server of a node, which starts no thread until it is polled.
   *
   * @param minFreeBytes what the files of the history leave free on the disk
   * @throws BoroughException {@code INVALID_OPTION} when the window does not fit the heap
   */
  public FeedServer(FeedOptions options, MemoryPlan memory, long minFreeBytes, Ticker ticker) {
    long windowBytes = options.getWindowBytes() < 0 ? memory.feedWindowBytes() : options.getWindowBytes();
    if (windowBytes > memory.maxFeedWindowBytes()) {
      throw ErrorCode.INVALID_OPTION.failure(
          "feed.windowBytes: " + windowBytes + " is more than half of the heap of " + memory.heapBytes() + " bytes");
    }
    logs = new FeedLogs(options.getHistoryBytes(), minFreeBytes, ticker);
    windows = new FeedWindows(windowBytes, logs, this::serveLater);
    maxPolls = Probes.limit("the open polls of feeds", memory.feedPolls(), 128);
    workers = ticker.environment().newPool("feed", WORKERS, Integer.MAX_VALUE); // the open polls bound both queues
    fileReaders = ticker.environment().newPool("feed-files", WORKERS, Integer.MAX_VALUE);
  }

  /** Returns a server without a history, for stores that no feed reads. */
  public static FeedServer withoutHistory(Ticker ticker) {
    return new FeedServer(new FeedOptions().setWindowBytes(0), MemoryPlan.of(ticker), 0, ticker);
  }

  public FeedWindows windows() {
    return windows;
  }

  /** Answers a poll, at once or after a wait. Does not block. */
  public void poll(Inbound<FeedPoll> inbound) {
    FeedPoll request = inbound.message();
    FeedWindow window = windows.find(request.scope().shard());
    if (request.after() < 0 || request.scope().name().length() > PartitionHash.MAX_NAME_BYTES) {
      inbound.fail(ErrorCode.INVALID_ARGUMENT.failure("a poll has a negative revision, or too long a name"));
    } else if (!windows.keepsHistory()) {
      inbound.fail(ErrorCode.UNSUPPORTED.failure("this node keeps no history for feeds"));
    } else if (window == null) {
      inbound.fail(noReplica(request.scope().shard()));
    } else {
      OpenPoll poll = new OpenPoll(inbound, window, Math.min(request.waitMs(), longestWaitMs(inbound)));
      if (open.incrementAndGet() > maxPolls) {
        refuse(poll, tooMany());
      } else if (!poll.mayWait() || !hasRoomToWait() || !window.await(poll)) {
        serveLater(List.of(poll));
      }
    }
  }

  /** Returns a partition's last writes from the window alone. It takes too long for an event loop. */
  public RecentWrites recentWrites(RecentWritesRequest request) {
    FeedWindow window = windows.find(request.shard());
    if (!windows.keepsHistory()) {
      throw ErrorCode.UNSUPPORTED.failure("the shard's leader keeps no recent writes: see feed.windowBytes");
    } else if (window == null) {
      throw noReplica(request.shard());
    }
    return RecentWriteSearch.in(window, request);
  }

  /** A poll is answered before its caller gives up, because the answer moves the reader's cursor. */
  private static long longestWaitMs(Inbound<FeedPoll> inbound) {
    return Math.min(MAX_WAIT_MS, inbound.remainingMs() - 2 * SWEEP_MS);
  }

  /** An eighth of the polls is left for those that need not wait, so that idle readers cannot keep the others out. */
  private boolean hasRoomToWait() {
    return open.get() <= maxPolls - maxPolls / 8;
  }

  /** Has the polls answered that must not wait any longer. Does not block. */
  public void releaseDue() {
    windows.releaseDue();
  }

  public boolean hasOpenPolls() {
    return open.get() > 0;
  }

  private void serveLater(List<OpenPoll> polls) {
    int most = Probes.limit("the polls of a feed worker's task", POLLS_A_TASK, 1);
    for (int from = 0; from < polls.size(); from += most) {
      hand(workers, polls.subList(from, Math.min(polls.size(), from + most)), this::serve);
    }
  }

  private void hand(Executor pool, List<OpenPoll> polls, Consumer<OpenPoll> serving) {
    try {
      pool.execute(() -> polls.forEach(poll -> serveOrFail(poll, serving)));
    } catch (RejectedExecutionException e) {
      polls.forEach(poll -> fail(poll, ErrorCode.STOPPED.failure("this node is stopping")));
    }
  }

  private void serveOrFail(OpenPoll poll, Consumer<OpenPoll> serving) {
    try {
      if (poll.inbound().expiresWithin(0)) {
        throw ErrorCode.READ_TIMEOUT.failure("the deadline passed before the history was read");
      }
      serving.accept(poll);
    } catch (BoroughException e) {
      fail(poll, e);
    } catch (RuntimeException e) {
      LOG.error("A poll of shard {} was not answered", poll.request().scope().shard(), e);
      fail(poll, ErrorCode.INTERNAL.failure("the history cannot be read: " + e, e));
    }
  }

  /** Answers a poll, or leaves it waiting at the head. */
  private void serve(OpenPoll poll) {
    do {
      FeedSlice slice = poll.window().after(poll.position());
      if (slice == null && poll.window().mayHaveInFiles(poll.position())) {
        hand(fileReaders, List.of(poll), this::serveFromFiles);
        return;
      } else if (slice == null) {
        answerWithoutHistory(poll);
        return;
      }
      FeedPage page = PageBuilder.pageOf(poll.request(), poll.position(), slice);
      if (page.changes().length() > 0 || page.revision() < page.applied() || !poll.mayWait()) {
        answer(poll, page);
        return;
      }
      poll.pass(page.revision());
      if (!hasRoomToWait()) {
        refuse(poll, tooMany()); // an empty page would be followed by the next poll at once
        return;
      }
    } while (!poll.window().await(poll));
  }

  private void serveFromFiles(OpenPoll poll) {
    FeedSlice slice = poll.window().fromFiles(poll.position());
    if (slice == null) {
      answerWithoutHistory(poll);
    } else {
      answer(poll, PageBuilder.pageOf(poll.request(), poll.position(), slice));
    }
  }

  /** Tells the reader first how far its poll has come, because another replica may have the rest from there. */
  private void answerWithoutHistory(OpenPoll poll) {
    FeedPoll request = poll.request();
    if (poll.position() > request.after()) {
      answer(poll, new FeedPage(Buffer.buffer(0), poll.position(), poll.window().head()));
    } else if (poll.window().isClosed()) {
      fail(poll, noReplica(request.scope().shard()));
    } else {
      poll.window().ensureHolds(request.scope()); // another shard may have the history
      Probes.reached("a replica lacks the changes that a feed asks for");
      compacted.increment();
      fail(poll, ErrorCode.COMPACTED.failure(
          "this replica of shard " + request.scope().shard() + " lacks changes after revision " + request.after()));
    }
  }

  private void answer(OpenPoll poll, FeedPage page) {
    poll.window().ensureHolds(poll.request().scope()); // after the read, so that no change of it is missed
    if (ByteBudget.costOf(page) > 0 && !poll.inbound().mayTakeLargeReply()) {
      refuse(poll, ByteBudget.exhausted());
      return;
    }
    pages.increment();
    pageBytes.add(page.changes().length());
    open.decrementAndGet();
    poll.inbound().reply(page);
  }

  private void refuse(OpenPoll poll, BoroughException overload) {
    refused.increment();
    fail(poll, overload);
  }

  private void fail(OpenPoll poll, BoroughException failure) {
    open.decrementAndGet();
    poll.inbound().fail(failure);
  }

  private BoroughException tooMany() {
    return ErrorCode.OVERLOADED.failure("too many polls of feeds are open on this node, whose heap allows " + maxPolls);
  }

  private static BoroughException noReplica(ShardId shard) {
    return ErrorCode.NOT_LEADER.failure("this node has no replica of shard " + shard);
  }

  /** Ends the threads when they have answered the polls that were woken. */
  public void close() {
    workers.shutdown();
    fileReaders.shutdown();
  }

  @Override
  public void registerMetrics(MetricRegistrar metrics) {
    metrics.register("borough.feed.window.bytes", "Bytes of recent writes that are kept for feeds", windows::bytes);
    metrics.register("borough.feed.window.max.bytes", "Capacity of the feeds' window", windows::capacityBytes);
    metrics.register("borough.feed.recorded.bytes.total", "Bytes that were added to the feeds' window",
        windows::writtenBytes);
    metrics.register("borough.feed.polls.open", "Polls of feeds that wait or are being answered", open::get);
    metrics.register("borough.feed.pages.total", "Pages that were sent to feeds", pages::sum);
    metrics.register("borough.feed.sent.bytes.total", "Bytes of the changes in those pages", pageBytes::sum);
    metrics.register("borough.feed.compacted.total", "Polls whose changes this node did not have", compacted::sum);
    metrics.register("borough.feed.refused.total", "Polls that were refused as overload", refused::sum);
    logs.registerMetrics(metrics);
  }
}
