import io.borough.Borough;
import io.borough.EntryStream;
import io.borough.Partition;
import io.borough.ScanOptions;
import io.borough.WriteBatch;
import io.borough.options.BoroughOptions;
import io.borough.options.Transport;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** A reader leaves a scan at its first entry, and another one reads the rest of the snapshot later. */
public final class Program {
  public static void run(String folder, BiConsumer<String, String> report) throws Exception {
    Borough borough = Borough.create(new BoroughOptions().setDataDir(folder + "/data").setShards(1)
        .setTransport(Transport.SOCKETS).setRequestTimeoutMs(60_000));
    try {
      borough.start().await();
      Partition partition = borough.partition("entries");
      WriteBatch batch = partition.batch();
      for (int i = 0; i < 50; i++) {
        batch.put(Buffer.buffer("key" + i), Buffer.buffer("value"));
      }
      batch.write().await();
      Map<String, EntryStream> scans = new TreeMap<>();
      scans.put("no-handler", left(partition, scan -> scan.handler(null)));
      scans.put("resumed", left(partition, scan -> scan.pause().handler(null).resume()));
      scans.put("paused", left(partition, scan -> scan.pause().handler(null).exceptionHandler(null).endHandler(null)));
      scans.put("closed-pipe", left(partition, scan -> {
        scan.pipe().close();
        scan.pause();
      }));
      partition.drop().await();
      Thread.sleep(1_200);
      scans.forEach((name, scan) -> {
        Future<Long> rest = scan.collect(Collectors.counting());
        scan.resume();
        report.accept(name, rest.await().toString());
      });
    } finally {
      borough.stop().await();
    }
  }

  private static EntryStream left(Partition partition, Consumer<EntryStream> how) {
    EntryStream scan = partition.scan(new ScanOptions().setPageSize(2));
    Promise<EntryStream> left = Promise.promise();
    scan.handler(first -> {
      how.accept(scan);
      left.complete(scan);
    });
    return left.future().await();
  }
}
