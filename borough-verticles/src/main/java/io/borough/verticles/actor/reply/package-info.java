/**
 * The replies of turns and handlers: how they are stored and matched to a repeated request, how refusals are sent, and
 * how large the next replies are likely to be.
 *
 * <p>Threads: as each class says. Start reading at {@code StoredReply}.
 */
package io.borough.verticles.actor.reply;
