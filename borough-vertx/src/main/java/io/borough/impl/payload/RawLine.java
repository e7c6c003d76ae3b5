package io.borough.impl.payload;

import io.vertx.core.buffer.Buffer;

/**
 * An item that {@link JsonLines} neither encodes nor decodes.
 *
 * @param bytes one line that is not blank, without its line end
 */
public record RawLine(Buffer bytes) {}
