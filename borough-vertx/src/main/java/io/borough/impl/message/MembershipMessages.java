package io.borough.impl.message;

import io.borough.impl.topology.BusId;
import io.borough.impl.topology.HostAndPort;
import io.borough.impl.topology.Life;
import io.borough.impl.topology.NamePattern;
import io.borough.impl.topology.NodeId;
import io.borough.impl.topology.RingNode;
import io.borough.impl.topology.ShardId;
import io.borough.impl.wire.RecordMessage;
import io.borough.impl.wire.WireFormatException;
import io.borough.impl.wire.WireReader;
import io.borough.impl.wire.WireWriter;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** The messages by which nodes announce themselves and the leaders of shards. */
public sealed interface MembershipMessages extends RecordMessage {
  /**
   * Announces a node to every other node: when the node starts, when it meets a new one, and when these facts change.
   *
   * <p>Also published on the event bus as bytes, a version first: see {@link #toPublishedBytes}.
   *
   * @param busId the sender's address on the bus, a new one at every start
   * @param data whether the node holds replicas; a client holds none
   * @param node the node's addresses; a client leaves blank those it does not have
   * @param clusterId the cluster that the node's data folder belongs to, or empty
   * @param base the configured peers; a data node gives the addresses that their names resolve to
   * @param answer whether the receiver should announce itself to the sender
   * @param serial how often the node's facts have changed since it started. Announcements can overtake each other;
   *     only the one with the highest serial counts
   * @param turns the patterns of the partitions whose requests turns answer on the node; empty from an earlier build
   * @param ip the IP address of the host in {@code node}, which may be a name; earlier builds do not send it, and their
   *     host is an address
   * @param handlers the patterns for which the node has request handlers; empty from an earlier build
   * @param versions of the patterns whose actors have one; empty from an earlier build
   * @param limitsCertificates whether the node's tokens file keeps a certificate from the ports; false from an earlier
   *     build
   */
  record NodeAnnouncement(BusId busId, boolean data, RingNode node, String clusterId, List<String> base,
      boolean answer, long serial, List<String> turns, String ip, List<String> handlers,
      List<PatternVersion> versions, boolean limitsCertificates) implements MembershipMessages {
    /**
     * The version of published announcements. 1 had no serial; the fields of 2, 3 and 4 are the same, the frames are
     * not.
     */
    public static final int VERSION = 4;

    private static final int OLDEST = 2;
    private static final int MAX_CLIENT_BYTES = 2_048;

    public NodeAnnouncement {
      base = List.copyOf(base);
      turns = List.copyOf(turns);
      handlers = List.copyOf(handlers);
      versions = List.copyOf(versions);
    }

    /** Creates an announcement without a serial; the sender sets one. */
    public NodeAnnouncement(BusId busId, boolean data, RingNode node, String clusterId, List<String> base,
        boolean answer) {
      this(busId, data, node, clusterId, base, answer, 0);
    }

    /** Returns the IP address and the port by which {@code base} of another node may name this one. */
    public HostAndPort address() {
      return new HostAndPort(ip, node.port());
    }

    /** Creates an announcement of a node without turns. */
    public NodeAnnouncement(BusId busId, boolean data, RingNode node, String clusterId, List<String> base,
        boolean answer, long serial) {
      this(busId, data, node, clusterId, base, answer, serial, List.of(), node.host(), List.of(), List.of(), false);
    }

    public NodeAnnouncement withAnswer(boolean wanted) {
      return answer == wanted ? this
          : new NodeAnnouncement(busId, data, node, clusterId, base, wanted, serial, turns, ip, handlers, versions,
              limitsCertificates);
    }

    public NodeAnnouncement withSerial(long number) {
      return new NodeAnnouncement(busId, data, node, clusterId, base, answer, number, turns, ip, handlers, versions,
          limitsCertificates);
    }

    public NodeAnnouncement withTurns(List<String> patterns) {
      return new NodeAnnouncement(busId, data, node, clusterId, base, answer, serial, patterns, ip, handlers, versions,
          limitsCertificates);
    }

    public NodeAnnouncement withHandlers(List<String> patterns) {
      return new NodeAnnouncement(busId, data, node, clusterId, base, answer, serial, turns, ip, patterns, versions,
          limitsCertificates);
    }

    public NodeAnnouncement withVersions(List<PatternVersion> next) {
      return new NodeAnnouncement(busId, data, node, clusterId, base, answer, serial, turns, ip, handlers, next,
          limitsCertificates);
    }

    public NodeAnnouncement withLimitsCertificates(boolean limits) {
      return new NodeAnnouncement(busId, data, node, clusterId, base, answer, serial, turns, ip, handlers, versions,
          limits);
    }

    /** Returns the {@link #versions} by their patterns. */
    public Map<String, Integer> versionsByPattern() {
      return versions.stream().collect(Collectors.toMap(PatternVersion::pattern, PatternVersion::version, Math::max));
    }

    /** Returns whether the node would refuse partitions that actors of these versions have written. */
    public boolean isOlderThan(Map<String, Integer> others) {
      Map<String, Integer> own = versionsByPattern();
      return others.entrySet().stream().anyMatch(other -> own.getOrDefault(other.getKey(), 0) < other.getValue());
    }

    /** Returns whether turns answer a partition's requests on the node, and no handlers of a longer pattern. */
    public boolean hasTurns(String partition) {
      return NamePattern.winner(turns, handlers, partition) != null;
    }

    /** Returns the announcement of a node whose host has this IP address. */
    public NodeAnnouncement withIp(String address) {
      return new NodeAnnouncement(busId, data, node, clusterId, base, answer, serial, turns, address, handlers,
          versions, limitsCertificates);
    }

    /** Returns what a node keeps of this announcement: of a client's at most 2 KiB, or null when that is too little. */
    public NodeAnnouncement bounded() {
      if (data || toPublishedBytes().length <= MAX_CLIENT_BYTES) {
        return this;
      }
      NodeAnnouncement bare = new NodeAnnouncement(busId, false, node, clusterId, List.of(), answer, serial);
      return bare.toPublishedBytes().length <= MAX_CLIENT_BYTES ? bare : null;
    }

    /** Returns the version and the fields, for nodes of any version. */
    public byte[] toPublishedBytes() {
      return new WireWriter().int8(VERSION).message(this).toBytes();
    }

    /**
     * Reads the version of a published announcement; {@link #readFrom} reads the rest.
     *
     * @return this version or an earlier one with the same fields
     * @throws WireFormatException when it is another version
     */
    public static int readVersion(WireReader wire) {
      int version = wire.version(VERSION);
      if (version < OLDEST) {
        throw new WireFormatException("a hello of version " + version);
      }
      return version;
    }

    @Override
    public void writeTo(WireWriter wire) {
      wire.message(busId).bool(data);
      node.writeFirstFields(wire);
      wire.text(clusterId).list(base, WireWriter::text).bool(answer).int64(serial)
          .int32(node.featureLevel()); // earlier versions ignore what follows the serial
      boolean hasVersions = !versions.isEmpty() || limitsCertificates;
      boolean hasLife = !node.life().equals(Life.NONE) || hasVersions;
      if (!turns.isEmpty() || !ip.equals(node.host()) || !handlers.isEmpty() || hasLife) {
        wire.list(turns, WireWriter::text).text(ip);
      }
      if (!handlers.isEmpty() || hasLife) {
        wire.list(handlers, WireWriter::text);
      }
      if (hasLife) {
        wire.message(node.life());
      }
      if (hasVersions) {
        wire.list(versions, (out, each) -> out.text(each.pattern()).int32(each.version())).bool(limitsCertificates);
      }
    }

    public static NodeAnnouncement readFrom(WireReader wire) {
      BusId busId = BusId.readFrom(wire);
      boolean data = wire.bool();
      RingNode node = RingNode.readFirstFields(wire);
      String clusterId = wire.text();
      List<String> base = wire.list(WireReader::text);
      boolean answer = wire.bool();
      long serial = wire.int64();
      node = wire.remaining() == 0 ? node : node.withFeatureLevel(wire.int32());
      List<String> turns = wire.remaining() == 0 ? List.of() : wire.list(WireReader::text);
      String ip = wire.remaining() == 0 ? node.host() : wire.text();
      List<String> handlers = wire.remaining() == 0 ? List.of() : wire.list(WireReader::text);
      node = node.withLife(Life.readFrom(wire));
      List<PatternVersion> versions =
          wire.remaining() == 0 ? List.of() : wire.list(in -> new PatternVersion(in.text(), in.int32()));
      return new NodeAnnouncement(busId, data, node, clusterId, base, answer, serial, turns, ip, handlers, versions,
          wire.remaining() > 0 && wire.bool());
    }
  }

  /** The version of a node's actors for a pattern, 1 or more. */
  record PatternVersion(String pattern, int version) {}

  /**
   * Names the leader of a shard: sent by the leader to every node, or by another replica to a node that asked it.
   *
   * @param nodeId the leader's node
   * @param term the Raft term of the leadership; the claim with the highest term counts
   */
  record LeaderHint(ShardId shard, NodeId nodeId, long term) implements MembershipMessages {}
}
