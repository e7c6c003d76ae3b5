package io.borough.verticles.metrics;

import java.util.function.LongSupplier;

/**
 * A metric that the node provides and the gateway publishes.
 *
 * @param name a Micrometer name such as {@code borough.disk.free.bytes}; a name that ends in {@code .total} is a
 *     counter
 * @param value returns the current value; called on any thread
 */
public record Gauge(String name, String description, LongSupplier value) {}
