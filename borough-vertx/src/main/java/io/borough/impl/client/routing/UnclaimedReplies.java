package io.borough.impl.client.routing;

import io.borough.error.ErrorCode;
import io.borough.impl.message.HandlerMessages.HandlerReply;
import io.borough.impl.message.StorageMessages.ScanClose;
import io.borough.impl.message.StorageMessages.ScanPage;
import io.borough.impl.message.StreamMessages.StreamReset;
import io.borough.impl.topology.BusId;
import io.borough.impl.transport.Messenger;
import io.borough.impl.wire.WireMessage;

/** The replies that no caller takes, because they are late or because another attempt decides. Thread: any. */
public final class UnclaimedReplies {
  private UnclaimedReplies() {}

  /** Releases what a reply still holds on its sender: an open scan, or unread streams. */
  public static void release(Messenger messenger, BusId from, WireMessage reply) {
    if (reply instanceof ScanPage page) {
      messenger.send(from, new ScanClose(page.scanId()));
    } else if (reply instanceof HandlerReply late) {
      late.payload().streams().forEach(stream -> messenger.send(from, new StreamReset(stream.streamId(), false,
          ErrorCode.STREAM_RESET.number(), "the reply came after its deadline, or after another attempt")));
    }
  }
}
