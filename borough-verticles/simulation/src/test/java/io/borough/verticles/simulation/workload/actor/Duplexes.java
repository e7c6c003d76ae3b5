package io.borough.verticles.simulation.workload.actor;

import io.borough.Borough;
import io.borough.Payload;
import io.borough.Request;
import io.borough.RequestVerticle;
import io.borough.error.ErrorCode;
import io.borough.error.HandlerException;
import io.borough.options.RequestOptions;
import io.borough.verticles.kit.WatchedStream;
import io.borough.verticles.simulation.cluster.SimulatedNode;
import io.borough.verticles.simulation.workload.Users;
import io.borough.verticles.simulation.workload.Workload;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Handlers take uploads, and streams in both directions at once, which either side may fail or give up. Each side whose
 * process lives is told once how each stream has ended, and a stream that ends is whole.
 */
public final class Duplexes implements Workload {
  private final List<Exchange> exchanges = new ArrayList<>();
  private Users users;

  private static final class Exchange {
    private final WatchedStream up = new WatchedStream();
    private final WatchedStream down = new WatchedStream();
    private Borough caller;
    private Borough handler; // null until one is called
  }

  @Override
  public void prepare(Users given) {
    users = given;
  }

  @Override
  public Future<?> deploy(Borough node, Vertx vertx) {
    return node.deploy("duplex/*", () -> new RequestVerticle() {
      @Override
      protected Future<Payload> handle(Request request) {
        return users.perhapsLater(serve(node, request));
      }
    }, new DeploymentOptions());
  }

  private Future<Payload> serve(Borough node, Request request) {
    Exchange exchange = exchanges.get(Integer.parseInt(request.payload().body()));
    exchange.handler = node;
    read(exchange.up, request.payload());
    int kind = users.random().nextInt(8);
    if (kind == 0) {
      return Future.failedFuture(new HandlerException(415, "NO", "refused on purpose"));
    } else if (kind < 4) {
      return exchange.up.received().otherwiseEmpty().mapEmpty();
    } else if (kind < 7) {
      request.keepReading();
    }
    write(exchange.down);
    return Future.succeededFuture(exchange.down.attachTo(Payload.of(null)));
  }

  @Override
  public void start(Users same) {
    users.repeat("duplex", 600, this::call, ErrorCode.HANDLER_REFUSED, ErrorCode.NO_HANDLER);
  }

  private Future<Void> call(Borough node, long id) {
    Exchange exchange = new Exchange();
    exchange.caller = node;
    Payload payload = exchange.up.attachTo(Payload.of(Integer.toString(exchanges.size())));
    exchanges.add(exchange);
    write(exchange.up);
    RequestOptions options = users.deadline().setIdleTimeoutMs(400L * users.random().nextInt(3));
    return node.request("duplex/" + id, payload, options).compose(reply -> {
      if (!reply.streamNames().isEmpty()) {
        read(exchange.down, reply);
      }
      return exchange.up.sent().otherwiseEmpty();
    });
  }

  private void write(WatchedStream stream) {
    later(() -> {
      switch (users.random().nextInt(16)) {
        case 0 -> stream.fail();
        case 1, 2, 3 -> stream.end();
        default -> {
          stream.write(users.random().nextInt(100));
          write(stream);
        }
      }
    });
  }

  private void read(WatchedStream stream, Payload payload) {
    stream.readFrom(payload);
    if (users.random().nextInt(8) == 0) {
      later(stream::close);
    }
  }

  private void later(Runnable task) {
    Vertx.currentContext().owner().setTimer(1 + users.random().nextInt(500), timer -> task.run());
  }

  @Override
  public String verify(Users same) {
    List<Borough> live = Stream.concat(users.cluster().running().stream(), users.cluster().clients().stream())
        .map(SimulatedNode::borough).toList();
    for (Exchange each : exchanges) {
      String name = "exchange " + exchanges.indexOf(each);
      users.eventually(() -> {
        if (live.contains(each.caller)) {
          each.up.verifySender("the upload of " + name);
          each.down.verifyReader("the download of " + name);
        }
        if (each.handler != null && live.contains(each.handler)) {
          each.up.verifyReader("the upload of " + name);
          each.down.verifySender("the download of " + name);
        }
      });
    }
    return exchanges.size() + " requests with streams";
  }
}
