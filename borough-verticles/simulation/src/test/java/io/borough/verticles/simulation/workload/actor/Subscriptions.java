package io.borough.verticles.simulation.workload.actor;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.Deactivation;
import io.borough.Entry;
import io.borough.Page;
import io.borough.ScanOptions;
import io.borough.ServiceActor;
import io.borough.Shared;
import io.borough.Subscribers;
import io.borough.Table;
import io.borough.Value;
import io.borough.error.ErrorCode;
import io.borough.error.HandlerException;
import io.borough.impl.error.Failures;
import io.borough.impl.probe.Probes;
import io.borough.options.ActorOptions;
import io.borough.verticles.simulation.cluster.SimulatedCluster;
import io.borough.verticles.simulation.cluster.SimulatedNode;
import io.borough.verticles.simulation.workload.Outcomes;
import io.borough.verticles.simulation.workload.Users;
import io.borough.verticles.simulation.workload.Workload;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.Json;
import io.vertx.core.streams.ReadStream;
import io.vertx.core.streams.WriteStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/**
 * A chat room publishes its messages from commit handlers, while bursts of calls keep its turns pipelined. Each
 * follower gets every stored message once and in order, and so does each single stream while it lasts.
 *
 * <p>A node calls commit handlers in the order of their turns, at most once, with the revision of their writes, and
 * only for turns that have taken effect. It leaves one out only if it has stopped, or has lost or replaced a replica.
 *
 * <p>The room stores a prefix of what is written to a sink. A scan that it returns has the messages of its call's time.
 */
public final class Subscriptions implements Workload {

  private static final String ROOM = "room/1";
  private static final int PAGE = 8;
  private static final int MAX_BURST = 24;

  private final Outcomes outcomes = new Outcomes();
  private final List<Begun> turns = new ArrayList<>();
  private final List<Follower> followers = new ArrayList<>();
  private final List<List<Long>> dictations = new ArrayList<>(); // the ids that each sink was given
  private final Map<Long, List<Long>> scanned = new HashMap<>(); // the last number in each run of a call, by its id
  private Users users;
  private long ids;

  /** What a call does after it has added its commit handler. */
  public enum Act { SAY, WRITE_NOTHING, REFUSE, THROW }

  /** A message, with the id of its call and the index of its turn. */
  public record Message(long number, long id, int turn) {}

  /** The service. */
  public interface Room {

    /** Returns the index of the call's turn. */
    Future<Integer> act(long id, Act act);

    Future<Integer> sayAll(List<Long> ids);

    @Shared
    Future<ReadStream<Page.Row<Long, Message>>> history(long call);

    /** Returns the history from a turn, in small pages, with what the turns before it have on its way to the log. */
    Future<ReadStream<Page.Row<Long, Message>>> historyInTurn(long call);

    /** Ends the streams. */
    Future<Void> dismiss();

    @Shared
    Future<ReadStream<Message>> news(long after);
  }

  /** A turn that has begun. */
  private static final class Begun {
    private final Act act;
    private final BooleanSupplier keepsReplicas;
    private long revision = -1; // that its commit handler has got

    Begun(Act act, SimulatedNode node) {
      this.act = act;
      this.keepsReplicas = keepsReplicas(node);
    }
  }

  /** The room's actors on one life of a node. */
  private static final class Host {
    private SimulatedNode node; // null in a restored cluster, where nobody calls the room
    private int lastCommitted = -1;
  }

  private final class Actor extends ServiceActor implements Room {

    private final Value<Long> last = declareValue("last", Long.class, 0L);
    private final Table<Long, Message> messages = declareTable("messages", Long.class, Message.class);
    private final Subscribers<Message> readers = new Subscribers<>(users.random().nextBoolean() ? 1_024 : 65_536);
    private final Host host;
    private Promise<Long> lastCommit = Promise.promise();
    private boolean deactivated;

    Actor(Host host) {
      this.host = host;
    }

    @Override
    public Future<Integer> act(long id, Act act) {
      return act(List.of(id), act);
    }

    @Override
    public Future<Integer> sayAll(List<Long> batch) {
      return act(batch, Act.SAY);
    }

    @Override
    public Future<ReadStream<Page.Row<Long, Message>>> history(long call) {
      scanned.get(call).add(last.get());
      return users.perhapsLater(Future.succeededFuture(messages.scan()));
    }

    @Override
    public Future<ReadStream<Page.Row<Long, Message>>> historyInTurn(long call) {
      scanned.get(call).add(last.get());
      ScanOptions range = new ScanOptions().setPrefix(Buffer.buffer(":messages/")).setPageSize(4 * PAGE);
      return users.perhapsLater(Future.succeededFuture(turn().scan(range).map(entry -> {
        Message message = Json.decodeValue(entry.value(), Message.class);
        return new Page.Row<>(message.number(), message);
      })));
    }

    private Future<Integer> act(List<Long> batch, Act act) {
      int turn = turns.size();
      List<Message> said =
          IntStream.range(0, batch.size()).mapToObj(at -> new Message(last.get() + 1 + at, batch.get(at), turn))
              .toList();
      Begun begun = new Begun(act, host.node);
      turns.add(begun);
      Future<?> ready = users.random().nextInt(10) > 0 ? Future.succeededFuture() // or a commit handler ends this turn
          : Future.any(lastCommit.future(), Vertx.currentContext().owner().timer(20));
      lastCommit = Promise.promise();
      turn().onCommit(revision -> committed(turn, said, begun, revision)).onCommit(lastCommit::complete);
      if (act != Act.WRITE_NOTHING) {
        last.update(before -> before + said.size());
        said.forEach(message -> messages.put(message.number(), message));
      }
      return switch (act) {
        case REFUSE -> throw new HandlerException(409, "REFUSED", "as the caller has asked");
        case THROW -> throw new IllegalStateException("as the caller has asked");
        default -> users.perhapsLater(ready.map(turn));
      };
    }

    private void committed(int turn, List<Message> said, Begun begun, long revision) {
      if (turn <= host.lastCommitted) {
        users.cluster().world().fail(new AssertionError(host.node + " calls the commit handler of turn "
            + turn + " after that of turn " + host.lastCommitted));
      }
      Probes.reached("a commit handler runs after its actor was deactivated", deactivated);
      host.lastCommitted = turn;
      begun.revision = revision;
      if (begun.act == Act.SAY) {
        said.forEach(readers::publish);
      }
    }

    @Override
    public void deactivate(Deactivation why) {
      deactivated = true;
    }

    @Override
    public Future<Void> dismiss() {
      turn().onCommit(revision -> readers.end());
      return Future.succeededFuture();
    }

    @Override
    public Future<ReadStream<Message>> news(long after) {
      return users.perhapsLater(messages.from(after + 1).page(PAGE)).map(Page::values)
          .map(missed -> readers.add(missed, PAGE));
    }
  }

  /** Follows the room from its first message. */
  private final class Follower {
    private final List<Message> read = new ArrayList<>();
    private boolean ended;

    Follower(SimulatedNode client) {
      users.cluster().await(client.call(node -> Future.succeededFuture(
          node.follow(0L, node.service(Room.class, ROOM)::news, Message::number)
              .exceptionHandler(users.cluster().world()::fail).endHandler(end -> ended = true).handler(this::take))));
    }

    private void take(Message message) {
      assertThat(message.number()).as("the number of a follower's next message").isEqualTo(read.size() + 1);
      read.add(message);
    }
  }

  /** Returns a test of whether a node still runs with the replicas that it has now, and has taken no snapshot. */
  private static BooleanSupplier keepsReplicas(SimulatedNode node) {
    List<BooleanSupplier> kept = new ArrayList<>();
    kept.add(node.life()::isAlive);
    node.shards().replicas().all().forEach(replica -> {
      long installs = replica.log().installs();
      kept.add(() -> !replica.isClosed() && replica.log().installs() == installs);
    });
    return () -> kept.stream().allMatch(BooleanSupplier::getAsBoolean);
  }

  @Override
  public void prepare(Users users) {
    this.users = users;
  }

  @Override
  public Future<?> deploy(Borough node, Vertx vertx) {
    Host host = new Host();
    host.node = users.cluster().nodes().stream().filter(each -> each.borough() == node).findFirst().orElse(null);
    return node.deployService(ROOM, Room.class, () -> new Actor(host), new ActorOptions());
  }

  /** Makes bursts under frequent preemptions, and during an election: random faults rarely hit their short time. */
  @Override
  public void startAlone(Users users) {
    SimulatedCluster cluster = users.cluster();
    cluster.world().preempt(2);
    IntStream.range(0, 6).forEach(each -> users.await(node -> burst(node).otherwiseEmpty()));
    cluster.world().preempt(0);
    SimulatedNode leader = cluster.leaderOf(ROOM);
    if (leader != null && cluster.world().choices().isOn("an election under a room alone", 0.6)) {
      depose(cluster, leader);
    }
  }

  /** Replaces a leader that has not applied its committed writes yet. */
  private void depose(SimulatedCluster cluster, SimulatedNode leader) {
    Future<Void> burst = cluster.clients().get(0).call(this::burst);
    int begun = turns.size();
    cluster.runUntil("a turn", () -> turns.size() > begun || burst.isComplete());
    cluster.logs().slowApply(leader.nodeId(), Duration.ofMillis(300));
    cluster.runFor(Duration.ofMillis(users.random().nextInt(2, 30)));
    cluster.ring().shardOf(ROOM).replicas().stream().map(cluster::node).filter(node -> node != leader).findFirst()
        .ifPresent(follower -> cluster.elect(cluster.shardOf(ROOM), follower));
    cluster.await(burst.otherwiseEmpty());
    cluster.logs().slowApply(leader.nodeId(), Duration.ZERO);
    cluster.runFor(Duration.ofMillis(300));
    cluster.awaitSettled();
  }

  @Override
  public void start(Users users) {
    users.await(node -> outcomes.note(++ids, node.service(Room.class, ROOM).act(ids, Act.SAY)));
    users.cluster().clients().forEach(client -> followers.add(new Follower(client)));
    users.cluster().runUntil("the first message", () -> followers.stream().noneMatch(each -> each.read.isEmpty()));
    users.repeat("burst", 1_000, (node, id) -> burst(node));
    if (users.cluster().world().choices().isOn("failing turns of a room", 0.5)) {
      users.repeat("failing turn", 3_000, (node, id) -> fail(node, id % 2 == 0 ? Act.REFUSE : Act.THROW));
    }
    users.repeat("glance", 2_000, (node, id) -> glance(node));
    users.repeat("dictation", 3_000, (node, id) -> dictate(node));
    users.repeat("history", 3_000, this::readHistory);
  }

  /** Writes to a sink with pauses, so that some writes wait behind a batch. */
  private Future<Void> dictate(Borough node) {
    WriteStream<Long> sink = node.sink(Room.class, ROOM, users.deadline(), Room::sayAll).exceptionHandler(told -> { });
    List<Long> dictated = LongStream.generate(() -> ++ids).limit(users.random().nextInt(1, PAGE)).boxed().toList();
    dictations.add(dictated);
    Vertx vertx = Vertx.currentContext().owner();
    Future<Void> written = Future.succeededFuture();
    for (long id : dictated) {
      written = written.compose(now -> {
        outcomes.note(id, sink.write(id));
        return vertx.timer(users.random().nextInt(1, 6));
      });
    }
    return written.compose(all -> sink.end());
  }

  private Future<Long> readHistory(Borough node, long call) {
    Room room = node.service(Room.class, ROOM, users.deadline());
    int followed = followers.get(0).read.size();
    scanned.put(call, new ArrayList<>());
    return (users.random().nextBoolean() ? room.history(call) : room.historyInTurn(call))
        .compose(rows -> rows.collect(Collectors.mapping(Page.Row::key, Collectors.toList()))).map(numbers -> {
          long count = numbers.size();
          assertThat(numbers).as("the rows of a scan").isEqualTo(LongStream.rangeClosed(1, count).boxed().toList());
          assertThat(count).as("the length of a scan").isIn(scanned.get(call)).isGreaterThanOrEqualTo(followed);
          return count;
        });
  }

  private Future<Void> burst(Borough node) {
    return Future.join(IntStream.rangeClosed(0, users.random().nextInt(MAX_BURST))
        .mapToObj(call -> act(node, users.random().nextInt(12) == 0 ? Act.WRITE_NOTHING : Act.SAY)).toList())
        .mapEmpty();
  }

  private Future<Integer> act(Borough node, Act act) {
    long id = ++ids;
    Future<Integer> turn = node.service(Room.class, ROOM, users.deadline()).act(id, act);
    return act == Act.SAY ? outcomes.note(id, turn) : turn;
  }

  private Future<Act> fail(Borough node, Act act) {
    ErrorCode expected = act == Act.REFUSE ? ErrorCode.HANDLER_REFUSED : ErrorCode.TURN_FAILED;
    return act(node, act).compose(turn -> Future.failedFuture(new AssertionError("turn " + turn + " has succeeded")),
        cause -> Failures.of(cause).code() == expected ? Future.succeededFuture(act) : Future.failedFuture(cause));
  }

  /** Reads one stream for a second, and leaves it. Unlike a follower, it sees duplicates. */
  private Future<String> glance(Borough node) {
    long after = Math.max(0, followers.get(0).read.size() - users.random().nextInt(PAGE));
    return node.service(Room.class, ROOM, users.deadline()).news(after).compose(news -> {
      List<Long> numbers = new ArrayList<>();
      news.exceptionHandler(broken -> { }).handler(message -> numbers.add(message.number()));
      return Vertx.currentContext().owner().timer(1_000).map(later -> {
        news.handler(null).resume();
        assertThat(numbers).as("the messages of a stream")
            .isEqualTo(LongStream.rangeClosed(after + 1, after + numbers.size()).boxed().toList());
        return numbers.size() + " messages";
      });
    });
  }

  @Override
  public String verify(Users users) {
    users.await(node -> node.service(Room.class, ROOM).act(0, Act.WRITE_NOTHING)); // behind every write under way
    List<Entry> entries = users.await(node ->
        node.partition(ROOM).list(new ScanOptions().setPrefix(Buffer.buffer(":messages/"))));
    List<Message> stored = entries.stream().map(entry -> Json.decodeValue(entry.value(), Message.class)).toList();
    outcomes.check("messages", stored.stream().map(Message::id).toList());
    for (List<Long> dictated : dictations) {
      List<Long> found = stored.stream().map(Message::id).filter(dictated::contains).toList();
      assertThat(found).as("what a sink has stored").isEqualTo(dictated.subList(0, found.size()));
    }
    users.eventually(() -> followers.forEach(each -> assertThat(each.read).as("what was followed").isEqualTo(stored)));

    Map<Integer, Long> revisions = new HashMap<>(); // by the turns that have written
    IntStream.range(0, stored.size()).forEach(at -> revisions.put(stored.get(at).turn(), entries.get(at).revision()));
    users.eventually(() -> IntStream.range(0, turns.size()).forEach(turn -> checkCommit(turn, revisions.get(turn))));

    users.eventually(() -> {
      users.await(node -> node.service(Room.class, ROOM).dismiss());
      assertThat(followers).as("the followers of streams that have ended").allMatch(each -> each.ended);
    });
    return stored.size() + " messages of " + turns.size() + " turns";
  }

  private void checkCommit(int turn, Long written) {
    Begun begun = turns.get(turn);
    long expected = written != null ? written : begun.act == Act.WRITE_NOTHING ? 0 : -1;
    boolean mayLack = written == null || !begun.keepsReplicas.getAsBoolean();
    if (begun.revision != expected && !(begun.revision == -1 && mayLack)) {
      throw new AssertionError("the commit handler of turn " + turn + " has got revision " + begun.revision
          + " instead of " + expected + ", where -1 stands for no call");
    }
  }
}
