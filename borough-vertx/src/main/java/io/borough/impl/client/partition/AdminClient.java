package io.borough.impl.client.partition;

import io.borough.KeyRange;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.client.call.PartitionCalls;
import io.borough.impl.client.routing.RetryPolicy;
import io.borough.impl.message.Ack;
import io.borough.impl.message.RaftMessages.InfoReply;
import io.borough.impl.message.RaftMessages.InfoRequest;
import io.borough.impl.message.StorageMessages.CompactRequest;
import io.borough.impl.message.StorageMessages.PropertyReply;
import io.borough.impl.message.StorageMessages.PropertyRequest;
import io.borough.impl.message.StorageMessages.SizeReply;
import io.borough.impl.message.StorageMessages.SizeRequest;
import io.borough.info.PartitionInfo;
import io.borough.info.ReplicaInfo;
import io.vertx.core.Future;
import java.util.List;
import java.util.Objects;

/** Sends the calls that inspect or maintain a partition's store and replicas. Thread: any. */
final class AdminClient {
  private final PartitionCalls partition;

  AdminClient(PartitionCalls partition) {
    this.partition = partition;
  }

  Future<Long> approximateSize(KeyRange range) {
    BoroughException bad = partition.limits().ofRange(range);
    if (bad != null) {
      return partition.failed(bad);
    }
    return partition.<SizeReply>call((shard, busId) -> new SizeRequest(shard, partition.name(), range.startInclusive(),
        range.endExclusive()), RetryPolicy.READ).map(SizeReply::bytes);
  }

  Future<String> property(String property) {
    if (property == null) {
      return partition.failed(ErrorCode.INVALID_ARGUMENT.failure("the property is null"));
    }
    return partition.<PropertyReply>call((shard, busId) -> new PropertyRequest(shard, property), RetryPolicy.READ)
        .map(PropertyReply::value);
  }

  Future<Void> compact(KeyRange range) {
    BoroughException bad = partition.limits().ofRange(range);
    if (bad != null) {
      return partition.failed(bad);
    }
    return partition.<Ack>call((shard, busId) -> new CompactRequest(shard, partition.name(), range.startInclusive(),
        range.endExclusive()), RetryPolicy.LONG_READ).mapEmpty();
  }

  Future<PartitionInfo> info() {
    return partition.<InfoReply>call((shard, busId) -> new InfoRequest(shard), RetryPolicy.READ).map(this::info);
  }

  private PartitionInfo info(InfoReply reply) {
    List<ReplicaInfo> replicas = reply.replicas().stream()
        .map(each -> new ReplicaInfo(each.nodeId().text(), each.role().shown(), each.appliedIndex(), each.lag()))
        .toList();
    return new PartitionInfo(partition.name(), partition.shardNumber(), Objects.toString(reply.leader(), null),
        reply.term(), replicas);
  }
}
