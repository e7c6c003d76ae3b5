/**
 * The status of the cluster: a gateway gathers each node's figures ({@link ClusterSurvey}), and judges what needs an
 * operator ({@link Attention}). Nothing here runs until a client of a gateway asks.
 *
 * <p>Thread: the gateway's event loop for the gathering, and any for the judgements.
 */
package io.borough.verticles.status;
