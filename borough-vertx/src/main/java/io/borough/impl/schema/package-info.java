/**
 * Describes what an application stores and sends, compares two such descriptions, and writes OpenAPI documents.
 *
 * <p>Start at {@link io.borough.impl.schema.ActorSchema} and {@link io.borough.impl.schema.ShapeComparison}. Schemas
 * are immutable, and any thread may use them. Making one loads classes, which does not belong on an event loop.
 */
package io.borough.impl.schema;
