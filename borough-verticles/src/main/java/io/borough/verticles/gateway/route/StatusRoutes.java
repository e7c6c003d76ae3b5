package io.borough.verticles.gateway.route;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.http.feed.FeedResponse;
import io.borough.impl.http.feed.StateResponse;
import io.borough.info.RingInfo;
import io.borough.verticles.access.LastingGrant;
import io.borough.verticles.access.Permission;
import io.borough.verticles.gateway.connection.HttpExchange;
import io.borough.verticles.gateway.flow.StreamMemory;
import io.borough.verticles.gateway.syntax.CallsJson;
import io.borough.verticles.gateway.syntax.StatusJson;
import io.borough.verticles.status.ClusterStatus;
import io.borough.verticles.status.ClusterSurvey;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;

/**
 * Serves the status of the cluster, once or as a stream of events. All streams share one gathering, and nothing runs
 * while none is open. Belongs to the event loop.
 */
public final class StatusRoutes {
  /** 64: each stream gets its own text of every status. */
  private static final int MAX_STREAMS = 64;
  /** 200 ms: how often the ring is compared with the last one. That asks no other node. */
  private static final long POLL_MS = 200;
  private static final int POLLS_PER_STATUS = 10;

  private final Vertx vertx;
  private final GatewayNode node;
  private final StreamMemory rooms;
  private final Function<HttpServerRequest, LastingGrant> grants;
  private final Set<OpenStream> open = new LinkedHashSet<>();
  private long timer = -1; // while a stream is open
  private Reach reach; // the last that was sent; null before the first stream
  private int pollsToStatus;
  private boolean gathering;
  private boolean stopped;

  private record Reach(RingInfo ring, List<String> unreachable) {}

  /**
   * Creates the routes, whose owner calls {@link #tick} and {@link #stop}.
   *
   * @param grants follows the credentials of a request
   */
  public StatusRoutes(Vertx vertx, GatewayNode node, StreamMemory rooms,
      Function<HttpServerRequest, LastingGrant> grants) {
    this.vertx = vertx;
    this.node = node;
    this.rooms = rooms;
    this.grants = grants;
  }

  Future<JsonObject> status(HttpExchange exchange) {
    return node.survey().gather().map(status -> StatusJson.of(status, exchange::allows));
  }

  Future<JsonObject> hot(HttpExchange exchange) {
    return node.survey().gather().map(status -> StatusJson.hot(status, exchange::allows));
  }

  Future<JsonObject> calls() {
    return node.survey().gather().map(CallsJson::figures);
  }

  Future<JsonObject> failures(HttpExchange exchange) {
    return node.survey().gather().map(status -> CallsJson.failures(status, exchange::allows, exchange::shownCause));
  }

  void events(HttpExchange exchange) {
    ClusterSurvey survey = node.survey();
    OpenStream stream = new OpenStream(exchange);
    if (stopped) {
      stream.response.fail(stopping());
    } else if (open.size() >= MAX_STREAMS) {
      BoroughException full = ErrorCode.OVERLOADED.failure(MAX_STREAMS + " streams of events of this gateway are open");
      exchange.noteFailure(full);
      stream.response.fail(full);
    } else if (survey.ring() == null) {
      stream.response.fail(ErrorCode.NO_RING.failure("this node does not know the ring yet"));
    } else if (!exchange.isEnded()) {
      add(stream);
      survey.gather().onSuccess(stream::offer);
    }
  }

  private void add(OpenStream stream) {
    if (open.isEmpty()) {
      pollsToStatus = POLLS_PER_STATUS;
      timer = vertx.setPeriodic(POLL_MS, now -> poll());
    }
    compareReach();
    open.add(stream);
    stream.exchange.setEndless();
    stream.exchange.onEnd(() -> remove(stream));
    stream.offer(reach);
  }

  private void remove(OpenStream stream) {
    stream.response.clientLeft();
    if (open.remove(stream) && open.isEmpty()) {
      vertx.cancelTimer(timer);
    }
  }

  private void poll() {
    compareReach();
    pollsToStatus--;
    if (pollsToStatus <= 0 && !gathering) {
      pollsToStatus = POLLS_PER_STATUS;
      gathering = true;
      node.survey().gather().onComplete(ended -> gathering = false)
          .onSuccess(status -> List.copyOf(open).forEach(stream -> stream.offer(status)));
    }
  }

  /** Sends the ring when it has changed. When other nodes are unreachable than before, the status is due. */
  private void compareReach() {
    Reach now = new Reach(node.survey().ring(), node.survey().unreachable());
    if (!now.equals(reach)) {
      if (!open.isEmpty() && !now.unreachable().equals(reach.unreachable())) {
        pollsToStatus = 0;
      }
      reach = now;
      List.copyOf(open).forEach(stream -> stream.offer(now));
    }
  }

  /** Checks the credentials of each stream. Called every {@link FeedResponse#TICK_MS}. */
  public void tick() {
    List.copyOf(open).forEach(OpenStream::tick);
  }

  /** Ends all streams at once, and refuses further ones. */
  public void stop() {
    stopped = true;
    List.copyOf(open).forEach(stream -> stream.response.fail(stopping()));
  }

  private static BoroughException stopping() {
    return ErrorCode.STOPPED.failure("the node stops; ask any other node");
  }

  /** One response of {@code /events}. */
  private final class OpenStream extends LastingStream {
    private final StateResponse response;

    OpenStream(HttpExchange exchange) {
      super(exchange, rooms, grants.apply(exchange.request()), 0);
      this.response = new StateResponse(exchange.context(), exchange.request(), this);
    }

    void offer(Reach next) {
      response.offer("ring", () -> new JsonObject().put("node", node.nodeId()).put("ring", next.ring().toJson())
          .put("unreachable", new JsonArray(next.unreachable())));
    }

    void offer(ClusterStatus status) {
      response.offer("status", () -> StatusJson.of(status, this::allows));
    }

    void tick() {
      BoroughException lost = checkGrant(Permission.VIEW, "stream");
      if (lost != null) {
        response.fail(lost);
      } else {
        response.tick();
      }
    }
  }
}
