package io.borough.verticles.cluster.values;

import static io.borough.impl.recording.DescribedCall.plain;
import static io.borough.testing.Futures.await;
import static io.borough.testing.Futures.failure;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Internal;
import io.borough.ServiceActor;
import io.borough.Turn;
import io.borough.Value;
import io.borough.error.HandlerException;
import io.borough.options.RequestOptions;
import io.borough.testing.Futures;
import io.borough.testing.NodeTest;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Each method that records a call refuses a function with logic, and nothing is written or sent. */
@NodeTest
class RecordedLogicTest {
  @RegisterExtension
  static final ServiceNode NODE = new ServiceNode();

  private static final String ADVICE = "Logic belongs in the called method";
  private static final RequestOptions PATIENT = new RequestOptions().setTimeoutMs(30_000);
  private static final List<Consumer<Turn>> WRONG = List.of(
      turn -> turn.send(Shelf.class, "rack/other", RecordedLogicTest::takeIfThere),
      turn -> turn.send(Shelf.class, "rack/other", shelf -> shelf.take(1))
          .onRefusal(Shelf.class, RecordedLogicTest::takeIfThere),
      turn -> turn.setTimer("later", Duration.ofDays(1), Shelf.class, RecordedLogicTest::takeIfThere),
      turn -> turn.callBlockingTask("count", Shelf.class, shelf -> Math.min(shelf.take(1), 3)),
      turn -> turn.ask(Shelf.class, "rack/other", plain(shelf -> Math.min(shelf.take(1), 3))),
      turn -> turn.ask(Shelf.class, "rack/other", plain(shelf -> shelf.take(1)))
          .onSuccess(Shelf.class, (shelf, left) -> shelf.take(Math.min(left, 3))),
      turn -> turn.ask(Shelf.class, "rack/other", plain(RecordedLogicTest::alwaysTrue))
          .onSuccess(Shelf.class, Shelf::told),
      // these callbacks would get a null that the function has turned into false
      turn -> turn.ask(Shelf.class, "rack/other", plain(shelf -> Boolean.TRUE.equals(shelf.echo(null))))
          .onSuccess(Shelf.class, Shelf::echo),
      turn -> turn.ask(Shelf.class, "rack/other", plain(shelf -> shelf.echo(null)))
          .onSuccess(Shelf.class, (shelf, answer) -> shelf.echo(Boolean.TRUE.equals(answer))));

  interface Shelf {
    boolean has(int count);

    int take(int count);

    @Internal
    void told(boolean has);

    Boolean echo(Boolean answer);

    void askForEcho(Boolean answer);

    List<Boolean> answers();

    void takeAndRecord(int wrong);
  }

  private static final class ShelfActor extends ServiceActor implements Shelf {
    private final Value<Integer> left = declareValue("left", Integer.class, 10);
    private final List<Boolean> answers = new ArrayList<>();

    @Override
    public boolean has(int count) {
      return left.get() >= count;
    }

    @Override
    public int take(int count) {
      return left.update(before -> before - count);
    }

    @Override
    public void told(boolean has) {
      answers.add(has);
    }

    @Override
    public Boolean echo(Boolean answer) {
      return answer;
    }

    @Override
    public void askForEcho(Boolean answer) {
      turn().ask(Shelf.class, "rack/echo", plain(shelf -> Boolean.TRUE.equals(shelf.echo(answer))))
          .onSuccess(Shelf.class, Shelf::told);
      turn().ask(Shelf.class, "rack/echo", plain(shelf -> shelf.echo(answer)))
          .onSuccess(Shelf.class, (shelf, echoed) -> shelf.told(Boolean.TRUE.equals(echoed)));
    }

    @Override
    public List<Boolean> answers() {
      return List.copyOf(answers);
    }

    @Override
    public void takeAndRecord(int wrong) {
      take(1);
      WRONG.get(wrong).accept(turn());
    }
  }

  @BeforeAll
  static void deploy() {
    await(NODE.borough().deployService("rack/*", Shelf.class, ShelfActor::new, new DeploymentOptions()));
  }

  private static void takeIfThere(Shelf shelf) {
    if (shelf.has(2)) {
      shelf.take(2);
    }
  }

  private static boolean alwaysTrue(Shelf shelf) {
    shelf.has(99);
    return true;
  }

  private static <R> Future<R> call(String partition, Function<Shelf, R> function) {
    return NODE.borough().call(Shelf.class, partition, PATIENT, function);
  }

  @Test
  void aTurnWithSuchAFunctionWritesNothing() {
    for (int i = 0; i < WRONG.size(); i++) {
      int wrong = i;
      assertThat(failure(NODE.borough().run(Shelf.class, "rack/turn", PATIENT, shelf -> shelf.takeAndRecord(wrong))))
          .as("function %d", wrong).hasMessageContaining(ADVICE);
    }
    assertThat(await(call("rack/turn", shelf -> shelf.take(0))).intValue()).isEqualTo(10);
  }

  @Test
  void callAndRunSendNothing() {
    assertThat(failure(call("rack/call", shelf -> Math.min(shelf.take(1), 3)))).hasMessageContaining(ADVICE);
    assertThat(failure(NODE.borough().run(Shelf.class, "rack/call", RecordedLogicTest::takeIfThere)))
        .hasMessageContaining(ADVICE);
    assertThat(await(call("rack/call", shelf -> shelf.take(0))).intValue()).isEqualTo(10);
  }

  @Test
  void callGivesAComparisonWithTrueItsResultAndFalseForNull() {
    for (Boolean answer : new Boolean[] {true, false, null}) {
      Boolean compared = await(call("rack/echo", shelf -> Boolean.TRUE.equals(shelf.echo(answer))));
      assertThat(compared).isEqualTo(Boolean.TRUE.equals(answer));
    }
  }

  @Test
  void aCallbackGetsTheResultOfAComparisonWithTrueAndNullBecomesADeadLetter() {
    for (Boolean answer : new Boolean[] {true, false, null}) {
      String partition = "rack/compare-" + answer;
      await(NODE.borough().run(Shelf.class, partition, PATIENT, shelf -> shelf.askForEcho(answer)));

      ConditionFactory soon = Awaitility.await(partition).atMost(Futures.PATIENCE);
      if (answer == null) {
        soon.until(() -> await(NODE.borough().partition(partition).deadLetters(0, 9)).size() == 2);
      } else {
        soon.until(() -> await(call(partition, Shelf::answers)), List.of(answer, answer)::equals);
      }
    }
  }

  private static int quantity(String text) {
    if (!text.matches("[0-9]")) {
      throw new HandlerException(400, "NO_NUMBER", text);
    }
    return Integer.parseInt(text);
  }

  private static int takeOrOne(String text) {
    return await(call("rack/catch", shelf -> {
      try {
        return shelf.take(quantity(text));
      } catch (HandlerException e) {
        return shelf.take(1);
      }
    }));
  }

  @Test
  void aCatchMayChooseAnotherCallWhenAnArgumentThrows() {
    assertThat(takeOrOne("3")).isEqualTo(7);
    assertThat(takeOrOne("many")).isEqualTo(6);
  }

  @Test
  void callGivesWhatAFunctionReturnsThatIgnoresTheResult() {
    assertThat(await(call("rack/true", RecordedLogicTest::alwaysTrue)).booleanValue()).isTrue();
  }
}
