/**
 * The members of a Vert.x cluster and the addresses of their consumers, which lie in one partition.
 *
 * <p>Start at {@link io.borough.cluster.impl.members.Member}. Its {@code OwnEntries} write what this member
 * contributes, its {@code Follower} copies the partition into a {@code Directory}, and {@code MemberFormat} has the
 * bytes. All of them belong to one context of the clustered Vert.x.
 */
package io.borough.cluster.impl.members;
