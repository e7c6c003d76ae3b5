package io.borough.verticles.cluster.lives;

import io.borough.verticles.kit.HttpApi;
import io.borough.verticles.kit.HttpApi.Answer;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.awaitility.Awaitility;

/**
 * What clients know of each key: the values that a read may return, after what was acknowledged and what was not.
 *
 * <p>Each value is written once. After a write of unknown outcome its key is only read, so that a late effect of that
 * write cannot be taken for an old value. Thread: the test's, and those of {@link Load} while there is one.
 */
final class Registers {
  private static final int WRITERS = 3;
  private static final int KEYS_A_WRITER = 8;
  private static final int PARTITIONS = 5;
  private static final String ABSENT = "(absent)";
  private static final int NO_LENGTH = 0;
  private static final long FAILURE_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  private final Map<String, Register> registers = new ConcurrentHashMap<>(); // by "partition/key"
  private final String[] names = new String[WRITERS * KEYS_A_WRITER]; // of the keys that are written
  private final AtomicInteger numbers = new AtomicInteger();

  /** One key. Written by one thread at a time. */
  private static final class Register {
    private final Set<String> possible = new HashSet<>(Set.of(ABSENT));
    private long revision;
  }

  /** A read or write returned what no order of the acknowledged writes explains. */
  static final class WrongValue extends AssertionError {
    private static final long serialVersionUID = 1;

    WrongValue(String message) {
      super(message);
    }
  }

  Registers() {
    for (int i = 0; i < names.length; i++) {
      names[i] = newName();
    }
  }

  private String newName() {
    int number = numbers.incrementAndGet();
    return "p" + number % PARTITIONS + "/k" + number;
  }

  /** Writes one of the keys of a writer; returns whether that was acknowledged. */
  private boolean write(HttpApi api, int writer, int length, Random random) {
    int index = writer * KEYS_A_WRITER + random.nextInt(KEYS_A_WRITER);
    String name = names[index];
    Register register = registers.computeIfAbsent(name, first -> new Register());
    boolean deletes = length == NO_LENGTH && random.nextInt(8) == 0;
    String value = deletes ? ABSENT : numbers.incrementAndGet() + "-" + "x".repeat(length);
    Answer answer = api.send(deletes ? "DELETE" : "PUT", path(name) + "?timeoutMs=3000", deletes ? null : value);
    if (answer.status() == 204) {
      register.possible.clear();
      register.possible.add(value);
      if (answer.etag() != null) {
        noteRevision(name, register, answer, 1);
      }
      return true;
    }
    if (!surelyDidNothing(answer)) {
      register.possible.add(value);
      names[index] = newName();
    }
    return false;
  }

  private static void noteRevision(String name, Register register, Answer answer, int atLeastMore) {
    long revision = Long.parseLong(answer.etag().split("[\"-]")[1]);
    if (revision < register.revision + atLeastMore) {
      throw new WrongValue(name + " had revision " + register.revision + " and has " + revision + " now");
    }
    register.revision = revision;
  }

  private static String path(String name) {
    return "/partitions/" + name.replace("/", "/entries/");
  }

  /** Codes of 200 to 299 say that nothing happened; and nobody took a request that found no connection. */
  private static boolean surelyDidNothing(Answer answer) {
    return number(answer) / 100 == 2 || answer.status() < 0 && answer.body().contains("ConnectException");
  }

  private static int number(Answer answer) {
    return answer.status() > 0 && answer.body().startsWith("{")
        ? new JsonObject(answer.body()).getInteger("number", 0) : 0;
  }

  /** Reads a key; returns null when the answer is right, and otherwise the refusal. */
  private String read(HttpApi api, String name, int timeoutMs) {
    Answer answer = api.send("GET", path(name) + "?timeoutMs=" + timeoutMs, null);
    boolean isAbsent = answer.status() == 404 && number(answer) == 107;
    if (answer.status() != 200 && !isAbsent) {
      return name + ": " + answer.status() + " " + answer.body();
    }
    Register register = registers.get(name);
    String value = isAbsent ? ABSENT : answer.body();
    if (!register.possible.contains(value)) {
      throw new WrongValue(name + " is " + brief(value) + ", expected " + register.possible.stream()
          .map(Registers::brief).toList());
    }
    if (!isAbsent) {
      noteRevision(name, register, answer, 0);
    }
    return null;
  }

  private static String brief(String value) {
    return value.substring(0, Math.min(20, value.length()));
  }

  /** Has every key read through a node; returns the first refusal, or null. A wrong value is thrown. */
  String readAll(HttpApi api, int timeoutMs) {
    for (String name : new TreeMap<>(registers).keySet()) {
      String refusal = read(api, name, timeoutMs);
      if (refusal != null) {
        return refusal;
      }
    }
    return null;
  }

  /** Reads a key of each partition, where nobody must answer. */
  void readSome(HttpApi api, int timeoutMs) {
    oneOfEachPartition().forEach(name -> read(api, name, timeoutMs));
  }

  /** Returns whether each partition has so many replicas, and all of them have applied what was committed. */
  static boolean everyReplicaFollows(HttpApi api, int replicas) {
    for (int i = 0; i < PARTITIONS; i++) {
      Answer answer = api.send("GET", "/partitions/p" + i, null);
      if (answer.status() != 200) {
        return false;
      }
      List<JsonObject> rows = new JsonObject(answer.body()).getJsonArray("replicas").stream()
          .map(JsonObject.class::cast).toList();
      if (rows.size() != replicas || !rows.stream().allMatch(row -> row.getLong("lag") == 0
          && List.of("LEADER", "FOLLOWER").contains(row.getString("role")))) {
        return false;
      }
    }
    return true;
  }

  /** Reads every key, where nobody must answer. */
  void readEach(HttpApi api, int timeoutMs) {
    registers.keySet().forEach(name -> read(api, name, timeoutMs));
  }

  private List<String> oneOfEachPartition() {
    Set<String> partitions = new HashSet<>();
    return registers.keySet().stream().filter(name -> partitions.add(name.substring(0, name.indexOf('/')))).toList();
  }

  /** Reads a key of each partition, and returns how long the longest read took. */
  long longestReadMs(HttpApi api) {
    long longest = 0;
    for (String name : oneOfEachPartition()) {
      long begun = System.nanoTime();
      String refusal = read(api, name, 60_000);
      longest = Math.max(longest, TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begun));
      if (refusal != null) {
        throw new AssertionError(refusal);
      }
    }
    return longest;
  }

  /** Writes so often, each value with so many bytes; returns how many were acknowledged. */
  int write(List<HttpApi> apis, int count, int length, Random random) {
    int acknowledged = 0;
    for (int i = 0; i < count; i++) {
      acknowledged += write(apis.get(i % apis.size()), i % WRITERS, length, random) ? 1 : 0;
    }
    return acknowledged;
  }

  /** Begins to write through these nodes, until it is closed. */
  Load load(List<HttpApi> apis) {
    return new Load(apis);
  }

  /** Writers at work. */
  final class Load implements AutoCloseable {
    private final List<Thread> threads = new ArrayList<>();
    private final AtomicInteger acknowledged = new AtomicInteger();
    private volatile boolean over;
    private volatile WrongValue wrong;

    private Load(List<HttpApi> apis) {
      for (int i = 0; i < WRITERS; i++) {
        int writer = i;
        Thread thread = new Thread(() -> write(apis, writer), "writer-" + i);
        thread.start();
        threads.add(thread);
      }
    }

    private void write(List<HttpApi> apis, int writer) {
      Random random = new Random(writer);
      try {
        for (int i = writer; !over; i++) {
          if (Registers.this.write(apis.get(i % apis.size()), writer, NO_LENGTH, random)) {
            acknowledged.incrementAndGet();
          } else {
            LockSupport.parkNanos(FAILURE_PAUSE_NANOS); // a node that has ended refuses thousands in a second
          }
        }
      } catch (WrongValue e) {
        wrong = e;
      }
    }

    /** Waits until so many writes were acknowledged. */
    void awaitWritten(int count) {
      Awaitility.await().atMost(60, TimeUnit.SECONDS).until(() -> acknowledged.get() >= count || wrong != null);
    }

    @Override
    public void close() {
      over = true;
      for (Thread thread : threads) {
        try {
          thread.join();
        } catch (InterruptedException e) {
          throw new IllegalStateException(e);
        }
      }
      if (wrong != null) {
        throw wrong;
      }
    }
  }
}
