/** DBOS as one of the systems: a workflow in the driver's process, with its steps and results in PostgreSQL. */
package io.borough.examples.peers.dbos;
