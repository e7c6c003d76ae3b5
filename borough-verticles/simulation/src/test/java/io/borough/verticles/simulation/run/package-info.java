/**
 * Random runs, and the searches through their seeds. Start reading at {@code RandomRun}.
 *
 * @see "docs/internals/simulation.md"
 */
package io.borough.verticles.simulation.run;
