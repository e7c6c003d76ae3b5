package io.borough.verticles.simulation.workload.state;

import static io.borough.error.ErrorCode.FORBIDDEN;
import static io.borough.error.ErrorCode.INVALID_ARGUMENT;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.Entry;
import io.borough.Payload;
import io.borough.ScanOptions;
import io.borough.error.ErrorCode;
import io.borough.error.RejectedException;
import io.borough.impl.client.timer.StoredTimer;
import io.borough.impl.client.timer.StoredTimer.CronText;
import io.borough.impl.command.Command;
import io.borough.impl.command.Command.Mutation;
import io.borough.impl.command.OutboxChange;
import io.borough.impl.command.TaskChange;
import io.borough.impl.node.AbstractNode;
import io.borough.verticles.simulation.workload.Users;
import io.borough.verticles.simulation.workload.Workload;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.time.Instant;
import java.util.List;

/**
 * Sends commands as a client does, without the checks of the API. A leader refuses the changes that only turns and
 * leaders make, and malformed ones. An entry that is imported with its time of expiry keeps that time, or is removed at
 * once if the time has passed.
 */
public final class RawWrites implements Workload {
  private static final String REFUSED = "raw/refused";
  private static final Buffer KEY = Buffer.buffer("k");
  private static final Buffer ANCHOR = Buffer.buffer("k").appendBytes(new byte[16]);
  private static final Buffer PART = ANCHOR.copy().appendInt(1);
  private static final long FUTURE_MS = Instant.parse("2200-01-01T00:00:00Z").toEpochMilli();

  private final List<Refusal> refusals = refusals();
  private int sent;

  private record Refusal(ErrorCode code, Mutation change) {}

  private static List<Refusal> refusals() {
    StoredTimer timer = StoredTimer.of(Payload.of("timer"), 0);
    Buffer once = timer.toBuffer();
    return List.of(
        new Refusal(FORBIDDEN, new Mutation.StoreReply(KEY, KEY, 1_000)),
        new Refusal(FORBIDDEN, new OutboxChange.SetMark("sender", 1)),
        new Refusal(FORBIDDEN, new TaskChange.Start("key", "name", KEY)),
        new Refusal(INVALID_ARGUMENT, new Mutation.PutAnchor(KEY, KEY, 1_000)),
        new Refusal(INVALID_ARGUMENT, new Mutation.PutUntil(KEY, KEY, FUTURE_MS, true)),
        new Refusal(INVALID_ARGUMENT, new Mutation.SetTimer(KEY, KEY, FUTURE_MS)),
        new Refusal(INVALID_ARGUMENT, new Mutation.SetTimer(KEY, once, 0)),
        new Refusal(INVALID_ARGUMENT, new Mutation.SetTimer(Buffer.buffer(), once, FUTURE_MS)),
        new Refusal(INVALID_ARGUMENT, new Mutation.SetTimer(Buffer.buffer("i".repeat(65)), once, FUTURE_MS)),
        new Refusal(INVALID_ARGUMENT, new Mutation.SetTimer(KEY, once, FUTURE_MS, true)),
        new Refusal(INVALID_ARGUMENT,
            new Mutation.SetTimer(KEY, timer.by(new CronText("0 0 * * *", "UTC")).toBuffer(), FUTURE_MS)),
        new Refusal(INVALID_ARGUMENT,
            new Mutation.SetTimer(KEY, timer.by(new CronText("0 0 * * *", "Nowhere")).toBuffer(), FUTURE_MS, true)));
  }

  @Override
  public void start(Users users) {
    users.repeat("refused command", 700, (node, id) -> {
      Refusal next = refusals.get(sent++ % refusals.size());
      return write(node, REFUSED, new Mutation.Put(KEY, KEY), next.change()).transform(done -> {
        if (done.failed() && !(done.cause() instanceof RejectedException)) {
          return Future.failedFuture(done.cause());
        }
        assertThat(done.cause() instanceof RejectedException refusal ? refusal.code() : null)
            .as("the refusal of %s", next.change()).isEqualTo(next.code());
        return Future.succeededFuture(next.code());
      });
    });
    users.repeat("put until", 1_500, (node, id) ->
        putUntil(node, "raw/" + id, users.random().nextBoolean(), users.random().nextBoolean()));
  }

  private static Future<?> putUntil(Borough node, String partition, boolean isAnchor, boolean hasPassed) {
    Instant time = Instant.ofEpochMilli(hasPassed ? 1 : FUTURE_MS);
    return write(node, partition, new Mutation.Put(ANCHOR, KEY), new Mutation.Put(PART, KEY),
        new Mutation.PutUntil(ANCHOR, PART, time.toEpochMilli(), isAnchor))
        .compose(revision -> node.partition(partition).list(new ScanOptions()).map(entries -> {
          Entry part = new Entry(PART, KEY, revision);
          assertThat(entries).as("the entries of %s", partition).isEqualTo(!hasPassed
              ? List.of(new Entry(ANCHOR, PART, revision, time), part) : isAnchor ? List.of() : List.of(part));
          return entries.size();
        }));
  }

  private static Future<Long> write(Borough node, String partition, Mutation... changes) {
    return ((AbstractNode) node).cluster().callsOf(partition)
        .write(new Command(partition, 0, List.of(), List.of(changes)));
  }

  @Override
  public String verify(Users users) {
    assertThat(users.await(node -> node.partition(REFUSED).list(new ScanOptions())).stream())
        .as("what refused commands have written").isEmpty();
    return sent + " commands to refuse";
  }
}
