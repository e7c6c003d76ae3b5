/**
 * The replies of turns: how they are stored, and matched to a repeated request.
 *
 * <p>Threads: as each class says. Start reading at {@code StoredReply}.
 */
package io.borough.verticles.actor.reply;
