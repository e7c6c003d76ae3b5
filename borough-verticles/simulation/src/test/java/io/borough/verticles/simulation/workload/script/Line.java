package io.borough.verticles.simulation.workload.script;

/** A booking or its reversal that has taken effect. The ticks order the lines of all journals. */
record Line(long tick, Booking booking, boolean reverses) {}
