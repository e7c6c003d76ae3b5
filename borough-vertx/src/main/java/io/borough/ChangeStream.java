package io.borough;

import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.streams.ReadStream;
import org.jspecify.annotations.Nullable;

/**
 * A change feed: what is written to one partition, or to all partitions with a prefix, as a stream with backpressure.
 *
 * <p>A partition's changes come in the order of their revisions, once and without holes, and only after their commit.
 * The changes of one write come together. A feed over a prefix has no order between partitions, and delivers what the
 * other shards have while one is unavailable. For the same reason the changes of a shard whose entries are complete may
 * come before {@link Change.Kind#SNAPSHOT_END}. A snapshot begins again with another {@link
 * Change.Kind#SNAPSHOT_BEGIN} when its node dies, when the reader takes nothing for {@code storage.scanIdleMs}, and
 * when a shard's entries take more than a day, unless it is {@linkplain ChangeOptions#setInterleaved interleaved}.
 *
 * <p>Made by {@link Partition#changes} and {@link Borough#changes}. The feed begins at once, and holds its first
 * changes until {@link #handler} sets a handler or the stream is piped. It reads one page ahead for each shard: 256 KiB
 * or one larger write, and for all shards together about 6 MiB and up to four larger writes. During a snapshot it holds
 * up to 1 MiB more of each shard's changes, and all feeds of a node 8 MiB together. A slow reader falls behind
 * in the history, and costs other nodes no memory.
 *
 * <p>Thread: handlers run on the context on which the feed was made; methods may be called from any thread.
 *
 * <p>The feed goes on through elections, moves, overload, and the death or restart of other nodes, and waits without a
 * limit for a shard that is unavailable. It ends when it is {@linkplain #close() closed}, when its verticle is
 * undeployed, or by calling its exception handler once, between two writes:
 *
 * <ul>
 *   <li>{@code COMPACTED}: no replica has the changes after the cursor any more, and the options do not ask to {@link
 *       ChangeOptions#setStartOver start over}. A replica that does not answer is awaited for five seconds,
 *       and one that is overloaded until it serves;
 *   <li>{@code INVALID_CURSOR}: the cursor is of another partition, prefix or cluster, or lies beyond the last write.
 *       In a cluster that was restored or recovered, the cursor of another cluster is {@code COMPACTED} instead;
 *   <li>{@code INVALID_ARGUMENT}, {@code NAME_INVALID} or {@code KEY_TOO_LARGE}: the options, the prefix or a bound of
 *       the range are invalid, or the name begins with {@code .view/}: the partitions of views have no feed;
 *   <li>{@code UNSUPPORTED}: no replica of a shard keeps a history;
 *   <li>{@code OVERLOADED}: the feeds of this node follow too many shards, more than half of {@code
 *       stream.maxPendingCalls};
 *   <li>{@code NOT_STARTED} or {@code STOPPED}: this node does not run. After its next start a new feed can resume.
 * </ul>
 *
 * <p>A handler that throws fails the feed at once, with a {@link io.borough.error.BoroughException} made from
 * the throwable. The {@linkplain #cursor() cursor} is then before the write of that change.
 */
public interface ChangeStream extends ReadStream<Change>, ItemStream<Change> {
  @Override
  ChangeStream exceptionHandler(@Nullable Handler<Throwable> handler);

  /** Sets the handler of the changes. To remove that of a feed that is not paused closes the feed, as a pipe does. */
  @Override
  ChangeStream handler(@Nullable Handler<Change> handler);

  @Override
  ChangeStream pause();

  @Override
  ChangeStream resume();

  @Override
  ChangeStream fetch(long amount);

  /** Sets a handler that is never called, because a feed has no end. */
  @Override
  ChangeStream endHandler(@Nullable Handler<@Nullable Void> endHandler);

  /**
   * Returns the position after the last write that was delivered whole. Within the handler's call for a write's
   * {@linkplain Change#last() last} change, the cursor includes that write. It also moves over writes that are not the
   * feed's, and stays readable after the feed has ended. Until a feed from now has started, its cursor is at the
   * beginning of each shard that has not answered: a feed that resumes there has earlier writes too, or is {@code
   * COMPACTED}.
   *
   * @return the position; null only for a feed without a cursor, before it has {@linkplain #started() started} or has
   *     delivered its {@link Change.Kind#SNAPSHOT_BEGIN}
   */
  @Nullable ChangeCursor cursor();

  /**
   * Returns when the feed's position is fixed. The feed has every write that begins afterwards, as a change or in its
   * snapshot. A feed from now has no write that was acknowledged before the feed was made. For a feed after a cursor,
   * every shard has then accepted the cursor, or the feed starts over.
   *
   * @return completes on the caller's context, also without a handler. Only a feed that begins with a snapshot starts
   *     while a shard is unavailable. Fails as the feed does if that happens first, and with {@code STOPPED} when the
   *     feed is closed first
   */
  Future<@Nullable Void> started();

  /**
   * Ends the feed without calling a handler. Closing again is no error.
   *
   * @return completes on the caller's context, when no handler will be called any more. Never fails
   */
  @Override
  Future<@Nullable Void> close();
}
