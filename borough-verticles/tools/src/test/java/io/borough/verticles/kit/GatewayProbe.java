package io.borough.verticles.kit;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;

/**
 * Writes and reads some partitions through every gateway, several times a second, and records when each gateway failed.
 * A request that takes a second has failed. Thread: any.
 */
public final class GatewayProbe implements AutoCloseable {
  private static final int PARTITIONS = 8;
  private static final long PERIOD_MS = 25; // one partition at each gateway
  private static final Duration PATIENCE = Duration.ofSeconds(1);
  private static final long QUIET_NANOS = TimeUnit.MILLISECONDS.toNanos(5_000);

  private final List<ForkedNode> nodes;
  private final HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
  private final List<NavigableSet<Long>> failures; // by gateway; when the requests that failed were sent
  private int next;

  /** Starts to write and read. */
  public GatewayProbe(List<ForkedNode> nodes) {
    this.nodes = List.copyOf(nodes);
    failures = nodes.stream().<NavigableSet<Long>>map(node -> new ConcurrentSkipListSet<>()).toList();
    for (int i = 0; i < nodes.size(); i++) {
      failures.get(i).add(System.nanoTime());
    }
    timer.scheduleAtFixedRate(this::askAll, 0, PERIOD_MS, TimeUnit.MILLISECONDS);
  }

  private void askAll() {
    String path = "/partitions/probe-" + next++ % PARTITIONS + "/entries/key";
    for (int i = 0; i < nodes.size(); i++) {
      HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(nodes.get(i).url() + path)).timeout(PATIENCE);
      ask(i, request.copy().PUT(HttpRequest.BodyPublishers.ofString("value")).build());
      ask(i, request.GET().build());
    }
  }

  private void ask(int gateway, HttpRequest request) {
    long sent = System.nanoTime();
    http.sendAsync(request, HttpResponse.BodyHandlers.discarding()).whenComplete((response, failure) -> {
      if (failure != null || response.statusCode() >= 300) {
        failures.get(gateway).add(sent);
      }
    });
  }

  /** Waits until so many gateways have not failed for five seconds, counted from now. */
  public void awaitServed(int gateways) {
    long since = System.nanoTime();
    Awaitility.await().atMost(90, TimeUnit.SECONDS).until(() -> {
      long now = System.nanoTime();
      int served = 0;
      for (int i = 0; i < nodes.size(); i++) {
        served += Math.min(now - since, now - failures.get(i).last()) > QUIET_NANOS ? 1 : 0;
      }
      return served >= gateways;
    });
  }

  /** Returns from when to when each gateway failed, in milliseconds after a point in time. */
  public List<List<String>> outages(long sinceNanos) {
    return failures.stream().map(all -> outages(all.tailSet(sinceNanos).stream()
        .map(nanos -> TimeUnit.NANOSECONDS.toMillis(nanos - sinceNanos)).toList())).toList();
  }

  private static List<String> outages(List<Long> failedMs) {
    List<String> outages = new ArrayList<>();
    for (int first = 0, last = 0; last < failedMs.size(); last++) {
      if (last + 1 == failedMs.size() || failedMs.get(last + 1) - failedMs.get(last) > 1_000) {
        outages.add(failedMs.get(first) + " to " + failedMs.get(last));
        first = last + 1;
      }
    }
    return outages;
  }

  @Override
  public void close() {
    timer.shutdownNow();
  }
}
