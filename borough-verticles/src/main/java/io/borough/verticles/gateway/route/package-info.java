/**
 * The routes of the HTTP gateway, and the headers that each of them heeds.
 *
 * <p>Thread: the gateway's event loop. Start reading at {@code PartitionRoutes} and {@code OperatorRoutes}.
 */
package io.borough.verticles.gateway.route;
