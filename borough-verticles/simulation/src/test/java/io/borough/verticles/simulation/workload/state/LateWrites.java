package io.borough.verticles.simulation.workload.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.Partition;
import io.borough.Payload;
import io.borough.Request;
import io.borough.RequestVerticle;
import io.borough.options.RequestOptions;
import io.borough.verticles.simulation.workload.Outcomes;
import io.borough.verticles.simulation.workload.Users;
import io.borough.verticles.simulation.workload.Workload;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Request handlers keep their partition, and write to it again during a later request. Such a write counts only in the
 * term in which its own request began, or in those that continue it after splits. So no other node has written in
 * between. No request is handled twice. Some stay open for seconds before they write again, and a shard splits all the
 * same.
 */
public final class LateWrites implements Workload {

  private static final int PARTITIONS = 2;
  private static final String LONG = "late/long";
  private static final Buffer KEY = Buffer.buffer("k");

  private final Outcomes outcomes = new Outcomes();
  private final List<Long> handled = new ArrayList<>();
  private final Map<String, NavigableMap<Long, String>> writers = new HashMap<>(); // by partition and revision
  private final List<Span> spans = new ArrayList<>();
  private int fenced;
  private Users users;

  /** The revisions of the two writes of one handler. */
  private record Span(String partition, long first, long late) {}

  private record Kept(Partition partition, long revision) {}

  private final class Writer extends RequestVerticle {

    private final Borough node;
    private final Map<String, Kept> kept = new HashMap<>();

    Writer(Borough node) {
      this.node = node;
    }

    @Override
    public Future<Payload> handle(Request request) {
      handled.add(Long.valueOf(request.payload().<String>body()));
      Partition own = request.partition();
      Future<Long> first = own.put(KEY, KEY);
      return first.map(revision -> {
        writers.computeIfAbsent(own.name(), name -> new TreeMap<>()).put(revision, node.nodeId());
        Kept earlier = kept.put(own.name(), new Kept(own, revision));
        if (earlier != null) {
          earlier.partition().put(KEY, KEY).onFailure(refused -> fenced++)
              .onSuccess(late -> spans.add(new Span(own.name(), earlier.revision(), late)));
        }
        return own.name() + " at revision " + revision;
      }).compose(text -> !own.name().startsWith(LONG) ? Future.succeededFuture(text)
          : vertx.timer(users.random().nextInt(3_000, 6_000)).compose(waited -> own.put(KEY, KEY))
              .onSuccess(late -> spans.add(new Span(own.name(), first.result(), late))).map(text + ", and again"))
          .otherwise("not written").map(Payload::of);
    }
  }

  @Override
  public void prepare(Users given) {
    users = given;
  }

  @Override
  public Future<?> deploy(Borough node, Vertx vertx) {
    return node.deploy("late/*", () -> new Writer(node), new DeploymentOptions());
  }

  @Override
  public void start(Users users) {
    users.repeat("handler", 120, (node, id) -> outcomes.note(id,
        node.request("late/" + users.random().nextInt(PARTITIONS), Payload.of(Long.toString(id)), users.deadline()))
        .map(Payload::<String>body));
    RequestOptions patient = new RequestOptions().setTimeoutMs(10_000);
    users.repeat("long handler", 600, (node, id) -> outcomes.note(id,
        node.request(LONG + users.random().nextInt(8), Payload.of(Long.toString(id)), patient))
        .map(Payload::<String>body));
    int shards = users.cluster().ring().shards().size();
    users.repeat("a split beside long requests", 2_000, (node, id) -> users.cluster().ring().shards().size() > shards
        ? Future.succeededFuture() : node.admin().split(1));
  }

  @Override
  public String verify(Users users) {
    outcomes.check("requests to handlers", handled);
    assertThat(spans).as("late writes").isNotEmpty();
    spans.forEach(span ->
        assertThat(new TreeSet<>(writers.get(span.partition()).subMap(span.first(), span.late()).values()))
            .as("the leaders that wrote within one term, %s", span).hasSize(1));
    return spans.size() + " late writes, " + fenced + " more refused";
  }
}
