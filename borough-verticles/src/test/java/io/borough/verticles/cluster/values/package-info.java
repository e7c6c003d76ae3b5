/** Values and failures on their way between callers and services, from Java and over HTTP, on one node. */
package io.borough.verticles.cluster.values;
