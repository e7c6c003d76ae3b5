package io.borough.examples.peers.pekko;

/** Marks the messages, events and states that Pekko's Jackson serializer writes as JSON. */
public interface JsonSerializable {}
