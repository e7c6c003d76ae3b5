package io.borough.examples.media;

/** Says that a majority of the nodes has stored a line. */
public record Ack(long number) {}
