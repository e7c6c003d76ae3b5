package io.borough.verticles.floods;

import static io.borough.testing.Futures.await;

import io.borough.Borough;
import io.borough.PartitionActor;
import io.borough.Payload;
import io.borough.ReadTurn;
import io.borough.Request;
import io.borough.RequestVerticle;
import io.borough.Turn;
import io.borough.options.BoroughOptions;
import io.borough.options.Role;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.eventbus.DeliveryOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A client that asks for many large values at once, by gets or plain event-bus requests, and then hangs. */
public final class FrozenClient {
  private static final int GETS = 600;
  private static final int PLAIN_REQUESTS = 1_200;

  private FrozenClient() {}

  /** Answers with 1 MiB: at once, or after a while when the request's body is "later". */
  public static final class LargeReplies extends RequestVerticle {
    @Override
    protected Future<Payload> handle(Request request) {
      boolean waits = "later".equals(request.payload().body());
      return (waits ? vertx.timer(200) : Future.succeededFuture()).map(now -> large());
    }
  }

  /** Answers with 1 MiB: a read at once, a turn after a while. */
  public static final class LargeReads extends PartitionActor {
    @Override
    public Future<Payload> turn(Turn turn) {
      return Vertx.currentContext().owner().timer(200).map(now -> large());
    }

    @Override
    public Future<Payload> read(ReadTurn read) {
      return Future.succeededFuture(large());
    }
  }

  private static Payload large() {
    return Payload.of(Buffer.buffer(new byte[Flood.MIB]));
  }

  /** Begins to start one, which joins the cluster of these addresses. */
  static Process launch(List<String> base, boolean plain) {
    List<String> command = new ArrayList<>(List.of(Path.of(System.getProperty("java.home"), "bin", "java").toString(),
        "-XX:TieredStopAtLevel=1", "-Xmx1g", "-Dplain=" + plain, "-cp", System.getProperty("java.class.path"),
        FrozenClient.class.getName()));
    command.addAll(base);
    try {
      return new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(ProcessBuilder.Redirect.DISCARD)
          .start();
    } catch (IOException e) {
      throw new IllegalStateException(e);
    }
  }

  /** Runs one. */
  public static void main(String[] base) throws IOException, InterruptedException {
    Borough client = Borough.create(new BoroughOptions().setRole(Role.CLIENT).setBase(List.of(base)));
    await(client.start());
    Vertx vertx = await(client.partition("large").get(Buffer.buffer("k0")).map(got -> Vertx.currentContext().owner()));
    if (Boolean.getBoolean("plain")) {
      DeliveryOptions toLarge = new DeliveryOptions().addHeader("partition", "large");
      await(vertx.eventBus().request("large", "", toLarge));
      for (int i = 0; i < PLAIN_REQUESTS; i++) {
        vertx.eventBus().request("large", i % 2 == 0 ? "" : "later", toLarge);
      }
    } else {
      for (int i = 0; i < GETS; i++) {
        client.partition("large").get(Buffer.buffer("k" + i % Flood.LARGE_VALUES));
      }
    }
    new ProcessBuilder("kill", "-STOP", Long.toString(ProcessHandle.current().pid())).start().waitFor();
  }
}
