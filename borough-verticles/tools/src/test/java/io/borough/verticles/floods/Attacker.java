package io.borough.verticles.floods;

import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.net.NetClient;
import io.vertx.core.net.NetClientOptions;
import io.vertx.core.net.NetSocket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Connections that ask too much of nodes until it is closed, each anew when it ends. Thread: the test's. */
final class Attacker implements AutoCloseable {
  private static final int RECEIVE_BYTES = 16 * 1_024; // small, so that what is not read stays with the node
  private static final long AGAIN_MS = 20;

  private final Vertx vertx = Vertx.vertx();
  private final NetClient client;
  private final List<Integer> ports;
  private final Set<NetSocket> open = ConcurrentHashMap.newKeySet();
  private final AtomicLong answers = new AtomicLong();
  private final AtomicLong refusals = new AtomicLong();
  private volatile boolean over;

  /** Attacks these ports of this machine. */
  Attacker(List<Integer> ports) {
    this.ports = List.copyOf(ports);
    this.client = vertx.createNetClient(
        new NetClientOptions().setReceiveBufferSize(RECEIVE_BYTES).setConnectTimeout(5_000));
  }

  /** Returns a request of the gateway. */
  static Buffer request(String method, String target, String... headers) {
    StringBuilder head = new StringBuilder(method + " " + target + " HTTP/1.1\r\nHost: localhost\r\n");
    for (String header : headers) {
      head.append(header).append("\r\n");
    }
    return Buffer.buffer(head.append("\r\n").toString(), StandardCharsets.ISO_8859_1.name());
  }

  /** Returns a request with a JSON body. */
  static Buffer json(String target, Buffer body) {
    return request("POST", target, "Content-Type: application/json", "Content-Length: " + body.length())
        .appendBuffer(body);
  }

  /** Sends the request on so many connections, and takes each answer's beginning before it connects anew. */
  void ask(int connections, Supplier<Buffer> request) {
    connect(connections, socket -> {
      socket.handler(answer -> {
        answers.incrementAndGet();
        if (answer.length() > 12 && answer.getString(9, 12).equals("429")) {
          refusals.incrementAndGet();
        }
        socket.close();
      });
      socket.write(request.get());
    });
  }

  /** Sends the request on so many connections and reads nothing for that long. */
  void neglect(int connections, long forMs, Supplier<Buffer> request) {
    connect(connections, socket -> {
      socket.pause();
      socket.write(request.get());
      vertx.setTimer(forMs, timer -> socket.close());
    });
  }

  /** Sends the beginning on so many connections, and then one byte after the other. */
  void drip(int connections, long everyMs, Supplier<Buffer> beginning) {
    connect(connections, socket -> {
      socket.write(beginning.get());
      long timer = vertx.setPeriodic(everyMs, next -> socket.write("x"));
      socket.closeHandler(closed -> {
        vertx.cancelTimer(timer);
        ended(socket, () -> drip(1, everyMs, beginning));
      });
    });
  }

  private void connect(int connections, Consumer<NetSocket> use) {
    for (int i = 0; i < connections && !over; i++) {
      int port = ports.get(ThreadLocalRandom.current().nextInt(ports.size()));
      client.connect(port, "127.0.0.1").onComplete(connected -> {
        if (connected.failed()) {
          vertx.setTimer(10 * AGAIN_MS, timer -> connect(1, use));
          return;
        }
        NetSocket socket = connected.result();
        open.add(socket);
        socket.exceptionHandler(reset -> { });
        socket.closeHandler(closed -> ended(socket, () -> connect(1, use)));
        use.accept(socket);
      });
    }
  }

  private void ended(NetSocket socket, Runnable again) {
    open.remove(socket);
    if (!over) {
      vertx.setTimer(AGAIN_MS, timer -> again.run());
    }
  }

  long answered() {
    return answers.get();
  }

  long refusals() {
    return refusals.get();
  }

  int open() {
    return open.size();
  }

  /** Returns how many answers came, and how many of them said that the node is overloaded. */
  String answers() {
    return answers.get() + " answers, " + refusals.get() + " of them OVERLOADED";
  }

  @Override
  public void close() {
    over = true;
    vertx.close().await();
  }
}
