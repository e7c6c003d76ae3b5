package io.borough.junit5;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.borough.Answer;
import io.borough.Borough;
import io.borough.DeadLetter;
import io.borough.Internal;
import io.borough.MessageFailure;
import io.borough.ServiceActor;
import io.borough.Value;
import io.borough.error.HandlerException;
import io.borough.options.ActorOptions;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Messages whose results and refusals come back to the sender. */
@NodeTest
@BoroughTest(strict = true, callSeconds = 60)
class AnswersTest {
  private static final int MAX_OUTBOX = 8;
  private static volatile boolean refusesAnswers;

  interface Peer {
    Future<Void> order(String from, int length);

    Future<String> make(int length);

    Future<String> log();

    Future<Void> fillOutbox();

    @Internal
    Future<Void> made(String text, int length);

    @Internal
    Future<Void> failed(MessageFailure failure);
  }

  static final class PeerActor extends ServiceActor implements Peer {
    private final Value<String> log = declareValue("log", String.class, "");

    @Override
    public Future<Void> order(String from, int length) {
      turn().ask(Peer.class, from, other -> other.make(length))
          .onSuccess(Peer.class, (me, text) -> me.made(text, length)).onFailure(Peer.class, Peer::failed);
      return Future.succeededFuture();
    }

    @Override
    public Future<String> make(int length) {
      if (length < 0) {
        throw new HandlerException(409, "NEGATIVE", "no");
      }
      return note("make " + length).map(length == 0 ? null : "x".repeat(length));
    }

    @Override
    public Future<String> log() {
      return Future.succeededFuture(log.get());
    }

    @Override
    public Future<Void> fillOutbox() {
      for (int each = 0; each < MAX_OUTBOX; each++) {
        turn().sendAfter(Duration.ofDays(365), Peer.class, "peer/z", Peer::log);
      }
      return Future.succeededFuture();
    }

    @Override
    public Future<Void> made(String text, int length) {
      if (refusesAnswers) {
        throw new HandlerException(409, "CLOSED", "later");
      }
      Answer answer = turn().answer();
      return note(length + " " + text + " " + answer.json() + " " + answer.partition());
    }

    @Override
    public Future<Void> failed(MessageFailure failure) {
      return note(failure.reason() + " " + turn().answer().refusal().status() + " " + failure.partition());
    }

    private Future<Void> note(String text) {
      log.set(log.get() + text + ";");
      return Future.succeededFuture();
    }
  }

  @Deploy
  static Future<?> deploy(Borough node) {
    return node.deployService("peer/*", Peer.class, PeerActor::new,
        new ActorOptions().setMaxOutbox(MAX_OUTBOX));
  }

  @Test
  void resultsAndRefusalsComeBackInOrder(Borough borough, TestClock clock) {
    Peer asker = borough.service(Peer.class, "peer/a");
    List.of(2, 0, -1, 70_000).forEach(length -> asker.order("peer/b", length).await());
    clock.advance(Duration.ofSeconds(1));

    assertEquals("2 xx \"xx\" peer/b;0 null null peer/b;NEGATIVE 409 peer/b;UNUSABLE_RESULT 500 peer/b;",
        asker.log().await());
    assertEquals("make 2;make 0;", borough.service(Peer.class, "peer/b").log().await());
  }

  @Test
  void theRetryOfARefusedResultDoesNotAskAgain(Borough borough, TestClock clock) {
    Peer asker = borough.service(Peer.class, "peer/c");
    refusesAnswers = true;
    try {
      asker.order("peer/d", 1).await();
      clock.advance(Duration.ofSeconds(1));
    } finally {
      refusesAnswers = false;
    }
    DeadLetter letter = borough.partition("peer/c").deadLetters(0, 10).await().get(0);
    assertEquals("CLOSED", letter.refusal().reason());
    assertEquals(1, borough.admin().pending("peer/c").await().count("made"));

    borough.partition("peer/c").retryDeadLetter(letter.number()).await();
    clock.advance(Duration.ofSeconds(1));

    assertEquals("1 x \"x\" peer/d;", asker.log().await());
    assertEquals("make 1;", borough.service(Peer.class, "peer/d").log().await());
  }

  @Test
  void aReceiverWithAFullOutboxAnswers(Borough borough, TestClock clock) {
    Peer asker = borough.service(Peer.class, "peer/e");
    borough.service(Peer.class, "peer/f").fillOutbox().await();
    asker.order("peer/f", 1).await();
    clock.advance(Duration.ofSeconds(1));

    assertEquals("1 x \"x\" peer/f;", asker.log().await());
  }
}
