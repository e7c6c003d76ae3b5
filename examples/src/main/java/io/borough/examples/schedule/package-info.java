/** A nightly job of the cluster, and an actor with a schedule of its own. */
package io.borough.examples.schedule;
