package io.borough.verticles;

import io.borough.testing.LayerRules;
import io.borough.testing.UnitTest;

@UnitTest
class ToolsLayersTest extends LayerRules {
}
