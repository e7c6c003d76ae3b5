package io.borough.verticles.release;

import io.borough.testing.NodeTest;
import java.io.IOException;
import java.util.List;

/** The newest record, which is the only one that the first tier has the time to open. */
@NodeTest
class ReleasedNodeTest extends ReleasedNodeContract {
  @Override
  List<Release> releases() throws IOException {
    List<Release> all = Release.all();
    return List.of(all.get(all.size() - 1));
  }
}
