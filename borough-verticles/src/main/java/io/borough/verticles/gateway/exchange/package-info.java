/**
 * One HTTP request and its response: deadline, conditions, failures and metrics.
 *
 * <p>Thread: the gateway's event loop. Start reading at {@code HttpExchange}.
 */
package io.borough.verticles.gateway.exchange;
