package io.borough.workflows;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.impl.recording.DescribedCall;
import io.borough.testing.UnitTest;
import io.vertx.core.Future;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A workflow may change to {@code callPlain} and {@code callVoid} while it has open runs. */
@UnitTest
class RenamedStepsTest {
  interface Shop {
    Future<String> pay(int cents);

    Future<String> quote();

    String reserve(String item);

    void note(String text);
  }

  /** An overload of {@code call} for plain results would make its lambdas and method references ambiguous. */
  private static String released(Flow flow, String item) {
    String quote = flow.call("quote", Shop.class, "shop", Shop::quote).await();
    String again = flow.call("again", Shop.class, "shop", shop -> shop.quote()).await();
    String paid = flow.callTask("pay", Shop.class, shop -> shop.pay(5)).undo(shop -> shop.pay(-5)).await();
    String held = flow.call("hold", Shop.class, "shop", DescribedCall.plain(shop -> shop.reserve(item))).await();
    flow.call("note", Shop.class, "shop", DescribedCall.plainVoid(shop -> shop.note(held))).await();
    return quote + again + paid + held;
  }

  private static String renamed(Flow flow, String item) {
    String quote = flow.call("quote", Shop.class, "shop", Shop::quote).await();
    String again = flow.call("again", Shop.class, "shop", shop -> shop.quote()).await();
    String paid = flow.callTask("pay", Shop.class, shop -> shop.pay(5)).undo(shop -> shop.pay(-5)).await();
    String held = flow.callPlain("hold", Shop.class, "shop", shop -> shop.reserve(item)).await();
    flow.callVoid("note", Shop.class, "shop", shop -> shop.note(held)).await();
    return quote + again + paid + held;
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aRunStoresTheSameBytesAtWhicheverStepItsCodeChanges(boolean isNamed) {
    for (int change = 0; change < 5; change++) {
      RunInMemory kept = RunInMemory.of(isNamed, RenamedStepsTest::released);
      RunInMemory changed = RunInMemory.of(isNamed, RenamedStepsTest::released);
      for (int step = 0; step < 5; step++) {
        if (step == change) {
          kept.load(RenamedStepsTest::released);
          changed.load(RenamedStepsTest::renamed);
        }
        kept.succeed(kept.underWay.get(0));
        changed.succeed(changed.underWay.get(0));
        assertThat(changed.entries).as("step %d after a change at step %d", step, change).isEqualTo(kept.entries);
      }
      assertThat(changed.state()).isEqualTo(WorkflowState.SUCCEEDED);
      assertThat(changed.begun).hasSameSizeAs(kept.begun);
    }
  }
}
