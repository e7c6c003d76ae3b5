package io.borough.verticles.cluster;

/** The result of {@link HiddenResults}. */
record HiddenResult() {}
