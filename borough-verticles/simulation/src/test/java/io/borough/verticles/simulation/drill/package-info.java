/** Single faults in a quiet cluster, each with its exact outcome and duration. Start reading at {@code Drills}. */
package io.borough.verticles.simulation.drill;
