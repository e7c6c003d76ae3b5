package io.borough.verticles;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.impl.schema.Shape.Cases;
import io.borough.impl.transport.RefusalLog;
import io.borough.testing.UnitTest;
import io.borough.verticles.gateway.syntax.IntendedPath;
import org.junit.jupiter.api.Test;

/** Texts that read like prose and cannot be reworded, because other releases decide by them. */
@UnitTest
class ProtocolTextsTest {
  @Test
  void aRefusalByAnotherClusterBeginsWithTheseWords() {
    RefusalLog refusals = new RefusalLog();
    refusals.connection("h:1", RefusalLog.BY_PEER + "i.1 is a client");
    assertThat(refusals.byOtherCluster().isComplete()).isFalse();

    refusals.connection("h:1", RefusalLog.BY_PEER + "the cluster of i.1 is a, not b");
    assertThat(refusals.byOtherCluster().succeeded()).isTrue();
  }

  @Test
  void aGatewayRefusesAChangedPathWithTheseWords() {
    assertThat(IntendedPath.CHANGED).isEqualTo("a proxy changes the paths of requests, or the URL has a wrong prefix. "
        + "Nothing was done, because the request could reach another partition or key; see docs/operating/proxy.md");
  }

  @Test
  void aSchemaLocatesTheNameOfASubtypeWithTheseWords() {
    assertThat(Cases.INNER_FIELD).isEqualTo("the field ");
    assertThat(Cases.OUTER_FIELD).isEqualTo("the outer field ");
  }
}
