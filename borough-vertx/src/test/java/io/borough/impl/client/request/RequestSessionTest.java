package io.borough.impl.client.request;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.testing.ManualTicker;
import io.borough.testing.UnitTest;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The number below which shards may release a node's replies. */
@UnitTest
class RequestSessionTest {
  private final ManualTicker ticker = new ManualTicker();
  private final RequestSession session = new RequestSession(ticker);

  @Test
  void theOldestOpenRequestHoldsBackTheRelease() {
    RequestSession.Numbered first = session.begin(5_000);
    RequestSession.Numbered second = session.begin(5_000);
    RequestSession.Numbered third = session.begin(5_000);
    assertThat(List.of(first, second, third)).extracting(each -> each.id().sequence()).containsExactly(1L, 2L, 3L);
    assertThat(first.firstOpen()).isEqualTo(1);

    session.end(second);
    assertThat(session.begin(5_000).firstOpen()).isEqualTo(1);
    session.end(first);
    assertThat(session.begin(5_000).firstOpen()).isEqualTo(3);
  }

  /** The context of an undeployed verticle never ends its requests. */
  @Test
  void aRequestThatNobodyEndsIsOpenUntilShortlyAfterItsDeadline() {
    session.begin(5_000);
    ticker.advanceMs(5_500);
    RequestSession.Numbered second = session.begin(5_000);
    session.end(second);
    ticker.advanceMs(1_000);

    assertThat(second.firstOpen()).isEqualTo(1);
    assertThat(session.begin(5_000).firstOpen()).isEqualTo(3);
  }
}
