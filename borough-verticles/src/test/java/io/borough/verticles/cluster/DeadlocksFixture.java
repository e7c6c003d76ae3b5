package io.borough.verticles.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.PartitionActor;
import io.borough.Payload;
import io.borough.ReadTurn;
import io.borough.ServiceActor;
import io.borough.Timer;
import io.borough.Turn;
import io.borough.error.ErrorCode;
import io.borough.impl.error.Failures;
import io.borough.options.ActorOptions;
import io.borough.options.RequestOptions;
import io.borough.verticles.kit.Waits;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * Turns that began apart and wait for one another. Every call has a deadline of half a minute, so a circle that is not
 * found fails its test.
 */
abstract class DeadlocksFixture {
  static final Buffer KEY = Buffer.buffer("key");

  private final AtomicInteger numbers = new AtomicInteger();
  final Map<String, Function<ReadTurn, Future<?>>> scripts = new ConcurrentHashMap<>();
  final String mark = script(turn -> Future.succeededFuture(((Turn) turn).put(KEY, KEY)));
  final String nothing = script(turn -> Future.succeededFuture());

  /** Runs the script that a request or a timer names. An activation runs the script of the partition's name once. */
  private final class Scripted extends PartitionActor {
    @Override
    public Future<Void> activate(ReadTurn state) {
      Function<ReadTurn, Future<?>> script = scripts.remove(state.partition());
      return script == null ? Future.succeededFuture() : script.apply(state).mapEmpty();
    }

    @Override
    public Future<Payload> turn(Turn turn) {
      return read(turn);
    }

    @Override
    public Future<Payload> read(ReadTurn read) {
      String script = read.payload().body() instanceof JsonObject json ? json.getString("script")
          : read.payload().headers().get("script");
      return scripts.get(script).apply(read).map(Payload.of("done"));
    }

    @Override
    public Future<Void> timer(Turn turn, Timer timer) {
      return scripts.get(timer.id()).apply(turn).mapEmpty();
    }
  }

  interface Account {
    Future<Void> transfer(String to, String meeting);

    Future<Long> add(long cents);
  }

  private final class AccountActor extends ServiceActor implements Account {
    private long balance;

    @Override
    public Future<Void> activate(ReadTurn state) {
      return state.get(KEY).onSuccess(stored -> balance = stored == null ? 0 : stored.getLong(0)).mapEmpty();
    }

    @Override
    public Future<Void> transfer(String to, String meeting) {
      Account other = turn().service(Account.class, to, patient());
      return add(-1).compose(debited -> scripts.get(meeting).apply(turn())).compose(met -> other.add(1)).mapEmpty();
    }

    @Override
    public Future<Long> add(long cents) {
      balance += cents;
      turn().put(KEY, Buffer.buffer().appendLong(balance));
      return Future.succeededFuture(balance);
    }
  }

  /** Lets turns go on when so many have come. */
  final class Meeting {
    private final AtomicInteger missing;
    private final CompletableFuture<Void> all = new CompletableFuture<>();

    Meeting(int turns) {
      missing = new AtomicInteger(turns);
    }

    Future<Void> join() {
      if (missing.decrementAndGet() == 0) {
        all.complete(null);
      }
      return Future.fromCompletionStage(all, Vertx.currentContext());
    }

    /** Returns a script that waits for the others, and then makes a call. */
    String then(Function<ReadTurn, Future<?>> call) {
      return script(turn -> join().compose(met -> call.apply(turn).mapEmpty()));
    }
  }

  abstract Waits waits();

  /** Returns the nodes of a cluster of one or three, on which {@link #deploy} has run. */
  abstract List<Borough> cluster(int nodes);

  final <T> T await(Future<T> future) {
    return waits().await(future);
  }

  void deploy(Borough node) {
    await(node.deployActor("p/*", Scripted::new, new DeploymentOptions().setInstances(2)));
    await(node.deployActor("alone/*", Scripted::new, new ActorOptions().setReadWaitMs(60_000)));
    await(node.deployActor("late/*", Scripted::new, new ActorOptions().setReadWaitMs(600)));
    await(node.deployService("account/*", Account.class, AccountActor::new, new DeploymentOptions()));
  }

  Borough node(int nodes) {
    return cluster(nodes).get(numbers.incrementAndGet() % nodes);
  }

  String name(String prefix) {
    return prefix + "/" + numbers.incrementAndGet();
  }

  String script(Function<ReadTurn, Future<?>> script) {
    String name = name("script");
    scripts.put(name, script);
    return name;
  }

  RequestOptions patient() {
    return new RequestOptions().setTimeoutMs(30_000);
  }

  RequestOptions running(String script) {
    return patient().addHeader("script", script);
  }

  Future<Payload> ask(int nodes, String partition, String script) {
    return node(nodes).request(partition, Payload.of(null), running(script));
  }

  Future<Payload> call(ReadTurn turn, String partition, String script) {
    return turn.request(partition, Payload.of(null), running(script));
  }

  Future<Payload> read(ReadTurn turn, String partition) {
    return turn.request(partition, Payload.of(null), running(nothing).setRead(true));
  }

  Future<Void> after(long ms) {
    return Vertx.currentContext().owner().timer(ms);
  }

  boolean isMarked(int nodes, String partition) {
    await(ask(nodes, partition, nothing)); // behind whatever is still queued
    return await(node(nodes).partition(partition).get(KEY)) != null;
  }

  /** Waits for all requests, and returns the place of the only one that has failed, with {@code WOULD_DEADLOCK}. */
  int victimOf(List<? extends Future<?>> requests) {
    await(Future.join(requests).otherwiseEmpty());
    List<? extends Future<?>> failed = requests.stream().filter(Future::failed).toList();
    assertThat(failed).map(request -> Failures.of(request.cause()).code()).containsExactly(ErrorCode.WOULD_DEADLOCK);
    return requests.indexOf(failed.get(0));
  }

  /** Checks that one turn of a circle fails and names the circle, and that its call has no effect. */
  void closeCircle(int nodes, int size) {
    List<String> names = IntStream.range(0, size).mapToObj(i -> name("p")).toList();
    Meeting meeting = new Meeting(size);
    List<Future<Payload>> turns = IntStream.range(0, size)
        .mapToObj(i -> ask(nodes, names.get(i), meeting.then(turn -> call(turn, names.get((i + 1) % size), mark))))
        .toList();
    int victim = victimOf(turns);
    assertThat(turns.get(victim).cause()).hasMessageContaining(String.join(" -> ",
        IntStream.rangeClosed(victim, victim + size).mapToObj(i -> names.get(i % size)).toList()));
    assertThat(names.stream().filter(name -> !isMarked(nodes, name))).containsExactly(names.get((victim + 1) % size));
  }

  interface Crossing {
    Future<?> call(ReadTurn turn, String other);
  }

  List<Future<Payload>> crossing(int nodes, Crossing crossing) {
    return crossing(nodes, name("p"), name("p"), crossing);
  }

  List<Future<Payload>> crossing(int nodes, String x, String y, Crossing crossing) {
    Meeting meeting = new Meeting(2);
    return List.of(ask(nodes, x, meeting.then(turn -> crossing.call(turn, y))),
        ask(nodes, y, meeting.then(turn -> crossing.call(turn, x))));
  }

  /** Checks the outcomes and the sum of transfers that cross, and returns how many milliseconds they took. */
  long crossTransfers(int nodes, int eachWay) {
    List<String> names = List.of(name("account"), name("account"));
    Meeting meeting = new Meeting(2);
    String meet = script(turn -> meeting.join());
    long begun = waits().nanos();
    List<Future<Void>> transfers = IntStream.range(0, 2 * eachWay).mapToObj(i ->
        node(nodes).service(Account.class, names.get(i % 2), patient()).transfer(names.get(1 - i % 2), meet)).toList();
    await(Future.join(transfers).otherwiseEmpty());
    long ms = (waits().nanos() - begun) / 1_000_000;
    System.out.println(eachWay + " transfers each way on " + nodes + " nodes took " + ms + " ms, and "
        + transfers.stream().filter(Future::failed).count() + " failed");
    assertThat(transfers).anyMatch(Future::succeeded).filteredOn(Future::failed).isNotEmpty()
        .allMatch(failed -> Failures.of(failed.cause()).code() == ErrorCode.WOULD_DEADLOCK);
    long received = IntStream.range(0, 2 * eachWay).filter(i -> transfers.get(i).succeeded())
        .map(i -> i % 2 == 0 ? -1 : 1).sum();
    assertThat(names).map(name -> await(node(nodes).service(Account.class, name).add(0)))
        .containsExactly(received, -received);
    return ms;
  }
}
