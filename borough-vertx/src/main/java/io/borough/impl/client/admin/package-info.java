/**
 * The calls that concern the whole cluster: backups, erasures, migrations, splits, and the listings that visit every
 * shard.
 *
 * <p>Start reading at {@code ClusterAdmin} or {@code NameStream}. Thread: any.
 */
package io.borough.impl.client.admin;
