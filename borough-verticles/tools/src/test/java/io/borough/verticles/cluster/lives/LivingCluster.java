package io.borough.verticles.cluster.lives;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.info.NodeState;
import io.borough.info.RingInfo;
import io.borough.options.Transport;
import io.borough.verticles.kit.ForkedNode;
import io.borough.verticles.kit.HttpApi;
import io.borough.verticles.kit.LocalCluster;
import io.borough.verticles.ring.RingFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import org.awaitility.Awaitility;

/** Does the steps of a sequence to real processes, and compares what they answer with what was acknowledged. */
final class LivingCluster implements AutoCloseable {
  /** Small files, so that few writes are a flush, a snapshot and a purged log; short waits. */
  private static final String OPTIONS = """
      {"shards": 2, "maxValueBytes": 131072, "maxBatchBytes": 262144, "startTimeoutMs": 600000,
       "raft": {"electionTimeoutMs": 500, "snapshotLogBytes": 1048576, "segmentBytes": 1048576,
                "maxEntryBytes": 524288, "preserveLogEntries": 0},
       "storage": {"writeBufferBytes": 1048576, "minFreeBytes": 16777216},
       "placement": {"tickMs": 100}, "transport": "%s"}""";

  private static final long MIN_FREE_BYTES = 16 << 20;
  private static final int FILL_VALUES = 40;
  private static final int FILL_VALUE_BYTES = 60_000;
  static final int PATIENCE_SECONDS = 120;
  static final int QUICK_MS = 100; // to wait for an answer that nobody must give

  private final Path folder;
  private final Path options;
  private final List<Machine> machines = new ArrayList<>(); // null where there is no node
  private final Registers registers = new Registers();
  private final LivesModel model = new LivesModel();
  private final Set<String> lost = new LinkedHashSet<>(); // the ids of nodes that were wiped and are still in the ring
  private final List<Machine.Disk> disks;
  private final FolderCopies copies;
  private int made;

  /**
   * A cluster without nodes.
   *
   * @param disks one for each node; what they hold is deleted
   */
  LivingCluster(Path folder, List<Machine.Disk> disks, Transport transport) {
    this.folder = folder;
    this.disks = disks;
    try {
      options = Files.writeString(Files.createDirectories(folder).resolve("options.json"),
          OPTIONS.formatted(transport));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    disks.forEach(disk -> machines.add(null));
    copies = new FolderCopies(options, registers);
  }

  /** Does a step if the model allows it, compares, and prints what was done. */
  void run(Step step) {
    if (!model.allows(step)) {
      return;
    }
    String what = act(step, step.node(), step.detail());
    if (step.kind().changesFiles()) {
      machines.get(step.node()).disk().sync();
    }
    model.done(step);
    long begun = System.nanoTime();
    compare();
    long waited = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begun);
    System.out.println("  " + step + (what.isEmpty() ? "" : " (" + what + ")") + ", compared after " + waited + " ms");
  }

  private String act(Step step, int index, int detail) {
    Machine machine = machines.get(index);
    switch (step.kind()) {
      case WRITE -> write(10, 0, detail);
      case FILL -> write(FILL_VALUES, FILL_VALUE_BYTES, detail);
      case JOIN -> launch(newMachine(index));
      case START -> launch(machine);
      case START_AND_KILL -> {
        Machine started = machine == null ? newMachine(index) : machine;
        launch(started);
        last(detail % 3_000);
        started.kill();
      }
      case STOP -> underLoad(detail, () -> stop(machine));
      case KILL -> underLoad(detail, machine::kill);
      case KILL_ALL -> underLoad(detail, this::killAll);
      case POWER -> underLoad(detail, () -> cutPower(List.of(machine)));
      case POWER_ALL -> underLoad(detail, () -> cutPower(present()));
      case TEAR -> DataFiles.tear(machine.disk().data(), detail);
      case PORTS -> machine.changePort();
      case COPY -> {
        DataFiles.delete(machine.disk().copy());
        DataFiles.copy(machine.disk().data(), machine.disk().copy());
      }
      case OLD_COPY -> {
        return startOldCopy(machine);
      }
      case CLONE -> copies.startClone(machine, detail % 2 == 0);
      case SWAP -> machine.swapDisks(machines.get(LivesModel.other(index)));
      case WIPE -> wipe(machine);
      case FLIP -> {
        return DataFiles.flip(machine.disk().data(), detail);
      }
      case FLIP_IN_COPY -> {
        return copies.startDamagedCopy(machine, detail);
      }
      case FULL -> machine.disk().fill(detail % 2 == 0 ? MIN_FREE_BYTES / 2 : 0);
      case FREE -> machine.disk().free();
      case LEAVE -> leave(index);
      case SETTLE -> settle();
      default -> throw new AssertionError(step);
    }
    return "";
  }

  private String startOldCopy(Machine machine) {
    copies.startOldCopy(machine, addressesBut(machine));
    if (ready().stream().noneMatch(other -> RingFiles.outdates(other.disk().data(), machine.disk().copy()))) {
      return "";
    }
    copies.startOldSnapshot(machine, addressesBut(machine));
    return "also as a snapshot";
  }

  private List<Machine> present() {
    return machines.stream().filter(machine -> machine != null).toList();
  }

  private List<Machine> ready() {
    return present().stream().filter(Machine::isReady).toList();
  }

  private List<HttpApi> apis() {
    return ready().stream().map(machine -> machine.node().api()).toList();
  }

  private Machine newMachine(int index) {
    try {
      Path own = Files.createDirectories(folder.resolve("node-" + index + "-" + made++));
      Machine machine = new Machine(own, options, disks.get(index));
      machines.set(index, machine);
      return machine;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void launch(Machine machine) {
    machine.launch(addressesBut(machine));
  }

  private List<String> addressesBut(Machine machine) {
    return present().stream().filter(other -> other != machine).map(Machine::address).toList();
  }

  /** How long a node lives before it is killed is part of the step, and no wait for anything. */
  private static void last(long ms) {
    long until = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(ms);
    while (System.nanoTime() - until < 0) {
      LockSupport.parkNanos(until - System.nanoTime());
    }
  }

  private void write(int count, int length, int detail) {
    List<HttpApi> apis = apis();
    if (apis.isEmpty()) {
      return;
    }
    registers.write(apis, model.mustServe() ? count : 1, length, new Random(detail));
  }

  private void underLoad(int detail, Runnable end) {
    if (!model.mustServe()) {
      end.run();
      return;
    }
    try (Registers.Load load = registers.load(apis())) {
      load.awaitWritten(detail % 20);
      end.run();
    }
  }

  private static void stop(Machine machine) {
    boolean wasReady = machine.isReady();
    int code = machine.stop();
    if (wasReady) { // before that, the signal may have ended the JVM before the node had a say in it
      assertThat(code).as("exit code after SIGTERM").isZero();
    }
  }

  private void killAll() {
    ForkedNode.killAll(present().stream().map(Machine::node).toList());
    present().forEach(Machine::kill);
  }

  private void cutPower(List<Machine> victims) {
    List<Machine> withDisks = victims.stream().filter(machine -> machine.disk().powerCut() != null).toList();
    withDisks.forEach(machine -> machine.disk().powerCut().cut());
    ForkedNode.killAll(victims.stream().map(Machine::node).toList());
    victims.forEach(Machine::kill);
    withDisks.forEach(machine -> machine.disk().powerCut().restore());
  }

  private void wipe(Machine machine) {
    lost.add(machine.node().nodeId());
    DataFiles.delete(machine.disk().data());
    DataFiles.delete(machine.disk().copy());
  }

  private void leave(int index) {
    Machine leaving = machines.get(index);
    Machine other = ready().stream().filter(machine -> machine != leaving).findFirst().orElseThrow();
    Awaitility.await().atMost(PATIENCE_SECONDS, TimeUnit.SECONDS).until(() -> other.node().api()
        .send("POST", "/nodes/" + leaving.node().nodeId() + "/leave", "").status() == 202);
    Awaitility.await().atMost(PATIENCE_SECONDS, TimeUnit.SECONDS).until(() -> !leaving.node().isAlive());
    assertThat(leaving.node().await()).as("exit code of a node that has left").isZero();
    machines.set(index, null);
  }

  private void settle() {
    present().forEach(machine -> machine.disk().free());
    present().stream().filter(machine -> !machine.node().isAlive()).forEach(this::launch);
    present().forEach(this::awaitReady);
    HttpApi api = apis().get(0);
    for (String nodeId : lost) { // as an operator does who knows that the node will not return
      Awaitility.await().atMost(PATIENCE_SECONDS, TimeUnit.SECONDS)
          .until(() -> api.send("POST", "/nodes/" + nodeId + "/leave", "").status() == 202);
    }
    lost.clear();
    Awaitility.await("at rest").atMost(PATIENCE_SECONDS, TimeUnit.SECONDS)
        .untilAsserted(() -> apis().forEach(each -> {
          RingInfo ring = each.ring();
          assertThat(ring.isSettled()).as("settled: %s", ring.toJson()).isTrue();
          assertThat(ring.nodes()).filteredOn(node -> node.state() == NodeState.UP).hasSameSizeAs(present());
          assertThat(Registers.everyReplicaFollows(each, present().size())).as("every replica follows").isTrue();
        }));
  }

  /** A node whose identity is damaged is refused, and comes back as a new one, as the message tells the operator. */
  private void awaitReady(Machine machine) {
    try {
      machine.awaitReady();
    } catch (IllegalStateException e) {
      if (machine.node().isAlive() || !machine.node().errors().contains("CORRUPT")) {
        throw e;
      }
      wipe(machine);
      launch(machine);
      machine.awaitReady();
    }
  }

  private void compare() {
    if (!model.mustServe()) {
      apis().forEach(api -> registers.readSome(api, QUICK_MS));
      return;
    }
    present().stream().filter(machine -> machine.node().isAlive()).forEach(this::awaitReady);
    for (HttpApi api : apis()) {
      String[] refusal = new String[1];
      try {
        Awaitility.await().pollInSameThread().pollDelay(0, TimeUnit.MILLISECONDS)
            .atMost(PATIENCE_SECONDS, TimeUnit.SECONDS).until(() -> {
              refusal[0] = registers.readAll(api, 2_000);
              return refusal[0] == null;
            });
      } catch (org.awaitility.core.ConditionTimeoutException e) {
        throw new AssertionError("a majority of whole copies runs, and for " + PATIENCE_SECONDS + " s: " + refusal[0],
            e);
      }
    }
  }

  /** Begins to read a key of each partition through the nodes that run now, until it is closed. */
  Probe probe() {
    return new Probe(registers, apis());
  }

  /** Returns the end of what each node has logged. */
  String logs() {
    StringBuilder all = new StringBuilder();
    for (Machine machine : present()) {
      Set<String> said = new HashSet<>(); // without the time: what is repeated must not hide how it began
      String errors = machine.node().errors().lines()
          .filter(line -> !line.startsWith("\tat ") && said.add(line.substring(line.indexOf(' ') + 1)))
          .collect(Collectors.joining("\n"));
      all.append("--- ").append(machine.node().folder().getFileName()).append('\n')
          .append(errors.substring(Math.max(0, errors.length() - 6_000))).append('\n');
    }
    return all.toString();
  }

  @Override
  public void close() {
    ForkedNode.killAll(present().stream().map(Machine::node).toList());
    LocalCluster.delete(folder);
  }
}
