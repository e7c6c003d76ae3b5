/**
 * Connects a node to an application's HTTP server: change feeds as responses, routes and failures for vertx-web, and
 * readiness for vertx-health-check.
 *
 * <p>The classes for the last two need their library on the class path. Borough does not bring these libraries, and no
 * other package needs them. Threads: any; the handlers never block.
 */
@NullMarked
package io.borough.web;

import org.jspecify.annotations.NullMarked;
