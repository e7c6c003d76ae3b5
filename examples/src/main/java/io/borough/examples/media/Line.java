package io.borough.examples.media;

/** A line of a log. Its sender numbers it, so a line that is sent again is stored once. */
public record Line(long number, String text) {}
