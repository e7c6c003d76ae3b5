/**
 * The bytes of a shared map's keys and values, and the guard against classes that the user has not allowed. Start at
 * {@link io.borough.cluster.impl.value.EntryFormat}. Thread: any; nothing here has state that changes.
 */
package io.borough.cluster.impl.value;
