package io.borough.verticles.simulation.workload.actor;

import static io.borough.verticles.simulation.workload.actor.WatchedActors.GET;
import static io.borough.verticles.simulation.workload.actor.WatchedActors.NONE;
import static io.borough.verticles.simulation.workload.actor.WatchedActors.set;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.Payload;
import io.borough.Principal;
import io.borough.ReadTurn;
import io.borough.ServiceActor;
import io.borough.Turn;
import io.borough.error.ErrorCode;
import io.borough.error.RejectedException;
import io.borough.impl.error.Failures;
import io.borough.impl.probe.Probes;
import io.borough.options.ActorOptions;
import io.borough.options.RequestOptions;
import io.borough.verticles.simulation.loop.Life;
import io.borough.verticles.simulation.workload.Users;
import io.borough.verticles.simulation.workload.Workload;
import io.borough.verticles.simulation.workload.actor.WatchedActors.Actor;
import io.borough.verticles.simulation.workload.actor.WatchedActors.Script;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.streams.ReadStream;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Requests share their ids, and differ in body, method, principal or stream, or do not. One request of each id takes
 * effect at most. The same request gets its reply, revision and time of keeping, and any other
 * {@code REQUEST_ID_REUSED}; a reply that had a stream is not repeated.
 */
public final class Repeats implements Workload {
  private static final long KEPT_MS = 594_000; // ten minutes, less what the log's clock may gain
  private static final List<String> UPLOADS = Arrays.asList(null, "", "ab", "abc", "abcdef", "abcxyz", "abcdefg");

  private final List<Request> requests = new ArrayList<>();
  private final Map<String, Run> runs = new HashMap<>(); // by their values
  private Users users;
  private WatchedActors actors;

  /** What tells requests apart. Each part but the stream's name may be null. */
  private record Form(String body, String method, String principal, String stream, String upload) {}

  /** A turn that has run. It has read so much of its upload, and perhaps its end. */
  private record Run(Request request, String read, boolean whole) {}

  /** One call, and what it has got. */
  private static final class Request {
    private int id;
    private Form form;
    private boolean repeatable;
    private boolean replyHasStream;
    private Payload reply;
    private ErrorCode refusal;
    private String storedBody;

    boolean sendsDigest() {
      return repeatable && form.body == null && form.upload != null;
    }

    @Override
    public String toString() {
      return "request " + id + " of " + form + (repeatable ? ", repeatable" : "");
    }
  }

  @Override
  public void prepare(Users users) {
    this.users = users;
    actors = new WatchedActors(users, "repeat/", new ActorOptions());
  }

  @Override
  public Future<?> deploy(Borough node, Vertx vertx) {
    return actors.deploy(node, vertx);
  }

  @Override
  public void start(Users users) {
    users.repeat("named request", 80, (node, id) -> {
      boolean isNew = requests.isEmpty() || users.random().nextInt(3) == 0;
      Request earlier = isNew ? null : users.recent(requests);
      return isNew ? send(node, (int) id, vary(new Form(null, null, null, oneOf("body", "data"), null), 2))
          : send(node, earlier.id, vary(earlier.form, 6));
    }, ErrorCode.TURN_FAILED, ErrorCode.ACTIVATION_FAILED); // a turn fails with its upload
  }

  private String oneOf(String... values) {
    return values[users.random().nextInt(values.length)];
  }

  /** Draws each part of a form anew in one of so many cases. */
  private Form vary(Form form, int oneIn) {
    BooleanSupplier keeps = () -> users.random().nextInt(oneIn) > 0;
    return new Form(keeps.getAsBoolean() ? form.body : oneOf(null, "a", "b"),
        keeps.getAsBoolean() ? form.method : oneOf(null, "m", "n"),
        keeps.getAsBoolean() ? form.principal : oneOf(null, "ann", "bob"), form.stream,
        keeps.getAsBoolean() && keeps.getAsBoolean() ? form.upload : oneOf(UPLOADS.toArray(String[]::new)));
  }

  private static String partitionOf(int id) {
    return "repeat/" + id % 2;
  }

  private Future<String> send(Borough node, int id, Form form) {
    Request request = new Request();
    request.id = id;
    request.form = form;
    request.repeatable = users.random().nextBoolean();
    request.replyHasStream = users.random().nextInt(10) == 0;
    requests.add(request);
    Payload payload = Payload.of(form.body);
    if (form.method != null) {
      payload.headers().set(ServiceActor.METHOD, form.method);
    }
    if (form.upload != null) {
      payload.stream(form.stream, request.repeatable ? new Upload.Repeatable(form.upload) : new Upload(form.upload));
    }
    RequestOptions options = users.deadline().setRequestId(oneOf("id" + id, "id" + id, "\"id" + id + "\""))
        .setPrincipal(form.principal == null ? null : Principal.of(form.principal));
    Script turn =
        (actor, call) -> read(request, call.payload().stream(form.stream)).map(run -> write(actor, call, run));
    return node.request(partitionOf(id), actors.scripted(payload, options, turn), options).map(reply -> {
      request.reply = reply;
      return request + " gets " + WatchedActors.bodyOf(reply);
    }).recover(cause -> {
      ErrorCode code = Failures.of(cause).code();
      if (code != ErrorCode.REQUEST_ID_REUSED && code != ErrorCode.REPLY_HAD_STREAMS) {
        return Future.failedFuture(cause);
      }
      request.refusal = code;
      request.storedBody = ((RejectedException) cause).storedBody().map(Buffer::toString).orElse(null);
      return Future.succeededFuture(request + " gets " + code);
    });
  }

  /** Reads nothing of an upload, its first chunk, or all of it. */
  private Future<Run> read(Request request, ReadStream<Buffer> upload) {
    int how = users.random().nextInt(4);
    if (upload == null || how == 0) {
      return Future.succeededFuture(new Run(request, "", upload == null));
    } else if (how == 1 && !request.form.upload.isEmpty()) {
      return Future.future(read -> upload.pause().exceptionHandler(read::tryFail)
          .handler(chunk -> read.tryComplete(new Run(request, chunk.toString(), false))).fetch(1));
    }
    Future<String> all = upload.collect(Collectors.mapping(Buffer::toString, Collectors.joining()));
    return all.map(text -> new Run(request, text, true));
  }

  /** Stores a new value under the request's id, and replies with it. The reply has headers that Borough replaces. */
  private Payload write(Actor actor, ReadTurn turn, Run run) {
    String value = "run" + runs.size();
    runs.put(value, run);
    actor.write(turn, value);
    ((Turn) turn).put(Buffer.buffer(value), Buffer.buffer(Integer.toString(run.request.id)));
    Payload reply = Payload.of(value);
    reply.headers().set("own", value).set(oneOf("other", "borough-revision", "borough-replayed", "borough-kept-until"),
        "of another reply");
    return run.request.replyHasStream ? reply.stream(WatchedActors.STREAM, new Upload("reply")) : reply;
  }

  @Override
  public String verify(Users users) {
    for (Request early : List.copyOf(requests.subList(0, Math.min(5, requests.size())))) { // kept past its deadline
      users.cluster().await(users.cluster().clients().get(0).call(node -> send(node, early.id, early.form))
          .otherwiseEmpty());
    }
    Map<Integer, String> values = new HashMap<>();
    Stream.of(0, 1).forEach(each -> actors.stored(partitionOf(each)).forEach((value, id) -> {
      if (runs.containsKey(value)) {
        assertThat(values.put(Integer.valueOf(id), value)).as("id %s took effect twice", id).isNull();
      }
    }));
    Map<Integer, String> revisions = new HashMap<>();
    requests.stream().filter(each -> each.reply != null || each.refusal != null).forEach(request -> {
      assertThat(values).as("the effect that %s has learnt of", request).containsKey(request.id);
      verify(request, values.get(request.id));
      if (request.reply != null) {
        String revision = request.reply.headers().get("borough-revision");
        assertThat(revision).matches("\\d+").isEqualTo(revisions.computeIfAbsent(request.id, first -> revision));
      }
    });
    ActorDrill.run(users, actors, "kept", this::aReplyIsKeptForTenMinutesIfItsTurnHasWritten);
    return requests.size() + " requests with " + values.size() + " ids";
  }

  private void verify(Request request, String value) {
    Run run = runs.get(value);
    String what = request + " after " + run;
    if (request.refusal == ErrorCode.REQUEST_ID_REUSED) {
      // A turn that has read the last chunk of its upload may have seen the end too.
      assertThat(isSame(request.form, run, run.read.equals(run.request.form.upload) && !run.read.isEmpty()))
          .as("%s is refused, but the same", what).isFalse();
      Probes.reached("an id is refused for its stream alone", hasSameHead(request.form, run.request.form));
    } else if (request.refusal == ErrorCode.REPLY_HAD_STREAMS) {
      assertThat(run.request.replyHasStream && hasSameHead(request.form, run.request.form)).as(what).isTrue();
      assertThat(request.storedBody).as(what).isEqualTo(value);
    } else {
      assertThat(isSame(request.form, run, false)).as("%s is answered, but another", what).isTrue();
      assertThat(List.of(request.reply.body(), request.reply.headers().get("own"))).as(what).containsOnly(value);
      boolean isReplay = request != run.request || request.reply.headers().contains("borough-replayed");
      assertThat(request.reply.headers().getAll("borough-replayed")).as(what)
          .isEqualTo(isReplay ? List.of("true") : List.of());
      assertThat(request.reply.streamNames()).as(what).hasSize(run.request.replyHasStream ? 1 : 0);
      assertThat(request.reply.headers().getAll("borough-kept-until")).as(what).singleElement().asString()
          .startsWith("20");
    }
  }

  /** A reply for nobody is for anybody. */
  private static boolean hasSameHead(Form form, Form first) {
    return Objects.equals(form.body, first.body) && Objects.equals(form.method, first.method)
        && (first.principal == null || first.principal.equals(form.principal));
  }

  /** An upload counts as far as the turn has read it, and an absent one is like an empty one. */
  private static boolean isSame(Form form, Run run, boolean sawEnd) {
    Form first = run.request.form;
    if (!hasSameHead(form, first)) {
      return false;
    } else if (form.body != null && form.stream.equals("body") && (form.upload == null || first.upload == null)) {
      return true; // HTTP repeats a body in this stream, which the same request from Java lacks
    }
    String upload = Objects.toString(form.upload, "");
    return run.request.sendsDigest() ? upload.equals(first.upload)
        : run.whole || sawEnd ? upload.equals(run.read) : upload.startsWith(run.read);
  }

  private void aReplyIsKeptForTenMinutesIfItsTurnHasWritten(ActorDrill drill) {
    RequestOptions named = new RequestOptions().setRequestId("id");
    drill.expect(drill.ask(named, GET), NONE);
    Instant earliest = Life.EPOCH.plusMillis(users.nowMs() + KEPT_MS);
    Future<String> keptUntil = drill.call(node -> actors.ask(node, drill.partition(), named, set("first"))
        .map(reply -> reply.headers().get("borough-kept-until")));
    Future<String> again = drill.ask(named, set("second"));
    drill.expect(again, NONE);
    assertThat(Instant.parse(keptUntil.result())).isBetween(earliest, earliest.plusMillis(ActorDrill.PROMPT_MS));
    drill.expect(drill.ask(named, GET), NONE);
    drill.expect(drill.read(GET), "first");
    drill.expectRise("turns.replayed.total", 2);
  }
}
