package io.borough.verticles;

import io.borough.Borough;
import java.util.List;

/** Gives tests of other packages the schedules whose times a data node has yet to write. */
public final class NodeSchedules {
  private NodeSchedules() {}

  public static List<String> undeclaredOf(Borough dataNode) {
    return ((DataNode) dataNode).schedules().undeclared();
  }
}
