package io.borough.examples;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.Internal;
import io.borough.MessageFailure;
import io.borough.ServiceActor;
import io.borough.Value;
import io.borough.error.HandlerException;
import io.borough.junit5.BoroughTest;
import io.borough.junit5.Deploy;
import io.borough.junit5.TestClock;
import io.borough.testing.NodeTest;
import io.borough.testing.SmokeTest;
import io.vertx.core.Future;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Runs the guide's question. */
@NodeTest
@SmokeTest
@BoroughTest(strict = true, callSeconds = 60)
class AnswerRecipeTest {
  interface Pantry {
    int take(String item);
  }

  interface Cook {
    void fetch(String item);

    String notes();

    @Internal
    void got(int grams);

    @Internal
    void missed(MessageFailure why);
  }

  static final class PantryActor extends ServiceActor implements Pantry {
    @Override
    public int take(String item) {
      if (!item.equals("flour")) {
        throw new HandlerException(404, "NONE_LEFT", "there is no " + item);
      }
      return 500;
    }
  }

  static final class CookActor extends ServiceActor implements Cook {
    private final Value<String> notes = declareValue("notes", String.class, "");

    @Override
    public void fetch(String item) {
      // snippet: ask
      turn().askPlain(Pantry.class, "pantry/main", pantry -> pantry.take(item))
          .onSuccess(Cook.class, Cook::got)
          .onFailure(Cook.class, Cook::missed);
      // end
    }

    @Override
    public String notes() {
      return notes.get();
    }

    @Override
    public void got(int grams) {
      notes.set(notes.get() + grams + ";");
    }

    @Override
    public void missed(MessageFailure why) {
      notes.set(notes.get() + why.reason() + ";");
    }
  }

  @Deploy
  static Future<?> deploy(Borough node) {
    return Future.all(node.deployService("pantry/*", Pantry.class, PantryActor::new),
        node.deployService("cook/*", Cook.class, CookActor::new));
  }

  @Test
  void aResultAndARefusalCallTheirMethods(Borough borough, TestClock clock) {
    Cook cook = borough.service(Cook.class, "cook/ada");
    cook.fetch("flour");
    cook.fetch("saffron");
    clock.advance(Duration.ofSeconds(1));

    assertThat(cook.notes()).isEqualTo("500;NONE_LEFT;");
  }
}
