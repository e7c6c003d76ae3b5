package io.borough.impl.spi;

/** A payload that can be told that it is a reply. An unreadable item of a reply is no fault of the request. */
public interface ReplyMark {
  void markAsReply();
}
