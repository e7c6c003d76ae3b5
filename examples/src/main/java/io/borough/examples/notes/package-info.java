/** A notebook in straight-line code on virtual threads, with declared state and pages. */
package io.borough.examples.notes;
