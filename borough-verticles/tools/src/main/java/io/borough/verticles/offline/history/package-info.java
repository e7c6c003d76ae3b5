/**
 * What the commands {@code history} and {@code rewind} say of a partition's past. Start with {@link
 * io.borough.verticles.offline.history.WriteEvents}. Everything runs on the command's thread, and may block.
 */
package io.borough.verticles.offline.history;
