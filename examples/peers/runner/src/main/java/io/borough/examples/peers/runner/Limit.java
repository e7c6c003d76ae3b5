package io.borough.examples.peers.runner;

import io.borough.examples.peers.harness.Work;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;

/**
 * The least time that the network and the disk leave to a lone operation.
 *
 * @param roundTripMs the median time of a byte and its answer over TCP
 * @param syncMs the median time to overwrite a few bytes of a file and to sync them, as a log does
 */
record Limit(double roundTripMs, double syncMs) {
  static final String RULE = "a turn or put needs the client's round trip, the quorum's and a sync; "
      + "a transfer needs a further quorum and sync";
  private static final int SAMPLES = 200;
  private static final int RECORD_BYTES = 256;

  private interface Step {
    void run() throws IOException;
  }

  /** Measures the loopback address, and the disk of a folder. */
  static Limit measure(Path folder) throws IOException {
    return new Limit(measureRoundTrip(), measureSync(folder));
  }

  private static double measureRoundTrip() throws IOException {
    try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getByName(Ports.HOST));
        Socket near = new Socket(Ports.HOST, server.getLocalPort()); Socket far = server.accept()) {
      return medianMs(() -> {
        near.getOutputStream().write(0);
        far.getOutputStream().write(far.getInputStream().read());
        near.getInputStream().read();
      });
    }
  }

  private static double measureSync(Path folder) throws IOException {
    try (FileChannel log = FileChannel.open(Files.createTempFile(Files.createDirectories(folder), "peers-sync-", ""),
        StandardOpenOption.WRITE, StandardOpenOption.DELETE_ON_CLOSE)) {
      log.write(ByteBuffer.allocate(SAMPLES * RECORD_BYTES), 0);
      return medianMs(() -> {
        log.write(ByteBuffer.allocate(RECORD_BYTES));
        log.force(false);
      });
    }
  }

  private static double medianMs(Step step) throws IOException {
    List<Long> nanos = new ArrayList<>();
    while (nanos.size() < SAMPLES) {
      long began = System.nanoTime();
      step.run();
      nanos.add(System.nanoTime() - began);
    }
    return Report.median(nanos, each -> each / 1e6);
  }

  /** Returns the limit of a work by the {@link #RULE}; NaN unless it makes one such operation at a time. */
  double msOf(Work work) {
    double commitMs = roundTripMs + syncMs;
    return work.fixedRate() || work.amount() > 1 ? Double.NaN : switch (work.operation()) {
      case PUT, TURN, CART, COUNT -> roundTripMs + commitMs;
      case TRANSFER, PAY -> roundTripMs + 2 * commitMs;
      default -> Double.NaN;
    };
  }
}
