/**
 * The format of frames, and what a carrier of frames must do.
 *
 * <p>Thread: one at a time for each frame. Start reading at {@code Carrier} and {@code FrameWriter}.
 */
package io.borough.impl.transport.frame;
