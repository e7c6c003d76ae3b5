/**
 * The status of the cluster: each node's figures, their gathering by a gateway, and the judgement of what needs an
 * operator. Nothing here runs until a client of a gateway asks.
 */
package io.borough.verticles.status;
