package io.borough.verticles.simulation.workload.stream;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.Channel;
import io.borough.ItemStream;
import io.borough.Payload;
import io.borough.error.ErrorCode;
import io.borough.verticles.simulation.cluster.SimulatedNode;
import io.borough.verticles.simulation.workload.Users;
import io.borough.verticles.simulation.workload.Workload;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.ArrayList;
import java.util.List;

/**
 * Clients listen to channels from {@link Request#channel}, in which nothing is written while the faults last. Then each
 * stream has failed, or it gets what the present handler of its partition's leader writes: none is open and silent.
 */
public final class LiveChannels implements Workload {
  private static final int MAX_OPEN = 3; // leaves a node's slots to other workloads

  private final List<Listener> listeners = new ArrayList<>();
  private Users users;
  private Handlers handlers;

  private static final class Listener {
    private Borough handler;
    private Channel<String> channel;
    private boolean over;
  }

  @Override
  public void prepare(Users given) {
    users = given;
    handlers = new Handlers(users, "live/*", (node, request) -> {
      Listener listener = listeners.get(request.payload().<Integer>body());
      listener.handler = node;
      listener.channel = request.channel();
      return Future.succeededFuture(Payload.of(null).items("body", String.class, listener.channel.reader()));
    });
  }

  @Override
  public Future<?> deploy(Borough node, Vertx vertx) {
    return handlers.deploy(node);
  }

  @Override
  public void start(Users same) {
    handlers.startRedeployments();
    users.repeat("listener", 500, (node, id) -> listen(node), ErrorCode.NO_HANDLER);
  }

  private Future<?> listen(Borough node) {
    if (users.cluster().clients().stream().noneMatch(client -> client.borough() == node)
        || listeners.stream().filter(each -> !each.over).count() == MAX_OPEN) {
      return Future.succeededFuture();
    }
    Listener listener = new Listener();
    int number = listeners.size();
    listeners.add(listener);
    return node.request("live/" + number, Payload.of(number), users.deadline()).onComplete(reply -> {
      ItemStream<String> updates = reply.items("body", String.class);
      updates.exceptionHandler(cause -> listener.over = true)
          .endHandler(end -> Callers.require(users, false, "listener " + number + " gets an end that nobody wrote"))
          .handler(update -> {
            listener.over = true;
            updates.close();
          });
    }, cause -> listener.over = true).mapEmpty();
  }

  @Override
  public String verify(Users same) {
    for (Listener each : listeners) {
      int number = listeners.indexOf(each);
      if (!each.over) {
        users.cluster().awaitSettled();
        SimulatedNode leader = users.cluster().leaderOf("live/" + number);
        if (leader.borough() == each.handler) {
          leader.call(node -> each.channel.write("news"));
        }
        users.eventually(() -> assertThat(each.over).as("listener %d has an update or a failure", number).isTrue());
      }
    }
    return listeners.size() + " listeners";
  }
}
