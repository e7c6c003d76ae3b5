package io.borough.cluster;

import io.borough.testing.LayerRules;
import io.borough.testing.UnitTest;

@UnitTest
class ClusterLayersTest extends LayerRules {
}
