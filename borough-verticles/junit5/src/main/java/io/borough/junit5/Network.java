package io.borough.junit5;

import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.file.FileSystemOptions;
import io.vertx.core.internal.VertxInternal;
import io.vertx.core.net.NetClient;
import io.vertx.core.net.NetServer;
import io.vertx.core.net.NetSocket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;

/**
 * The TCP proxies through which each node is reached: one for its sockets and one for Raft. They hold back the bytes
 * from and to a node that is cut off, as a network does that loses all packets for a while.
 *
 * <p>A proxy knows the node that a connection goes to. The node that it comes from says so in its first bytes: a socket
 * by its address, and Raft by its peer id. All other connections are those of clients.
 *
 * <p>Thread: any may call; one event loop of the network's own accesses the state.
 */
final class Network {
  static final String HOST = "127.0.0.1";
  private static final int TAIL_CHARACTERS = 64; // of the bytes read so far: a name may be split between two reads
  private static final int REBIND_ATTEMPTS = 20;
  private static final long REBIND_PAUSE_MS = 10;

  private final Vertx vertx = plainVertx();
  private final Context context = onAcceptor((VertxInternal) vertx);
  private final NetClient dialer = vertx.createNetClient();
  private final List<Host> hosts = new CopyOnWriteArrayList<>();
  private final Set<Link> links = new HashSet<>();

  /** Returns a Vert.x with one event loop, which creates no folder. */
  static Vertx plainVertx() {
    return Vertx.vertx(new VertxOptions().setEventLoopPoolSize(1).setFileSystemOptions(
        new FileSystemOptions().setClassPathResolvingEnabled(false).setFileCachingEnabled(false)));
  }

  /**
   * Returns a context on the thread that accepts connections, which only the internal API offers. Vert.x removes a
   * server's event loop before it closes the port, and Netty warns of each connection that is accepted in between.
   */
  private static Context onAcceptor(VertxInternal vertx) {
    return vertx.contextBuilder().withEventLoop(vertx.acceptorEventLoopGroup().next()).build();
  }

  /** Adds the place of a node, whose ports are closed. */
  Host add() {
    Host host = new Host();
    hosts.add(host);
    return host;
  }

  Future<Void> close() {
    return vertx.close();
  }

  private Future<Void> onLoop(Supplier<Future<?>> task) {
    Promise<Void> done = Promise.promise();
    context.runOnContext(now -> task.get().<Void>mapEmpty().onComplete(done));
    return done.future();
  }

  private Future<Void> change(Runnable change) {
    return onLoop(() -> {
      change.run();
      List.copyOf(links).forEach(Link::proceed);
      return Future.succeededFuture();
    });
  }

  /** The place of one node in the network. */
  final class Host {
    private final Port sockets = new Port(this);
    private final Port raft = new Port(this);
    private volatile String peerId;
    private boolean open;
    private boolean cutOff;

    int port() {
      return sockets.advertised;
    }

    int raftPort() {
      return raft.advertised;
    }

    String address() {
      return HOST + ":" + port();
    }

    void setPeerId(String id) {
      peerId = id;
    }

    /** Opens the advertised ports, the former ones if they are free. Connections wait for {@link #forwardTo}. */
    Future<Void> open() {
      return onLoop(() -> {
        open = true;
        return Future.all(sockets.listen(), raft.listen());
      });
    }

    /** Sets the ports that the node has bound. */
    Future<Void> forwardTo(int port, int raftPort) {
      return change(() -> {
        sockets.bound = port;
        raft.bound = raftPort;
      });
    }

    Future<Void> setCutOff(boolean next) {
      return change(() -> cutOff = next);
    }

    /** Closes the ports and all connections of the node, as the operating system does when a process ends. */
    Future<Void> close() {
      // The ports close first, because the peers connect again as soon as a connection ends.
      return setCutOff(true).compose(cut -> onLoop(() -> Future.join(sockets.close(), raft.close())))
          .transform(closed -> change(() -> {
            open = false;
            cutOff = false;
          }));
    }
  }

  /** One advertised port of a node. */
  private final class Port {
    private final Host host;
    private volatile int advertised; // 0 before the first start
    private int bound; // 0 while the node does not listen
    private NetServer server; // null while the port is closed

    Port(Host host) {
      this.host = host;
    }

    Future<?> listen() {
      return listenAgain(REBIND_ATTEMPTS).onSuccess(listening -> {
        server = listening;
        advertised = listening.actualPort();
      });
    }

    /** Java releases a closed port only at the next turn of its selector, so a port that is taken may soon be free. */
    private Future<NetServer> listenAgain(int attempts) {
      return listenAt(advertised).recover(taken -> attempts == 1 ? listenAt(0)
          : vertx.timer(REBIND_PAUSE_MS).compose(later -> listenAgain(attempts - 1)));
    }

    private Future<NetServer> listenAt(int port) {
      return vertx.createNetServer().connectHandler(socket -> new Link(this, socket).proceed()).listen(port, HOST);
    }

    Future<Void> close() {
      NetServer closing = server;
      server = null;
      bound = 0;
      return closing == null ? Future.succeededFuture() : closing.close();
    }

    boolean isRaft() {
      return this == host.raft;
    }
  }

  /** One connection through a proxy. */
  private final class Link {
    private final Port to;
    private final End caller;
    private End callee; // null until the proxy has connected to the node
    private Host from; // null for a client, and until the caller has named itself
    private String tail = ""; // null when the caller's bytes are not searched any more
    private boolean dialed;

    Link(Port to, NetSocket socket) {
      this.to = to;
      this.caller = new End(socket, this::identify, this::proceed);
      links.add(this);
    }

    private void identify(Buffer bytes) {
      if (tail == null) {
        return;
      }
      String text = tail + bytes.toString(StandardCharsets.ISO_8859_1);
      from = hosts.stream().filter(host -> host != to.host && host.peerId != null && text.contains(nameOf(host)))
          .min(Comparator.comparingInt(host -> text.indexOf(nameOf(host)))).orElse(null);
      tail = from != null ? null : text.substring(Math.max(0, text.length() - TAIL_CHARACTERS));
    }

    private String nameOf(Host host) {
      return to.isRaft() ? host.peerId : host.address();
    }

    /** The node has answered. On sockets the caller's greeting is over, and later messages name any node. */
    private void answered(Buffer bytes) {
      tail = to.isRaft() ? tail : null;
    }

    void proceed() {
      if (!to.host.open || from != null && !from.open) {
        close();
      } else if (to.host.cutOff || from != null && from.cutOff) {
        caller.socket.pause();
        if (callee != null) {
          callee.socket.pause();
        }
      } else if (callee == null) {
        caller.socket.pause();
        dial();
      } else {
        caller.passTo(callee.socket);
        callee.passTo(caller.socket);
        if (caller.ended || callee.ended) {
          close();
        }
      }
    }

    private void dial() {
      if (!dialed && to.bound != 0) {
        dialed = true;
        dialer.connect(to.bound, HOST).onFailure(refused -> close()).onSuccess(socket -> {
          callee = new End(socket, this::answered, this::proceed);
          if (links.contains(this)) {
            proceed();
          } else {
            socket.close();
          }
        });
      }
    }

    private void close() {
      if (links.remove(this)) {
        caller.close();
        if (callee != null) {
          callee.close();
        }
      }
    }
  }

  /** One side of a link, with what was read from it and is not passed on yet. */
  private static final class End {
    private final NetSocket socket;
    private final Deque<Buffer> held = new ArrayDeque<>(); // the socket is paused while it has any
    private boolean ended;

    End(NetSocket socket, Handler<Buffer> reader, Runnable proceed) {
      this.socket = socket;
      socket.exceptionHandler(reset -> { }); // the end follows
      socket.drainHandler(drained -> proceed.run());
      socket.endHandler(end -> {
        ended = true;
        proceed.run();
      });
      socket.handler(bytes -> {
        reader.handle(bytes);
        held.add(bytes);
        proceed.run();
      });
    }

    void passTo(NetSocket other) {
      while (!held.isEmpty()) {
        other.write(held.remove());
      }
      if (other.writeQueueFull()) {
        socket.pause();
      } else {
        socket.resume();
      }
    }

    void close() {
      socket.handler(null).endHandler(null).drainHandler(null).resume().close();
    }
  }
}
