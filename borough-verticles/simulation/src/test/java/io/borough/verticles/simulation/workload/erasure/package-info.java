/** The workload of erasures. */
package io.borough.verticles.simulation.workload.erasure;
