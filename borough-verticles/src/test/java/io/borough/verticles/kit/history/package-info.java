/**
 * The loads and checkers that tests on real nodes share with the simulation. They tell from what clients saw whether a
 * cluster has kept its promises, whatever happened to its nodes.
 *
 * <p>{@code Linearizability} judges a {@code History} of keys, {@code Journals} the payments of a bank, {@code Mirror}
 * a feed, and {@code ViewWorkload} a view.
 */
package io.borough.verticles.kit.history;
