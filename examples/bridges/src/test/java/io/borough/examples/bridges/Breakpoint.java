package io.borough.examples.bridges;

import io.vertx.core.Future;
import io.vertx.core.VerticleBase;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.net.NetClient;
import io.vertx.core.net.NetSocket;
import io.vertx.pgclient.PgConnectOptions;

/** A proxy for one connection to PostgreSQL. It passes a number of answers, and holds the others back. */
final class Breakpoint extends VerticleBase {
  private static final byte READY_FOR_QUERY = 'Z'; // the last message of each answer
  private static final int HEADER_BYTES = 5; // a message's type and length

  private final PgConnectOptions database;
  private NetClient connector;
  private NetSocket client;
  private Buffer unsent = Buffer.buffer();
  private int answers;
  private volatile int port;
  private volatile boolean reached;
  private volatile boolean closed;

  Breakpoint(PgConnectOptions database, int answers) {
    this.database = database;
    this.answers = answers;
  }

  @Override
  public Future<?> start() {
    connector = vertx.createNetClient();
    return vertx.createNetServer().connectHandler(accepted -> {
      client = accepted.pause();
      connector.connect(database.getPort(), database.getHost()).onSuccess(server -> {
        server.closeHandler(gone -> closed = true).handler(bytes -> {
          unsent.appendBuffer(bytes);
          forward();
        });
        client.pipeTo(server);
      });
    }).listen(0, "127.0.0.1").map(server -> port = server.actualPort());
  }

  PgConnectOptions options() {
    return new PgConnectOptions(database).setPort(port);
  }

  boolean isReached() {
    return reached;
  }

  boolean isClosed() {
    return closed;
  }

  /** Passes all answers from now on. */
  void release() {
    context.runOnContext(now -> {
      answers = Integer.MAX_VALUE;
      forward();
    });
  }

  /** Ends the connection, as the death of the client's process does. */
  void cut() {
    context.runOnContext(now -> client.close());
  }

  private void forward() {
    while (unsent.length() >= HEADER_BYTES && unsent.length() > unsent.getInt(1)) {
      if (unsent.getByte(0) == READY_FOR_QUERY) {
        if (answers == 0) {
          reached = true;
          return;
        }
        answers--;
      }
      int length = 1 + unsent.getInt(1);
      client.write(unsent.getBuffer(0, length));
      unsent = unsent.getBuffer(length, unsent.length());
    }
  }
}
