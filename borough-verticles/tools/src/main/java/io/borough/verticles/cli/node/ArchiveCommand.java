package io.borough.verticles.cli.node;

import io.borough.Borough;
import io.borough.Partition;
import io.borough.Payload;
import io.borough.ScanOptions;
import io.borough.info.NodeInfo;
import io.borough.info.RingInfo;
import io.borough.options.BoroughOptions;
import io.borough.verticles.cli.shell.ExitCodes;
import io.borough.verticles.io.DurableFiles;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;

/** Runs two nodes briefly, so that the JVM can archive the loaded classes; the launcher sets the JVM flags for that. */
@Command(
    name = "archive",
    mixinStandardHelpOptions = true,
    exitCodeOnInvalidInput = ExitCodes.FAILED,
    exitCodeOnExecutionException = ExitCodes.FAILED,
    description = {
      "Writes a class-data archive into the folder lib; nodes then start in about half the time.",
      "Run it after installing, and after each change of Java or of the jars: the JVM ignores an outdated archive."
    })
public final class ArchiveCommand implements Callable<Integer> {
  private static final Buffer KEY = Buffer.buffer("key");

  /** Five minutes: the launcher runs this command at a low priority, beside nodes that are starting. */
  private static final long START_TIMEOUT_MS = 300_000;

  private static final int SETTLE_POLLS = 600;
  private static final long SETTLE_PAUSE_MS = 100;

  /** For the command line. */
  public ArchiveCommand() {}

  @Override
  public Integer call() throws IOException, InterruptedException {
    Path folder = Files.createTempDirectory("borough-archive-");
    try {
      Borough borough = Borough.create(options(folder.resolve("founder")).setHttpPort(0));
      borough.requestHandler(request -> Future.succeededFuture(request.payload()));
      try {
        borough.start().compose(started -> exercise(borough)).await();
        NodeInfo founder = borough.ring().await().nodes().get(0);
        putByHttp(founder);
        join(founder, folder.resolve("joiner"));
      } finally {
        borough.stop().await();
      }
    } finally {
      delete(folder);
    }
    return ExitCodes.DONE;
  }

  private static BoroughOptions options(Path folder) {
    return new BoroughOptions().setDataDir(folder.toString()).setShards(1).setStartTimeoutMs(START_TIMEOUT_MS);
  }

  private static void putByHttp(NodeInfo node) throws IOException {
    try (Socket socket = new Socket(node.host(), node.httpPort())) {
      socket.setSoTimeout((int) START_TIMEOUT_MS);
      socket.getOutputStream().write(("PUT /partitions/archive/entries/key HTTP/1.1\r\nHost: localhost\r\n"
          + "Content-Length: 1\r\nConnection: close\r\n\r\nv").getBytes(StandardCharsets.US_ASCII));
      socket.getInputStream().readAllBytes();
    }
  }

  /** Loads the classes of joining and of replication. An archive without the last of them is still of use. */
  private static void join(NodeInfo founder, Path folder) throws InterruptedException {
    Borough joiner = Borough.create(options(folder).setBase(List.of(founder.host() + ":" + founder.port())));
    try {
      joiner.start().await();
      for (int poll = 0; poll < SETTLE_POLLS && !joiner.ring().map(RingInfo::isSettled).otherwise(false).await();
          poll++) {
        Thread.sleep(SETTLE_PAUSE_MS);
      }
    } finally {
      joiner.stop().await();
    }
  }

  private static Future<Payload> exercise(Borough borough) {
    Partition partition = borough.partition("archive");
    return partition.put(KEY, KEY)
        .compose(revision -> partition.get(KEY))
        .compose(value -> partition.delete(KEY))
        .compose(revision -> {
          Promise<Void> scanned = Promise.promise();
          partition.scan(new ScanOptions()).exceptionHandler(scanned::tryFail)
              .endHandler(ended -> scanned.tryComplete()).handler(entry -> { });
          return scanned.future();
        })
        .compose(scanned -> borough.request("archive", Payload.of(KEY)));
  }

  private static void delete(Path folder) {
    try {
      DurableFiles.delete(folder);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
