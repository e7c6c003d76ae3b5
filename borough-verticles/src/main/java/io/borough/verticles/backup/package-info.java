/**
 * Backups of a serving cluster. The node that leads the system shard decides when one begins, cuts all shards, and
 * writes the manifest; the node of one replica of each shard uploads that replica's checkpoint.
 */
package io.borough.verticles.backup;
