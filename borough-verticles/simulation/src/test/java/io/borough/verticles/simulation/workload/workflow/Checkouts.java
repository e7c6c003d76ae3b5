package io.borough.verticles.simulation.workload.workflow;

import static io.borough.workflows.WorkflowState.CANCELLED;
import static io.borough.workflows.WorkflowState.SUCCEEDED;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.Page;
import io.borough.error.HandlerException;
import io.borough.info.PendingWork;
import io.borough.options.ActorOptions;
import io.borough.options.TaskOptions;
import io.borough.verticles.simulation.loop.Choices;
import io.borough.verticles.simulation.workload.Outcomes;
import io.borough.verticles.simulation.workload.Restored;
import io.borough.verticles.simulation.workload.Users;
import io.borough.verticles.simulation.workload.Workload;
import io.borough.verticles.simulation.workload.workflow.Order.Item;
import io.borough.verticles.simulation.workload.workflow.Order.Kind;
import io.borough.verticles.simulation.workload.workflow.Order.Trouble;
import io.borough.verticles.simulation.workload.workflow.OutsideBank.Payments;
import io.borough.workflows.Settlement;
import io.borough.workflows.WorkflowDeclaration;
import io.borough.workflows.WorkflowFailure;
import io.borough.workflows.WorkflowStatus;
import io.borough.workflows.Workflows;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Workflows reserve stock, wait for an approval, pay and ship, among refusals, lapses, cancellations, deadlines and
 * repeated starts. An operator settles the payments whose effect is unknown. Every run ends. It has either shipped, or
 * undone each success once and the last first, so stock and money are conserved. What callers were told holds. A
 * restored cluster ends its runs too, and a payment that comes again has its id. The seed chooses the form.
 */
public final class Checkouts implements Workload {
  private static final int MAX_ORDERS = 120; // the calm phase may be long
  private static final String DONE = "done";
  private static final String NO_RUN = "NO_RUN";
  private static final String RUN_ENDED = "RUN_ENDED";
  private static final String RUN_COMMITTED = "RUN_COMMITTED";
  private static final Pattern TASK_ID = Pattern.compile("\\p{XDigit}{64}");

  private final List<Order> orders = new ArrayList<>(); // by their numbers
  private final Outcomes starts = new Outcomes();
  private final Map<Order, Long> startedMs = new HashMap<>(); // of the first acknowledgement
  private final Set<Order> cancelled = new HashSet<>(); // perhaps
  private final Set<Order> decided = new HashSet<>(); // perhaps
  private final List<Assurance> assurances = new ArrayList<>();
  private Users users;
  private OutsideBank bank;
  private long ticks;

  /** What a caller was told, and what follows from it for the last status of the run. */
  private record Assurance(Order order, long atMs, String told, Predicate<WorkflowStatus<String>> holds) {}

  /** The journals of the stocks and the bank, and how much has left each stock. */
  private record Books(List<Effect> effects, List<Integer> taken) {}

  /** The books while no run is open, and the last status of each run that is not cleared. */
  private record Closing(Books books, Map<Order, WorkflowStatus<String>> statuses) {}

  @Override
  public void prepare(Users own) {
    users = own;
    bank = new OutsideBank(own, () -> ++ticks);
  }

  @Override
  public Future<?> deploy(Borough node, Vertx vertx) {
    Choices choices = users.cluster().world().choices();
    ActorOptions options = new ActorOptions().setIdleMs(choices.oneOf("idle checkouts", List.of(100, 60_000)));
    Duration deadline = Duration.ofMillis(choices.oneOf("the deadline of checkouts", List.of(30, 200, 800)));
    node.tasks(Payments.class, task -> bank.attempt(vertx, task),
        new TaskOptions().setMaxAttempts(2).setFirstPauseMs(20));
    List<Future<String>> deployed = new ArrayList<>();
    deployed.add(node.deployService(StockActor.PREFIX + "*", Stock.class, () -> new StockActor(users, () -> ++ticks),
        new ActorOptions()));
    WorkflowDeclaration<Order, String> usual = CheckoutActor.declare();
    for (Kind kind : Kind.values()) {
      WorkflowDeclaration<Order, String> declaration = switch (kind) {
        case USUAL -> usual;
        case HURRIED -> usual.deadline(deadline);
        case CLEARED -> usual.keepFor(Duration.ofMillis(100));
      };
      deployed.add(node.deployService(Order.prefixOf(kind) + "*", Checkout.class,
          () -> new CheckoutActor(declaration), options));
    }
    return Future.all(deployed);
  }

  @Override
  public void start(Users own) {
    Random random = users.random();
    orders.add(randomOrder());
    users.repeat("checkout", 300, (node, id) -> {
      if (orders.size() < MAX_ORDERS && random.nextInt(4) > 0) {
        orders.add(randomOrder());
        return checkOut(node, orders.get(orders.size() - 1));
      }
      return checkOut(node, users.recent(orders));
    });
    users.repeat("checkout's cancellation", 1_500, (node, id) -> cancel(node, users.recent(orders)));
    users.repeat("checkout's status", 250, (node, id) -> inspect(node, users.recent(orders)));
    users.repeat("other input", 2_000, (node, id) -> {
      Order order = users.recent(orders);
      return !isKnownToExist(order) ? Future.succeededFuture()
          : answer(checkout(node, order).start(order.withCents(0)), List.of("OTHER_INPUT"))
              .map(told -> assertThat(told).as("a second start of %s", order).isNotEqualTo(DONE)).mapEmpty();
    });
  }

  private Order randomOrder() {
    Random random = users.random();
    Kind kind = Kind.values()[Math.max(0, random.nextInt(-2, 3))];
    List<Item> items = IntStream.range(0, random.nextInt(1, 4))
        .mapToObj(index -> new Item(StockActor.ALL.get(random.nextInt(index == 0 ? 2 : 3)), random.nextInt(1, 4)))
        .toList();
    List<Trouble> troubles = kind == Kind.CLEARED ? List.of(Trouble.FIRST_REPLY_LOST)
        : List.of(Trouble.FIRST_REPLY_LOST, Trouble.ALL_REPLIES_LOST, Trouble.UNREACHABLE);
    Trouble charge = random.nextInt(8) == 0 ? Trouble.DECLINED
        : random.nextInt(3) == 0 ? users.recent(troubles) : Trouble.NONE;
    return new Order(orders.size(), kind, items, random.nextInt(items.size() + 1), 50L << random.nextInt(7),
        random.nextInt(10) > 0, random.nextInt(1, 10_000), charge,
        random.nextBoolean() ? users.recent(troubles) : Trouble.NONE,
        random.nextBoolean() ? 0 : 1L << random.nextInt(9), random.nextBoolean() ? 0 : random.nextInt(600));
  }

  private Checkout checkout(Borough node, Order order) {
    return node.service(Checkout.class, order.partition(), users.deadline());
  }

  /** Starts a run, mostly decides on it, and sometimes cancels it. The pauses are often shorter than a step. */
  private Future<String> checkOut(Borough node, Order order) {
    Random random = users.random();
    return starts.note(order.number(), checkout(node, order).start(order))
        .onSuccess(started -> startedMs.putIfAbsent(order, users.nowMs()))
        .compose(started -> random.nextInt(8) == 0 ? Future.succeededFuture("")
            : pause().compose(passed -> decide(node, order)))
        .compose(told -> random.nextInt(4) > 0 ? Future.succeededFuture(told)
            : pause().compose(passed -> cancel(node, order)))
        .map(told -> order.partition() + " " + told);
  }

  private Future<Void> pause() {
    int ms = users.random().nextInt(1 << users.random().nextInt(10));
    return ms == 0 ? Future.succeededFuture() : Vertx.currentContext().owner().timer(ms);
  }

  private Future<String> decide(Borough node, Order order) {
    decided.add(order);
    List<String> refusals = refusalsOf(order, RUN_ENDED);
    return answer(checkout(node, order).decide(order.approved()), refusals).map(told -> {
      if (told.equals(DONE)) {
        assure(order, "a decision", last -> !CheckoutActor.LAPSED.equals(reasonOf(last)));
      }
      return "decision " + told;
    });
  }

  private Future<String> cancel(Borough node, Order order) {
    cancelled.add(order);
    List<String> refusals = refusalsOf(order, RUN_ENDED, RUN_COMMITTED);
    return answer(checkout(node, order).cancel(), refusals).map(told -> {
      if (!told.equals(NO_RUN)) {
        assure(order, "cancellation " + told, last -> told.equals(DONE) ? last.state() != SUCCEEDED
            : told.equals(RUN_COMMITTED) ? last.state() == SUCCEEDED : last.state() != CANCELLED);
      }
      return "cancellation " + told;
    });
  }

  /**
   * Reads a status, and settles the run if it is blocked. A run that will be cleared is left to {@link #close}, because
   * a slow settlement could reach the next run of its partition.
   */
  private Future<String> inspect(Borough node, Order order) {
    List<String> refusals = refusalsOf(order);
    Future<WorkflowStatus<String>> read = checkout(node, order).status();
    return answer(read, refusals).compose(told -> {
      WorkflowStatus<String> seen = read.result();
      if (seen == null || order.kind() == Kind.CLEARED) {
        return Future.succeededFuture(told);
      }
      assure(order, seen.toString(), last -> last.id().equals(seen.id()) && last.number() >= seen.number()
          && (seen.failure() == null || seen.failure().equals(last.failure()))
          && (!seen.state().hasEnded() || last.state() == seen.state()));
      return settle(node, order, seen).map(order.partition() + " " + seen.state());
    });
  }

  private Future<String> settle(Borough node, Order order, WorkflowStatus<String> status) {
    WorkflowFailure cause = status.blockedBy();
    if (cause == null) {
      return Future.succeededFuture();
    }
    Matcher id = TASK_ID.matcher(cause.message());
    assertThat(cause.reason().equals("UNCERTAIN_STEP") && id.find()).as("%s is blocked by %s", order, cause).isTrue();
    Settlement outcome = bank.inquire(id.group(), status.id(), order, !cause.step().equals(Effect.PAY));
    List<String> refusals = refusalsOf(order, "INVALID_SETTLEMENT"); // another settlement may come first
    return answer(Workflows.settle(node, order.partition(), cause.step(), outcome), refusals);
  }

  private boolean isKnownToExist(Order order) {
    return order.kind() != Kind.CLEARED && startedMs.containsKey(order);
  }

  /** Adds that a call may find no run. Ask before the call, during which a start may be acknowledged. */
  private List<String> refusalsOf(Order order, String... others) {
    return Stream.concat(Stream.of(others), isKnownToExist(order) ? Stream.empty() : Stream.of(NO_RUN)).toList();
  }

  /** Returns {@link #DONE}, or the reason of an expected refusal. */
  private static Future<String> answer(Future<?> call, List<String> refusals) {
    return call.map(DONE).recover(cause -> cause instanceof HandlerException refusal
        && refusals.contains(refusal.reason()) ? Future.succeededFuture(refusal.reason())
        : Future.failedFuture(cause));
  }

  private void assure(Order order, String told, Predicate<WorkflowStatus<String>> holds) {
    if (order.kind() != Kind.CLEARED) {
      assurances.add(new Assurance(order, users.nowMs(), told, holds));
    }
  }

  private static String reasonOf(WorkflowStatus<String> status) {
    return status.failure() == null ? null : status.failure().reason();
  }

  @Override
  public String verify(Users own) {
    Closing closing = close(users);
    List<Effect> effects = closing.books.effects;
    audit(closing, effects, true, Long.MAX_VALUE);
    assertThat(bank.cents()).as("the money at the bank").isEqualTo(shipped(effects).mapToLong(Order::cents).sum());
    starts.check("starts", effects.stream().map(Effect::order).distinct().toList());
    return shipped(effects).count() + " shipments of " + orders.size() + " orders, with the ends "
        + closing.statuses.values().stream().collect(Collectors.groupingBy(
            last -> Objects.toString(reasonOf(last), DONE), TreeMap::new, Collectors.counting()));
  }

  /** Repeats the decisions, so that payments come again, in other turns than the first time. */
  @Override
  public void verifyResting(Restored restored) {
    orders.stream().filter(decided::contains).forEach(order -> restored.users().await(node ->
        answer(node.service(Checkout.class, order.partition()).decide(order.approved()), List.of(NO_RUN, RUN_ENDED))));
  }

  /** The bank is not restored, and may have refunded a run that now ships. So only the stocks' journals count. */
  @Override
  public void verifyResumed(Restored restored) {
    Closing closing = close(restored.users());
    audit(closing, closing.books.effects.stream().filter(each -> !each.step().equals(Effect.PAY)).toList(),
        false, restored.fromMs());
  }

  /**
   * Waits until every run has ended. A start whose caller has given up may still arrive, but each run leaves a line in
   * a journal. So books that are equal before and after the wait have only whole runs.
   */
  private Closing close(Users at) {
    Map<Order, WorkflowStatus<String>> statuses = new LinkedHashMap<>();
    Books before;
    Books after = books(at);
    do {
      before = after;
      at.eventually(() -> {
        assertThat(orders.stream().filter(order -> !statuses.containsKey(order))
            .map(order -> pursue(at, order, statuses)).filter(Objects::nonNull).toList()).as("open runs").isEmpty();
        List<PendingWork.Row> pending = at.await(node -> node.admin().pending(Order.PREFIX + "*")).rows();
        assertThat(pending.stream().mapToLong(PendingWork.Row::count).sum())
            .as("%s, which is one timer for each run, to clear it", pending).isEqualTo(statuses.size());
      });
      after = books(at);
    } while (!after.equals(before));
    return new Closing(after, statuses);
  }

  /** Notes the last status of an order's run and returns null, or settles the run and returns its present status. */
  private WorkflowStatus<String> pursue(Users at, Order order, Map<Order, WorkflowStatus<String>> statuses) {
    WorkflowStatus<String> status = at.await(node -> {
      Future<WorkflowStatus<String>> read = node.service(Checkout.class, order.partition()).status();
      return answer(read, List.of(NO_RUN)).map(told -> read.result());
    });
    if (status != null && !status.state().hasEnded()) {
      at.await(node -> settle(node, order, status));
      return status;
    } else if (status != null && order.kind() != Kind.CLEARED) {
      statuses.put(order, status);
    }
    return null;
  }

  private Books books(Users at) {
    List<Effect> effects = new ArrayList<>();
    List<Integer> taken = new ArrayList<>();
    for (String stock : StockActor.ALL) {
      Page<Long, Effect> page = new Page<>(List.of(), true, null);
      while (page.more()) {
        String cursor = page.cursor();
        page = at.await(node -> node.service(Stock.class, stock).journal(cursor));
        page.rows().forEach(row -> effects.add(row.value()));
      }
      taken.add(at.await(node -> node.service(Stock.class, stock).taken()));
    }
    effects.addAll(bank.journal());
    effects.sort(Comparator.comparingLong(Effect::tick));
    return new Books(effects, taken);
  }

  private Order orderOf(Effect effect) {
    return orders.get((int) effect.order());
  }

  private Stream<Order> shipped(List<Effect> effects) {
    return effects.stream().filter(each -> each.step().equals(Effect.SHIP)).map(this::orderOf);
  }

  /** Checks the effects of each run, the stock, and what callers were told before a time. */
  private void audit(Closing closing, List<Effect> effects, boolean withBank, long untilMs) {
    Map<String, List<Effect>> runs =
        effects.stream().collect(Collectors.groupingBy(Effect::run, TreeMap::new, Collectors.toList()));
    runs.forEach((run, its) -> {
      Order order = orderOf(its.get(0));
      boolean ships = checkEffects(order, its, withBank);
      if (order.kind() != Kind.CLEARED) {
        checkEnd(order, run, ships, closing.statuses.get(order));
      }
    });
    assertThat(closing.statuses.values().stream().map(WorkflowStatus::id)).as("the runs with a status")
        .allMatch(runs::containsKey);
    assertThat(closing.books.taken).as("what has left the stocks").isEqualTo(StockActor.ALL.stream()
        .map(stock -> shipped(effects).flatMap(order -> order.items().stream())
            .filter(item -> item.stock().equals(stock)).mapToInt(Item::count).sum()).toList());
    Set<Order> begun = effects.stream().map(this::orderOf).collect(Collectors.toSet());
    assertThat(orders).as("orders whose start is lost")
        .noneMatch(order -> startedMs.getOrDefault(order, Long.MAX_VALUE) < untilMs && !begun.contains(order));
    for (Assurance each : assurances) {
      WorkflowStatus<String> last = closing.statuses.get(each.order);
      assertThat(each.atMs >= untilMs || last != null && each.holds.test(last))
          .as("%s ends as %s after %s at %d ms", each.order, last, each.told, each.atMs).isTrue();
    }
  }

  /** Requires that a run has kept all steps, or undone its successes in the opposite order. Returns which. */
  private boolean checkEffects(Order order, List<Effect> effects, boolean withBank) {
    List<String> found = effects.stream().map(Effect::toString).toList();
    List<String> done = effects.stream().filter(each -> !each.undoes()).map(Effect::step).toList();
    assertThat(done).as("the steps of %s", order).doesNotHaveDuplicates();
    if (!done.contains(Effect.SHIP)) {
      assertThat(found).as("the effects of %s", order).isEqualTo(Stream.concat(done.stream(),
          done.stream().sorted(Comparator.reverseOrder()).map(step -> "undo " + step)).toList());
      return false;
    }
    assertThat(found).as("the effects of %s", order).endsWith(Effect.SHIP).containsExactlyInAnyOrderElementsOf(
        Stream.concat(IntStream.range(0, order.items().size()).mapToObj(Effect::item),
            withBank ? Stream.of(Effect.PAY, Effect.SHIP) : Stream.of(Effect.SHIP)).toList());
    assertThat(order.approved() && decided.contains(order) && bank.receiptOf(effects.get(0).run()) != null)
        .as("%s is approved and paid", order).isTrue();
    return true;
  }

  /** Requires that a run's last status agrees with its effects, and has a cause. */
  private void checkEnd(Order order, String run, boolean ships, WorkflowStatus<String> last) {
    assertThat(last).as("the status of %s", order).isNotNull().extracting(WorkflowStatus::id).isEqualTo(run);
    String reason = Objects.toString(reasonOf(last), DONE);
    boolean hasCause = switch (reason) {
      case DONE -> last.result().equals(bank.receiptOf(run));
      case "CANCELLED" -> cancelled.contains(order);
      case "DEADLINE_PASSED" -> order.kind() == Kind.HURRIED;
      case StockActor.SOLD_OUT -> order.items().stream().anyMatch(item -> item.stock().equals(StockActor.SCARCE));
      case CheckoutActor.LAPSED -> true;
      case CheckoutActor.REJECTED -> !order.approved();
      case OutsideBank.DECLINED -> order.charge() == Trouble.DECLINED;
      case OutsideBank.VOID -> bank.receiptOf(run) == null;
      default -> false;
    };
    assertThat(hasCause && ships == reason.equals(DONE) && ships == (last.state() == SUCCEEDED)
        && reason.equals("CANCELLED") == (last.state() == CANCELLED) && last.open().isEmpty())
        .as("%s ends as %s, and ships: %s", order, last, ships).isTrue();
  }
}
