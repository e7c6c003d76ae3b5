import io.borough.Borough;
import io.borough.PartitionActor;
import io.borough.Payload;
import io.borough.TaskResult;
import io.borough.Turn;
import io.borough.options.ActorOptions;
import io.borough.options.BoroughOptions;
import io.borough.options.TaskOptions;
import io.borough.options.Transport;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;

/** A charge that still waits is not made after a forced rewind to before its start. */
public final class Program {
  public static void run(String folder, BiConsumer<String, String> report) throws Exception {
    BoroughOptions options = new BoroughOptions().setDataDir(folder + "/data").setShards(1).setHttpPort(0)
        .setTransport(Transport.SOCKETS).setRequestTimeoutMs(60_000);
    options.getBackup().setTo(folder + "/backups").setLogEveryMs(3_600_000);
    Borough borough = Borough.create(options);
    AtomicBoolean charged = new AtomicBoolean();
    AtomicBoolean bankIsUp = new AtomicBoolean();
    try {
      borough.task("charge", new TaskOptions(), task -> {
        if (!bankIsUp.get()) {
          return Future.failedFuture("the bank is down");
        }
        charged.set(true);
        return Future.succeededFuture();
      });
      borough.start(() -> borough.deployActor("order", Order::new, new ActorOptions())).await();
      String backup = borough.admin().backup().await().id();
      borough.request("order", Payload.of("")).await();
      borough.partition("order").put(Buffer.buffer("state"), Buffer.buffer("wrong")).await();
      Process rewind = new ProcessBuilder(Path.of(System.getProperty("java.home"), "bin", "java").toString(),
          "-XX:TieredStopAtLevel=1", "-cp", System.getProperty("java.class.path"),
          "io.borough.verticles.cli.BoroughCommand", "rewind", "order", "--from", folder + "/backups", "--force",
          "--backup", backup, "--undo", folder + "/undo.jsonl",
          "--url", "http://127.0.0.1:" + borough.ring().await().nodes().get(0).httpPort())
          .redirectErrorStream(true).start();
      String output = new String(rewind.getInputStream().readAllBytes());
      report.accept("rewind", rewind.waitFor() == 0 ? "done" : output);

      bankIsUp.set(true);
      while (!borough.partition("order").tasks(null, 1).await().isEmpty()) {
        Thread.sleep(20);
      }
      report.accept("charged", charged.toString());
    } finally {
      borough.stop().await();
    }
  }

  static final class Order extends PartitionActor {
    @Override
    public Future<Payload> turn(Turn turn) {
      turn.startTask("payment", "charge", null);
      return Future.succeededFuture();
    }

    @Override
    public Future<Void> taskEnded(Turn turn, TaskResult result) {
      return Future.succeededFuture();
    }
  }
}
