/**
 * The status of the cluster: a gateway gathers each node's figures ({@link ClusterSurvey}), and judges what needs an
 * operator ({@link Attention}). Nothing here runs until a client of a gateway asks.
 */
package io.borough.verticles.status;
