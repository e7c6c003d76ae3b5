package io.borough.verticles.simulation.workload.work;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Answer;
import io.borough.Borough;
import io.borough.Internal;
import io.borough.MessageFailure;
import io.borough.PartitionActor;
import io.borough.Payload;
import io.borough.ServiceActor;
import io.borough.Subscribers;
import io.borough.Turn;
import io.borough.Value;
import io.borough.error.ErrorCode;
import io.borough.error.HandlerException;
import io.borough.impl.error.Failures;
import io.borough.options.ActorOptions;
import io.borough.testing.NodeTest;
import io.borough.verticles.simulation.Scenario;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.streams.ReadStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Questions of actors with and without interfaces, and the limits of what a library's turn may do. */
@NodeTest
class SimulatedAnswersTest {
  private static final Duration PATIENCE = Duration.ofMinutes(5);
  private static final String ASKER = "plain/asker";
  private static final String RECEIVER = "plain/receiver";
  private static final Buffer KEY = Buffer.buffer("k");

  @RegisterExtension
  private final Scenario scenario = new Scenario();
  private final List<Answer> answers = new ArrayList<>(); // of committed turns
  private Consumer<Turn> script;
  private Function<Turn, Payload> reply = turn -> Payload.of("reply to " + turn.payload().body(String.class));
  private boolean failsAnswers;
  private int failedAnswers;
  private Borough borough;

  interface Asker {
    Future<Void> begin();
  }

  interface AskerWithCallback extends Asker {
    @Internal
    Future<Void> answered();
  }

  interface Peer {
    Future<Void> order(String from);

    Future<Void> make();

    Future<String> log();

    @Internal
    Future<Void> failed(MessageFailure failure);
  }

  private static final class BrokenPeer extends ServiceActor implements Peer {
    private final Value<String> log = declareValue("log", String.class, "");

    @Override
    public Future<Void> order(String from) {
      turn().ask(Peer.class, from, Peer::make).onFailure(Peer.class, Peer::failed);
      return Future.succeededFuture();
    }

    @Override
    public Future<Void> make() {
      log.set("lost");
      return Future.failedFuture(TurnLog.PLANNED + "of a question");
    }

    @Override
    public Future<String> log() {
      return Future.succeededFuture(log.get());
    }

    @Override
    public Future<Void> failed(MessageFailure failure) {
      log.set(log.get() + failure.reason() + " " + turn().answer().refusal().status() + " " + failure.partition());
      return Future.succeededFuture();
    }
  }

  private class AskerActor extends ServiceActor implements Asker {
    @Override
    public Future<Void> begin() {
      script.accept(turn());
      return Future.succeededFuture();
    }
  }

  private final class AskerWithCallbackActor extends AskerActor implements AskerWithCallback {
    @Override
    public Future<Void> answered() {
      note(turn());
      return Future.succeededFuture();
    }
  }

  private final class Plain extends PartitionActor {
    @Override
    public Future<Payload> turn(Turn turn) {
      if (turn.answer() != null) {
        assertThat(turn.payload().body(String.class)).isEqualTo("context");
        note(turn);
      } else if (turn.sender() != null) {
        return Future.succeededFuture(reply.apply(turn.put(KEY, KEY)));
      } else {
        return Future.succeededFuture(turn).<Payload>map(same -> {
          script.accept(turn.put(KEY, KEY));
          return null;
        }).otherwiseEmpty(); // bad input fails the turn although the actor catches the exception
      }
      return Future.succeededFuture();
    }
  }

  private void note(Turn turn) {
    if (failsAnswers) {
      failedAnswers++;
      throw new IllegalStateException(TurnLog.PLANNED + "of an answer");
    }
    Answer answer = turn.answer();
    turn.onCommit(revision -> answers.add(answer));
  }

  private void start() {
    scenario.cluster().onStart(node -> node.borough()
        .deployActor("plain/*", Plain::new, new ActorOptions().setMaxMessageAttempts(100))).start(1);
    borough = scenario.borough(scenario.cluster().node(0));
  }

  private String deployAsker() {
    return scenario.await(
        borough.deployService("typed/*", AskerWithCallback.class, AskerWithCallbackActor::new, new ActorOptions()));
  }

  private void run(Consumer<Turn> turn) {
    script = turn;
    scenario.await(borough.request(ASKER, Payload.of(null)));
  }

  private void ask(String receiver) {
    run(turn -> turn.ask(receiver, Payload.of("question"), Payload.of("context")));
  }

  private void askTyped(String receiver) {
    script = turn -> turn.ask(Asker.class, receiver, Asker::begin)
        .onSuccess(AskerWithCallback.class, AskerWithCallback::answered)
        .onFailure(AskerWithCallback.class, AskerWithCallback::answered);
    scenario.await(borough.service(Asker.class, "typed/1").begin());
  }

  private Answer onlyAnswer() {
    scenario.until(PATIENCE, () -> !answers.isEmpty());
    scenario.cluster().runFor(Duration.ofSeconds(3));
    assertThat(answers).hasSize(1);
    return answers.remove(0);
  }

  private void assertRefused(ErrorCode code, Consumer<Turn> turn) {
    script = turn;
    Throwable failure = scenario.await(
        borough.request(ASKER, Payload.of(null)).transform(ended -> Future.succeededFuture(ended.cause())));
    assertThat(failure).isNotNull();
    assertThat(Failures.of(failure).code()).isEqualTo(code);
    assertThat(scenario.await(borough.partition(ASKER).get(KEY))).isNull();
  }

  @Test
  void actorsWithoutInterfacesGetRepliesAndRefusals() {
    start();
    ask(RECEIVER);
    assertThat(onlyAnswer()).returns(RECEIVER, Answer::partition)
        .returns("reply to question", answer -> answer.reply().body(String.class));
    reply = turn -> null;
    ask(ASKER);
    assertThat(onlyAnswer().reply().rawBody()).isNull();
    reply = turn -> {
      throw new HandlerException(409, "NO", "no");
    };
    ask(RECEIVER);
    assertThat(onlyAnswer().refusal().reason()).isEqualTo("NO");
  }

  @Test
  void aQuestionThatFailsTooOftenIsRefused() {
    start();
    scenario.await(
        borough.deployService("peer/*", Peer.class, BrokenPeer::new, new ActorOptions().setMaxMessageAttempts(2)));
    Peer asker = borough.service(Peer.class, "peer/a");
    scenario.await(asker.order("peer/b"));
    scenario.cluster().runFor(Duration.ofMinutes(1));

    assertThat(scenario.await(asker.log())).isEqualTo("TOO_MANY_FAILURES 500 peer/b");
    assertThat(scenario.await(borough.service(Peer.class, "peer/b").log())).isEmpty();
  }

  @Test
  void aCallbackGetsNoResultButOneValueOrNone() {
    start();
    deployAsker();
    ReadStream<Buffer> stream = new Subscribers<Buffer>().add();
    for (Payload unusable : List.of(Payload.of(JsonArray.of()), Payload.of(JsonArray.of(1, 2)), Payload.of("text"),
        Payload.of(null).stream("s", stream))) {
      reply = turn -> unusable;
      askTyped(RECEIVER);
      assertThat(onlyAnswer().refusal().reason()).isEqualTo(Answer.UNUSABLE_RESULT);
      assertThat(scenario.await(borough.partition(RECEIVER).get(KEY))).isNull();
    }
    reply = turn -> null;
    askTyped(RECEIVER);
    assertThat(onlyAnswer().json()).isEqualTo("null");
  }

  @Test
  void aQuestionWaitsForAMissingReceiverAndKeepsItsCallback() {
    start();
    String deployment = deployAsker();
    askTyped("late/1");
    scenario.await(scenario.cluster().node(0).vertx().undeploy(deployment));
    scenario.cluster().world().expectError("Admission: The deployment is refused");
    Throwable refusal = scenario.await(
        borough.deployService("typed/*", Asker.class, AskerActor::new, new ActorOptions())
            .transform(ended -> Future.succeededFuture(ended.cause())));
    assertThat(refusal).hasMessageContaining("answered")
        .returns(ErrorCode.INCOMPATIBLE_SCHEMA, failure -> Failures.of(failure).code());

    deployAsker();
    reply = turn -> null;
    scenario.await(borough.deployActor("late/*", Plain::new, new ActorOptions()));
    assertThat(onlyAnswer().succeeded()).isTrue();
  }

  @Test
  void anAnswerOnItsWayOutlivesDropsAndErasuresAsAnyMessageDoes() {
    start();
    List<Function<String, Future<?>>> removals =
        List.of(name -> borough.partition(name).drop(), name -> borough.admin().startErasure(name));
    for (Function<String, Future<?>> removal : removals) {
      failsAnswers = true;
      failedAnswers = 0;
      ask(RECEIVER);
      scenario.until(PATIENCE, () -> failedAnswers > 0);
      scenario.await(removal.apply(ASKER));
      scenario.await(removal.apply(RECEIVER));
      failsAnswers = false;
      assertThat(onlyAnswer().succeeded()).isTrue();
      assertThat(scenario.await(borough.partition(RECEIVER).get(KEY))).as("the write of a repeated question").isNull();
    }
  }

  @Test
  void anErasureRemovesAPartitionsAnswerToItself() {
    start();
    failsAnswers = true;
    ask(ASKER);
    scenario.until(PATIENCE, () -> failedAnswers > 0);
    scenario.await(borough.admin().startErasure(ASKER));
    assertThat(scenario.await(borough.partition(ASKER).outbox(null, 9))).isEmpty();
  }

  @Test
  void badInputFailsTheTurn() {
    start();
    assertRefused(ErrorCode.INVALID_ARGUMENT, turn -> turn.ask(RECEIVER, Payload.of(null), null));
    for (String cause : List.of("", "x".repeat(1_025))) {
      assertRefused(ErrorCode.INVALID_ARGUMENT, turn -> turn.setCause(cause));
      assertRefused(ErrorCode.INVALID_ARGUMENT, turn -> turn.deriveNextId(cause));
    }
    for (String name : new String[] {null, "", "a b", "x".repeat(65)}) {
      assertRefused(ErrorCode.INVALID_ARGUMENT, turn -> turn.setNamedTimer(name, PATIENCE));
    }
  }
}
