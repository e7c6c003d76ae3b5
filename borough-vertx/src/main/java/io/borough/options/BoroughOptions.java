package io.borough.options;

import io.borough.impl.options.Checks;
import io.vertx.core.json.JsonObject;
import java.util.List;

/**
 * A node's settings.
 *
 * <p>A setter checks its option at once. {@link #validate()} checks the options that must fit each other; every method
 * that makes a node calls it. The sizes, {@code shards}, {@code redundancy} and the Raft settings should be the same on
 * every node of a cluster.
 */
public final class BoroughOptions extends AbstractOptions<BoroughOptions> {
  /** A name for applications that run one cluster. */
  public static final String DEFAULT_CLUSTER_NAME = "borough";

  /** AUTO: certificates protect sockets of Borough's own, and cannot protect the port of Hazelcast. */
  public static final Transport DEFAULT_TRANSPORT = Transport.AUTO;

  /** 2: three copies in all, the least that survive the loss of one. */
  public static final int DEFAULT_REDUNDANCY = 2;

  /** 3: one or two shards for each node that should lead are enough; more only cost. */
  public static final int DEFAULT_SHARDS = 3;

  /** 1 KiB: every comparison reads keys, so long data belongs into values. */
  public static final int DEFAULT_MAX_KEY_BYTES = Checks.KIB;

  /** 1 MiB: every replica holds a whole value in memory; larger data belongs into several values or a stream. */
  public static final int DEFAULT_MAX_VALUE_BYTES = Checks.MIB;

  /** 4 MiB: a batch is one log entry, which delays the entries behind it while it is sent. */
  public static final int DEFAULT_MAX_BATCH_BYTES = 4 * Checks.MIB;

  /** The loopback address: other machines reach a node only when its host was set. */
  public static final String DEFAULT_HOST = "127.0.0.1";

  /**
   * 0: any free port, so that several nodes can share a machine. Set a port when other nodes name this one in their
   * {@code base}.
   */
  public static final int DEFAULT_PORT = 0;

  /** 0: any free port; other nodes learn it when they connect. */
  public static final int DEFAULT_BUS_PORT = 0;

  /** 0: any free port; other nodes learn it when they connect. */
  public static final int DEFAULT_RAFT_PORT = 0;

  /** -1: off, so that no port is opened that was not asked for. */
  public static final int DEFAULT_HTTP_PORT = -1;

  /** None: other nodes reach the node by the address that {@code host} has on this machine. */
  public static final String DEFAULT_ADVERTISED_HOST = "";

  /** 0: the port that is bound. */
  public static final int DEFAULT_ADVERTISED_PORT = 0;

  /** 0: the port that is bound. */
  public static final int DEFAULT_ADVERTISED_BUS_PORT = 0;

  /** 0: the port that is bound. */
  public static final int DEFAULT_ADVERTISED_RAFT_PORT = 0;

  /** 0: the port that is bound. */
  public static final int DEFAULT_ADVERTISED_HTTP_PORT = 0;

  /** DATA: most nodes hold data. */
  public static final Role DEFAULT_ROLE = Role.DATA;

  /** A folder in the working directory. */
  public static final String DEFAULT_DATA_DIR = "borough-data";

  /** None: any two nodes may hold copies of the same shard. */
  public static final String DEFAULT_ZONE = "";

  /** 1: all nodes should hold the same number of replicas. */
  public static final int DEFAULT_WEIGHT = 1;

  /** 5,000 ms: two elections fit in it, so that an operation outlasts the failure of a leader. */
  public static final long DEFAULT_REQUEST_TIMEOUT_MS = RequestOptions.DEFAULT_TIMEOUT_MS;

  /** 0: no fixed bound, so that a burst waits as long as time and memory allow. */
  public static final int DEFAULT_MAX_REQUESTS_IN_FLIGHT = 0;

  /**
   * 60,000 ms: opening a few gigabytes and replaying their log takes some seconds; a minute means that something is
   * wrong.
   */
  public static final long DEFAULT_START_TIMEOUT_MS = 60_000;

  /** A day: only the application knows how long its {@code stop()} needs, and one that is cut off may lose work. */
  public static final long DEFAULT_STOP_TIMEOUT_MS = 86_400_000;

  private static final int ENTRY_FRAME_BYTES = 64 * Checks.KIB; // what frames a batch in the log, many times over

  /** Off: a tracer that lies on the class path for another purpose costs the node nothing. */
  public static final boolean DEFAULT_TRACING = false;
  /** Refuse: a renamed field is read as absent, and no later error would show that. */
  public static final SchemaCheck DEFAULT_SCHEMA_CHECK = SchemaCheck.REFUSE;

  /** On: the console's files hold no data, and its pages can do only what their user's credentials allow. */
  public static final boolean DEFAULT_HTTP_CONSOLE = true;

  private static final OptionSchema SCHEMA = new OptionSchema();
  private static final Option<String> HOST =
      SCHEMA.text("host", DEFAULT_HOST, host -> Checks.host("host", host));
  private static final Option<Integer> PORT = SCHEMA.int32("port", DEFAULT_PORT, 0, 65_535);
  private static final Option<Integer> BUS_PORT = SCHEMA.int32("busPort", DEFAULT_BUS_PORT, 0, 65_535);
  private static final Option<Integer> RAFT_PORT = SCHEMA.int32("raftPort", DEFAULT_RAFT_PORT, 0, 65_535);
  private static final Option<Integer> HTTP_PORT = SCHEMA.int32("httpPort", DEFAULT_HTTP_PORT, -1, 65_535);
  private static final Option<String> ADVERTISED_HOST =
      SCHEMA.text("advertisedHost", DEFAULT_ADVERTISED_HOST, host -> Checks.hostOrNone("advertisedHost", host));
  private static final Option<Integer> ADVERTISED_PORT =
      SCHEMA.int32("advertisedPort", DEFAULT_ADVERTISED_PORT, 0, 65_535);
  private static final Option<Integer> ADVERTISED_BUS_PORT =
      SCHEMA.int32("advertisedBusPort", DEFAULT_ADVERTISED_BUS_PORT, 0, 65_535);
  private static final Option<Integer> ADVERTISED_RAFT_PORT =
      SCHEMA.int32("advertisedRaftPort", DEFAULT_ADVERTISED_RAFT_PORT, 0, 65_535);
  private static final Option<Integer> ADVERTISED_HTTP_PORT =
      SCHEMA.int32("advertisedHttpPort", DEFAULT_ADVERTISED_HTTP_PORT, 0, 65_535);
  private static final Option<List<String>> BASE =
      SCHEMA.texts("base", 1_024, address -> Checks.hostAndPort("base", address));
  private static final Option<Role> ROLE = SCHEMA.constant("role", DEFAULT_ROLE);
  private static final Option<List<String>> HTTP_HOSTS =
      SCHEMA.texts("httpHosts", 256, host -> Checks.httpHost("httpHosts", host));
  private static final Option<List<String>> HTTP_CORS =
      SCHEMA.texts("httpCors", 256, origin -> Checks.origin("httpCors", origin));
  private static final Option<Boolean> HTTP_CONSOLE = SCHEMA.flag("httpConsole", DEFAULT_HTTP_CONSOLE);
  private static final Option<String> DATA_DIR = SCHEMA.path("dataDir", DEFAULT_DATA_DIR, 1, 4_096);
  private static final Option<String> ZONE = SCHEMA.text("zone", DEFAULT_ZONE, 0, 64);
  private static final Option<Integer> WEIGHT = SCHEMA.int32("weight", DEFAULT_WEIGHT, 1, 100);
  private static final Option<Long> REQUEST_TIMEOUT_MS =
      SCHEMA.int64("requestTimeoutMs", DEFAULT_REQUEST_TIMEOUT_MS, 1, RequestOptions.MAX_TIMEOUT_MS);
  private static final Option<Integer> MAX_REQUESTS_IN_FLIGHT =
      SCHEMA.int32("maxRequestsInFlight", DEFAULT_MAX_REQUESTS_IN_FLIGHT, 0, 1_000_000);
  private static final Option<Long> START_TIMEOUT_MS =
      SCHEMA.int64("startTimeoutMs", DEFAULT_START_TIMEOUT_MS, 100, 3_600_000);
  private static final Option<Long> STOP_TIMEOUT_MS =
      SCHEMA.int64("stopTimeoutMs", DEFAULT_STOP_TIMEOUT_MS, 100, 604_800_000);
  private static final Option<String> CLUSTER_NAME =
      SCHEMA.text("clusterName", DEFAULT_CLUSTER_NAME, name -> Checks.clusterName("clusterName", name));
  private static final Option<Transport> TRANSPORT = SCHEMA.constant("transport", DEFAULT_TRANSPORT);
  private static final Option<Integer> REDUNDANCY = SCHEMA.int32("redundancy", DEFAULT_REDUNDANCY, 0, 6);
  private static final Option<Integer> SHARDS = SCHEMA.int32("shards", DEFAULT_SHARDS, 1, 1_024);
  private static final Option<Integer> MAX_KEY_BYTES =
      SCHEMA.int32("maxKeyBytes", DEFAULT_MAX_KEY_BYTES, 1, 64 * Checks.KIB);
  private static final Option<Integer> MAX_VALUE_BYTES =
      SCHEMA.int32("maxValueBytes", DEFAULT_MAX_VALUE_BYTES, 1, 16 * Checks.MIB);
  private static final Option<Integer> MAX_BATCH_BYTES =
      SCHEMA.int32("maxBatchBytes", DEFAULT_MAX_BATCH_BYTES, Checks.KIB, 16 * Checks.MIB);
  private static final Option<Boolean> TRACING = SCHEMA.flag("tracing", DEFAULT_TRACING);
  private static final Option<SchemaCheck> SCHEMA_CHECK = SCHEMA.constant("schemaCheck", DEFAULT_SCHEMA_CHECK);
  private static final Option<RaftOptions> RAFT = SCHEMA.nested("raft", RaftOptions::new, RaftOptions::new);
  private static final Option<StorageOptions> STORAGE =
      SCHEMA.nested("storage", StorageOptions::new, StorageOptions::new);
  private static final Option<StreamOptions> STREAM = SCHEMA.nested("stream", StreamOptions::new, StreamOptions::new);
  private static final Option<SecurityOptions> SECURITY =
      SCHEMA.nested("security", SecurityOptions::new, SecurityOptions::new);
  private static final Option<BackupOptions> BACKUP = SCHEMA.nested("backup", BackupOptions::new, BackupOptions::new);
  private static final Option<FeedOptions> FEED = SCHEMA.nested("feed", FeedOptions::new, FeedOptions::new);
  private static final Option<PlacementOptions> PLACEMENT =
      SCHEMA.nested("placement", PlacementOptions::new, PlacementOptions::new);

  /** Makes the default options. */
  public BoroughOptions() {
    super(SCHEMA);
  }

  /**
   * Copies options, with the nested options.
   *
   * @param other what to copy
   */
  public BoroughOptions(BoroughOptions other) {
    super(other);
  }

  /**
   * Reads options from JSON; a field that is left out or null keeps its default.
   *
   * <p>A nested field may be written with a dot ({@code "raft.fsync"}), a constant in any case, a number or a flag as
   * text, and a time or a size with its unit: {@code "30s"}, {@code "64MiB"}.
   *
   * @param json an object as {@link #toJson()} makes
   * @throws IllegalArgumentException when a field is unknown, of another type or out of range; the message names it,
   *     with the object it is in ({@code raft.fsync})
   */
  public BoroughOptions(JsonObject json) {
    super(SCHEMA, json);
  }

  /**
   * Checks the options that must fit each other: sizes, times, and that the certificate options are set all or none.
   *
   * @return this
   * @throws IllegalArgumentException when two options do not fit; the message begins with the option to change
   */
  public BoroughOptions validate() {
    RaftOptions raft = getRaft();
    StreamOptions stream = getStream();
    PlacementOptions placement = getPlacement();
    SecurityOptions security = getSecurity();
    validateAddresses();
    getBackup().validate();
    long batchBytes = getMaxBatchBytes();
    atMost("maxValueBytes", getMaxValueBytes(), "maxBatchBytes", batchBytes);
    atMost("maxBatchBytes and 64 KiB", batchBytes + ENTRY_FRAME_BYTES, "raft.maxEntryBytes", raft.getMaxEntryBytes());
    atMost("raft.maxEntryBytes", raft.getMaxEntryBytes(), "raft.segmentBytes", raft.getSegmentBytes());
    atMost("maxBatchBytes", batchBytes, "raft.maxQueuedBytes", raft.getMaxQueuedBytes());
    atMost("maxBatchBytes", batchBytes, "stream.maxOutboxBytes", stream.getMaxOutboxBytes());
    atMost("stream.maxFrameBytes", stream.getMaxFrameBytes(), "stream.windowBytes", stream.getWindowBytes());
    atMost("stream.windowBytes", stream.getWindowBytes(), "stream.peerBudgetBytes", stream.getPeerBudgetBytes());
    if (stream.getMaxWindowBytes() > 0) {
      atMost("stream.windowBytes", stream.getWindowBytes(), "stream.maxWindowBytes", stream.getMaxWindowBytes());
    }
    atMost("twice stream.pingMs", 2 * stream.getPingMs(), "stream.idleTimeoutMs", stream.getIdleTimeoutMs());
    atMost("placement.downAfterMs", placement.getDownAfterMs(),
        "placement.replaceAfterMs", placement.getReplaceAfterMs());
    Checks.that(getFeed().getHistoryBytes() == 0 || getFeed().getWindowBytes() != 0,
        "feed.historyBytes: the files need a window, and feed.windowBytes is 0");
    boolean cert = !security.getCertPath().isEmpty();
    boolean key = !security.getKeyPath().isEmpty();
    boolean trust = !security.getTrustPath().isEmpty();
    Checks.that(cert == key && key == trust,
        "security.certPath, security.keyPath and security.trustPath: set all three or none");
    Checks.that(security.getJwtKeys().isEmpty() == security.getJwtIssuer().isEmpty(),
        "security.jwtKeys and security.jwtIssuer: set both or none. The issuer is the claim iss of your tokens");
    return this;
  }

  /** Checks that each advertised port belongs to a port that stays the same. */
  private void validateAddresses() {
    mustBeFixed("advertisedPort", getAdvertisedPort(), "port", getPort());
    mustBeFixed("advertisedBusPort", getAdvertisedBusPort(), "busPort", getBusPort());
    mustBeFixed("advertisedRaftPort", getAdvertisedRaftPort(), "raftPort", getRaftPort());
    mustBeFixed("advertisedHttpPort", getAdvertisedHttpPort(), "httpPort", getHttpPort());
  }

  private static void mustBeFixed(String advertised, int wanted, String bound, int port) {
    Checks.that(wanted == 0 || port > 0, advertised + ": " + wanted + " leads to no port, because " + bound + " is "
        + port);
  }

  private static void atMost(String lesser, long value, String greater, long most) {
    Checks.that(value <= most, greater + ": " + most + " is less than " + lesser + ", " + value);
  }

  /** {@return the name or IP address of this machine that the node's ports bind; never null} */
  public String getHost() {
    return get(HOST);
  }

  /**
   * Sets the name or IP address of this machine that the node's ports bind. Other nodes reach the node there, unless
   * {@link #setAdvertisedHost} names another host.
   *
   * <p>A name is resolved once, when the node starts, and other nodes get its address. The start fails with {@code
   * INVALID_OPTION}, and leaves nothing behind, when this machine has no such address.
   *
   * @param host a name, an IPv4 address, or an IPv6 address without brackets; without a port. {@code 0.0.0.0} and
   *     {@code ::} bind every address of this machine and need an advertised host
   * @return this
   * @throws IllegalArgumentException when it does not have 1 to 255 characters, or contains a space or a port
   */
  public BoroughOptions setHost(String host) {
    return set(HOST, host);
  }

  /** {@return the name or IP address at which others reach this node; empty for that of {@code host}; never null} */
  public String getAdvertisedHost() {
    return get(ADVERTISED_HOST);
  }

  /**
   * Sets the name or IP address at which other nodes reach this one.
   *
   * <p>The ring keeps a name as it is, so that other nodes find the node by it after a restart with another address.
   * As long as the node runs they connect to its address: that of {@code host}, or the one that the advertised host has
   * when the node starts, if it is an address itself or {@code host} stands for every address of this machine. Then the
   * start fails with {@code INVALID_OPTION} when the name has no address.
   *
   * @param advertisedHost a name or an IP address, without a port; empty by default, for the address of {@code host}
   * @return this
   * @throws IllegalArgumentException when it has more than 255 characters, or contains a space or a port
   */
  public BoroughOptions setAdvertisedHost(String advertisedHost) {
    return set(ADVERTISED_HOST, advertisedHost);
  }

  /** {@return the port at which others reach the cluster (Hazelcast); 0 for the bound one; 0 to 65,535} */
  public int getAdvertisedPort() {
    return get(ADVERTISED_PORT);
  }

  /**
   * Sets the port at which others reach the cluster (Hazelcast), where it is another than the bound one, as behind NAT.
   *
   * @param advertisedPort 0 to 65,535; 0 by default; 0 for the bound port
   * @return this
   * @throws IllegalArgumentException when out of that range
   */
  public BoroughOptions setAdvertisedPort(int advertisedPort) {
    return set(ADVERTISED_PORT, advertisedPort);
  }

  /** {@return the port at which others reach the event bus; 0 for the bound one; 0 to 65,535} */
  public int getAdvertisedBusPort() {
    return get(ADVERTISED_BUS_PORT);
  }

  /**
   * Sets the port at which others reach the event bus, where it is another than the bound one, as behind NAT.
   *
   * @param advertisedBusPort 0 to 65,535; 0 by default; 0 for the bound port
   * @return this
   * @throws IllegalArgumentException when out of that range
   */
  public BoroughOptions setAdvertisedBusPort(int advertisedBusPort) {
    return set(ADVERTISED_BUS_PORT, advertisedBusPort);
  }

  /** {@return the port at which others reach Raft; 0 for the bound one; 0 to 65,535} */
  public int getAdvertisedRaftPort() {
    return get(ADVERTISED_RAFT_PORT);
  }

  /**
   * Sets the port at which others reach Raft, where it is another than the bound one, as behind NAT.
   *
   * @param advertisedRaftPort 0 to 65,535; 0 by default; 0 for the bound port
   * @return this
   * @throws IllegalArgumentException when out of that range
   */
  public BoroughOptions setAdvertisedRaftPort(int advertisedRaftPort) {
    return set(ADVERTISED_RAFT_PORT, advertisedRaftPort);
  }

  /** {@return the port at which others reach the HTTP gateway; 0 for the bound one; 0 to 65,535} */
  public int getAdvertisedHttpPort() {
    return get(ADVERTISED_HTTP_PORT);
  }

  /**
   * Sets the port at which others reach the HTTP gateway, where it is another than the bound one, as behind NAT.
   *
   * @param advertisedHttpPort 0 to 65,535; 0 by default; 0 for the bound port
   * @return this
   * @throws IllegalArgumentException when out of that range
   */
  public BoroughOptions setAdvertisedHttpPort(int advertisedHttpPort) {
    return set(ADVERTISED_HTTP_PORT, advertisedHttpPort);
  }

  /** {@return the port of the sockets or of Hazelcast, which {@code base} of other nodes names; 0 to 65,535} */
  public int getPort() {
    return get(PORT);
  }

  /**
   * Sets the port of the sockets or of Hazelcast, which {@code base} of other nodes names. On the event bus of a
   * Vert.x that Borough has not built, the node binds none.
   *
   * @param port 0 to 65,535; 0 by default; 0 for any free port
   * @return this
   * @throws IllegalArgumentException when out of that range
   */
  public BoroughOptions setPort(int port) {
    return set(PORT, port);
  }

  /** {@return the port of the event bus; 0 to 65,535} */
  public int getBusPort() {
    return get(BUS_PORT);
  }

  /**
   * Sets the port of the event bus.
   *
   * @param busPort 0 to 65,535; 0 by default; 0 for any free port
   * @return this
   * @throws IllegalArgumentException when out of that range
   */
  public BoroughOptions setBusPort(int busPort) {
    return set(BUS_PORT, busPort);
  }

  /** {@return the port of Raft; 0 to 65,535} */
  public int getRaftPort() {
    return get(RAFT_PORT);
  }

  /**
   * Sets the port of Raft.
   *
   * @param raftPort 0 to 65,535; 0 by default; 0 for any free port
   * @return this
   * @throws IllegalArgumentException when out of that range
   */
  public BoroughOptions setRaftPort(int raftPort) {
    return set(RAFT_PORT, raftPort);
  }

  /** {@return the port of the HTTP gateway; -1 to 65,535} */
  public int getHttpPort() {
    return get(HTTP_PORT);
  }

  /**
   * Sets the port of the HTTP gateway.
   *
   * @param httpPort -1 to 65,535; -1 by default; 0 for any free port, -1 for none
   * @return this
   * @throws IllegalArgumentException when out of that range
   */
  public BoroughOptions setHttpPort(int httpPort) {
    return set(HTTP_PORT, httpPort);
  }

  /**
   * {@return the addresses at which the node looks for other nodes; host:port of each; an unchangeable list, empty by
   * default}
   */
  public List<String> getBase() {
    return get(BASE);
  }

  /**
   * Sets the addresses at which the node looks for other nodes when it starts. It joins only the cluster of a node that
   * is named here. With an empty list and an empty data folder it founds a cluster, or joins the only one on its Vert.x
   * or its Vert.x cluster.
   *
   * <p>A name stands for each of its addresses. It is resolved each time that the node looks for other nodes, so
   * it may become resolvable after the node has started.
   *
   * @param base host:port of up to 1,024 nodes, the host being a name or an address and the port their {@code port}
   *     (on the application's clustered Vert.x: the port of its Hazelcast), 1 to 65,535; copied
   * @return this
   * @throws IllegalArgumentException when an address is malformed or there are too many
   */
  public BoroughOptions setBase(List<String> base) {
    return set(BASE, base);
  }

  /** {@return the role of the node; never null} */
  public Role getRole() {
    return get(ROLE);
  }

  /**
   * Sets the role of the node.
   *
   * @param role {@link Role#DATA} by default
   * @return this
   */
  public BoroughOptions setRole(Role role) {
    return set(ROLE, role);
  }

  /**
   * {@return the further names that clients may use for the HTTP gateway; hosts as {@link #setHttpHosts} takes them; an
   * unchangeable list, empty by default}
   */
  public List<String> getHttpHosts() {
    return get(HTTP_HOSTS);
  }

  /**
   * Sets the further names that clients may use for the HTTP gateway in the {@code Host} header of their requests. A
   * web page can make a browser send requests to the gateway under a name of the page's own, so other names are refused
   * ({@code HOST_REFUSED}). IP addresses, {@code localhost} and {@link #getHost()} need no entry. Nor does a
   * name by which clients send tokens or probes.
   *
   * @param httpHosts up to 256 of: a name, which counts with any port; {@code name:port}, with that port only; or
   *     {@code *}, which accepts every name, and so requests of every web page that a user of the gateway visits;
   *     copied
   * @return this
   * @throws IllegalArgumentException when an entry is malformed or there are too many
   */
  public BoroughOptions setHttpHosts(List<String> httpHosts) {
    return set(HTTP_HOSTS, httpHosts);
  }

  /** {@return the web sites whose pages may use the HTTP gateway; origins; an unchangeable list, empty by default} */
  public List<String> getHttpCors() {
    return get(HTTP_CORS);
  }

  /**
   * Sets the web sites whose pages may use the HTTP gateway from their users' browsers (CORS). Without tokens these
   * pages may do everything.
   *
   * @param httpCors up to 256 origins as browsers send them, such as {@code https://app.example} or {@code
   *     http://localhost:3000}; copied
   * @return this
   * @throws IllegalArgumentException when an entry is malformed or there are too many
   */
  public BoroughOptions setHttpCors(List<String> httpCors) {
    return set(HTTP_CORS, httpCors);
  }

  /** {@return whether the HTTP gateway serves the console; true by default} */
  public boolean isHttpConsole() {
    return get(HTTP_CONSOLE);
  }

  /**
   * Sets whether the HTTP gateway serves the console's pages below {@code /console/}. The routes that these pages call
   * are part of the API, and are served with either value.
   *
   * @param httpConsole with false, {@code /console/} is an unknown path
   * @return this
   */
  public BoroughOptions setHttpConsole(boolean httpConsole) {
    return set(HTTP_CONSOLE, httpConsole);
  }

  /** {@return the folder of the node's data and identity; a path; never null} */
  public String getDataDir() {
    return get(DATA_DIR);
  }

  /**
   * Sets the folder of the node's data and identity.
   *
   * <p>One node uses a folder at a time. A CLIENT uses none. At the start the folder, also an existing one, is made
   * private to the user of the process.
   *
   * @param dataDir a path
   * @return this
   * @throws IllegalArgumentException when it has not 1 to 4,096 characters
   */
  public BoroughOptions setDataDir(String dataDir) {
    return set(DATA_DIR, dataDir);
  }

  /**
   * Returns the failure domain of this node, such as its rack or data centre. Copies of a shard are placed in different
   * zones when there are enough zones.
   *
   * @return a name; empty for none; never null
   */
  public String getZone() {
    return get(ZONE);
  }

  /**
   * Sets the failure domain of this node, such as its rack or data centre. Copies of a shard are placed in different
   * zones when there are enough zones.
   *
   * @param zone a name; empty for none
   * @return this
   * @throws IllegalArgumentException when it has not 0 to 64 characters
   */
  public BoroughOptions setZone(String zone) {
    return set(ZONE, zone);
  }

  /** {@return the number of replicas that the node should hold, relative to other nodes; 1 to 100} */
  public int getWeight() {
    return get(WEIGHT);
  }

  /**
   * Sets the number of replicas that the node should hold, relative to other nodes.
   *
   * @param weight 1 to 100; 1 by default
   * @return this
   * @throws IllegalArgumentException when out of that range
   */
  public BoroughOptions setWeight(int weight) {
    return set(WEIGHT, weight);
  }

  /** {@return the default deadline of operations on partitions; milliseconds, 1 to 3,600,000} */
  public long getRequestTimeoutMs() {
    return get(REQUEST_TIMEOUT_MS);
  }

  /**
   * Sets the default deadline of operations on partitions. It does not apply to requests and calls of services, whose
   * deadline is that of their {@link RequestOptions}.
   *
   * @param requestTimeoutMs milliseconds, 1 to 3,600,000; 5,000 by default; counted from the call
   * @return this
   * @throws IllegalArgumentException when out of that range
   */
  public BoroughOptions setRequestTimeoutMs(long requestTimeoutMs) {
    return set(REQUEST_TIMEOUT_MS, requestTimeoutMs);
  }

  /** {@return the largest number of requests that one handler instance has open at once; 0 for no fixed bound} */
  public int getMaxRequestsInFlight() {
    return get(MAX_REQUESTS_IN_FLIGHT);
  }

  /**
   * Sets the largest number of requests that one handler instance has open at once.
   *
   * <p>Past this bound callers get {@code OVERLOADED}. While fewer than 64 partitions have all open requests of a
   * request handler, other partitions get a sixty-fourth more.
   *
   * <p>With 0 an instance has 1,024 open, and further requests wait as long as they can be answered in time, within a
   * share of the heap.
   *
   * @param maxRequestsInFlight 0 to 1,000,000; 0 by default
   * @return this
   * @throws IllegalArgumentException when out of that range
   */
  public BoroughOptions setMaxRequestsInFlight(int maxRequestsInFlight) {
    return set(MAX_REQUESTS_IN_FLIGHT, maxRequestsInFlight);
  }

  /** {@return how long {@code start()} and {@code join()} may take; milliseconds, 100 to 3,600,000} */
  public long getStartTimeoutMs() {
    return get(START_TIMEOUT_MS);
  }

  /**
   * Sets how long {@code start()} and {@code join()} may take.
   *
   * @param startTimeoutMs milliseconds, 100 to 3,600,000; 60,000 by default
   * @return this
   * @throws IllegalArgumentException when out of that range
   */
  public BoroughOptions setStartTimeoutMs(long startTimeoutMs) {
    return set(START_TIMEOUT_MS, startTimeoutMs);
  }

  /** {@return how long the handlers of a node that stops may take in their {@code stop()}; milliseconds} */
  public long getStopTimeoutMs() {
    return get(STOP_TIMEOUT_MS);
  }

  /**
   * Sets how long the handlers of a node that stops may take in their {@code stop()}. Then they are cut off, and {@link
   * io.borough.Borough#stop()} fails.
   *
   * @param stopTimeoutMs milliseconds, 100 to 604,800,000; a day by default
   * @return this
   * @throws IllegalArgumentException when out of that range
   */
  public BoroughOptions setStopTimeoutMs(long stopTimeoutMs) {
    return set(STOP_TIMEOUT_MS, stopTimeoutMs);
  }

  /** {@return the cluster's name; 1 to 64 of the characters A-Z a-z 0-9 . _ -} */
  public String getClusterName() {
    return get(CLUSTER_NAME);
  }

  /**
   * Sets the cluster's name. Nodes with another cluster name cannot join.
   *
   * @param clusterName 1 to 64 of the characters A-Z a-z 0-9 . _ -
   * @return this
   * @throws IllegalArgumentException when the name has another form
   */
  public BoroughOptions setClusterName(String clusterName) {
    return set(CLUSTER_NAME, clusterName);
  }

  /** {@return what carries the messages between nodes; never null} */
  public Transport getTransport() {
    return get(TRANSPORT);
  }

  /**
   * Sets what carries the messages between nodes. Nodes with different transports do not find each other.
   *
   * @param transport {@link Transport#AUTO} by default
   * @return this
   */
  public BoroughOptions setTransport(Transport transport) {
    return set(TRANSPORT, transport);
  }

  /** {@return the number of copies of a shard besides the first; 0 to 6} */
  public int getRedundancy() {
    return get(REDUNDANCY);
  }

  /**
   * Sets the number of copies of a shard besides the first.
   *
   * <p>A cluster of fewer nodes has as many copies as it has nodes. The option of the node that founds the cluster is
   * kept in the ring. A node that is started with another number logs the number in the ring.
   *
   * @param redundancy 0 to 6; 2 by default
   * @return this
   * @throws IllegalArgumentException when out of that range
   */
  public BoroughOptions setRedundancy(int redundancy) {
    return set(REDUNDANCY, redundancy);
  }

  /** {@return the number of shards that the cluster is founded with; 1 to 1,024} */
  public int getShards() {
    return get(SHARDS);
  }

  /**
   * Sets the number of shards that the cluster is founded with.
   *
   * <p>Only the option of the node that founds the cluster is used; after that the ring has the number, which grows
   * when shards are split.
   *
   * @param shards 1 to 1,024; 3 by default
   * @return this
   * @throws IllegalArgumentException when out of that range
   */
  public BoroughOptions setShards(int shards) {
    return set(SHARDS, shards);
  }

  /** {@return the largest length of a key; bytes, 1 to 64 KiB} */
  public int getMaxKeyBytes() {
    return get(MAX_KEY_BYTES);
  }

  /**
   * Sets the largest length of a key.
   *
   * @param maxKeyBytes bytes, 1 to 64 KiB; 1 KiB by default
   * @return this
   * @throws IllegalArgumentException when out of that range
   */
  public BoroughOptions setMaxKeyBytes(int maxKeyBytes) {
    return set(MAX_KEY_BYTES, maxKeyBytes);
  }

  /** {@return the largest length of a value; bytes, 1 to 16 MiB} */
  public int getMaxValueBytes() {
    return get(MAX_VALUE_BYTES);
  }

  /**
   * Sets the largest length of a value.
   *
   * <p>Must not exceed {@code maxBatchBytes}.
   *
   * @param maxValueBytes bytes, 1 to 16 MiB; 1 MiB by default
   * @return this
   * @throws IllegalArgumentException when out of that range
   */
  public BoroughOptions setMaxValueBytes(int maxValueBytes) {
    return set(MAX_VALUE_BYTES, maxValueBytes);
  }

  /** {@return the largest size of a batch, and of the encoded body of a request; bytes, 1 KiB to 16 MiB} */
  public int getMaxBatchBytes() {
    return get(MAX_BATCH_BYTES);
  }

  /**
   * Sets the largest size of a batch, and of the encoded body of a request or reply that this node sends.
   *
   * @param maxBatchBytes bytes, 1 KiB to 16 MiB; 4 MiB by default
   * @return this
   * @throws IllegalArgumentException when out of that range
   */
  public BoroughOptions setMaxBatchBytes(int maxBatchBytes) {
    return set(MAX_BATCH_BYTES, maxBatchBytes);
  }

  /**
   * {@return the options of the shards' logs and their replication; the settings themselves, so that one of them can be
   * set in place; never null}
   */
  public RaftOptions getRaft() {
    return get(RAFT);
  }

  /**
   * Sets the options of the shards' logs and their replication.
   *
   * @param raft copied
   * @return this
   */
  public BoroughOptions setRaft(RaftOptions raft) {
    return set(RAFT, raft);
  }

  /**
   * {@return the options of the shards' data on disk; the settings themselves, so that one of them can be set in place;
   * never null}
   */
  public StorageOptions getStorage() {
    return get(STORAGE);
  }

  /**
   * Sets the options of the shards' data on disk.
   *
   * @param storage copied
   * @return this
   */
  public BoroughOptions setStorage(StorageOptions storage) {
    return set(STORAGE, storage);
  }

  /**
   * {@return the options of the messages and streams between nodes; the settings themselves, so that one of them can be
   * set in place; never null}
   */
  public StreamOptions getStream() {
    return get(STREAM);
  }

  /**
   * Sets the options of the messages and streams between nodes.
   *
   * @param stream copied
   * @return this
   */
  public BoroughOptions setStream(StreamOptions stream) {
    return set(STREAM, stream);
  }

  /**
   * {@return the options of access: who may join, read and write; the settings themselves, so that one of them can be
   * set in place; never null}
   */
  public SecurityOptions getSecurity() {
    return get(SECURITY);
  }

  /**
   * Sets the options of access: who may join, read and write.
   *
   * @param security copied
   * @return this
   */
  public BoroughOptions setSecurity(SecurityOptions security) {
    return set(SECURITY, security);
  }

  /**
   * {@return the options of the moves of replicas; the settings themselves, so that one of them can be set in place;
   * never null}
   */
  public PlacementOptions getPlacement() {
    return get(PLACEMENT);
  }

  /**
   * Sets the options of the moves of replicas.
   *
   * @param placement copied
   * @return this
   */
  public BoroughOptions setPlacement(PlacementOptions placement) {
    return set(PLACEMENT, placement);
  }

  /** {@return whether a Vert.x that the node makes gets the tracer of the class path; false by default} */
  public boolean isTracing() {
    return get(TRACING);
  }

  /**
   * Sets whether a Vert.x that the node makes gets the tracer of the class path, such as that of vertx-opentelemetry,
   * which uses {@code GlobalOpenTelemetry}. The tracer of an application's Vert.x is used with either value.
   *
   * @param tracing with true, the start fails with {@code INVALID_OPTION} when the node's Vert.x has no tracer
   * @return this
   */
  public BoroughOptions setTracing(boolean tracing) {
    return set(TRACING, tracing);
  }

  /** {@return what the node does with an unsafe change of the application; {@code REFUSE} by default} */
  public SchemaCheck getSchemaCheck() {
    return get(SCHEMA_CHECK);
  }

  /**
   * Sets what the node does with a deployment that would misread stored state or strand pending work.
   *
   * @param schemaCheck not null
   * @return this
   */
  public BoroughOptions setSchemaCheck(SchemaCheck schemaCheck) {
    return set(SCHEMA_CHECK, schemaCheck);
  }

  /** {@return the options of backups; the settings themselves, so that one of them can be set in place; never null} */
  public BackupOptions getBackup() {
    return get(BACKUP);
  }

  /**
   * Sets the options of backups.
   *
   * @param backup copied
   * @return this
   * @throws NullPointerException when null
   */
  public BoroughOptions setBackup(BackupOptions backup) {
    return set(BACKUP, backup);
  }

  /** {@return the options of change feeds; the settings themselves, so that one can be set in place; never null} */
  public FeedOptions getFeed() {
    return get(FEED);
  }

  /**
   * Sets the options of change feeds.
   *
   * @param feed copied
   * @return this
   * @throws NullPointerException when null
   */
  public BoroughOptions setFeed(FeedOptions feed) {
    return set(FEED, feed);
  }
}
