/** Recipes that connect accounts to Kafka and PostgreSQL. Start reading at {@link Account}. */
package io.borough.examples.bridges;
