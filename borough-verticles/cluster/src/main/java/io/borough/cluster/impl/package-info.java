/**
 * What the parts of the cluster toolkit have in common. No API: it may change with any version.
 *
 * <p>Threads: any, unless a class says otherwise.
 */
package io.borough.cluster.impl;
