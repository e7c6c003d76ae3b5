/** What goes wrong in a simulated run, and when. Start reading at {@code Fault}. */
package io.borough.verticles.simulation.fault;
