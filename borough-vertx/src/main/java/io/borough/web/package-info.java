/**
 * Connects a node to an application's HTTP server: failures for vertx-web, and readiness for vertx-health-check.
 *
 * <p>Each class needs its library on the class path. Borough does not bring these libraries, and no other package
 * needs them. Threads: any; the handlers never block.
 */
package io.borough.web;
