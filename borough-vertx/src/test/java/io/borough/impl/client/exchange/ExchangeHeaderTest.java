package io.borough.impl.client.exchange;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Exchange.Position;
import io.borough.impl.http.route.PassedHeaders;
import io.borough.testing.UnitTest;
import io.vertx.core.MultiMap;
import org.junit.jupiter.api.Test;

@UnitTest
class ExchangeHeaderTest {
  @Test
  void anHttpClientCannotMarkItsRequestAsAnExchange() {
    String id = "0f8fad5b-d9cb-469f-a165-70867728950e";
    MultiMap sent = MultiMap.caseInsensitiveMultiMap().add("Borough-Exchange", id + " 7");
    assertThat(ExchangeHeader.read(sent)).isEqualTo(new Position(id, 7));

    MultiMap passed = MultiMap.caseInsensitiveMultiMap();
    PassedHeaders.copy(sent, passed);
    assertThat(ExchangeHeader.read(passed)).isNull();
  }
}
