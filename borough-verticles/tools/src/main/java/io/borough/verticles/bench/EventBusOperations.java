package io.borough.verticles.bench;

import io.borough.Borough;
import io.borough.Entry;
import io.borough.Partition;
import io.borough.Payload;
import io.borough.ScanOptions;
import io.borough.WriteBatch;
import io.borough.error.ErrorCode;
import io.borough.impl.error.Failures;
import io.borough.options.RequestOptions;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.streams.ReadStream;
import java.time.Duration;
import java.util.SplittableRandom;
import java.util.function.LongConsumer;
import java.util.stream.Collectors;

/** The operations over the event bus, as verticles of an application run them. Thread: the driver's event loop. */
final class EventBusOperations {
  private static final Buffer REQUEST_BODY = Buffer.buffer("marco");
  private static final RequestOptions READ = new RequestOptions().setRead(true);
  private static final Duration TTL = Duration.ofMinutes(1);
  private static final long STREAM_TIMEOUT_MS = 120_000;

  private final Borough borough;
  private final Workload workload;
  private final Buffer value;
  private final SplittableRandom random = Workload.random();
  private final Transfers transfers;
  private int nextScan;

  EventBusOperations(Borough borough, Workload workload) {
    this.borough = borough;
    this.workload = workload;
    this.value = workload.value();
    this.transfers = new Transfers(new Transfers.RawAccounts(borough));
  }

  LoadGenerator.Step of(Operation operation) {
    return switch (operation) {
      case PUT -> this::put;
      case PUTTTL -> this::putExpiring;
      case GET -> this::get;
      case MIXED -> units -> random.nextBoolean() ? put(units) : get(units);
      case BATCH -> this::batch;
      case REQUEST -> this::request;
      case TURN, VIEWTURN, TOTALTURN -> this::turn;
      case TOTAL -> units -> borough.view(BenchView.OF_ENTRIES).totals(Buffer.buffer())
          .onSuccess(totals -> units.accept(1));
      case READTURN -> this::readTurn;
      case CAS -> this::compareAndPut;
      case TIMER -> this::timer;
      case SEND -> units -> transfer(random.nextInt(workload.partitions()), units);
      case FANIN -> units -> transfer(workload.partitions(), units);
      case TASK -> units -> transfers.transfer(BenchAccount.OUTSIDE, random.nextInt(workload.partitions()))
          .onSuccess(credited -> units.accept(1));
      case STREAM -> this::stream;
      case SCAN -> this::scan;
      default -> throw new IllegalArgumentException(operation + " is measured in its own way");
    };
  }

  private Partition partitionOf(int entry) {
    return borough.partition(workload.partition(entry));
  }

  private Future<?> put(LongConsumer units) {
    int entry = random.nextInt(workload.keys());
    return partitionOf(entry).put(Workload.key(entry), value).onSuccess(revision -> units.accept(1));
  }

  private Future<?> putExpiring(LongConsumer units) {
    int entry = random.nextInt(workload.keys());
    return partitionOf(entry).put(Workload.key(entry), value, TTL).onSuccess(revision -> units.accept(1));
  }

  private Future<?> get(LongConsumer units) {
    int entry = random.nextInt(workload.keys());
    return partitionOf(entry).get(Workload.key(entry)).onSuccess(found -> units.accept(1));
  }

  private Future<?> batch(LongConsumer units) {
    int entry = random.nextInt(workload.keys());
    int count = Math.min(workload.batch(), workload.perPartition());
    return batch(entry, count).onSuccess(revision -> units.accept(count));
  }

  /** Writes a batch of one partition, as {@link BenchTarget#write} says. */
  Future<Long> batch(int entry, int count) {
    WriteBatch batch = partitionOf(entry).batch();
    int first = entry % workload.partitions();
    for (int i = 0, each = entry; i < count; i++) {
      batch.put(Workload.key(each), value);
      each = each + workload.partitions() < workload.keys() ? each + workload.partitions() : first;
    }
    return batch.write();
  }

  private Future<?> request(LongConsumer units) {
    return borough.request(workload.partition(random.nextInt(workload.keys())), Payload.of(REQUEST_BODY))
        .onSuccess(reply -> units.accept(1));
  }

  private Future<?> turn(LongConsumer units) {
    return borough.request(BenchCounter.partition(random.nextInt(workload.partitions())), Payload.of(null))
        .onSuccess(reply -> units.accept(1));
  }

  private Future<?> readTurn(LongConsumer units) {
    return borough.request(BenchCounter.partition(random.nextInt(workload.partitions())), Payload.of(null), READ)
        .onSuccess(reply -> units.accept(1));
  }

  private Future<?> compareAndPut(LongConsumer units) {
    Partition partition = borough.partition("bench-cas-" + random.nextInt(workload.partitions()));
    return partition.getEntry(BenchCounter.KEY)
        .compose(read -> partition.compareAndPut(BenchCounter.KEY,
            BenchCounter.next(read == null ? null : read.value()), read == null ? 0 : read.revision()))
        .onSuccess(revision -> units.accept(1))
        .recover(cause -> Failures.of(cause).code() == ErrorCode.REVISION_MISMATCH
            ? Future.succeededFuture() : Future.failedFuture(cause));
  }

  private Future<?> timer(LongConsumer units) {
    return borough.request(BenchTimers.partition(random.nextInt(workload.partitions())), Payload.of(null))
        .compose(reply -> reply.stream(BenchTimers.STREAM).collect(Collectors.counting()))
        .onSuccess(ended -> units.accept(1));
  }

  private Future<?> transfer(int to, LongConsumer units) {
    int from = random.nextInt(workload.partitions());
    return transfers.transfer(from == to ? (to + 1) % workload.partitions() : from, to)
        .onSuccess(credited -> units.accept(1));
  }

  private Future<?> stream(LongConsumer units) {
    Payload payload = Payload.of(BenchVerticle.drain())
        .stream("bytes", new FixedLengthStream(workload.streamBytes(), units));
    return borough.request(workload.partition(random.nextInt(workload.keys())), payload,
        new RequestOptions().setTimeoutMs(STREAM_TIMEOUT_MS));
  }

  private Future<?> scan(LongConsumer units) {
    Promise<Void> read = Promise.promise();
    ReadStream<Entry> entries = partitionOf(nextScan++).scan(new ScanOptions());
    entries.exceptionHandler(read::tryFail);
    entries.endHandler(ended -> read.tryComplete());
    entries.handler(entry -> units.accept(1));
    return read.future();
  }
}
