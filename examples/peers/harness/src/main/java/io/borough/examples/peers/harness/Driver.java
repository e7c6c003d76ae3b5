package io.borough.examples.peers.harness;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The client process of one system. It says {@link #READY} once a write was acknowledged, and ends with its stdin. Each
 * line on stdin is a command and is answered with a line on stdout, which begins with {@link #FAILED} if it fails.
 *
 * <ul>
 *   <li>{@code settle} waits until the system has all its replicas.
 *   <li>{@code keys KEYS} says how many entries the puts choose from, and writes none.
 *   <li>{@code fill KEYS PARTITIONS} writes every entry.
 *   <li>{@code prepare WORK} writes every cart or counter of a work of {@link Services}.
 *   <li>{@code load WORK SECONDS PREFIX} is answered with a {@link Result}; the prefix is that of the counters' names.
 *   <li>{@code check WORK SECONDS} compares what is stored with the requests of all works of that operation. It is
 *       answered with the sum of the counters or pieces, or with the number of new results of workflows. It waits so
 *       long for the sum of balances to be 0.
 *   <li>{@code followers} is answered with the indexes of the servers that follow.
 * </ul>
 *
 * <p>Thread: the main one, which waits.
 */
public final class Driver {
  /** The first line. */
  public static final String READY = "ready";
  /** Begins an answer that tells why there is none. */
  public static final String FAILED = "failed ";

  private static final String DONE = "done";
  private static final byte[] COUNTER = "counter".getBytes(UTF_8);

  private final Client client;
  private final Ledger ledger; // null for a system without counters
  private final Books books; // null for a system without accounts
  private Entries entries = new Entries(1);
  private ServiceLoads services; // null until a work needs them; the runs likewise
  private Runs runs;

  Driver(Client client) {
    this.client = client;
    this.ledger = client instanceof Counters counters ? new Ledger(counters::increment, counters::stored) : null;
    this.books = client instanceof Accounts accounts ? new Books(accounts::transfer, accounts::balances) : null;
  }

  /** Runs it and ends the process. */
  public static void serve(Client.Opener opener) {
    PrintStream answers = System.out;
    System.setOut(System.err); // what a library prints is no answer
    int code = 0;
    try (Client client = opener.open()) {
      Driver driver = new Driver(client);
      driver.writeOnce();
      answers.println(READY);
      BufferedReader commands = new BufferedReader(new InputStreamReader(System.in, UTF_8));
      for (String line = commands.readLine(); line != null; line = commands.readLine()) {
        answers.println(driver.answer(line));
      }
    } catch (Exception e) {
      e.printStackTrace();
      code = 1;
    }
    System.exit(code); // a client may leave threads behind
  }

  private void writeOnce() throws Exception {
    if (client instanceof Store) {
      fill(1, 1);
    } else if (client instanceof Counters) {
      ledger().account(Counters.ORDINARY + 0).increment().get();
    } else {
      runs().run().get();
    }
  }

  String answer(String command) {
    String[] words = command.split(" ");
    try {
      return switch (words[0]) {
        case "settle" -> settle();
        case "keys" -> keys(Integer.parseInt(words[1]));
        case "fill" -> fill(Integer.parseInt(words[1]), Integer.parseInt(words[2]));
        case "prepare" -> prepare(Work.parse(words[1]));
        case "load" -> load(Work.parse(words[1]), Double.parseDouble(words[2]), words[3]).toLine();
        case "check" -> check(Work.parse(words[1]), Duration.ofSeconds(Long.parseLong(words[2])));
        case "followers" -> client.followers().stream().map(String::valueOf).collect(Collectors.joining(" "));
        default -> throw new IllegalArgumentException("no such command");
      };
    } catch (Exception e) {
      return FAILED + e.toString().replaceAll("\\p{Cntrl}+", " ");
    }
  }

  private String settle() throws InterruptedException {
    client.awaitReplicas();
    return DONE;
  }

  private String keys(int count) {
    entries = new Entries(count);
    return DONE;
  }

  private String prepare(Work work) throws Exception {
    switch (work.operation()) {
      case CART -> services().fillCarts(work.partitions());
      case COUNT -> services().fillCounters(work.partitions());
      default -> throw new IllegalArgumentException(work + " has nothing to prepare");
    }
    return DONE;
  }

  private String check(Work work, Duration patience) throws Exception {
    return switch (work.operation()) {
      case TURN -> Long.toString(ledger().check());
      case TRANSFER -> audit(books(), patience);
      case CART -> Long.toString(services().pieces().check());
      case COUNT -> Long.toString(services().counts().check());
      case PAY -> audit(services().payments(), patience);
      case WORKFLOW -> Long.toString(runs().check());
      case PUT, GET, MIXED, CAS -> throw new IllegalArgumentException(work + " has no check");
    };
  }

  private static String audit(Books books, Duration patience) throws Exception {
    books.check(patience);
    return DONE;
  }

  private String fill(int count, int partitions) throws Exception {
    entries = new Entries(count);
    Store store = store(partitions);
    SplittableRandom random = new SplittableRandom();
    new Filling(count, entry -> store.put(entries.key(entry), entries.anyValue(random))).run();
    store(1).put(COUNTER, new byte[Long.BYTES]).get();
    return DONE;
  }

  private Result load(Work work, double seconds, String prefix) throws InterruptedException {
    Load load = switch (work.operation()) {
      case PUT -> puts(store(work.partitions()));
      case GET -> gets(store(work.partitions()));
      case MIXED -> either(puts(store(work.partitions())), gets(store(work.partitions())));
      case CAS -> random -> count(store(1));
      case TURN -> turns(prefix, work.partitions());
      case TRANSFER -> transfers(books(), Accounts.PREFIX + prefix, work.partitions());
      case CART -> services().carts(work.partitions());
      case COUNT -> services().counters(work.partitions());
      case PAY -> transfers(services().payments(), Services.ACCOUNT, work.partitions());
      case WORKFLOW -> workflows(runs());
    };
    return work.fixedRate() ? new OpenLoop(load, work.amount(), Work.MAX_IN_FLIGHT).run(seconds)
        : new ClosedLoop(load, work.amount()).run(seconds);
  }

  private Load puts(Store store) {
    return random -> store.put(entries.anyKey(random), entries.anyValue(random));
  }

  private Load gets(Store store) {
    return random -> store.get(entries.anyKey(random)).thenApply(value -> {
      if (value == null || value.length != Entries.VALUE_BYTES) { // an answer that is wrong is no success
        throw new IllegalStateException("a value is missing or has another length");
      }
      return value;
    });
  }

  private static Load either(Load one, Load other) {
    return random -> (random.nextBoolean() ? one : other).begin(random);
  }

  private static CompletableFuture<Void> count(Store store) {
    return store.update(COUNTER, read -> ByteBuffer.allocate(Long.BYTES).putLong(ByteBuffer.wrap(read).getLong() + 1)
        .array()).thenCompose(written -> written ? CompletableFuture.completedFuture(null) : count(store));
  }

  private Load turns(String prefix, int counters) {
    List<Ledger.Account> accounts = IntStream.range(0, counters).mapToObj(i -> ledger().account(prefix + i)).toList();
    return random -> accounts.get(random.nextInt(counters)).increment();
  }

  private static Load workflows(Runs runs) {
    return random -> runs.run();
  }

  private static Load transfers(Books books, String prefix, int count) {
    List<Books.Account> accounts = IntStream.range(0, count).mapToObj(i -> books.account(prefix + i)).toList();
    return random -> {
      int from = random.nextInt(count);
      return books.transfer(accounts.get(from), accounts.get((from + random.nextInt(1, count)) % count));
    };
  }

  private Store store(int partitions) {
    if (client instanceof Store store) {
      return partitions == 1 ? store : store.spread(partitions);
    }
    throw new UnsupportedOperationException("the system is no store");
  }

  private ServiceLoads services() {
    if (services == null) {
      services = new ServiceLoads(client.services());
    }
    return services;
  }

  private Runs runs() {
    if (runs == null) {
      runs = new Runs(client.workflows());
    }
    return runs;
  }

  private Ledger ledger() {
    if (ledger == null) {
      throw new UnsupportedOperationException("the system has no counters");
    }
    return ledger;
  }

  private Books books() {
    if (books == null) {
      throw new UnsupportedOperationException("the system has no accounts");
    }
    return books;
  }
}
