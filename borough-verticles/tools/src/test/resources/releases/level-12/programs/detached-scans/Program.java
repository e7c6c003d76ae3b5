import io.borough.Borough;
import io.borough.EntryStream;
import io.borough.Partition;
import io.borough.ScanOptions;
import io.borough.WriteBatch;
import io.borough.options.BoroughOptions;
import io.borough.options.Transport;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Readers take the first entry of many scans and remove all handlers. Others read the rest of the snapshots. */
public final class Program {
  public static void run(String folder, BiConsumer<String, String> report) throws Exception {
    Borough borough = Borough.create(new BoroughOptions().setDataDir(folder + "/data").setShards(1)
        .setTransport(Transport.SOCKETS).setRequestTimeoutMs(60_000));
    try {
      borough.start().await();
      Partition partition = borough.partition("entries");
      WriteBatch batch = partition.batch();
      for (int i = 0; i < 10; i++) {
        batch.put(Buffer.buffer("key" + i), Buffer.buffer("value"));
      }
      batch.write().await();
      List<EntryStream> scans = Stream.generate(() -> left(partition)).limit(40).toList();
      partition.drop().await();
      report.accept("rest", "" + scans.stream().mapToLong(scan -> scan.collect(Collectors.counting()).await()).sum());
    } finally {
      borough.stop().await();
    }
  }

  private static EntryStream left(Partition partition) {
    EntryStream scan = partition.scan(new ScanOptions().setPageSize(2));
    Promise<EntryStream> left = Promise.promise();
    scan.handler(first -> left.complete(scan.handler(null).exceptionHandler(null).endHandler(null)));
    return left.future().await();
  }
}
