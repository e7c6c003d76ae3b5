/**
 * The messenger, and what it keeps for each other node: connections, open calls and inboxes.
 *
 * <p>Thread: the messenger's event loop; messages may be sent from any. Start reading at {@code FrameMessenger}.
 */
package io.borough.impl.transport.peer;
