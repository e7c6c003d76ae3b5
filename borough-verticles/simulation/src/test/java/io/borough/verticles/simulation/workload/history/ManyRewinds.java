package io.borough.verticles.simulation.workload.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.impl.probe.Probes;
import io.borough.info.ErasureInfo;
import io.borough.options.RequestOptions;
import io.borough.verticles.cli.data.ApplyRewindsCommand;
import io.borough.verticles.cli.data.PartitionGateway;
import io.borough.verticles.cli.data.PlanRewindsCommand;
import io.borough.verticles.cli.data.RewindsCommand;
import io.borough.verticles.cli.data.RewindsGateway;
import io.borough.verticles.cli.shell.CommandException;
import io.borough.verticles.cli.shell.ExitCodes;
import io.borough.verticles.cli.shell.TimeFlag;
import io.borough.verticles.simulation.workload.Users;
import io.borough.verticles.simulation.workload.history.Diaries.Step;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * One story of {@code borough rewinds}: a plan for a pattern is applied and undone, and both commands are stopped
 * before or after some of their writes. Only the partitions that nothing else has happened to go back and forth, each
 * by one write. Thread: the operator's.
 */
final class ManyRewinds implements RewindsGateway {
  private static final int CLOCK_ERROR_MS = 2_500; // one shard may be 1,260 ms early, and another a second late
  private static final int MAX_RUNS = 8;
  private static final int MAX_STOPS = 2;

  private final Users users;
  private final Operator operator;
  private final String prefix;
  private final Path plan;
  private final List<SimulatedGateway> gateways = new ArrayList<>();
  private final Map<Fate, Integer> writes = new EnumMap<>(Fate.class); // that the commands are known to have made
  private int requests;
  private int stops;
  private boolean isErased;
  private int erasedImports; // that were begun and not refused; an undo passes over a partition without any

  /** What happens to a partition besides its wrong write. */
  private enum Fate {
    NOTHING, SENDS, SENDS_AFTER_PLAN, WRITTEN_AFTER_REWIND,
    /** The wrong write has emptied the partition, and it is erased just before its import. */
    ERASED
  }

  /** Takes the beginning of its partitions' names, and adds the names to a list. */
  ManyRewinds(Users users, Operator operator, String prefix, List<String> partitions) {
    this.users = users;
    this.operator = operator;
    this.prefix = prefix;
    plan = users.cluster().folder().resolve("plan-" + partitions.size());
    Stream.of(Fate.values()).map(this::name).forEach(partitions::add);
  }

  private String name(Fate fate) {
    return prefix + fate;
  }

  @Override
  public PartitionGateway of(String partition) {
    SimulatedGateway gateway = new SimulatedGateway(users, operator, partition, () -> { }) {
      @Override
      public boolean replace(String sha256, Path file) throws IOException, CommandException {
        Fate fate = Fate.valueOf(partition.substring(prefix.length()));
        erasedImports += fate == Fate.ERASED ? 1 : 0;
        perhapsStop();
        if (fate == Fate.ERASED && !isErased) {
          call(node -> node.admin().startErasure(partition));
          isErased = true;
        }
        boolean replaced = super.replace(sha256, file);
        if (fate == Fate.ERASED && replaced) {
          List<ErasureInfo> passed = call(node -> node.admin().erasures(partition));
          assertThat(passed).as("the erasures that an import has passed").allMatch(ErasureInfo::isComplete);
        }
        writes.merge(fate, replaced ? 1 : 0, Integer::sum);
        perhapsStop();
        erasedImports -= fate == Fate.ERASED && !replaced ? 1 : 0;
        return replaced;
      }
    };
    gateways.add(gateway);
    return gateway;
  }

  private void perhapsStop() throws CommandException {
    if (stops < MAX_STOPS && users.random().nextInt(4) == 0) {
      stops++;
      throw new CommandException(ExitCodes.FAILED, "killed");
    }
  }

  @Override
  public void pause(long ms) {
    operator.sleep(ms);
  }

  private long write(Fate fate, Step... steps) {
    return operator.call(node -> Diaries.request(node, name(fate), List.of(steps),
        new RequestOptions().setRequestId(prefix + requests++).setTimeoutMs(SimulatedGateway.TIMEOUT_MS)));
  }

  private String field(Fate fate, String field) {
    return operator.call(node -> SimulatedGateway.exportOf(node, name(fate))).lines().map(JsonObject::new)
        .filter(line -> line.containsKey(field)).map(line -> line.getString(field)).collect(Collectors.joining());
  }

  private List<String> values() {
    return Stream.of(Fate.values()).map(fate -> field(fate, "value")).toList();
  }

  void run(String receiver) {
    Stream.of(Fate.values()).forEach(fate -> write(fate, Step.of("put", "k", "right")));
    operator.sleep(CLOCK_ERROR_MS);
    long wrongMs =
        write(Fate.NOTHING, Step.of("put", "k", "wrong"), new Step("set-timer", "added", "wrong", Diaries.FAR_MS));
    operator.sleep(CLOCK_ERROR_MS); // so that the others are later by the clocks of their shards too
    write(Fate.SENDS, Step.of("put", "k", "wrong"), Step.of("send", receiver, "k"));
    write(Fate.SENDS_AFTER_PLAN, Step.of("put", "k", "wrong"));
    write(Fate.WRITTEN_AFTER_REWIND, Step.of("put", "k", "wrong"));
    write(Fate.ERASED, Step.of("delete", "k", ""));
    if (users.cluster().logs().hasMisdatedEntry(0, users.nowMs())) {
      return; // no one time need separate the right writes from the wrong ones on all shards
    }

    Terminal planned = run(new PlanRewindsCommand(), prefix + "*", "--before", TimeFlag.text(wrongMs));
    if (!planned.failure().isEmpty()) {
      return;
    }
    assertThat(planned.lines().get(0).getJsonObject("counts").getMap()).as("the verdicts of a plan")
        .isEqualTo(Map.of("safe", 4, "compensate", 1));
    write(Fate.SENDS_AFTER_PLAN, Step.of("send", receiver, "k"));
    if (!ends(ApplyRewindsCommand.Apply::new, Fate.SENDS_AFTER_PLAN, Fate.ERASED)) {
      return;
    }
    assertThat(values()).as("the values after a plan was applied")
        .containsExactly("right", "wrong", "wrong", "right", "");
    write(Fate.WRITTEN_AFTER_REWIND, Step.of("put", "k", "later"));
    if (erasedImports == 0 ? ends(ApplyRewindsCommand.Undo::new, Fate.WRITTEN_AFTER_REWIND)
        : ends(ApplyRewindsCommand.Undo::new, Fate.WRITTEN_AFTER_REWIND, Fate.ERASED)) {
      assertThat(values()).as("the values after a plan was undone")
          .containsExactly("wrong", "wrong", "wrong", "later", "");
      assertThat(writes.getOrDefault(Fate.NOTHING, 0)).as("the writes of a rewind and its undo").isLessThanOrEqualTo(2);
      Probes.reached("a plan of many rewinds is applied and undone");
    }
  }

  /** Repeats a command until it has passed all partitions, and returns whether it has. */
  private boolean ends(Supplier<RewindsCommand> command, Fate... leftAlone) {
    stops = 0;
    for (int runs = 0; runs < MAX_RUNS; runs++) {
      Terminal result = run(command.get());
      if (result.failure().contains("need a look")) {
        assertThat(result.lines().stream().filter(line -> line.containsKey("partition"))
            .map(line -> line.getString("partition"))).as("the partitions that %s names", result)
            .containsExactlyInAnyOrderElementsOf(Stream.of(leftAlone).map(this::name).toList());
        return true;
      } else if (result.failure().contains("has a gap") || result.failure().contains("is outdated")) {
        break;
      }
      assertThat(result.failure()).as("the failure of a command that leaves partitions alone").isNotEmpty();
    }
    return false;
  }

  private Terminal run(RewindsCommand command, String... flags) {
    gateways.clear();
    Terminal result = Terminal.run(users, command, parsed -> parsed.runThrough(this),
        Stream.concat(Stream.of(plan.toString()), Stream.of(flags)).toList());
    users.cluster().world().trace().add("run", command.getClass().getSimpleName() + " of " + prefix
        + (result.failure().isEmpty() ? " ends" : " fails") + " with " + result.lines().size() + " lines");
    if (!result.failure().isEmpty() && gateways.stream().noneMatch(SimulatedGateway::hasFailed)) {
      assertThat(result.failure()).as("a failure that no fault explains").doesNotContain("a shard was split")
          .containsAnyOf("need a look", "killed", "has a gap", "cannot reach", "is outdated");
    }
    return result;
  }
}
