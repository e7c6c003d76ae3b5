package io.borough.examples.web;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.testing.LongTest;
import io.borough.testing.ProcessTest;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Many clients send lines as fast as a node with a heap of 256 MiB takes them. */
@ProcessTest
class BusyClientsTest {
  private static final int MIB = 1 << 20;
  private static final int FRAME_BYTES = 65_535;

  @TempDir
  private Path folder;

  private final List<Client> clients = new ArrayList<>();
  private final ByteBuffer incoming = ByteBuffer.allocateDirect(65_536);
  private Process server;
  private int port;

  /** Sends one message again and again, and keeps the beginning of what it reads. */
  private final class Client {
    private final SocketChannel socket = SocketChannel.open();
    private final ByteBuffer message;
    private final StringBuilder read = new StringBuilder();

    Client(String path, ByteBuffer message) throws IOException {
      this.message = message.duplicate();
      socket.setOption(StandardSocketOptions.SO_SNDBUF, 65_536).setOption(StandardSocketOptions.SO_RCVBUF, 4_096)
          .connect(new InetSocketAddress("127.0.0.1", port));
      socket.write(ISO_8859_1.encode(path.startsWith("/board")
          ? "POST " + path + " HTTP/1.1\r\nHost: localhost\r\nAccept: text/event-stream\r\n"
              + "Content-Type: application/json\r\nContent-Length: " + message.remaining() + "\r\n\r\n"
              + ISO_8859_1.decode(message.duplicate())
          : path.startsWith("/stream")
          ? "POST " + path + " HTTP/1.1\r\nHost: localhost\r\nContent-Length: 10000000000\r\n\r\n"
          : "GET " + path + " HTTP/1.1\r\nHost: localhost\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n"
              + "Sec-WebSocket-Version: 13\r\nSec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\n\r\n"));
      socket.configureBlocking(false);
    }

    /** Returns whether the socket has taken anything. */
    boolean send() throws IOException {
      long sent = 0;
      while (sent < MIB && socket.write(message.hasRemaining() ? message : message.rewind()) > 0) {
        sent += message.capacity();
      }
      return sent > 0;
    }

    String read() throws IOException {
      socket.read(incoming.clear());
      return read.append(read.length() < 1_000 ? ISO_8859_1.decode(incoming.flip()) : "").toString();
    }

    int answers(int lineBytes) throws IOException {
      return read().split("\"" + lineBytes + "\"", -1).length - 1;
    }
  }

  @BeforeEach
  void startServer() throws IOException {
    server = new ProcessBuilder(Path.of(System.getProperty("java.home"), "bin", "java").toString(), "-Xmx256m",
        "-XX:+ExitOnOutOfMemoryError", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Dvertx.disableDnsResolver=true",
        "-Djava.io.tmpdir=" + folder, "-cp", System.getProperty("java.class.path"), BusyServer.class.getName())
        .directory(folder.toFile()).redirectErrorStream(true).redirectOutput(folder.resolve("log").toFile()).start();
    Pattern listening = Pattern.compile(UploadServer.LISTENING + "(\\d+)\\.");
    until(() -> listening.matcher(log()).find());
    Matcher found = listening.matcher(log());
    assertThat(found.find()).isTrue();
    port = Integer.parseInt(found.group(1));
  }

  @AfterEach
  void killServer() throws InterruptedException, IOException {
    server.destroyForcibly().waitFor();
    for (Client client : clients) {
      client.socket.close();
    }
  }

  private String log() throws IOException {
    return Files.readString(folder.resolve("log"));
  }

  private void until(Callable<Boolean> condition) throws IOException {
    try {
      Awaitility.await().pollInterval(Duration.ofMillis(20)).atMost(Duration.ofSeconds(40))
          .until(() -> !server.isAlive() || condition.call());
    } finally {
      assertThat(server.isAlive()).as(log()).isTrue();
      assertThat(log()).doesNotContain("OutOfMemoryError", "no memory left");
    }
  }

  /** Returns lines of 64 kB or more in all, as a body or as text messages whose mask changes nothing. */
  private static ByteBuffer lines(String route, int lineBytes) {
    byte[] line = ("\"" + "x".repeat(lineBytes) + "\"\n").getBytes(ISO_8859_1);
    ByteArrayOutputStream all = new ByteArrayOutputStream();
    while (all.size() < FRAME_BYTES) {
      for (int start = 0; start < line.length; start += FRAME_BYTES) {
        int length = Math.min(FRAME_BYTES, line.length - start);
        if (!route.startsWith("stream")) {
          all.write((start + length == line.length ? 0x80 : 0) | (start == 0 ? 1 : 0));
          all.writeBytes(length < 126 ? new byte[] {(byte) (0x80 | length)}
              : new byte[] {(byte) (0x80 | 126), (byte) (length >> 8), (byte) length});
          all.writeBytes(new byte[4]);
        }
        all.write(line, start, length);
      }
    }
    return ByteBuffer.allocateDirect(all.size()).put(all.toByteArray()).flip();
  }

  private Client connect(String path, ByteBuffer message) throws IOException {
    Client client = new Client(path, message);
    clients.add(client);
    return client;
  }

  private void connectAll(String route, int count, int lineBytes) throws IOException {
    ByteBuffer message = lines(route, lineBytes);
    for (int i = 0; i < count; i++) {
      connect("/" + route + i, message);
    }
    for (Client client : route.startsWith("stream") ? List.<Client>of() : clients) {
      if (!client.read().contains("\r\n\r\n")) {
        until(() -> client.read().contains("\r\n\r\n"));
      }
    }
  }

  /** Connects the clients, and lets them send until each is slowed down and has a number of answers. */
  private void flood(String route, int count, int lineBytes, int answers) throws IOException {
    connectAll(route, count, lineBytes);
    until(() -> {
      int sending = 0;
      boolean answered = true;
      for (Client client : clients) {
        sending += client.send() ? 1 : 0;
        answered &= answers == 0 || client.answers(lineBytes) >= answers;
      }
      return answered && (answers > 0 ? sending < count / 2 : sending == 0 && usedBytes() > 0 && isStill());
    });
    System.out.println(route + ", " + count + " clients, lines of " + lineBytes + ": " + usedBytes() / MIB + " MiB");
    assertThat(log()).doesNotContain("OVERLOADED");
    Client late = connect("/exchange/late", lines("exchange", 7));
    until(() -> late.read().contains("\r\n\r\n"));
    late.send();
    until(() -> late.read().contains("\"7\""));
  }

  private boolean isStill() throws IOException {
    boolean still = true;
    for (Client client : clients) {
      still &= !client.send();
    }
    return still;
  }

  /** Returns the larger one of the server's live heap and its direct memory. */
  private long usedBytes() throws IOException {
    try (InputStream body = URI.create("http://127.0.0.1:" + port + "/memory").toURL().openStream()) {
      String[] used = new String(body.readAllBytes(), ISO_8859_1).split(" ");
      return Math.max(Long.parseLong(used[0]), Long.parseLong(used[1]));
    }
  }

  @Test
  void fiveHundredBusyExchangesGetBackpressure() throws IOException {
    flood("exchange/", 500, 2_000, 5);
    assertThat(usedBytes()).isLessThan(160L * MIB);
  }

  /** A decoder that kept the buffer of its last frame would take 128 KiB more for each, which nothing counts. */
  @LongTest
  @Test
  void socketsThatWaitWithLargeFramesTakeLittleBesidesThem() throws IOException {
    flood("exchange/", 500, 500_000, 1);
    assertThat(usedBytes()).isLessThan(125L * MIB);
  }

  @LongTest
  @Test
  void tenThousandIdleSocketsOfExchangesStayUsable() throws IOException {
    ByteBuffer message = lines("exchange", 7).limit(16); // one frame
    for (int round = 1; round <= 2; round++) {
      for (int start = 0; start < 10_000; start += 500) {
        while (clients.size() < start + 500) {
          connect("/exchange/echo" + clients.size() % 100, message);
        }
        List<Client> some = clients.subList(start, start + 500);
        awaitEach(some, "\r\n\r\n", 1);
        for (Client client : some) {
          client.socket.write(client.message.rewind());
        }
        awaitEach(some, "\"xxxxxxx\"", round);
      }
    }
    assertThat(usedBytes()).isLessThan(220L * MIB);
    assertThat(log()).doesNotContain("OVERLOADED");
  }

  private void awaitEach(List<Client> some, String text, int times) throws IOException {
    until(() -> {
      boolean all = true;
      for (Client client : some) {
        all &= client.read().split(text, -1).length > times;
      }
      return all;
    });
  }

  /** The heap has no room for all of them, so the node closes some. */
  @LongTest
  @ParameterizedTest
  @CsvSource({"2000, 40", "500000, 1"})
  void threeThousandBusyExchangesLeaveTheNodeUp(int lineBytes, int answers) throws IOException {
    connectAll("exchange/", 3_000, lineBytes);
    until(() -> {
      int served = 0;
      for (Client client : clients) {
        try {
          client.send();
          served += client.answers(lineBytes) >= answers ? 1 : 0;
        } catch (IOException refused) {
          client.socket.close();
        }
      }
      return served >= 100;
    });
    System.out.println("3000 clients, lines of " + lineBytes + ": " + usedBytes() / MIB + " MiB");
    assertThat(usedBytes()).isLessThan(180L * MIB);
  }

  @LongTest
  @ParameterizedTest
  @CsvSource({"exchange/, 1000, 2000, 5", "exchange/, 1000, 20, 5", "exchange/echo, 500, 2000, 0",
      "socket/, 1000, 2000, 5", "socket/echo, 500, 2000, 0", "stream/, 1000, 2000, 5"})
  void otherBusyClientsGetBackpressure(String route, int count, int lineBytes, int answers) throws IOException {
    flood(route, count, lineBytes, answers);
  }

  private Client callBoard(String method, String arguments) throws IOException {
    Client client = new Client("/board/" + method + "?timeoutMs=40000", ISO_8859_1.encode(arguments));
    clients.add(client);
    return client;
  }

  private boolean allHave(List<Client> some, String text) throws IOException {
    for (Client client : some) {
      if (!client.read().contains(text)) {
        return false;
      }
    }
    return true;
  }

  @Test
  void idleFollowersHaveALimitThatNamesItselfAndKeepsNoCallOut() throws IOException {
    List<Client> followers = new ArrayList<>();
    while (followers.size() < 3_900) { // a JVM reports a little less than its heap
      for (int i = 0; i < 100; i++) {
        followers.add(callBoard("news", "[0]"));
      }
      until(() -> allHave(followers.subList(followers.size() - 100, followers.size()), "retry:"));
    }
    List<Client> further = new ArrayList<>();
    while (further.size() < 200) {
      further.add(callBoard("news", "[0]"));
    }
    until(() -> allHave(further, "HTTP/1.1"));
    Client refused = callBoard("news", "[0]");
    until(() -> refused.read().contains("OVERLOADED"));
    assertThat(refused.read()).contains("incoming streams");

    Client call = callBoard("say", "[\"hello\"]");
    until(() -> call.read().endsWith("[1]") && allHave(followers, "data: \"hello\""));
  }
}
