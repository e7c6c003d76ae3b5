package io.borough.verticles.s3;

import io.borough.testing.LayerRules;
import io.borough.testing.UnitTest;

@UnitTest
class S3LayersTest extends LayerRules {
}
