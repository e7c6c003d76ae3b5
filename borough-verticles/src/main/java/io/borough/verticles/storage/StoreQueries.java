package io.borough.verticles.storage;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.error.UnavailableException;
import io.borough.impl.error.Failures;
import io.borough.impl.memory.ByteBudget;
import io.borough.impl.message.Ack;
import io.borough.impl.message.ShardRead;
import io.borough.impl.message.StorageMessages.CompactRequest;
import io.borough.impl.message.StorageMessages.ExportOpen;
import io.borough.impl.message.StorageMessages.PartitionsRequest;
import io.borough.impl.message.StorageMessages.PropertyReply;
import io.borough.impl.message.StorageMessages.PropertyRequest;
import io.borough.impl.message.StorageMessages.ReadReply;
import io.borough.impl.message.StorageMessages.ReadRequest;
import io.borough.impl.message.StorageMessages.ReadResult;
import io.borough.impl.message.StorageMessages.ScanNext;
import io.borough.impl.message.StorageMessages.ScanOpen;
import io.borough.impl.message.StorageMessages.ScanPage;
import io.borough.impl.message.StorageMessages.SizeReply;
import io.borough.impl.message.StorageMessages.SizeRequest;
import io.borough.impl.message.StorageMessages.StoredReplyRequest;
import io.borough.impl.topology.ShardId;
import io.borough.impl.transport.Inbound;
import io.borough.impl.wire.WireMessage;
import io.borough.verticles.logging.EscapingLogger;
import io.borough.verticles.storage.apply.OpenImports;
import io.borough.verticles.storage.format.KeyLayout;
import io.borough.verticles.storage.query.PartitionQueries;
import io.borough.verticles.storage.query.QueryTable;
import io.borough.verticles.storage.query.QueryTable.Effort;
import io.borough.verticles.storage.rocks.ReadBounds;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import org.slf4j.Logger;

/** Answers requests from the stores. Blocks on the disk: for worker threads, any number of them. */
final class StoreQueries {
  private static final Logger LOG = EscapingLogger.of(StoreQueries.class);

  private final RocksStores stores;
  private final ReadBounds bounds;

  /**
   * Creates the queries of a node's stores.
   *
   * @param bounds of the values that are read
   */
  StoreQueries(RocksStores stores, ReadBounds bounds) {
    this.stores = stores;
    this.bounds = bounds;
  }

  /**
   * Answers the reads of one shard. Reads of one key share calls to the store, as many as may be in memory at once;
   * each read of several keys makes its own.
   */
  void read(ShardId shard, List<Inbound<ReadRequest>> reads) {
    Prefixes prefixes = new Prefixes();
    RocksStore store = stores.find(shard);
    int from = 0;
    while (from < reads.size()) {
      int end = Math.min(reads.size(), from + (store == null ? 1 : store.reads().valuesAtOnce(bounds)));
      readTogether(shard, reads.subList(from, end), prefixes);
      from = end;
    }
  }

  private void readTogether(ShardId shard, List<Inbound<ReadRequest>> reads, Prefixes prefixes) {
    List<Inbound<ReadRequest>> asked = new ArrayList<>(reads.size());
    List<byte[]> keys = new ArrayList<>(reads.size());
    for (Inbound<ReadRequest> inbound : reads) {
      guarded(inbound, () -> {
        ReadRequest read = inbound.message();
        byte[] prefix = prefixes.of(read.partition());
        if (read.keys().size() > 1) {
          List<byte[]> wanted = read.keys().stream().map(key -> KeyLayout.key(prefix, key)).toList();
          RocksStore store = store(shard);
          OpenImports.Since since = store.memory().imports().now();
          List<ReadResult> found = store.reads().getMany(wanted, bounds);
          store.ensureHeld(wanted.get(0));
          store.ensureWhole(read.partition(), since);
          inbound.reply(new ReadReply(found));
        } else {
          if (!read.keys().isEmpty()) {
            keys.add(KeyLayout.key(prefix, read.keys().get(0)));
          }
          asked.add(inbound);
        }
      });
    }
    try {
      RocksStore store = store(shard);
      OpenImports.Since since = store.memory().imports().now();
      answer(store, since, asked, keys, store.reads().getEach(keys));
    } catch (RuntimeException e) {
      asked.forEach(inbound -> fail(inbound, e));
    }
  }

  /** Keeps the prefix of the last partition, because the reads of a batch are mostly of one partition. */
  private static final class Prefixes {
    private String partition;
    private byte[] prefix;

    byte[] of(String name) {
      if (!name.equals(partition)) {
        prefix = KeyLayout.prefix(name); // first, because it may refuse the name
        partition = name;
      }
      return prefix;
    }
  }

  private static void answer(RocksStore store, OpenImports.Since since, List<Inbound<ReadRequest>> asked,
      List<byte[]> keys, List<ReadResult> found) {
    int next = 0;
    for (Inbound<ReadRequest> inbound : asked) {
      int end = next + inbound.message().keys().size(); // one key, or none
      try {
        if (next < end) {
          store.ensureHeld(keys.get(next));
          store.ensureWhole(inbound.message().partition(), since);
        }
        inbound.reply(new ReadReply(next < end ? List.of(found.get(next)) : List.of()));
      } catch (UnavailableException e) { // fails this read alone
        inbound.fail(e);
      }
      next = end;
    }
  }

  /** Answers with the stored reply of a request, or with a null value. */
  void storedReply(Inbound<StoredReplyRequest> inbound) {
    answer(inbound, request -> {
      RocksStore store = store(request.shard());
      byte[] prefix = KeyLayout.prefix(request.partition());
      ReadResult found = store.reads().storedReply(prefix, request.requestId());
      store.ensureHeld(prefix);
      return new ReadReply(List.of(found));
    });
  }

  /** Answers with names of the shard's partitions. */
  void partitions(Inbound<PartitionsRequest> inbound) {
    answer(inbound, request -> PartitionQueries.list(store(request.shard()), request, inbound.ticker()));
  }

  /** Opens a scan and answers with its first page. */
  void openScan(Inbound<ScanOpen> inbound) {
    ScanOpen request = inbound.message();
    open(inbound, request.shard(), request.partition(), !request.asItIs(),
        store -> stores.scans().open(store, request, inbound.from()));
  }

  /** Opens an export and answers with its first page. */
  void openExport(Inbound<ExportOpen> inbound) {
    ExportOpen request = inbound.message();
    open(inbound, request.shard(), request.partition(), request.whole(),
        store -> stores.scans().open(store, request, inbound.from()));
  }

  /** Opens the cursor of a feature and answers with its first page. */
  <M extends ShardRead> void openCursor(
      Inbound<M> inbound, QueryTable.Opening<RocksStore, M> opening, BiConsumer<RocksStore, M> ensureHeld) {
    M request = inbound.message();
    open(inbound, request.shard(), store -> ensureHeld.accept(store, request),
        store -> stores.scans().open(opening, store, request, inbound.from()));
  }

  /** Answers with the result of a feature's query. */
  <M extends WireMessage> void query(
      Inbound<M> inbound, Function<M, ShardId> shard, Effort effort, BiFunction<RocksStore, M, WireMessage> query) {
    answer(inbound, request -> {
      if (effort == Effort.PAGE) {
        ensureRoom(inbound);
      }
      return query.apply(store(shard.apply(request)), request);
    });
  }

  /** Opens the cursor of one partition; with {@code whole} only while that has no part of an import. */
  private void open(
      Inbound<?> inbound, ShardId shard, String partition, boolean whole, Function<RocksStore, ScanPage> opening) {
    RocksStore asked = stores.find(shard);
    OpenImports.Since since = asked == null ? null : asked.memory().imports().now();
    open(inbound, shard, store -> {
      store.ensureHeld(KeyLayout.prefix(partition));
      if (whole) {
        store.ensureWhole(partition, store == asked ? since : store.memory().imports().now());
      }
    }, opening);
  }

  private void open(
      Inbound<?> inbound, ShardId shard, Consumer<RocksStore> ensureHeld, Function<RocksStore, ScanPage> opening) {
    answer(inbound, request -> {
      ensureRoom(inbound);
      RocksStore store = store(shard);
      ScanPage page = opening.apply(store);
      try {
        ensureHeld.accept(store);
      } catch (BoroughException e) {
        stores.scans().close(page.scanId());
        throw e;
      }
      if (inbound.expiresWithin(0)) {
        stores.scans().close(page.scanId()); // the caller timed out and will request no next page
        throw late();
      }
      return page;
    });
  }

  void nextPage(Inbound<ScanNext> inbound) {
    answer(inbound, request -> {
      ensureRoom(inbound);
      if (stores.scans().isOfAnother(request.scanId(), inbound.from())) {
        throw ErrorCode.FORBIDDEN.failure("the scan belongs to another node");
      }
      return stores.scans().next(inbound.hasSpareBytes() ? request : new ScanNext(request.scanId(), request.seek()));
    });
  }

  /** Refuses a page while its reader has not taken others. The scan stays where it is, and the reader asks again. */
  private static void ensureRoom(Inbound<?> inbound) {
    if (!inbound.mayTakeLargeReply()) {
      throw ByteBudget.exhausted();
    }
  }

  void size(Inbound<SizeRequest> inbound) {
    answer(inbound, size -> {
      RocksStore store = store(size.shard());
      long bytes = store.reads().approximateBytes(size.partition(), size.from(), size.to());
      store.ensureHeld(KeyLayout.prefix(size.partition()));
      return new SizeReply(bytes);
    });
  }

  void property(Inbound<PropertyRequest> inbound) {
    answer(inbound, property -> new PropertyReply(store(property.shard()).reads().property(property.property())));
  }

  void compact(Inbound<CompactRequest> inbound) {
    answer(inbound, compact -> {
      RocksStore store = store(compact.shard());
      store.ensureHeld(KeyLayout.prefix(compact.partition()));
      store.compact(compact.partition(), compact.from(), compact.to());
      return new Ack();
    });
  }

  private RocksStore store(ShardId shard) {
    RocksStore store = stores.find(shard);
    if (store == null) {
      throw ErrorCode.NOT_LEADER.failure("this node has no replica of shard " + shard);
    }
    return store;
  }

  private static <M extends WireMessage> void answer(Inbound<M> inbound, Function<M, WireMessage> reply) {
    guarded(inbound, () -> inbound.reply(reply.apply(inbound.message())));
  }

  private static void guarded(Inbound<?> inbound, Runnable work) {
    if (inbound.expiresWithin(0)) {
      inbound.fail(late());
      return;
    }
    try {
      work.run();
    } catch (RuntimeException e) {
      fail(inbound, e);
    }
  }

  private static void fail(Inbound<?> inbound, RuntimeException cause) {
    if (!(cause instanceof BoroughException)) {
      LOG.error("{} was not answered", inbound.message().getClass().getSimpleName(), cause);
    }
    inbound.fail(Failures.of(cause));
  }

  private static BoroughException late() {
    return ErrorCode.READ_TIMEOUT.failure("the deadline passed before the disk was asked");
  }
}
