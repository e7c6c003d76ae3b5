package io.borough;

import io.borough.error.ErrorCode;
import io.borough.impl.error.Failures;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.Function;

/**
 * The result of a method that lists, which knows whether it was cut at the limit that was asked for.
 * Where such a method is declared to return a {@link List}, {@link #isCut(List)} tells.
 *
 * @param <E> the elements' type
 */
public final class Listing<E> extends ArrayList<E> {
  private static final long serialVersionUID = 1L;

  private final boolean cut;

  /**
   * Makes a list.
   *
   * @param elements copied
   * @param cut whether further elements followed
   */
  public Listing(Collection<? extends E> elements, boolean cut) {
    super(elements);
    this.cut = cut;
  }

  /** {@return whether further elements followed the last one when the list was read} */
  public boolean isCut() {
    return cut;
  }

  /**
   * Returns whether further elements followed the last one when a list was read.
   *
   * @param listed the result of {@link Partition#list}, {@link Partition#timers}, {@link ReadTurn#list} or {@link
   *     Transaction#list}
   * @return false when the list has all elements of its range
   * @throws io.borough.error.RejectedException {@code INVALID_ARGUMENT} for another list, such as a copy
   */
  public static boolean isCut(List<?> listed) {
    if (listed instanceof Listing<?> listing) {
      return listing.cut;
    }
    throw Failures.received(ErrorCode.INVALID_ARGUMENT.failure(
        "only a list that Borough has returned knows whether it was cut, and no copy of it"));
  }

  /**
   * Converts the elements of a list, and keeps whether it was cut.
   *
   * @param listed as {@link #isCut(List)} takes it
   * @param convert called for each element
   * @param <T> the elements' type
   * @param <E> the results' type
   * @return a new list
   */
  public static <T, E> Listing<E> map(List<T> listed, Function<? super T, ? extends E> convert) {
    return new Listing<>(listed.stream().<E>map(convert).toList(), isCut(listed));
  }
}
