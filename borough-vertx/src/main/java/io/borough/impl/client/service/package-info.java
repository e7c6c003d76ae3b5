/**
 * Describes the methods of typed actors, with examples of their arguments.
 *
 * <p>Start reading at {@code ServiceDescription}. Thread: any.
 */
package io.borough.impl.client.service;
