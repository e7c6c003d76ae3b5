package io.borough.verticles.bench;

import io.borough.Borough;
import io.borough.options.RequestOptions;
import io.borough.verticles.bench.service.AccountService;
import io.borough.verticles.bench.service.CartService;
import io.borough.verticles.bench.service.CartService.Content;
import io.borough.verticles.bench.service.CartService.Item;
import io.borough.verticles.bench.service.CounterService;
import io.borough.verticles.bench.service.LoopCartService;
import io.borough.verticles.bench.service.StockService;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.PoolOptions;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The operations that call services as the guide does, and check their results.
 *
 * <p>Thread: the driver's event loop, but for {@link #of}.
 */
final class ServiceOperations {
  private static final int MILLION = 1_000_000;
  private static final int STRIDE = 618_033; // has no factor in common with a million, so it visits each number once
  private static final int MAX_CONNECTIONS = 10_000; // one for each operation in flight, opened when it is needed
  private static final int FILLING_CALLS = 64;
  private static final RequestOptions FILLING = new RequestOptions().setTimeoutMs(60_000); // the nodes are cold
  private static final Buffer ADD_ONE = Buffer.buffer("[1]");
  private static final List<Item> ITEMS = IntStream.range(0, 10).mapToObj(i -> new Item("product-" + i, 1)).toList();

  private final Borough borough;
  private final Context context;
  private final Workload workload;
  private final List<URI> gateways;
  private final HttpClient http;
  private final SplittableRandom random = Workload.random();
  private final Map<String, Tallies> tallies = new HashMap<>();
  private final Map<String, Integer> filledCarts = new HashMap<>(); // by their prefix
  private final Transfers transfers = new Transfers(new TypedAccounts());
  private WorkflowRuns workflows; // null until it is needed, since its module may be missing
  private int lastOfMillion;

  ServiceOperations(Borough borough, Context context, Workload workload, List<URI> gateways) {
    this.borough = borough;
    this.context = context;
    this.workload = workload;
    this.gateways = gateways;
    this.http = context.owner().createHttpClient(new PoolOptions().setHttp1MaxSize(MAX_CONNECTIONS));
  }

  /** Returns the flags of {@code borough node} that deploy what the operations call, and nothing else. */
  static List<String> nodeFlags(List<Operation> operations) {
    return operations.stream().map(operation -> switch (operation) {
      case CART, READCART -> actorFlags(CartService.PREFIX, CartService.Actor.class);
      case LOOPCART -> actorFlags(LoopCartService.PREFIX, LoopCartService.Actor.class);
      case ROW -> actorFlags(StockService.PREFIX, StockService.Actor.class);
      case COUNT, COUNTID, HTTPCOUNT, HTTPCOUNTID, MILLION ->
          actorFlags(CounterService.PREFIX, CounterService.Actor.class);
      case TRANSFER -> actorFlags(AccountService.PREFIX, AccountService.Actor.class);
      case WORKFLOW -> WorkflowRuns.nodeFlags();
      default -> List.<String>of();
    }).distinct().flatMap(List::stream).toList();
  }

  private static List<String> actorFlags(String prefix, Class<?> actor) {
    return List.of("--actor", prefix + "*=" + actor.getName());
  }

  /** Returns the step of an operation. Blocks while it fills the carts, so the command's thread calls it. */
  LoadGenerator.Step of(Operation operation) {
    String carts = operation == Operation.LOOPCART ? LoopCartService.PREFIX : CartService.PREFIX;
    if (operation == Operation.CART || operation == Operation.READCART || operation == Operation.LOOPCART) {
      Future.future(done -> context.runOnContext(now -> fillCarts(carts).<Object>mapEmpty().onComplete(done))).await();
    }
    Supplier<Future<Void>> call = switch (operation) {
      case CART, LOOPCART -> () -> addToCart(carts);
      case READCART -> this::readCart;
      case ROW -> this::changeRow;
      case COUNT -> this::count;
      case COUNTID -> this::countWithId;
      case HTTPCOUNT -> () -> countOverHttp(null);
      case HTTPCOUNTID -> () -> countOverHttp(newRequestId());
      case MILLION -> this::countWithoutActor;
      case TRANSFER -> this::transfer;
      case WORKFLOW -> this::runWorkflow;
      default -> throw new IllegalArgumentException(operation + " calls no service");
    };
    return units -> call.get().onSuccess(done -> units.accept(1));
  }

  private Tallies tallies(String name, int counters) {
    return tallies.computeIfAbsent(name, first -> new Tallies(name, counters));
  }

  private Future<?> fillCarts(String prefix) {
    return Future.all(IntStream.range(0, FILLING_CALLS)
        .mapToObj(i -> Future.<Void>future(lane -> fillNext(prefix, lane))).toList());
  }

  private void fillNext(String prefix, Promise<Void> lane) {
    if (filledCarts.getOrDefault(prefix, 0) == workload.partitions()) {
      lane.complete();
      return;
    }
    String name = prefix + (filledCarts.merge(prefix, 1, Integer::sum) - 1);
    Future<Content> filled = Future.succeededFuture();
    for (Item item : ITEMS) {
      filled = filled.compose(before -> borough.call(CartService.class, name, FILLING, cart -> cart.add(item)));
    }
    filled.onComplete(content -> fillNext(prefix, lane), lane::fail);
  }

  /** Both services of carts are the same on the wire. */
  private Future<Void> addToCart(String prefix) {
    int number = random.nextInt(workload.partitions());
    Item item = ITEMS.get(random.nextInt(ITEMS.size()));
    return tallies(prefix, workload.partitions()).add(number, () -> borough
        .call(CartService.class, prefix + number, cart -> cart.add(item))
        .map(ServiceOperations::addedPieces));
  }

  private Future<Void> readCart() {
    int number = random.nextInt(workload.partitions());
    return tallies(CartService.PREFIX, workload.partitions()).read(number, () -> borough
        .call(CartService.class, CartService.PREFIX + number, CartService::content)
        .map(ServiceOperations::addedPieces));
  }

  /** Returns the pieces that were added since the cart was filled. */
  private static long addedPieces(Content content) {
    if (content.items().size() != ITEMS.size()) {
      throw new WrongResultException("a cart of " + ITEMS.size() + " products has " + content.items());
    }
    long pieces = 0;
    for (int count : content.items().values()) {
      pieces += count;
    }
    return pieces - ITEMS.size();
  }

  private Future<Void> changeRow() {
    int row = random.nextInt(workload.keys());
    return tallies("row", workload.keys()).add(row, () -> borough
        .service(StockService.class, StockService.PREFIX + row % workload.partitions()).add(Workload.keyText(row), 1));
  }

  private Future<Void> count() {
    int number = random.nextInt(workload.partitions());
    return tallies("counter", workload.partitions()).add(number,
        () -> borough.call(CounterService.class, CounterService.PREFIX + number, counter -> counter.add(1)));
  }

  private Future<Void> countWithId() {
    int number = random.nextInt(workload.partitions());
    RequestOptions options = new RequestOptions().setRequestId(newRequestId());
    return tallies("counter", workload.partitions()).add(number,
        () -> borough.call(CounterService.class, CounterService.PREFIX + number, options, counter -> counter.add(1)));
  }

  /** Returns an id like those of the TypeScript client. */
  private String newRequestId() {
    return random.ints(4).mapToObj(Integer::toUnsignedString).collect(Collectors.joining("-"));
  }

  /** Sends what the TypeScript client sends, to any gateway. The request id may be null. */
  private Future<Void> countOverHttp(String requestId) {
    int number = random.nextInt(workload.partitions());
    URI gateway = gateways.get(random.nextInt(gateways.size()));
    String path = "/partitions/" + URLEncoder.encode(CounterService.PREFIX + number, StandardCharsets.UTF_8)
        + "/requests/add?timeoutMs=5000";
    return tallies("counter", workload.partitions()).add(number, () -> http
        .request(HttpMethod.POST, gateway.getPort(), gateway.getHost(), path)
        .compose(request -> {
          if (requestId != null) {
            request.putHeader("Idempotency-Key", requestId);
          }
          return HttpTarget.exchange(request.putHeader(HttpHeaders.CONTENT_TYPE, "application/json"), ADD_ONE);
        })
        .map(body -> body.toJsonArray().getLong(0)));
  }

  /** A partition is called again after all others, when its actor has long been evicted. */
  private Future<Void> countWithoutActor() {
    lastOfMillion = (lastOfMillion + STRIDE) % MILLION;
    String name = CounterService.PREFIX + "rare-" + lastOfMillion;
    return tallies("rare counter", MILLION).add(lastOfMillion,
        () -> borough.call(CounterService.class, name, counter -> counter.add(1)));
  }

  private Future<Void> transfer() {
    int from = random.nextInt(workload.partitions());
    int to = random.nextInt(workload.partitions());
    return transfers.transfer(from == to ? (to + 1) % workload.partitions() : from, to);
  }

  private Future<Void> runWorkflow() {
    if (workflows == null) {
      workflows = new WorkflowRuns(borough);
    }
    return workflows.run();
  }

  /** The accounts of {@link AccountService}. */
  private final class TypedAccounts implements Transfers.Accounts {
    @Override
    public Future<?> follow(int account, LongConsumer credited, Handler<Throwable> broken) {
      return borough.service(AccountService.class, AccountService.PREFIX + account).credits()
          .onSuccess(numbers -> numbers.exceptionHandler(broken).handler(credited::accept).resume());
    }

    @Override
    public Future<?> debit(long number, int from, int to) {
      return borough.run(AccountService.class, AccountService.PREFIX + from,
          account -> account.transfer(number, Integer.toString(to), 1));
    }
  }
}
