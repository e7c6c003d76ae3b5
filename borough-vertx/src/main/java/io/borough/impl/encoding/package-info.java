/**
 * The codecs behind {@link io.borough.codec.Codec}: the bytes of bodies, of declared state and of ordered keys, which
 * are part of the data format.
 *
 * <p>Threads: any. Start reading at {@code BodyCodec}, or at {@code StateCodecs}.
 */
package io.borough.impl.encoding;
