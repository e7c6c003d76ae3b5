package io.borough.verticles.simulation.workload.erasure;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.Change;
import io.borough.ChangeCursor;
import io.borough.ChangeOptions;
import io.borough.ChangeStream;
import io.borough.Partition;
import io.borough.Payload;
import io.borough.ScanOptions;
import io.borough.ViewFunction;
import io.borough.ViewReading;
import io.borough.ViewRow;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.error.UnavailableException;
import io.borough.impl.message.HandlerMessages.HandlerReply;
import io.borough.impl.probe.Probes;
import io.borough.impl.topology.PartitionHash;
import io.borough.info.ErasureInfo;
import io.borough.options.ActorOptions;
import io.borough.options.RequestOptions;
import io.borough.options.TaskOptions;
import io.borough.testing.ListStream;
import io.borough.verticles.kit.history.Tallies;
import io.borough.verticles.kit.history.ViewWorkload;
import io.borough.verticles.simulation.cluster.SimulatedNode;
import io.borough.verticles.simulation.loop.Life;
import io.borough.verticles.simulation.workload.Outcomes;
import io.borough.verticles.simulation.workload.Restored;
import io.borough.verticles.simulation.workload.Users;
import io.borough.verticles.simulation.workload.Workload;
import io.borough.verticles.simulation.workload.erasure.Secrets.Kind;
import io.borough.verticles.simulation.workload.erasure.Secrets.Secret;
import io.borough.verticles.storage.erasure.ErasureTable;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Customers store texts in every kind of record, and some customers are erased again and again. Once an erasure is
 * known to have begun, no call reads an earlier text. Once it shows as complete, no file or log of any node, no view
 * and no feed has one. Later writes and other customers lose nothing, and messages arrive once. Every erasure is listed
 * and completes, and no restore brings a text back.
 */
public final class Erasures implements Workload {
  private static final String PREFIX = "erasure/customer/";
  private static final List<String> NUMBERS = List.of("1", "2", "11", "3", "10", "21"); // the last two stay
  private static final int ERASED = 4;
  private static final String VIEW = "erasure";
  private static final Buffer POISON = Buffer.buffer("the view cannot pass this key");
  private static final Buffer RENEWED = Buffer.buffer("a sweep finds an old and a new pointer");
  private static final Duration LONG = Duration.ofDays(30);
  private static final int ERASING_MS = 15_000; // a later erasure would prolong the calm phase
  private static final int MAX_BACKUPS = 3; // in a restored cluster
  private static final int COMPLETION_MS = 150_000;

  private final List<Customer> customers = new ArrayList<>();
  private final Outcomes messages = new Outcomes();
  private Users users;
  private Secrets secrets;
  private ErasedBackups backups;
  private boolean namesRequests;
  private boolean hasView;
  private boolean hasTotals;
  private boolean isStuck;
  private ChangeCursor cursor;
  private long cursorMs;

  @Override
  public void prepare(Users its) {
    users = its;
    secrets = new Secrets(users.random());
    backups = new ErasedBackups(users.backupFolder(), secrets);
    // The first customer's hash begins with a zero digit, which the name of its record in a target must keep.
    String stem = users.cluster().world().choices().of("the names of customers").ints(0, 10_000)
        .mapToObj(each -> PREFIX + each + "-").filter(each -> PartitionHash.of(each + NUMBERS.get(0)) >>> 60 == 0)
        .findFirst().orElseThrow();
    NUMBERS.forEach(number -> customers.add(new Customer(stem + number, users.cluster(), secrets, backups)));
    // An erasure waits for the replies to requests without names, mostly until the faults have ended.
    namesRequests = users.cluster().world().choices().isOn("customers name all requests", 0.6);
    hasView = users.cluster().world().choices().isOn("a view of customers", 0.7);
    hasTotals = hasView && users.cluster().world().choices().isOn("the view of customers has totals", 0.5);
  }

  @Override
  public Future<?> deploy(Borough node, Vertx vertx) {
    if (hasView) {
      ViewFunction function = (partition, entry) -> {
        if (isStuck && entry.key().equals(POISON)) {
          throw new IllegalStateException("the view is stuck");
        }
        return List.of(new ViewRow(entry.key(), entry.value()));
      };
      node.view(VIEW, 1, PREFIX + "*", hasTotals ? Tallies.of(function) : function);
    }
    node.task(CustomerActor.TASK, new TaskOptions().setFirstPauseMs(60_000),
        task -> Future.failedFuture("the task stays until it is cancelled"));
    return node.deployActor("erasure/*", () -> new CustomerActor(users), new ActorOptions());
  }

  @Override
  public void start(Users its) {
    users.await(this::renewCursor);
    if (hasView) {
      users.eventually(() -> assertThat(users.await(Borough::views)).anyMatch(view -> view.name().equals(VIEW)));
      users.await(node -> node.view(VIEW).awaitCurrent(Duration.ofMinutes(1)));
      isStuck = users.cluster().world().choices().isOn("the view of customers gets stuck", 0.4);
      users.repeat("list of rows", 1_000, (node, id) -> listRows(node, Customer::purgedAt).map(Set::size));
    }
    long endMs = users.nowMs() + ERASING_MS;
    users.repeat("secret", 150, this::write, ErrorCode.ERASED).surge(30, 500);
    users.repeat("erasure", 2_500, (node, id) -> users.nowMs() < endMs ? erase(node) : Future.succeededFuture())
        .surge(2, 1_500);
    users.repeat("repeated request", 1_000, (node, id) -> repeatRequest(node, anyOf(ERASED)));
    users.repeat("customer's read", 1_000, (node, id) -> read(node, anyOf(ERASED)).map(Set::size));
    users.repeat("list of erasures", 400, (node, id) -> (id % 3 == 0 ? listAll(node) : list(node, anyOf(ERASED)))
        .map(List::size));
    users.repeat("replay", 2_000, (node, id) -> replay(node, Customer::purgedAt).map(Set::size));
  }

  private Customer anyOf(int first) {
    return customers.get(users.random().nextInt(first));
  }

  private Future<String> write(Borough node, long id) {
    Customer customer = anyOf(customers.size());
    Partition partition = node.partition(customer.name);
    Secret secret = secrets.next(id, Kind.values()[users.random().nextInt(Kind.values().length)], users.nowMs());
    Buffer text = Buffer.buffer(secret.text);
    Buffer blob = Buffer.buffer("blob " + id);
    customer.written.add(secret);
    Future<Long> write = switch (secret.kind) {
      case ENTRY -> isStuck && id % 3 == 0 ? partition.batch().put(text, text).put(POISON, POISON).write()
          : partition.put(text, text);
      case EXPIRING -> partition.batch().put(text, text, LONG).put(RENEWED, RENEWED, LONG).write();
      case TIMER -> partition.setTimer(secret.text, Life.EPOCH.plus(LONG), Payload.of(secret.text));
      case BLOB -> partition.putBlob(blob, new ListStream<>(List.of(text), null))
          .compose(stored -> partition.getEntry(blob)).map(head -> head == null ? 0 : head.revision());
      case MESSAGE -> messages.note(id, ask(node, customer, secret));
      default -> ask(node, customer, secret);
    };
    return write.map(revision -> {
      secret.acknowledgedMs = users.nowMs();
      secret.revision = revision;
      secret.lastRevision = secret.isSent() || revision == 0 ? Long.MAX_VALUE : revision;
      return secret + " in " + customer.name;
    });
  }

  /** Sends the request of a secret, which is the same each time, and returns the revision of its turn. */
  private Future<Long> ask(Borough node, Customer customer, Secret secret) {
    Customer other = customers.get((customers.indexOf(customer) + 1 + (int) secret.id % (ERASED - 1)) % ERASED);
    String body = secret.kind + " " + secret.id + " " + secret.text + " " + other.name + " " + secret.id / 3 % 3 * 700;
    RequestOptions options = new RequestOptions().setTimeoutMs(2_000).setRequestId(requestIdOf(secret));
    return node.request(customer.name, Payload.of(body), options).map(reply -> {
      assertThat(reply.<String>body()).as("the reply to %s", secret).isEqualTo(secret.text);
      return Long.valueOf(reply.headers().get(HandlerReply.REVISION));
    });
  }

  private String requestIdOf(Secret secret) {
    return namesRequests || secret.kind == Kind.REPLY ? "secret-" + secret.id : null;
  }

  private Future<String> repeatRequest(Borough node, Customer customer) {
    List<Secret> asked =
        customer.written.stream().filter(each -> each.kind == Kind.REPLY && each.revision > 0).toList();
    return asked.isEmpty() ? Future.succeededFuture() : repeatRequest(node, customer, users.recent(asked));
  }

  private Future<String> repeatRequest(Borough node, Customer customer, Secret secret) {
    long erasedAt = customer.erasedAt();
    return ask(node, customer, secret).map(revision -> {
      assertThat(revision).as("the revision of a reply that is repeated").isEqualTo(secret.revision);
      assertThat(revision).as("the revision of a reply that no erasure has removed").isGreaterThan(erasedAt);
      return secret.toString();
    }).recover(cause -> !is(cause, ErrorCode.ERASED) ? Future.failedFuture(cause) : list(node, customer).map(all -> {
      Probes.reached("a repeated request finds its reply erased");
      assertThat(isExact(customer) && customer.kept().contains(secret)).as("%s is wrongly erased", secret).isFalse();
      return secret + " is erased";
    }));
  }

  /** A text that was sent to another customer is erased only if its message had arrived, as the guide says. */
  private Future<String> erase(Borough node) {
    Customer customer = anyOf(ERASED);
    List<Secret> earlier = customer.written.stream().filter(each -> each.acknowledgedMs <= users.nowMs()).toList();
    return node.partition(customer.name).outbox(null, 1).compose(outbox -> {
      customer.attempts++;
      Consumer<Long> settle = revision -> earlier.stream().filter(each -> outbox.isEmpty() || each.kind != Kind.MESSAGE)
          .forEach(each -> each.lastRevision = Math.min(each.lastRevision, revision - 1));
      Future<Long> begun = users.random().nextInt(4) > 0
          ? node.admin().startErasure(customer.name).andThen(ended -> {
            customer.attempts -= ended.cause() instanceof UnavailableException ? 1 : 0;
            Probes.reached("an erasure is refused", ended.failed() && is(ended.cause(), ErrorCode.OVERLOADED));
          })
          : node.admin().erase(customer.name).map(erasure -> {
            assertThat(erasure.isComplete()).as("%s is complete", erasure).isTrue();
            settle.accept(erasure.revision());
            customer.listed(erasure);
            return erasure.revision();
          });
      return begun.map(revision -> {
        settle.accept(revision);
        customer.begun(revision);
        return revision;
      }).compose(revision -> read(node, customer).map(customer.name + " at " + revision));
    }).recover(cause -> mayForget() && is(cause, ErrorCode.NOT_FOUND) ? Future.succeededFuture("it is forgotten")
        : Future.failedFuture(cause));
  }

  private static boolean is(Throwable failure, ErrorCode code) {
    return failure instanceof BoroughException own && own.code() == code;
  }

  private boolean mayForget() {
    return customers.stream().mapToInt(each -> each.attempts).sum() + otherErasures().count() > ErasureTable.maxKept();
  }

  /** Returns the revisions of the erasures of other workloads, which count against the same limit of a shard. */
  private LongStream otherErasures() {
    return users.cluster().logs().erasures().revisionsOutside(PREFIX);
  }

  /** Returns whether a list has shown all erasures of a customer that have begun before it. */
  private boolean isExact(Customer customer) {
    return !mayForget() || customer.revisions().size() == customer.attempts;
  }

  private Future<List<ErasureInfo>> list(Borough node, Customer customer) {
    Consumer<List<ErasureInfo>> check = customer.expectList(this::mayForget);
    return node.admin().erasures(customer.name).map(list -> {
      assertThat(list).isSortedAccordingTo(Comparator.comparingLong(ErasureInfo::revision))
          .allMatch(each -> customer.name.equals(each.partition()));
      check.accept(list);
      return list;
    });
  }

  private Future<List<ErasureInfo>> listAll(Borough node) {
    new OpenErasures(users.cluster()).check();
    List<Consumer<List<ErasureInfo>>> checks =
        customers.stream().map(each -> each.expectList(this::mayForget)).toList();
    return node.admin().erasures().map(all -> {
      assertThat(all).isSortedAccordingTo(Comparator.comparingLong(ErasureInfo::timeMs))
          .allMatch(each -> each.isComplete() == (each.partition() == null));
      for (Customer customer : customers) {
        checks.get(customers.indexOf(customer))
            .accept(all.stream().filter(each -> each.nameHash().equals(customer.nameHash)).toList());
      }
      return all;
    });
  }

  /** Returns the texts of a customer's entries, timers, tasks and dead letters, of which none may be erased. */
  private Future<Set<Secret>> read(Borough node, Customer customer) {
    long erasedAt = customer.erasedAt();
    return Holdings.of(node.partition(customer.name)).map(holdings -> {
      assertThat(holdings.entries()).as("the entries of %s", customer.name)
          .allMatch(each -> each.revision() > erasedAt);
      Set<Secret> found = secrets.in(holdings.texts());
      customer.requireNone(customer.before(erasedAt), found, "a read");
      return found;
    });
  }

  /** Returns the check that some texts, which are about to be read, have none from before the given erasures. */
  private Function<Stream<String>, Set<Secret>> expectNone(String place, ToLongFunction<Customer> erasedAt) {
    List<Long> revisions = customers.stream().map(erasedAt::applyAsLong).toList();
    return texts -> {
      Set<Secret> found = secrets.in(texts);
      customers.forEach(each -> each.requireNone(each.before(revisions.get(customers.indexOf(each))), found, place));
      return found;
    };
  }

  private Future<Set<Secret>> listRows(Borough node, ToLongFunction<Customer> erasedAt) {
    Function<Stream<String>, Set<Secret>> check = expectNone("the view", erasedAt);
    return node.view(VIEW).dated(view -> ViewWorkload.list(view, new ScanOptions()) // it may be stuck
        .map(rows -> check.apply(rows.stream().map(row -> row.key() + " " + row.value())))
        .compose(found -> hasTotals ? Tallies.compare(node, view).map(found) : Future.succeededFuture(found)))
        .map(ViewReading::value);
  }

  private Future<Void> renewCursor(Borough node) {
    ChangeStream feed = node.changes(PREFIX, new ChangeOptions()).exceptionHandler(failure -> { })
        .handler(change -> { });
    return feed.started().onSuccess(started -> {
      cursor = feed.cursor();
      cursorMs = users.nowMs();
    }).eventually(feed::close) // one shard may lose its history before another one has answered
        .recover(cause -> is(cause, ErrorCode.COMPACTED) ? renewCursor(node) : Future.failedFuture(cause));
  }

  /** Reads the feed again from the cursor. If its history is lost, a later replay begins at the present. */
  private Future<Set<Secret>> replay(Borough node, ToLongFunction<Customer> erasedAt) {
    Function<Stream<String>, Set<Secret>> check = expectNone("a feed", erasedAt);
    List<Change> changes = new ArrayList<>();
    Promise<Void> end = Promise.promise();
    ChangeStream feed = node.changes(PREFIX, new ChangeOptions().setAfter(cursor).setProgress(true));
    feed.exceptionHandler(end::tryFail).handler(change -> {
      changes.add(change);
      if (change.kind() == Change.Kind.CAUGHT_UP) {
        end.tryComplete();
      }
    });
    return end.future().eventually(feed::close)
        .recover(cause -> is(cause, ErrorCode.COMPACTED) ? renewCursor(node) : Future.failedFuture(cause))
        .map(ended -> check.apply(changes.stream().map(change -> change.key() + " " + change.value())));
  }

  @Override
  public String verify(Users its) {
    users.cluster().runUntil("the replicas", users.cluster().logs()::isSettled);
    users.await(node -> replay(node, Customer::erasedAt)); // no replica is behind
    awaitOutboxes(users);
    List<ErasureInfo> all = awaitCompletions();
    checkForgotten(all);
    List<Secret> kept = new ArrayList<>();
    for (Customer customer : customers) {
      users.await(node -> list(node, customer)).forEach(erasure -> backups.checkHolders(customer, erasure));
      List<Secret> stay = keptOf(customer).toList();
      Set<Secret> found = users.await(node -> read(node, customer));
      assertThat(found).as("what %s has", customer.name).containsAll(stay);
      users.await(node -> Future.all(customer.written.stream()
          .filter(each -> each.kind == Kind.REPLY && each.revision > 0)
          .map(each -> repeatRequest(node, customer, each)).toList()));
      stay.stream().filter(Secret::isEntry).forEach(kept::add);
    }
    checkCopies(kept);
    List<Long> arrived = arrivals(users);
    if (!messages.acknowledged().isEmpty()) {
      messages.check("messages of customers", arrived);
    }
    cancelWork(users);
    return all.size() + " erasures, " + kept.size() + " entries that stay, " + arrived.size() + " messages";
  }

  /** Lists the erasures whenever the stores' open ones have changed, which is cheaper than to poll the list. */
  private List<ErasureInfo> awaitCompletions() {
    OpenErasures stored = new OpenErasures(users.cluster());
    long endMs = users.nowMs() + COMPLETION_MS;
    while (true) {
      long open = stored.counts().sum();
      List<ErasureInfo> all = users.await(this::listAll);
      if (all.stream().allMatch(ErasureInfo::isComplete)) {
        return all;
      }
      assertThat(users.nowMs()).as("the time of %s", all).isLessThan(endMs);
      while (stored.counts().sum() == open && users.nowMs() < endMs) {
        users.cluster().runFor(Duration.ofMillis(50));
      }
    }
  }

  private Stream<Secret> keptOf(Customer customer) {
    return customer.kept().stream().filter(each -> isExact(customer) && each.kind != Kind.MESSAGE);
  }

  /** A shard forgets the erasures with the lowest revisions, and no more than it must. */
  private void checkForgotten(List<ErasureInfo> all) {
    long last = customers.stream().mapToLong(Customer::erasedAt).max().orElseThrow();
    int known = customers.stream().mapToInt(each -> each.revisions().size()).sum();
    boolean mayLackLast = last == 0 || otherErasures().filter(each -> each > last).count() >= ErasureTable.maxKept();
    assertThat(all).as("the erasures that are remembered")
        .hasSizeGreaterThanOrEqualTo(Math.min(known, ErasureTable.maxKept()))
        .hasSizeLessThanOrEqualTo(ErasureTable.maxKept() * (users.cluster().ring().shards().size() - 1))
        .matches(list -> mayLackLast || list.stream().anyMatch(each -> each.revision() == last), "has the last");
  }

  /** Checks that the feed and the view have the entries that stay. */
  private void checkCopies(List<Secret> kept) {
    users.cluster().runUntil("the replicas", users.cluster().logs()::isSettled);
    Set<Secret> replayed = users.await(node -> replay(node, Customer::erasedAt));
    assertThat(replayed).as("the feed").containsAll(kept.stream().filter(each -> each.begunMs > cursorMs).toList());
    if (hasView) {
      users.cluster().logs().erasures().verifyPurges(io.borough.impl.view.Views.partitionOf(VIEW), PREFIX);
      users.await(node -> listRows(node, Customer::erasedAt));
      isStuck = false;
      users.await(node -> node.view(VIEW).awaitCurrent(Duration.ofMinutes(2)));
      assertThat(users.await((Borough node) -> listRows(node, Customer::erasedAt))).as("the view").containsAll(kept);
    }
    if (hasTotals) {
      users.awaitTotals(VIEW);
    }
  }

  /** A message passes two outboxes, so one round may miss it. */
  private void awaitOutboxes(Users at) {
    for (int round = 0; round < 2; round++) {
      customers.forEach(customer -> at.eventually(() ->
          assertThat(at.await((Borough node) -> node.partition(customer.name).outbox(null, 1))).isEmpty()));
    }
  }

  private static List<Long> arrivals(Users at) {
    return at.await(node -> node.partition(CustomerActor.LEDGER).list(new ScanOptions())).stream()
        .flatMap(entry -> entry.value().toString().chars().mapToObj(mark -> Long.valueOf(entry.key().toString())))
        .toList();
  }

  private void cancelWork(Users at) {
    for (Customer customer : customers) {
      Holdings holdings = at.await(node -> Holdings.of(node.partition(customer.name)));
      holdings.removals().forEach(removal -> at.await(node -> removal.apply(node.partition(customer.name))));
    }
  }

  @Override
  public void verifyResting(Restored restored) {
    Users at = restored.users();
    requireNoBytes(at);
    if (hasView) {
      at.await(node -> listRows(node, Customer::erasedAt));
    }
    for (Customer customer : customers) {
      Set<Secret> found = at.await(node -> read(node, customer));
      assertThat(found).as("what %s has after a restore", customer.name).containsAll(
          keptOf(customer).filter(each -> each.isEntry() && each.acknowledgedMs < restored.fromMs()).toList());
    }
    at.eventually(() ->
        assertThat(at.await((Borough node) -> node.admin().erasures())).allMatch(ErasureInfo::isComplete));
  }

  /** Checks that no file or log of a restored cluster has an erased text. */
  private void requireNoBytes(Users at) {
    List<Secret> erased = customers.stream().flatMap(each -> each.before(each.erasedAt()).stream()).toList();
    for (SimulatedNode node : at.cluster().nodes()) {
      Secrets.filesBelow(node.folder()).forEach(file ->
          assertThat(secrets.in(file)).as("the erased texts in %s", file).noneMatch(erased::contains));
      at.cluster().logs().keptEntries(node.nodeId()).forEach(entry ->
          assertThat(secrets.in(entry)).as("the erased texts in a log of %s", node).noneMatch(erased::contains));
    }
  }

  @Override
  public void verifyResumed(Restored restored) {
    Users at = restored.users();
    awaitOutboxes(at);
    assertThat(arrivals(at)).as("the messages of customers after a restore").doesNotHaveDuplicates();
    for (Customer customer : customers) {
      at.await(node -> read(node, customer));
    }
    requireNoBytes(at);
    cancelWork(at);
    if (at.cluster().world().choices().isOn("an erasure in a restored cluster", 0.6)) {
      eraseInRelative(at);
    }
  }

  /** The erasure also holds for the former cluster's backups. Newer backups take the own ones off its list. */
  private void eraseInRelative(Users at) {
    Customer former = customers.get(ERASED);
    Customer customer = new Customer(former.name, at.cluster(), secrets, backups);
    customer.written.addAll(former.written);
    customer.attempts++;
    ErasureInfo erasure = at.await(node -> node.admin().erase(customer.name));
    customer.listed(erasure);
    for (int made = 0; backups.checkHolders(customer, erasure) && made < MAX_BACKUPS; made++) {
      at.await(node -> node.admin().backup());
      erasure = at.await(node -> list(node, customer)).get(0);
    }
  }
}
