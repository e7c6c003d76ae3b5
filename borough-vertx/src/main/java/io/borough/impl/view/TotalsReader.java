package io.borough.impl.view;

import io.borough.KeyRange;
import io.borough.ScanOptions;
import io.borough.ViewGroups;
import io.borough.ViewTotals;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.function.Function;

/** Reads the totals of one generation of a view. Thread: any. */
record TotalsReader(long generation, TotalsShape shape) {
  /** Returns the reader of the totals that a head serves, or null. */
  static TotalsReader of(ViewHead head) {
    return head == null || head.builds().servedTotals() == null ? null
        : new TotalsReader(head.builds().served(), head.builds().servedTotals());
  }

  /** Returns a caller's prefix. Throws {@code INVALID_ARGUMENT} unless it is a leading part of the key. */
  Buffer prefix(Function<TotalsShape, Buffer> given) {
    try {
      Buffer prefix = given.apply(shape);
      shape.depthOf(prefix);
      return prefix;
    } catch (IllegalArgumentException e) {
      throw ViewDeclaration.invalid("the prefix is not a leading part of the view's key " + shape.parts() + ": "
          + e.getMessage());
    }
  }

  /**
   * Reads a total together with the head. Completes with null when the head serves another generation.
   *
   * @param serves judges the head, and gives false if the total has to be read again
   */
  Future<ViewTotals> totals(ViewStore store, Buffer prefix, Function<ViewHead, Future<Boolean>> serves) {
    return store.partition()
        .getEntries(List.of(ViewLayout.HEAD, ViewLayout.totalKey(generation, shape.depthOf(prefix), prefix)))
        .compose(found -> {
          ViewHead head = found.get(0) == null ? null : store.decode(found.get(0));
          return !equals(of(head)) ? Future.<ViewTotals>succeededFuture() : serves.apply(head).map(served ->
              served ? shape.totalsOf(prefix, found.get(1) == null ? null : found.get(1).value()) : null);
        });
  }

  /** Reads a page of groups. Completes with null when the head serves another generation. */
  Future<ViewGroups> groups(ViewStore store, Buffer prefix, ScanOptions options, String cursor) {
    int depth = shape.depthOf(prefix) + 1;
    if (depth > shape.parts().size()) {
      throw ViewDeclaration.invalid("the prefix is a whole key " + shape.parts() + ", which has no groups below it");
    }
    Buffer after = ViewPager.positionOf(cursor, key -> isGroup(key, prefix, depth));
    ViewPager<ViewTotals> page = new ViewPager<>(options, after, ViewLayout::groupOf,
        stored -> shape.totalsOf(ViewLayout.groupOf(stored.key()), stored.value()));
    KeyRange range = ViewLayout.groups(generation, depth, prefix, options.getRange(), after, options.isReverse());
    return page.read(store, range)
        .map(more -> new ViewGroups(shape.partNames(), page.items(), more, page.cursor()))
        .compose(read -> !read.groups().isEmpty() ? Future.succeededFuture(read) // a switch removes all totals at once
            : store.head().map(later -> equals(of(later)) ? read : null));
  }

  private boolean isGroup(Buffer key, Buffer prefix, int depth) {
    return shape.depthOf(key) == depth && KeyRange.prefix(prefix).contains(key);
  }
}
