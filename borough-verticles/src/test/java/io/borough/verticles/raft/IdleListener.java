package io.borough.verticles.raft;

import io.borough.verticles.raft.server.GroupStateMachine;

/** Takes reports of a group and does nothing. */
public class IdleListener implements GroupStateMachine.Listener {
  @Override
  public void changed() {}

  @Override
  public void applied() {}

  @Override
  public void snapshotDue() {}

  @Override
  public void failed(String what, Throwable cause) {}
}
