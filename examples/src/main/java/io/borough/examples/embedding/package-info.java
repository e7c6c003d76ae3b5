/** A Vert.x application that embeds a node: a main verticle with a router, for Vert.x's launcher. */
package io.borough.examples.embedding;
