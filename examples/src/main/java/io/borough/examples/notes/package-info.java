/** A notebook in straight-line code on virtual threads, with declared state and pages. Needs Java 21 to run. */
package io.borough.examples.notes;
