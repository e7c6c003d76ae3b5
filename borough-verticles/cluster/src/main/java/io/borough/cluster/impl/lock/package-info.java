/**
 * Fenced locks, and the singletons that are built on them. Start at {@link io.borough.cluster.impl.lock.Locks}, whose
 * parts all run on one event loop. A singleton has a verticle of its own. No API: it may change with any version.
 */
package io.borough.cluster.impl.lock;
