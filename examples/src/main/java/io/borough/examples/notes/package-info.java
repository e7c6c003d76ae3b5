/** A notebook with declared state and pages. */
package io.borough.examples.notes;
