package io.borough.verticles.cluster.lives;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.error.ErrorCode;
import io.borough.verticles.kit.ForkedNode;
import io.borough.verticles.ring.StoppedFolder;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;

/** Starts nodes on copies of data folders, which they must refuse. */
final class FolderCopies {
  private static final int DAMAGED_START_SECONDS = 20;

  private final Path options;
  private final Registers registers;

  FolderCopies(Path options, Registers registers) {
    this.options = options;
    this.registers = registers;
  }

  /** Starts a node on the copy that was made of its folder before, and puts its folder back. */
  void startOldCopy(Machine machine, List<String> others) {
    Path data = machine.disk().data();
    Path aside = data.resolveSibling("aside");
    DataFiles.move(data, aside);
    DataFiles.move(machine.disk().copy(), data);
    machine.launch(others);
    assertRefused(machine.node(), ErrorCode.DATA_DIR_COPIED, "is a copy of the folder of node");
    DataFiles.move(data, machine.disk().copy());
    DataFiles.move(aside, data);
  }

  /** Starts a node on a snapshot of its disk, which the inode numbers do not give away, and puts its folder back. */
  void startOldSnapshot(Machine machine, List<String> others) {
    Path data = machine.disk().data();
    Path aside = data.resolveSibling("aside");
    DataFiles.move(data, aside);
    DataFiles.copy(machine.disk().copy(), data);
    adopt(data);
    machine.launch(others);
    assertRefused(machine.node(), ErrorCode.DATA_DIR_OUTDATED, "has reached start count");
    DataFiles.delete(data);
    DataFiles.move(aside, data);
  }

  /**
   * Starts the only node of a cluster on a copy in which one byte has changed, and puts its folder back.
   *
   * @return what was changed, and whether the node served
   */
  String startDamagedCopy(Machine machine, int detail) {
    Path data = machine.disk().data();
    Path aside = data.resolveSibling("aside");
    DataFiles.move(data, aside);
    DataFiles.copy(aside, data);
    adopt(data);
    String flipped = DataFiles.flip(data, detail);
    machine.launch(List.of());
    boolean serves = machine.isReadyWithin(DAMAGED_START_SECONDS);
    if (serves) {
      registers.readEach(machine.node().api(), LivingCluster.QUICK_MS);
    }
    machine.kill();
    DataFiles.delete(data);
    DataFiles.move(aside, data);
    return flipped + (serves ? ", and it starts" : ", and it does not start");
  }

  private static void adopt(Path data) {
    try (StoppedFolder stopped = StoppedFolder.openToChange(data)) {
      stopped.adopt(false);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Starts a clone as it is, or one that an operator has declared to be the original. */
  void startClone(Machine machine, boolean isAdopted) {
    Path copy = machine.disk().copy();
    if (isAdopted) {
      adopt(copy);
    }
    ForkedNode clone = new ForkedNode(machine.node().folder(), List.of("-Xmx256m"),
        List.of("--http-port", "0", "--config", options.toString())).keeping(copy);
    clone.launch("--port", Integer.toString(Machine.freePort()), "--base", machine.address());
    if (isAdopted) {
      assertRefused(clone, ErrorCode.NODE_ID_IN_USE, "runs already, at");
    } else {
      assertRefused(clone, ErrorCode.DATA_DIR_COPIED, "is a copy of the folder of node");
    }
    DataFiles.delete(copy);
  }

  private static void assertRefused(ForkedNode node, ErrorCode code, String message) {
    Awaitility.await().atMost(LivingCluster.PATIENCE_SECONDS, TimeUnit.SECONDS).until(() -> !node.isAlive());
    String errors = node.errors().strip();
    assertThat(errors.substring(errors.lastIndexOf('\n') + 1)).as("refused with %s", code).contains(message);
  }
}
