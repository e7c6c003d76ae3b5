/**
 * What nodes do with more than they can hold: they refuse it, go on, and give the memory back.
 *
 * <p>Start with {@link io.borough.verticles.floods.FloodTest}.
 */
package io.borough.verticles.floods;
