package io.borough;

import io.borough.info.ViewInfo;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Rows that Borough derives from entries and keeps up to date, such as the orders by their status. {@link
 * Borough#view(String, int, String, ViewFunction)} declares a view, and {@link Borough#view(String)} reads it on any
 * node.
 *
 * <pre>{@code
 * View byStatus = borough.view("by-status");
 * byStatus.awaitCurrent(Duration.ofSeconds(5))
 *     .compose(current -> byStatus.list(new ScanOptions().setPrefix(Buffer.buffer("open")).setLimit(50)));
 * }</pre>
 *
 * <p>A view follows the change feed, so it lags behind the writes. It is stored in the partition {@code .view/NAME}.
 *
 * <p>Reads of rows, totals and groups fail with {@link io.borough.error.UnavailableException} {@code VIEW_BEHIND} and
 * the cause while the view is stuck, or has stored none of its changes for a minute. {@link #dated} reads it then.
 *
 * <p>Thread: any. Futures complete on the caller's context, and nothing is thrown. They fail as the reads of a {@link
 * Partition} do, and with {@link io.borough.error.RejectedException} {@code NO_SUCH_VIEW} when no node has declared the
 * view, or {@code VIEW_NAME_TAKEN} when its partition holds other entries.
 */
public interface View {
  /** The largest number of rows in a page. */
  int MAX_PAGE_ROWS = 1_000;

  /** {@return the view's name} */
  String name();

  /**
   * Reads the first page of a range, as {@link #list(ScanOptions, String)} does.
   *
   * @param options the range of the rows' keys, the direction and the limit
   * @return the first rows
   */
  Future<ViewPage> list(ScanOptions options);

  /**
   * Reads a page of rows, all as they were at one moment. Rows are ordered by their keys as unsigned bytes. The order
   * of rows with equal keys is unspecified, and the same at every call.
   *
   * <p>A view that is built again serves its former rows meanwhile. During its first build the call waits, and fails
   * with {@link io.borough.error.UnavailableException} {@code VIEW_BEHIND} after {@code requestTimeoutMs}.
   *
   * @param options the range of the rows' keys, the direction and the limit, which is 1 to {@value #MAX_PAGE_ROWS}.
   *     Without a limit a page has that many rows. Options that leave out keys or values are {@code INVALID_ARGUMENT}
   * @param cursor the {@link ViewPage#cursor()} of the previous page; null or empty for the first page. Other text is
   *     {@code INVALID_ARGUMENT}
   * @return the next rows: fewer than the limit when they have more than a megabyte together
   */
  Future<ViewPage> list(ScanOptions options, @Nullable String cursor);

  /**
   * Reads the count and the sums of the rows whose keys begin with some components. That takes one read, however many
   * rows there are. Totals change in the same write as their rows.
   *
   * <p>The call waits for the first build that has totals, as a list does. It fails with {@code NO_TOTALS} when the
   * view is not declared {@link ViewFunction#withTotals(Class) with totals}.
   *
   * @param prefix {@link ViewRow#keyOf} a record of the key's first components, or of all; empty for all rows. Other
   *     bytes are {@code INVALID_ARGUMENT}
   * @return the totals, which are 0 when no row has the prefix
   */
  Future<ViewTotals> totals(Buffer prefix);

  /**
   * Reads totals as {@link #totals(Buffer)} does, for a caller that has text.
   *
   * @param parts the key's first components, as {@link ViewTotals#parts()} shows them
   * @return the totals
   */
  Future<ViewTotals> totals(List<String> parts);

  /**
   * Reads a page of the groups that have one component more than a prefix, in the order of their keys. Waits and fails
   * as {@link #totals(Buffer)} does.
   *
   * @param prefix as for {@link #totals(Buffer)}, but not a whole key
   * @param options as for {@link #list(ScanOptions, String)}. The range is one of the groups' keys, which begin with
   *     the prefix
   * @param cursor the {@link ViewGroups#cursor()} of the previous page; null or empty for the first page
   * @return the next groups
   */
  Future<ViewGroups> groups(Buffer prefix, ScanOptions options, @Nullable String cursor);

  /**
   * Reads groups as {@link #groups(Buffer, ScanOptions, String)} does, for a caller that has text.
   *
   * @param parts the key's first components, as {@link ViewTotals#parts()} shows them
   * @param options the range of the groups' keys, the direction and the limit
   * @param cursor that of the previous page; null or empty for the first page
   * @return the next groups
   */
  Future<ViewGroups> groups(List<String> parts, ScanOptions options, @Nullable String cursor);

  /**
   * Reads a total or a page, and tells whether it is old. It also reads a view that is stuck or that no node keeps,
   * whose plain reads fail.
   *
   * <pre>{@code
   * revenue.dated(view -> view.totals(List.of("open")))
   *     .map(total -> total.value().count() + (total.isStale() ? ", as of " + total.lag() + " ago" : ""));
   * }</pre>
   *
   * <p>The call takes one read more, and the node measures the view's lag about once a second. It waits at most a
   * second for that, and does not fail because a followed shard is unavailable.
   *
   * @param read reads from its argument, which is this view in any state
   * @param <T> what it reads
   * @return that result, with the view's state and lag. Fails as the read does
   */
  <T extends @Nullable Object> Future<ViewReading<T>> dated(Function<View, Future<T>> read);

  /**
   * Waits until the view has every write that was acknowledged before this call, also the writes of requests and turns.
   * A list that begins afterwards shows them, on any node. The wait writes nothing.
   *
   * <p>The call also waits for a view that is being declared or built. After the timeout it fails with {@link
   * io.borough.error.UnavailableException} {@code VIEW_BEHIND}, whose message has the reason, or with {@code
   * NO_SUCH_VIEW}.
   *
   * @param timeout more than zero
   * @return completes when the view has the writes
   */
  Future<@Nullable Void> awaitCurrent(Duration timeout);

  /**
   * Waits until the view has one write and all earlier writes of its partition; otherwise as {@link #awaitCurrent}.
   * Fails also with {@code INVALID_ARGUMENT} when the view does not follow the partition, or when the partition's shard
   * has not reached the revision.
   *
   * @param partition the partition that was written
   * @param revision what the write has returned
   * @param timeout more than zero
   * @return completes when the view has the write
   */
  Future<@Nullable Void> awaitWrite(String partition, long revision, Duration timeout);

  /**
   * Returns the view's state, and measures its lag. Both are right also when no node keeps the view.
   *
   * @return the state at about the time of the call
   */
  Future<ViewInfo> info();

  /**
   * Removes the view with all its rows; a view that does not exist is no error. The nodes that have declared it stop
   * keeping it. It is built again when a node declares it afterwards, or starts with its declaration, so remove the
   * declaration from the application too.
   *
   * @return completes when the rows are removed; fails as a write of a {@link Partition} does
   */
  Future<@Nullable Void> remove();
}
