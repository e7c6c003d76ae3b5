package io.borough.verticles.storage;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.async.Ticker;
import io.borough.impl.error.Failures;
import io.borough.impl.message.Ack;
import io.borough.impl.message.Service;
import io.borough.impl.message.ShardRead;
import io.borough.impl.message.StorageMessages.CompactRequest;
import io.borough.impl.message.StorageMessages.ExportOpen;
import io.borough.impl.message.StorageMessages.PartitionsRequest;
import io.borough.impl.message.StorageMessages.PropertyRequest;
import io.borough.impl.message.StorageMessages.ReadRequest;
import io.borough.impl.message.StorageMessages.ScanClose;
import io.borough.impl.message.StorageMessages.ScanNext;
import io.borough.impl.message.StorageMessages.ScanOpen;
import io.borough.impl.message.StorageMessages.SizeRequest;
import io.borough.impl.message.StorageMessages.StoredReplyRequest;
import io.borough.impl.topology.BusId;
import io.borough.impl.topology.ShardId;
import io.borough.impl.transport.Inbound;
import io.borough.impl.transport.MessageDispatcher;
import io.borough.impl.transport.Messenger;
import io.borough.impl.wire.WireMessage;
import io.borough.options.StorageOptions;
import io.borough.verticles.storage.query.QueryTable;
import io.borough.verticles.storage.rocks.ReadBounds;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Promise;
import io.vertx.core.VerticleBase;
import io.vertx.core.WorkerExecutor;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Reads this node's stores for requests. Reads that the Raft side forwards have passed its barrier.
 *
 * <p>Thread: one event loop, which alone accesses the fields and never blocks. Workers of its own do the reading, up to
 * {@value ReadBounds#READS_A_TASK} reads of one shard in a task. Scans have workers of their own, because a page may
 * pass over millions of deleted entries, for which no read should wait. One more worker does the compactions, and one
 * verifies files in the background. Replies are sent from the workers.
 */
public final class StorageVerticle extends VerticleBase {
  /**
   * With more waiting requests than this, a request fails with {@code OVERLOADED}: at some microseconds a request, the
   * workers are behind by a second.
   */
  private static final int MAX_WAITING_REQUESTS = 65_536;
  private static final int MAX_WAITING_COMPACTIONS = 16;
  private static final long MAX_SWEEP_MS = 10_000;
  private static final long CANCEL_AGAIN_MS = 100;
  private static final long FIRST_SCRUB_MS = 60_000; // after the node has started

  private final Messenger messenger;
  private final RocksStores stores;
  private final StorageOptions options;
  private final StoreQueries requests;
  private final long firstScrubMs;
  private final Map<ShardId, List<Inbound<ReadRequest>>> gathered = new LinkedHashMap<>(); // of the batch, by shard
  private final List<Runnable> atBatchEnd = new ArrayList<>(); // each reads what one query has gathered
  private WorkerExecutor readers;
  private WorkerExecutor scanners;
  private WorkerExecutor compactors;
  private WorkerExecutor scrubbers;
  private StoreScrubber scrubber;
  private long scrub = -1; // no timer: the ids of Vert.x begin at 0
  private long sweep = -1;
  private int waitingRequests;
  private int waitingCompactions;
  private Promise<Void> stopping; // completes when no work is left; null while running

  /**
   * Creates the verticle of a node's stores, which it does not close.
   *
   * @param options the settings
   * @param bounds of the values that are read
   */
  public StorageVerticle(Messenger messenger, RocksStores stores, StorageOptions options, ReadBounds bounds) {
    this(messenger, stores, options, bounds, FIRST_SCRUB_MS);
  }

  StorageVerticle(
      Messenger messenger, RocksStores stores, StorageOptions options, ReadBounds bounds, long firstScrubMs) {
    this.firstScrubMs = firstScrubMs;
    this.messenger = messenger;
    this.stores = stores;
    this.options = options;
    this.requests = new StoreQueries(stores, bounds);
  }

  @Override
  public Future<?> start() {
    String name = "borough-storage-" + messenger.busId(); // two nodes may live on one Vert.x
    readers = vertx.createSharedWorkerExecutor(name, options.getWorkerThreads());
    scanners = vertx.createSharedWorkerExecutor(name + "-scan", Math.max(1, options.getWorkerThreads() / 2));
    compactors = vertx.createSharedWorkerExecutor(name + "-compact", 1, 1, TimeUnit.DAYS); // one may take hours
    scrubbers = vertx.createSharedWorkerExecutor(name + "-scrub", 1, 1, TimeUnit.HOURS); // a slow disk, a large file
    if (options.getScrubBytesPerSecond() > 0) {
      scrubber = new StoreScrubber(stores, options.getScrubBytesPerSecond());
      scrub = vertx.setTimer(firstScrubMs, timer -> scrub());
    }
    sweep = vertx.setPeriodic(Math.min(MAX_SWEEP_MS, options.getScanIdleMs() / 2), timer -> closeIdle());
    messenger.onPeerLost(this::closeScansOf);
    return messenger.handle(dispatcher());
  }

  private MessageDispatcher dispatcher() {
    MessageDispatcher table = new MessageDispatcher(Service.STORAGE)
        .refusing(() -> stopping == null ? null : ErrorCode.STOPPED.failure("this node is stopping"))
        .onForwarded(ReadRequest.class, this::gather)
        .onForwarded(ScanOpen.class, byScanner(requests::openScan))
        .onForwarded(ExportOpen.class, byScanner(requests::openExport))
        .onForwarded(PartitionsRequest.class, byScanner(requests::partitions))
        .on(ScanNext.class, byScanner(requests::nextPage))
        .on(ScanClose.class, this::closeScan)
        .on(SizeRequest.class, byReader(requests::size))
        .on(StoredReplyRequest.class, byReader(requests::storedReply))
        .on(PropertyRequest.class, byReader(requests::property))
        .on(CompactRequest.class, this::compact)
        .onBatchEnd(this::readGathered);
    stores.addFeatureQueries(new FeatureRows(table), vertx);
    return table;
  }

  private void gather(Inbound<ReadRequest> inbound) {
    gathered.computeIfAbsent(inbound.message().shard(), shard -> new ArrayList<>()).add(inbound);
  }

  private void readGathered() {
    atBatchEnd.forEach(Runnable::run);
    if (!gathered.isEmpty()) {
      Map<ShardId, List<Inbound<ReadRequest>>> batch = new LinkedHashMap<>(gathered);
      gathered.clear(); // first: a read that throws fails its batch, and must not be read again with the next
      batch.forEach((shard, reads) -> read(reads, some -> requests.read(shard, some)));
    }
  }

  /** Splits reads into tasks, so that several workers read at once. */
  private <M extends WireMessage> void read(List<Inbound<M>> reads, Consumer<List<Inbound<M>>> task) {
    for (int from = 0; from < reads.size(); from += ReadBounds.READS_A_TASK) {
      List<Inbound<M>> some = reads.subList(from, Math.min(reads.size(), from + ReadBounds.READS_A_TASK));
      work(readers, some, () -> task.accept(some));
    }
  }

  /** Returns a handler that has each message answered by a worker. */
  private <M extends WireMessage> Handler<Inbound<M>> byReader(Consumer<Inbound<M>> task) {
    return inbound -> work(readers, List.of(inbound), () -> task.accept(inbound));
  }

  private <M extends WireMessage> Handler<Inbound<M>> byScanner(Consumer<Inbound<M>> task) {
    return inbound -> work(scanners, List.of(inbound), () -> task.accept(inbound));
  }

  private void work(WorkerExecutor workers, List<? extends Inbound<?>> asked, Runnable task) {
    if (waitingRequests + asked.size() > MAX_WAITING_REQUESTS) {
      refuse(asked, ErrorCode.OVERLOADED.failure(waitingRequests + " requests wait for the disk"));
    } else {
      run(workers, asked, task);
    }
  }

  /**
   * Closes a scan. Never refused as overload, because it frees resources. Its place is free at once, so that the same
   * reader's next scan finds it, whichever worker runs first.
   */
  private void closeScan(Inbound<ScanClose> inbound) {
    stores.scans().withdraw(inbound.message(), inbound.from()).ifPresentOrElse(
        scan -> run(scanners, List.of(inbound), () -> {
          scan.close();
          inbound.reply(new Ack());
        }),
        () -> inbound.reply(new Ack()));
  }

  private void closeIdle() {
    if (!stores.scans().isEmpty()) {
      run(scanners, List.of(), stores.scans()::closeIdle);
    }
  }

  /** Verifies one table and sets the timer for the next. */
  private void scrub() {
    scrubbers.executeBlocking(scrubber::next).onComplete(done -> {
      if (stopping == null) {
        scrub = vertx.setTimer(done.succeeded() ? done.result() : firstScrubMs, timer -> scrub());
      }
    });
  }

  private void closeScansOf(BusId busId) {
    if (stopping == null && !stores.scans().isEmpty()) {
      run(scanners, List.of(), () -> stores.scans().closeOf(busId));
    }
  }

  private void run(WorkerExecutor workers, List<? extends Inbound<?>> asked, Runnable task) {
    int count = Math.max(1, asked.size());
    waitingRequests += count;
    execute(workers, asked, task).onComplete(done -> {
      waitingRequests -= count;
      stopWhenIdle();
    });
  }

  private void compact(Inbound<CompactRequest> inbound) {
    if (waitingCompactions >= MAX_WAITING_COMPACTIONS) {
      refuse(List.of(inbound), ErrorCode.OVERLOADED.failure(waitingCompactions + " compactions wait"));
      return;
    }
    waitingCompactions++;
    execute(compactors, List.of(inbound), () -> requests.compact(inbound)).onComplete(done -> {
      waitingCompactions--;
      stopWhenIdle();
    });
  }

  /**
   * Runs a task on a worker. The future completes on this verticle's context. When the task fails, so do its requests
   * without a reply.
   */
  private Future<Void> execute(WorkerExecutor executor, List<? extends Inbound<?>> asked, Runnable task) {
    return executor.<Void>executeBlocking(() -> {
      task.run();
      return null;
    }, false).onFailure(cause -> refuse(asked, Failures.of(cause)));
  }

  private static void refuse(List<? extends Inbound<?>> asked, BoroughException failure) {
    asked.forEach(inbound -> inbound.fail(failure));
  }

  private void stopWhenIdle() {
    if (stopping != null && waitingRequests == 0 && waitingCompactions == 0) {
      stopping.tryComplete();
    }
  }

  /** Accepts no more requests, waits for the reads under way and closes the scans. Compactions end early. */
  @Override
  public Future<?> stop() {
    stopping = Promise.promise();
    vertx.cancelTimer(sweep);
    vertx.cancelTimer(scrub);
    stores.cancelCompactions();
    long cancelling = vertx.setPeriodic(CANCEL_AGAIN_MS, timer -> stores.cancelCompactions()); // also new ones
    stopWhenIdle();
    return stopping.future()
        .compose(idle -> readers.executeBlocking(() -> {
          stores.scans().closeAll();
          return null;
        }))
        .eventually(() -> {
          vertx.cancelTimer(cancelling);
          return Future.join(readers.close(), scanners.close(), compactors.close(), scrubbers.close());
        });
  }

  /** Adds the rows of features to this verticle's table. */
  private final class FeatureRows implements QueryTable<RocksStore> {
    private final MessageDispatcher table;

    FeatureRows(MessageDispatcher table) {
      this.table = table;
    }

    @Override
    public <M extends WireMessage> void add(
        Class<M> type, Function<M, ShardId> shard, Effort effort, BiFunction<RocksStore, M, WireMessage> query) {
      Consumer<Inbound<M>> task = inbound -> requests.query(inbound, shard, effort, query);
      addHandler(type, switch (effort) {
        case MEMORY -> task::accept;
        case LOOKUP -> byReader(task);
        case GATHERED -> gathering(task);
        case WALK, PAGE -> byScanner(task);
      });
    }

    private <M extends WireMessage> Handler<Inbound<M>> gathering(Consumer<Inbound<M>> task) {
      List<Inbound<M>> asked = new ArrayList<>();
      atBatchEnd.add(() -> {
        List<Inbound<M>> batch = List.copyOf(asked);
        asked.clear();
        read(batch, some -> some.forEach(task));
      });
      return asked::add;
    }

    @Override
    public <M extends ShardRead> void addCursor(
        Class<M> type, Opening<RocksStore, M> opening, BiConsumer<RocksStore, M> ensureHeld) {
      addHandler(type, byScanner(inbound -> requests.openCursor(inbound, opening, ensureHeld)));
    }

    @Override
    public <M extends WireMessage> void addHandler(Class<M> type, Handler<Inbound<M>> handler) {
      if (ShardRead.class.isAssignableFrom(type)) {
        table.onForwarded(type, handler);
      } else {
        table.on(type, handler);
      }
    }

    @Override
    public Ticker ticker() {
      return messenger.ticker();
    }
  }
}
