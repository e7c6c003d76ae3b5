package io.borough.verticles.bus;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.hazelcast.cluster.Address;
import com.hazelcast.config.Config;
import com.hazelcast.core.Hazelcast;
import com.hazelcast.core.HazelcastInstance;
import io.borough.testing.NodeTest;
import io.borough.verticles.net.DedicatedThread;
import io.borough.verticles.net.FreePorts;
import io.vertx.core.Future;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Members that skip Hazelcast's waits still end in one cluster. Their search for other clusters is off. */
@NodeTest
class HazelcastJoinTest {
  private static final String HOST = "127.0.0.1";

  private final String name = "join-" + UUID.randomUUID();
  private final FreePorts free = new FreePorts(HOST);
  private final List<Integer> ports = Stream.generate(() -> free.choose("port", 0, 0)).limit(3).toList();
  private final List<String> base = ports.stream().map(port -> HOST + ":" + port).toList();
  private final List<Future<HazelcastInstance>> starts = new ArrayList<>();

  @AfterEach
  void terminate() {
    starts.forEach(start -> await(start).getLifecycleService().terminate());
  }

  private Config config(int index) {
    return config(index, false);
  }

  private Config config(int index, boolean restarts) {
    return HazelcastSettings.manager(name, BusEndpoint.of(HOST, ports.get(index)), restarts, () -> base).current()
        .getConfig().setProperty("hazelcast.merge.first.run.delay.seconds", "600");
  }

  private Future<HazelcastInstance> start(Config config) {
    Future<HazelcastInstance> started = DedicatedThread.run("join", () -> Hazelcast.newHazelcastInstance(config));
    starts.add(started);
    return started;
  }

  private static Address masterOf(HazelcastInstance member) {
    return member.getCluster().getMembers().iterator().next().getAddress();
  }

  @Test
  void membersThatStartTogetherHaveOneMaster() {
    Stream.of(0, 1, 2).map(this::config).forEach(this::start);

    assertThat(starts.stream().map(start -> masterOf(await(start))).distinct()).hasSize(1);
  }

  /** Of the two later members, the one with the lowest address asks for the others' consent at once. */
  @Test
  void theLowestAddressJoinsAMasterThatIsThere() throws UnknownHostException {
    List<Address> addresses = new ArrayList<>();
    for (int port : ports) {
      addresses.add(new Address(HOST, port));
    }
    Address highest = Collections.max(addresses, Comparator.comparingInt(Address::hashCode));
    await(start(config(addresses.indexOf(highest))));
    Stream.of(0, 1, 2).filter(index -> !addresses.get(index).equals(highest)).map(this::config).forEach(this::start);

    assertThat(starts.stream().map(start -> masterOf(await(start)))).containsOnly(highest);
  }

  /** The members of a master consent to its address for as long as they have not noticed its end. */
  @Test
  void aMasterThatRestartsAtOnceJoinsItsFormerMembers() {
    Stream.of(0, 1, 2).map(this::config).forEach(this::start);
    List<HazelcastInstance> members = starts.stream().map(start -> await(start)).toList();
    Awaitility.await().until(() -> members.stream().allMatch(member -> member.getCluster().getMembers().size() == 3));
    int master = ports.indexOf(masterOf(members.get(0)).getPort());
    Config again = config(master, true);
    members.get(master).getLifecycleService().terminate();

    assertThat(await(start(again)).getCluster().getMembers()).hasSize(3);
  }
}
