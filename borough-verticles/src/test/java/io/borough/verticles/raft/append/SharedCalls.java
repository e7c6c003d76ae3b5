package io.borough.verticles.raft.append;

import org.apache.ratis.thirdparty.io.grpc.Channel;
import org.apache.ratis.thirdparty.io.grpc.ClientInterceptors;
import org.apache.ratis.thirdparty.io.grpc.stub.MetadataUtils;

/** Lets a test speak for a leader on a shared stream. */
public final class SharedCalls {
  private SharedCalls() {}

  /** Returns a channel whose calls have the header of a shared stream. */
  public static Channel on(Channel channel) {
    return ClientInterceptors.intercept(channel, MetadataUtils.newAttachHeadersInterceptor(SharedStream.headers()));
  }
}
