package io.borough.verticles.raft;

import io.borough.verticles.shard.replica.ShardLog;

/** Takes reports of a group and does nothing. */
public class IdleListener implements ShardLog.Listener {
  @Override
  public void changed() {}

  @Override
  public void applied() {}

  @Override
  public void failed(String what, Throwable cause) {}
}
