package io.borough.verticles.kit;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A network of Linux namespaces on one bridge, in which a node stops reaching another when the test says so, one way or
 * both, loses some of its packets or sends them late, loses its power, or has a firewall that forgets connections. Each
 * host knows its neighbours' hardware addresses for good, so a missing host is silent, as it is behind a router.
 *
 * <p>Needs root and the commands {@code ip} and {@code nsenter}; {@code iptables} for losses, {@code tc} for delays,
 * and {@code nft} and {@code conntrack} for the firewall. Thread: the test's.
 */
public final class Network implements AutoCloseable {
  private static final String PREFIX = "borough-";
  private static final int LAST_ADDRESS = 254;
  private static final int LOCAL_RULE = 100;
  private static final String CUT_RULE = "rule add pref 10 iif eth0 from ";
  private static final String FIREWALL = "add table ip firewall; add chain ip firewall input"
      + " { type filter hook input priority 0; }; add rule ip firewall input iif eth0 ct state invalid drop";

  private final long pid = ProcessHandle.current().pid();
  private final String bridge = "bo" + pid % 100_000;
  private final String subnet = "10." + (100 + pid % 100) + "." + pid / 100 % 250 + ".";
  private final int size;
  private final int[] hosts; // the last number of each namespace's address
  private final List<Integer> cutRules = new ArrayList<>(); // the namespace of each rule of isolate()
  private final Set<Integer> unpowered = new HashSet<>();
  private Duration idleLimit; // null without a firewall

  private Network(int size) {
    this.size = size;
    this.hosts = IntStream.rangeClosed(1, size).toArray();
  }

  /** A network of so many namespaces; empty, with the reason on stdout, where the machine forbids it. */
  public static Optional<Network> of(int size) {
    Network network = new Network(size);
    try {
      network.removeLeftovers();
      network.make();
      return Optional.of(network);
    } catch (UncheckedIOException e) {
      network.close();
      System.out.println("no network faults on this machine: " + e.getMessage());
      return Optional.empty();
    }
  }

  private void make() {
    ip("link add " + bridge + " type bridge");
    ip("addr add " + own() + "/24 dev " + bridge);
    ip("link set " + bridge + " up");
    for (int i = 0; i < size; i++) {
      makeHost(i);
    }
  }

  /** The host is connected last, so that no packet passes its firewall unseen. */
  private void makeHost(int index) {
    ip("netns add " + name(index));
    ip("link add " + cable(index) + " type veth peer name eth0 address " + hardwareAddress(index) + " netns "
        + name(index));
    in(index, "addr add " + address(index) + "/24 dev eth0");
    in(index, "link set eth0 up");
    in(index, "link set lo up");
    in(index, "rule add pref " + LOCAL_RULE + " lookup local"); // after the rules of isolate()
    in(index, "rule del pref 0");
    fixNeighbours(index);
    if (idleLimit != null) {
      addFirewall(index);
    }
    ip("link set " + cable(index) + " master " + bridge + " up");
  }

  private void fixNeighbours(int index) {
    IntStream.range(0, size).filter(other -> other != index).forEach(other ->
        in(index, "neigh replace " + address(other) + " lladdr " + hardwareAddress(other) + " dev eth0 nud permanent"));
  }

  private static String hardwareAddress(int index) {
    return "02:00:00:00:00:%02x".formatted(index + 1);
  }

  /** Returns the name of the bridge's end of a host's link. */
  private String cable(int index) {
    return bridge + "n" + index;
  }

  private IntStream powered() {
    return IntStream.range(0, size).filter(index -> !unpowered.contains(index));
  }

  /** Of test processes that were killed: their namespaces would stay until the machine restarts. */
  private void removeLeftovers() {
    for (String line : ip("netns list").split("\n")) {
      String name = line.split(" ")[0];
      if (name.startsWith(PREFIX)) {
        long owner = Long.parseLong(name.split("-")[1]);
        if (ProcessHandle.of(owner).isEmpty()) {
          ip("netns del " + name);
        }
      }
    }
  }

  private String name(int index) {
    return PREFIX + pid + "-" + index;
  }

  /** The address of the test's own end. */
  public String own() {
    return subnet + LAST_ADDRESS;
  }

  public String address(int index) {
    return subnet + hosts[index];
  }

  /**
   * Gives a namespace another address. What is sent to its former address is lost without an error.
   *
   * @param host the last number of the address: 1 to 253
   */
  public void move(int index, int host) {
    in(index, "addr flush dev eth0");
    hosts[index] = host;
    in(index, "addr add " + address(index) + "/24 dev eth0");
    ip("neigh flush to " + address(index) + " dev " + bridge); // another namespace may have had the address
    powered().forEach(this::fixNeighbours);
  }

  /**
   * Gives every host a firewall that forgets a connection after so long without a packet, and then drops its packets
   * without a reset. Call it before anything connects.
   */
  public void forgetIdleConnections(Duration limit) {
    idleLimit = limit;
    powered().forEach(this::addFirewall);
  }

  private void addFirewall(int index) {
    run(inside(index, "nft " + FIREWALL));
    String settings = "cd /proc/sys/net/netfilter && echo 0 > nf_conntrack_tcp_loose" // only a SYN begins a connection
        + " && echo 1 > nf_conntrack_tcp_be_liberal" // a packet of a known connection is never invalid
        + " && echo " + idleLimit.toSeconds() + " > nf_conntrack_tcp_timeout_established";
    run(Stream.concat(inside(index, "sh -c").stream(), Stream.of(settings)).toList());
  }

  /** Has the firewalls forget all connections of a host, also the busy ones. New connections pass. */
  public void forgetConnections(int host) {
    if (idleLimit == null) {
      throw new IllegalStateException("the hosts have no firewall");
    }
    powered().forEach(index -> List.of("--src ", "--dst ").forEach(end -> forget(index, end + address(host))));
  }

  /** The command fails when it finds no connection, and stops at one that has ended since it was listed. */
  private void forget(int index, String filter) {
    try {
      run(inside(index, "conntrack --delete " + filter));
    } catch (UncheckedIOException e) {
      if (e.getMessage().contains("doesn't exist")) {
        forget(index, filter);
      } else if (!e.getMessage().contains(" 0 flow entries")) {
        throw e;
      }
    }
  }

  /** Removes a host's link, so that nobody hears its connections end. The test then kills its processes. */
  public void powerOff(int index) {
    ip("link del " + cable(index));
    unpowered.add(index);
    cutRules.removeIf(receiver -> receiver == index);
  }

  /** Brings a host back at its address, with a kernel that knows none of its former connections. */
  public void powerOn(int index) {
    ip("netns del " + name(index));
    makeHost(index);
    unpowered.remove(index);
  }

  /** Returns the open connections from a host to another's port, each as a line of {@code ss} with its counters. */
  public List<String> connections(int from, int to, int port) {
    return run(inside(from, "ss -HOtni state established dst " + address(to) + ":" + port)).lines().toList();
  }

  /** What runs a command in a namespace. */
  public String[] command(int index) {
    // not "ip netns exec", which takes a copy of every mount along, so that a test's disk is not free when unmounted
    return new String[] {"nsenter", "--net=/run/netns/" + name(index), "--"};
  }

  /** Has everything lost that goes from one to the other; the way back stays. */
  public void cut(int from, int to) {
    in(from, "route replace blackhole " + address(to) + "/32");
  }

  /** Has everything lost between two. */
  public void cutBothWays(int one, int other) {
    cut(one, other);
    cut(other, one);
  }

  /**
   * Has everything lost between a node and each other node, without an error for the sender, as in a cable that is cut.
   *
   * @param ports with none, all packets are lost; otherwise those from and to these TCP ports, at either end
   */
  public void isolate(int node, int... ports) {
    for (int other = 0; other < size; other++) {
      if (other != node) {
        breakLink(node, other, ports);
      }
    }
  }

  /** Has everything lost between two hosts, as {@link #isolate} does. Both still reach all others. */
  public void breakLink(int one, int other, int... ports) {
    refuse(one, other, ports);
    refuse(other, one, ports);
  }

  /** Has a host drop what another sends to it, as {@link #isolate} does; the way back stays. */
  public void refuse(int receiver, int sender, int... ports) {
    String rule = CUT_RULE + address(sender);
    List<String> packets = new ArrayList<>();
    for (int port : ports) {
      packets.addAll(List.of(" ipproto tcp dport " + port, " ipproto tcp sport " + port));
    }
    for (String some : ports.length == 0 ? List.of("") : packets) {
      in(receiver, rule + some + " blackhole");
      cutRules.add(receiver);
    }
  }

  /** Has one in so many of a node's packets lost. */
  public void lose(int from, double share) {
    run(inside(from, "iptables -A OUTPUT -m statistic --mode random --probability " + share + " -j DROP"));
  }

  /** Has a node's packets wait in a queue that is emptied slowly, for up to so long: what would wait longer is lost. */
  public void delay(int from, int kilobitsPerSecond, long mostMs) {
    run(inside(from, "tc qdisc replace dev eth0 root tbf rate " + kilobitsPerSecond + "kbit burst 16kb latency "
        + mostMs + "ms"));
  }

  /** Takes losses and delays back. */
  public void smooth() {
    for (int i = 0; i < size; i++) {
      run(inside(i, "iptables -F OUTPUT"));
      if (run(inside(i, "tc qdisc show dev eth0")).contains("tbf")) {
        run(inside(i, "tc qdisc del dev eth0 root"));
      }
    }
  }

  /** Returns whether this machine can give the hosts a firewall, and leaves them with one. */
  boolean hasFirewalls() {
    try {
      forgetIdleConnections(Duration.ofMinutes(1));
      forgetConnections(0);
      return true;
    } catch (UncheckedIOException e) {
      System.out.println("no firewalls on this machine: " + e.getMessage());
      return false;
    }
  }

  /** Whether packets can be lost and delayed here. */
  public boolean shapes() {
    try {
      lose(0, 0.5);
      delay(0, 10_000, 100);
      smooth();
      return true;
    } catch (UncheckedIOException e) {
      System.out.println("no lossy links on this machine: " + e.getMessage());
      return false;
    }
  }

  private List<String> inside(int index, String command) {
    List<String> words = new ArrayList<>(List.of(command(index)));
    words.addAll(List.of(command.split(" ")));
    return words;
  }

  /** Takes every cut back. */
  public void heal() {
    cutRules.forEach(receiver -> in(receiver, "rule del pref 10"));
    cutRules.clear();
    powered().forEach(from -> in(from, "route flush type blackhole"));
  }

  private String in(int index, String arguments) {
    return ip("-n " + name(index) + " " + arguments);
  }

  private static String ip(String arguments) {
    List<String> command = new ArrayList<>(List.of("ip"));
    command.addAll(List.of(arguments.split(" ")));
    return run(command);
  }

  private static String run(List<String> command) {
    try {
      Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
      String out = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      if (process.waitFor() != 0) {
        throw new UncheckedIOException(new IOException(String.join(" ", command) + ": " + out.strip()));
      }
      return out;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  /** Removes it; the processes in it have ended. */
  @Override
  public void close() {
    for (int i = 0; i < size; i++) {
      if (Files.exists(Path.of("/sys/class/net", cable(i)))) { // its namespace would delete it only later
        ip("link del " + cable(i));
      }
      if (Files.exists(Path.of("/var/run/netns", name(i)))) {
        ip("netns del " + name(i));
      }
    }
    if (Files.exists(Path.of("/sys/class/net", bridge))) {
      ip("link del " + bridge);
    }
  }
}
