package io.borough.examples;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.Partition;
import io.borough.Payload;
import io.borough.ServiceActor;
import io.borough.TaskResult;
import io.borough.Value;
import io.borough.error.HandlerException;
import io.borough.options.ActorOptions;
import io.borough.options.BoroughOptions;
import io.borough.options.TaskOptions;
import io.borough.testing.NodeTest;
import io.borough.verticles.cli.InProcessCommand;
import io.borough.verticles.kit.LocalCluster;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the commands of docs/operating/repair.md, and compares their output but for times and revisions. */
@NodeTest
class RepairRecipeTest {
  private static final Pattern COMMAND = Pattern.compile("(?m)^\\$ borough (.+)\n((?:[^$`].*\n)*)");
  private static final Pattern TIME = Pattern.compile("(\\d{4}-\\d\\d-\\d\\dT[\\d:.]+Z)(  \\d+)?");

  private final AtomicLong charged = new AtomicLong();
  private final Map<String, String> actual = new HashMap<>(); // of the page's times and files

  /** An order that is paid by card, and reported to a ledger. */
  public interface Order {
    Future<Void> place(long price);

    Future<Void> pay();

    Future<Void> lapse();

    Future<Long> lowerPrice(long rightCents);
  }

  enum Status { OPEN, PAYING, PAID, LAPSED }

  private static final class OrderActor extends ServiceActor implements Order {
    private final Value<Long> cents = declareValue("cents", Long.class, 0L);
    private final Value<Status> status = declareValue("status", Status.class, null);

    @Override
    public Future<Void> place(long price) {
      cents.set(price);
      turn().setTimer("lapse", Duration.ofMinutes(15), Order.class, Order::lapse);
      return become(Status.OPEN);
    }

    @Override
    public Future<Void> pay() {
      turn().cancelTimer("lapse");
      turn().startTask("payment", "charge", Payload.of(cents.get().toString()));
      return become(Status.PAYING);
    }

    @Override
    protected Future<Void> taskEnded(TaskResult result) {
      if (status.get() == Status.PAYING) {
        turn().send("ledger", Payload.of(cents.get().toString()));
      }
      return become(Status.PAID);
    }

    @Override
    public Future<Void> lapse() {
      return become(Status.LAPSED);
    }

    // snippet: repair-turn
    @Override
    public Future<Long> lowerPrice(long rightCents) {
      if (status.get() != Status.PAID) {
        throw new HandlerException(409, "NOT_PAID", "the order is " + status.get());
      }
      long excess = Math.max(0, cents.get() - rightCents); // 0 when the repair is repeated
      if (excess > 0) {
        cents.set(rightCents);
        turn().startTask("refund-to-" + rightCents, "refund", Payload.of(Long.toString(excess)));
        turn().send("ledger", Payload.of(Long.toString(-excess)));
      }
      return Future.succeededFuture(excess);
    }
    // end

    private Future<Void> become(Status next) {
      status.set(next);
      return Future.succeededFuture();
    }
  }

  @Test
  void thePricesAreRewoundAndThePaidOrderIsCompensated(@TempDir Path folder) throws IOException {
    String target = folder.resolve("backups").toString();
    try (LocalCluster cluster = new LocalCluster(folder).withShards(1)) {
      BoroughOptions options = cluster.options(0).setHttpPort(0);
      options.getBackup().setTo(target).setLogEveryMs(60_000);
      Borough node = cluster.add(options);
      deploy(node);
      await(node.admin().backup());
      actual.put("10m", await(node.admin().backupLog()).toString());
      actual.put("wrong.jsonl", folder.resolve("wrong.jsonl").toString());
      sellAtAWrongPrice(node);
      Map<String, String> environment = Map.of("BOROUGH_FROM", target, "BOROUGH_TIMEOUT_MS", "60000",
          "BOROUGH_URL", "http://127.0.0.1:" + await(node.ring()).nodes().get(0).httpPort());

      Partition order = node.partition("order/17");
      COMMAND.matcher(Files.readString(Pages.DOCS.resolve("operating/repair.md"))).results().forEach(command -> {
        Awaitility.await().atMost(Duration.ofMinutes(1))
            .until(() -> await(order.tasks(null, 1)).isEmpty() && await(order.outbox(null, 1)).isEmpty());
        run(environment, command.group(1), command.group(2));
      });

      assertThat(charged).hasValue(450);
    }
  }

  private void deploy(Borough node) {
    Set<String> done = ConcurrentHashMap.newKeySet();
    Map.of("charge", 1, "refund", -1).forEach((name, sign) -> node.task(name, new TaskOptions(), task -> {
      charged.addAndGet(done.add(task.id()) ? sign * Long.parseLong(task.payload().body()) : 0);
      return Future.succeededFuture();
    }));
    Buffer key = Buffer.buffer("sum");
    node.turns("ledger", turn -> turn.get(key).map(sum -> {
      long before = sum == null ? 0 : Long.parseLong(sum.toString());
      turn.put(key, Buffer.buffer(Long.toString(before + Long.parseLong(turn.payload().body()))));
      return null;
    }));
    await(node.deployService("order/*", Order.class, OrderActor::new, new ActorOptions()));
  }

  /** The moments keep the steps in different milliseconds. */
  private static void sellAtAWrongPrice(Borough node) {
    Partition prices = node.partition("prices");
    Order order = node.service(Order.class, "order/17");
    Buffer mug = Buffer.buffer("mug");
    Buffer tea = Buffer.buffer("tea");
    await(prices.batch().put(mug, Buffer.buffer("900")).put(tea, Buffer.buffer("450")).write());
    await(node.admin().backupLog());
    await(prices.batch().delete(mug).put(tea, Buffer.buffer("4500")).write());
    await(order.place(4_500));
    await(node.admin().backupLog());
    await(order.pay());
  }

  private void run(Map<String, String> environment, String command, String shown) {
    InProcessCommand run = InProcessCommand.run(environment,
        Stream.of(command.replace("'", "").split(" ")).map(word -> actual.getOrDefault(word, word)).toList());
    String expected = shown.replaceAll("(?m)^borough rewind: .*\n", ""); // that line goes to stderr
    String out = run.out().replace(actual.get("wrong.jsonl"), "wrong.jsonl");

    assertThat(TIME.matcher(out.strip()).replaceAll("T")).as(command)
        .isEqualTo(TIME.matcher(expected.strip()).replaceAll("T"));
    assertThat(run.exitCode()).as(command).isEqualTo(expected.equals(shown) ? 0 : 2);
    Iterator<MatchResult> times = TIME.matcher(out).results().iterator();
    TIME.matcher(expected).results().forEach(time -> actual.put(time.group(1), times.next().group(1)));
  }
}
