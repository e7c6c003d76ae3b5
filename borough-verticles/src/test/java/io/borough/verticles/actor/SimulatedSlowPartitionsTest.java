package io.borough.verticles.actor;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.testing.NodeTest;
import io.borough.verticles.kit.Waits;
import io.borough.verticles.simulation.Scenario;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.extension.RegisterExtension;

/** On virtual time, in which work takes none, another partition's timer is late by less than half a second. */
@NodeTest
class SimulatedSlowPartitionsTest extends SlowPartitionsContract {
  @RegisterExtension
  private final Scenario scenario = new Scenario();

  @BeforeEach
  void start() {
    deploy(scenario.borough(scenario.cluster().options(SlowPartitionsFixture::configure).start(1).node(0)));
  }

  @Override
  Waits waits() {
    return scenario;
  }

  @Override
  long heapBytes() {
    return scenario.cluster().node(0).life().ticker().environment().heapBytes();
  }

  @Override
  void timerWasLate(long ms) {
    super.timerWasLate(ms);
    assertThat(ms).isLessThan(500);
  }
}
