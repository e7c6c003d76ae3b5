package io.borough.verticles.release;

import io.borough.testing.NodeTest;
import java.io.IOException;
import java.util.List;

/** The newest record. {@link EarlierReleasedNodeTest} opens the others, in another JVM if there is one. */
@NodeTest
class ReleasedNodeTest extends ReleasedNodeContract {
  @Override
  List<Release> releases() throws IOException {
    List<Release> all = Release.all();
    return List.of(all.get(all.size() - 1));
  }
}
