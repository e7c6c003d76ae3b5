package io.borough.verticles.s3;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntPredicate;

/** Passes connections on to a server on 127.0.0.1, each with the fault that a test has chosen for it. */
final class FaultyRelay implements AutoCloseable {
  private static final long ALL = Long.MAX_VALUE;

  private final ServerSocket listener = new ServerSocket();
  private final List<Socket> sockets = new CopyOnWriteArrayList<>();
  private final AtomicInteger connections = new AtomicInteger();
  private final AtomicInteger ended = new AtomicInteger();
  private final AtomicLong sentBytes = new AtomicLong();
  private volatile long cutBytes = ALL;

  /**
   * What happens to a connection.
   *
   * @param upBytes how many bytes reach the server
   * @param downBytes how many bytes reach the client
   * @param stalls whether the connection then stays open
   * @param answer what the relay answers in place of the server, or null
   */
  record Fault(long upBytes, long downBytes, boolean stalls, String answer) {
    static final Fault NONE = new Fault(ALL, ALL, false, null);

    static Fault cutsUploadAt(long bytes) {
      return new Fault(bytes, ALL, false, null);
    }

    static Fault cutsDownloadAt(long bytes) {
      return new Fault(ALL, bytes, false, null);
    }

    static Fault stallsUploadAt(long bytes) {
      return new Fault(bytes, ALL, true, null);
    }

    static Fault stallsDownloadAt(long bytes) {
      return new Fault(ALL, bytes, true, null);
    }

    static Fault answers(int status, String body) {
      return new Fault(ALL, ALL, false, "HTTP/1.1 " + status + " Status\r\nx-amz-bucket-region: eu-west-1\r\n"
          + "Connection: close\r\nContent-Length: " + body.length() + "\r\n\r\n" + body);
    }

    static Fault refuses(int status, String code, String message) {
      return answers(status, "<Error><Code>" + code + "</Code><Message>" + message + "</Message></Error>");
    }
  }

  /** Work that ends when its sockets are closed. */
  private interface Task {
    void run() throws IOException;
  }

  /** Starts a relay whose connections have these faults in turn. The last is that of all further connections. */
  FaultyRelay(int serverPort, Fault... faults) throws IOException {
    listener.setReceiveBufferSize(64 << 10);
    listener.bind(new InetSocketAddress(InetAddress.getByName("127.0.0.1"), 0));
    inThread(() -> {
      while (true) {
        Socket client = listener.accept();
        sockets.add(client);
        Fault fault = faults[Math.min(connections.getAndIncrement(), faults.length - 1)];
        inThread(() -> serve(client, serverPort, fault));
      }
    });
  }

  private static void inThread(Task task) {
    Thread thread = new Thread(() -> {
      try {
        task.run();
      } catch (IOException e) {
        return; // a socket was closed
      }
    }, "relay");
    thread.setDaemon(true);
    thread.start();
  }

  private void serve(Socket client, int serverPort, Fault fault) throws IOException {
    if (fault.answer() != null) {
      client.getOutputStream().write(fault.answer().getBytes(UTF_8));
      client.getInputStream().readAllBytes();
      return;
    }
    Socket server = new Socket(listener.getInetAddress(), serverPort);
    sockets.add(server);
    client.setTcpNoDelay(true);
    server.setTcpNoDelay(true);
    inThread(() -> copy(server, client, fault.downBytes(), fault.stalls(), count -> true));
    try {
      copy(client, server, fault.upBytes(), fault.stalls(), this::countSent);
    } finally {
      ended.incrementAndGet();
    }
  }

  /** Returns whether the connection goes on after so many more bytes have reached the server. */
  private boolean countSent(int count) {
    long before = sentBytes.getAndAdd(count);
    return before >= cutBytes || before + count < cutBytes;
  }

  private static void copy(Socket from, Socket to, long limit, boolean stalls, IntPredicate goesOn) throws IOException {
    long left = limit;
    try {
      InputStream in = from.getInputStream();
      byte[] buffer = new byte[16 << 10];
      for (int count; left > 0 && (count = in.read(buffer, 0, (int) Math.min(buffer.length, left))) > 0; ) {
        to.getOutputStream().write(buffer, 0, count);
        if (!goesOn.test(count)) {
          return;
        }
        left -= count;
      }
    } finally {
      if (left > 0 || !stalls) {
        from.close();
        to.close();
      }
    }
  }

  /** Cuts the connection on which the bytes that all connections have sent reach a number. */
  void cutOnceAt(long bytes) {
    cutBytes = bytes;
  }

  int port() {
    return listener.getLocalPort();
  }

  int connections() {
    return connections.get();
  }

  /** Returns how many connections pass nothing more on to the server. */
  int ended() {
    return ended.get();
  }

  /** Returns how many bytes have reached the server. */
  long sentBytes() {
    return sentBytes.get();
  }

  @Override
  public void close() throws IOException {
    listener.close();
    for (Socket socket : sockets) {
      socket.close();
    }
  }
}
