/** Interceptors that carry a user's name from an HTTP route to actors, and on through their messages and timers. */
package io.borough.examples.identity;
