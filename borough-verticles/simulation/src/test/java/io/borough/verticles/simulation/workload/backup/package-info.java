/** The workload of backups, and the choice of a time to restore. */
package io.borough.verticles.simulation.workload.backup;
