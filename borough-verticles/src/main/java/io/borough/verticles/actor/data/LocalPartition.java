package io.borough.verticles.actor.data;

import io.borough.impl.client.Callers;
import io.borough.impl.client.ClusterClient;
import io.borough.impl.client.call.PartitionCalls;
import io.borough.impl.memory.ByteBudget;
import java.util.function.Supplier;

/**
 * A partition with what all its turns and reads use.
 *
 * @param calls reads the partition, and checks its writes
 * @param cluster the way to other partitions
 * @param turnWrites returns the account of the writes that open turns have collected
 */
record LocalPartition(PartitionCalls calls, ClusterClient cluster, Callers callers,
    Supplier<ByteBudget.Account> turnWrites, SendRules rules, VersionStamp stamp) {}
