package io.borough.impl.message;

import io.borough.impl.topology.NodeId;
import io.borough.impl.topology.RingSplit;
import io.borough.impl.topology.ShardId;
import io.borough.impl.wire.RecordCodec.Added;
import io.borough.impl.wire.RecordCodec.Nullable;
import io.borough.impl.wire.RecordMessage;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** What a gateway and the data nodes exchange for the status of the cluster. */
public sealed interface StatusMessages extends RecordMessage {
  /**
   * Asks a node for figures; answered with {@link StatusReply}.
   *
   * @param about another node whose figures the receiver fetches in place of its own, because the sender cannot; or
   *     null
   * @param unreached the ports of the receiver that the sender cannot reach, for the receiver's log; or null
   */
  record StatusRequest(@Added @Nullable NodeId about, @Added @Nullable UnreachedNode unreached)
      implements StatusMessages {
    /** Asks for the receiver's own figures. */
    public StatusRequest() {
      this(null, null);
    }
  }

  /**
   * The figures of one node.
   *
   * @param timeMs by the node's clock, since 1970
   * @param certificate null for a node without one
   * @param shards those that the node leads
   * @param openTurns the oldest few, the oldest first
   * @param views those that the node has declared in their stored version or a higher one; null from an earlier build
   * @param hot the busiest partitions; null from an earlier build
   * @param split null from an earlier build
   * @param calls null from an earlier build
   * @param lags null from an earlier build
   * @param application null from an earlier build
   * @param network null from an earlier build
   * @param traffic null from an earlier build
   */
  record StatusReply(long timeMs, long uptimeMs, DiskFigures disk, MemoryFigures memory,
      @Nullable CertificateFigures certificate, LoadFigures load, List<ShardFigures> shards, List<OpenTurn> openTurns,
      Troubles troubles, @Added @Nullable List<String> views, @Added @Nullable List<PartitionLoad> hot,
      @Added @Nullable SplitFigures split, @Added @Nullable CallFigures calls, @Added @Nullable LagFigures lags,
      @Added @Nullable ApplicationFigures application, @Added @Nullable NetworkFigures network,
      @Added @Nullable TrafficFigures traffic)
      implements StatusMessages {}

  /**
   * What a node knows of its network.
   *
   * @param nodeId the node that has measured the reply
   * @param faults a sentence for each address that the node announces and that is useless to the others
   * @param advice a sentence for each setting that works, and that makes a fault cost more than it must
   */
  record NetworkFigures(NodeId nodeId, List<UnreachedNode> unreached, List<String> faults, List<String> advice) {}

  /**
   * A node to some of whose ports the reporting node has failed to connect, several times in a row.
   *
   * @param host the address that was tried
   * @param ageMs since the last attempt began
   */
  record UnreachedNode(NodeId nodeId, String host, List<UnreachedPort> ports, long ageMs) {
    /** Returns the address and the ports, as they follow "cannot reach node a". */
    public String where() {
      return "at " + host + " on " + ports.stream().map(UnreachedPort::describe).collect(Collectors.joining(", "));
    }

    /** Returns the settings that decide which address and which of these ports the node announces. */
    public String settings() {
      return Stream.concat(Stream.of("host", "advertisedHost"), ports.stream().map(UnreachedPort::setting))
          .collect(Collectors.joining(", "));
    }
  }

  /**
   * A port that takes no connection.
   *
   * @param name such as "Raft's port"
   * @param setting what decides the number that its node announces
   * @param refused whether a refusal has come back, as it does when no process listens; otherwise nothing has
   */
  record UnreachedPort(String name, int number, String setting, boolean refused) {
    private String describe() {
      return name + " " + number + (refused ? " (refused)" : " (no answer)");
    }
  }

  /**
   * The handlers, streams, addresses and workflows of the application on one node.
   *
   * @param lostSends since the node's start
   * @param losses those of the last {@link SendLoss#PERIOD_MS}, the latest first
   * @param workflows their patterns
   */
  record ApplicationFigures(List<HandlerFigures> handlers, long streamsSending, long streamsReceiving,
      List<AddressFigures> addresses, long lostSends, List<SendLoss> losses, List<String> workflows) {
    /** The most handlers, the most addresses and the most workflows that a node names. */
    public static final int MAX_NAMED = 100;
    private static final int MAX_ADDRESS_CHARS = 200;

    /** Returns an address as a node reports it. The event bus does not bound its length. */
    public static String shortened(String address) {
      return address.codePointCount(0, address.length()) <= MAX_ADDRESS_CHARS ? address
          : address.substring(0, address.offsetByCodePoints(0, MAX_ADDRESS_CHARS)) + "...";
    }
  }

  /**
   * The instances of one class of request handlers, and what they have counted since their deployment.
   *
   * @param pattern empty for handlers without one
   */
  record HandlerFigures(String pattern, String className, int instances, int openRequests, long requests,
      long failures) {
    /** Returns the sum of these instances and further ones. */
    public HandlerFigures plus(HandlerFigures other) {
      return new HandlerFigures(pattern, className, instances + other.instances, openRequests + other.openRequests,
          requests + other.requests, failures + other.failures);
    }
  }

  /**
   * The clients of handlers on one node, and their trouble. Each count runs from when its kind has last been without an
   * event for {@link MethodFigures#PERIOD_MS}, and the latest comes first.
   *
   * @param resends the requests that were sent again, by the codes of their breaks
   * @param failures the requests that this node's handlers have failed, and its failed sockets and exchanges
   * @param lastFailures of this node's handlers
   */
  record TrafficFigures(List<OpenClients> open, List<CodeCount> resends, List<CodeCount> failures,
      List<RefusalCount> refusals, List<FailedCall> lastFailures) {}

  /**
   * The open WebSockets and exchanges of a node with the partitions of a pattern.
   *
   * @param pattern empty for the partitions without one
   */
  record OpenClients(String pattern, int sockets, int exchanges) {
    /** Returns the sum of these clients and further ones. */
    public OpenClients plus(OpenClients other) {
      return new OpenClients(pattern, sockets + other.sockets, exchanges + other.exchanges);
    }
  }

  /**
   * How often the partitions of a pattern have met an error code.
   *
   * @param pattern empty for the partitions without one
   * @param ageMs of the last time
   */
  record CodeCount(String pattern, String code, long count, long ageMs) {}

  /**
   * How often a node has refused work at one of its limits.
   *
   * @param ageMs of the last time
   */
  record RefusalCount(String limit, long count, long ageMs) {}

  /** An exposed address, and the number of its sends that wait or are open. */
  record AddressFigures(String address, String pattern, int queuedSends) {}

  /**
   * The sends to one address that were dropped, were refused or have failed.
   *
   * @param count since the address has last been without a loss for {@link #PERIOD_MS}
   * @param ageMs of the last loss
   * @param code the name of the last loss's error code
   */
  record SendLoss(String address, long count, long ageMs, String code) {
    /** For how long a loss is reported: as long as a failed call. */
    public static final long PERIOD_MS = MethodFigures.PERIOD_MS;
  }

  /**
   * Where a node has fallen behind. The node reports only what has lasted, because one reply cannot show that; each
   * other figure is 0.
   *
   * @param refusals for overload, in the last minute
   * @param clockAheadMs how far the node's wall clock is ahead of the other voters'; negative when it is behind
   * @param threads those that limit the node
   * @param stalls null from an earlier build
   */
  record LagFigures(LateWork work, List<KeeperLag> views, long refusals, long clockAheadMs,
      List<BusyThread> threads, @Added @Nullable StallFigures stalls) {}

  /**
   * The threads that the application's code has held for long.
   *
   * @param noTurns why the node cannot run turns, as a clause; null when it can
   */
  record StallFigures(@Nullable String noTurns, List<HeldThread> threads) {
    /** Stands for nothing to report. */
    public static final StallFigures NONE = new StallFigures(null, List.of());
  }

  /**
   * A thread that one call of the application's code has held for long.
   *
   * @param kind one of the constants; it is a text, so that a later build can add kinds
   * @param method with its class
   * @param place the innermost frame of the application
   * @param work null for code that is not deployed in Borough
   * @param partition null when it is not known
   * @param stopsNode whether it is one of the reasons why the node cannot run turns
   */
  record HeldThread(String kind, String method, String place, @Nullable ThreadWork work, @Nullable String partition,
      long ageMs, boolean stopsNode) {
    /** A virtual thread that computes, or waits in native code. */
    public static final String CARRIER = "carrier";
    /** A virtual thread that waits, and needs no carrier meanwhile. */
    public static final String WAITING = "waiting";
    /** An event loop. */
    public static final String EVENT_LOOP = "event-loop";
    /** The thread of an instance with the threading model {@code WORKER}. */
    public static final String WORKER = "worker";
    /** The most threads that a node names of its instances, and the most of other code. */
    public static final int MAX_NAMED = 8;

    /** Returns a clause that says what the method does. It does not name the partition. */
    public String describe() {
      String owner = work == null ? "which is not deployed in Borough"
          : "of the " + work.kind() + (work.name().isEmpty() ? " without a pattern" : " of " + work.name());
      String does = switch (kind) {
        case CARRIER -> "has kept a carrier of virtual threads";
        case WAITING -> "has waited";
        case EVENT_LOOP -> "has blocked an event loop";
        default -> "has held up its instance";
      };
      return method + ", " + owner + ", " + does + " for " + ageMs / 1_000 + " s, at " + place;
    }
  }

  /** A thread that uses nearly a whole processor while others are idle, and all that it runs. */
  record BusyThread(int percent, List<ThreadWork> works) {}

  /**
   * Something that a thread runs, as the metrics label it.
   *
   * @param kind one of the constants; it is a text, so that a later build can add kinds
   */
  record ThreadWork(String kind, String name) {
    /** Actors; the name is their pattern. */
    public static final String ACTORS = "actors";
    /** Functions that take turns; the name is their pattern. */
    public static final String FUNCTIONS = "functions";
    /** Request handlers; the name is their pattern, or empty. */
    public static final String HANDLERS = "handlers";
    /** A part of the node; the name says what the part works on. */
    public static final String NODE = "node";
    /** The applying of a log; the name is the shard's number. */
    public static final String APPLIER = "applier";
  }

  /**
   * For how long the oldest work of each kind has been due, in the shards that a node leads.
   *
   * @param messagesMs of the queues that are not stuck
   * @param delayedMs of the delayed messages that are due and not queued yet
   * @param task the stored name of the oldest task, or empty
   * @param resultsMs of the results of tasks that wait for their turns
   */
  record LateWork(long timersMs, long messagesMs, long delayedMs, long tasksMs, String task, long resultsMs,
      long expiryMs) {
    /** Stands for nothing to report. */
    public static final LateWork NONE = new LateWork(0, 0, 0, 0, "", 0, 0);
  }

  /**
   * A view that its keeper does not bring up to date. At least one of the figures is above 0.
   *
   * @param builds how often the view was built without becoming current, if that is too often
   * @param buildingMs for how long the view has been building, if that is too long
   * @param lagMs the age of the oldest change that the view lacks, if that is too old
   */
  record KeeperLag(String name, int builds, long buildingMs, long lagMs) {}

  /** What a node knows of the calls of the application's methods and tasks. */
  record CallFigures(List<MethodFigures> methods, List<FailedCall> failures) {}

  /**
   * A method or task, as the metrics label it.
   *
   * @param pattern empty for the attempts of a task
   */
  record CalledMethod(String pattern, String name, String kind) {
    /** The kind of a request handler, whose name is that of its class. */
    public static final String HANDLER = "handler";
  }

  /** The calls of a method that have ended in the last {@link #PERIOD_MS}. */
  record MethodFigures(CalledMethod method, long refusals, long failures, Latencies latency) {
    /** 15 minutes: an operator whom an alert has called still finds what has caused it. */
    public static final long PERIOD_MS = 900_000;
    /** The most methods that a node or a gateway names. */
    public static final int MAX_NAMED = 500;

    /** Adds up the figures of each method, and returns the sums: the most failures first, and then the most calls. */
    public static Stream<MethodFigures> ranked(Stream<MethodFigures> figures) {
      return figures
          .collect(Collectors.toMap(MethodFigures::method, each -> each, MethodFigures::plus, LinkedHashMap::new))
          .values().stream()
          .sorted(Comparator.comparingLong(MethodFigures::failures).thenComparingLong(MethodFigures::calls).reversed());
    }

    public long calls() {
      return latency.counts().stream().mapToLong(Long::longValue).sum();
    }

    private MethodFigures plus(MethodFigures other) {
      return new MethodFigures(method, refusals + other.refusals, failures + other.failures,
          latency.plus(other.latency));
    }
  }

  /**
   * A failed turn, read or attempt.
   *
   * @param timeMs by the node's clock, since 1970
   * @param exception the name of its class
   * @param place a frame of its stack, or empty
   */
  record FailedCall(CalledMethod method, String partition, long timeMs, String exception, String message,
      String place) {
    /** The most failures that a node keeps of one method. */
    public static final int MAX_PER_METHOD = 10;
  }

  /**
   * What a node knows of splits.
   *
   * @param shard of the split that is open, or else of the next one that is wanted. Without either it is null, and the
   *     two texts are empty
   * @param waitsFor a name for programs
   * @param message the same for people
   * @param abandoned the last split, while its failure needs an operator; otherwise null
   */
  record SplitFigures(@Nullable ShardId shard, String waitsFor, String message, @Nullable RingSplit abandoned) {
    /** Stands for nothing to report. */
    public static final SplitFigures NONE = new SplitFigures(null, "", "", null);
  }

  /** The disk of the data folder. Below {@code minFreeBytes} the node takes only removals. */
  record DiskFigures(long freeBytes, long totalBytes, long minFreeBytes) {}

  /** The heap, the memory budget, and the caches and write buffers of the stores. */
  record MemoryFigures(long heapUsedBytes, long heapMaxBytes, long heldBytes, long heldMaxBytes, long storageBytes) {}

  /**
   * The end of a node's certificate, or of one that it depends on.
   *
   * @param lifetimeMs for how long the certificate was issued; {@link Long#MAX_VALUE} when renewing it does not help
   */
  record CertificateFigures(long expiresMs, long lifetimeMs) {}

  /**
   * What the node has counted since its start.
   *
   * @param refusedWrites those of the writes whose conditions were not met
   */
  record LoadFigures(long turns, long failedTurns, long writes, long reads, long httpRequests, long httpErrors,
      Latencies turnLatency, Latencies httpLatency, @Added long refusedWrites) {}

  /** A histogram. Its last count is of the durations beyond the last bound. */
  record Latencies(List<Long> boundsMs, List<Long> counts) {
    private Latencies cutTo(int bounds) {
      long beyond = counts.stream().skip(bounds).mapToLong(Long::longValue).sum();
      return new Latencies(boundsMs.subList(0, bounds),
          Stream.concat(counts.stream().limit(bounds), Stream.of(beyond)).toList());
    }

    private Latencies plus(Latencies other) {
      int bounds = Math.min(boundsMs.size(), other.boundsMs.size());
      Latencies first = cutTo(bounds);
      Latencies second = other.cutTo(bounds);
      return new Latencies(first.boundsMs,
          IntStream.rangeClosed(0, bounds).mapToObj(i -> first.counts.get(i) + second.counts.get(i)).toList());
    }
  }

  /** A shard as its leader knows it. */
  record ShardFigures(ShardId shard, long bytes, List<ReplicaLag> lags) {}

  /** By how many log entries a replica is behind its leader; -1 when it does not answer. */
  record ReplicaLag(NodeId nodeId, long entries) {}

  /** A turn that has not ended, and the number of requests that wait for it. */
  record OpenTurn(String partition, long ageMs, int waiting) {}

  /**
   * The work of a partition in the last seconds, as rates for a minute.
   *
   * @param calls of its actor or handler
   * @param reads of its entries, without local ones
   * @param refusedWrites those of the writes whose conditions were not met
   * @param yields the runs of transactions that have sent no write, because others were ahead in line
   */
  record PartitionLoad(String partition, long calls, long reads, long writes, @Added long refusedWrites,
      @Added long yields) {
    /** The most partitions that a node or a gateway names. */
    public static final int MAX_NAMED = 20;

    /** Adds up the loads of each partition, and returns the sums, the highest first. */
    public static Stream<PartitionLoad> ranked(Stream<PartitionLoad> loads) {
      return loads.collect(Collectors.toMap(PartitionLoad::partition, load -> load, PartitionLoad::plus, TreeMap::new))
          .values().stream().sorted(Comparator.comparingLong(load -> -load.total()));
    }

    public long total() {
      return calls + reads + writes;
    }

    private PartitionLoad plus(PartitionLoad other) {
      return new PartitionLoad(partition, calls + other.calls, reads + other.reads, writes + other.writes,
          refusedWrites + other.refusedWrites, yields + other.yields);
    }
  }

  /** What waits for an operator at one node. */
  record Troubles(Affected stuckTimers, Affected stuckTasks, Affected stuckQueues, Affected deadLetters,
      long unregisteredTasks, long stuckViews, long differingReplicas, long damagedStores,
      @Added @Nullable Affected failedMigrations, @Added @Nullable Affected refusedVersions,
      @Added @Nullable Affected blockedRuns, @Added @Nullable Affected failedTransactions) {}

  /** A number of timers, tasks, queues, letters or runs, and some of their partitions, as far as these are known. */
  record Affected(long count, List<String> partitions) {
    /** The most partitions that are named. A node names as many open turns, and addresses with lost sends. */
    public static final int MAX_NAMED = 8;

    /** Stands for nothing. */
    public static final Affected NONE = new Affected(0, List.of());

    /** Returns a count with the first few of its partitions. */
    public static Affected of(long count, Stream<String> partitions) {
      return count == 0 ? NONE : new Affected(count, named(partitions));
    }

    /** Returns the first few different names. */
    public static List<String> named(Stream<String> partitions) {
      return partitions.distinct().limit(MAX_NAMED).toList();
    }
  }
}
