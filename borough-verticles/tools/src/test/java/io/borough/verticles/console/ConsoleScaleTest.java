package io.borough.verticles.console;

import static io.borough.testing.Futures.await;
import static io.borough.verticles.console.ConsoleUser.entry;
import static io.borough.verticles.console.ConsoleUser.part;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.options.BoroughOptions;
import io.borough.testing.LongTest;
import io.borough.testing.ProcessTest;
import io.borough.verticles.kit.ForkedNode;
import io.borough.verticles.kit.browser.Browser;
import io.borough.verticles.kit.browser.NeedsBrowser;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The console of a large cluster. It prints its figures (see docs/internals/measuring.md), and asserts only what does
 * not depend on the machine's speed.
 */
@ProcessTest
@LongTest
@NeedsBrowser
class ConsoleScaleTest {
  private static final int PARTITIONS = 100_000;
  private static final int IN_FLIGHT = 1_000;
  private static final int CLICKS = 15;
  private static final int ROUNDS = 3;
  private static final long ROUND_MS = 20_000;
  /** Goes to a page, and returns the milliseconds until the frame that shows an element. */
  private static final String CLICK = """
      const start = performance.now()
      return new Promise(done => {
        const look = () => requestAnimationFrame(() => document.querySelector(arguments[1])
          ? setTimeout(() => done(Math.round(performance.now() - start))) : look())
        addEventListener('hashchange', look, { once: true })
        location.hash = arguments[0]
      })""";

  private Browser browser;
  private ConsoleUser user;

  @Test
  void aRareNameIsFoundAmongManyAndItsSearchCanBeStopped(@TempDir Path folder) throws Exception {
    try (DeskCluster cluster = new DeskCluster(folder); Browser started = Browser.start()) {
      fill(cluster);
      browser = started;
      user = new ConsoleUser(browser);
      user.signIn(cluster.gateway(), cluster.everything());

      browser.script("location.hash = '#/partitions?prefix=rare/'; return new Promise(done => addEventListener("
          + "'hashchange', () => done(document.querySelector('#stop').click()), { once: true }))", Void.class);
      browser.awaitText("#results", "Stopped at");
      browser.click("#stop");
      user.awaitLoaded();
      assertThat(browser.texts(".names li")).containsExactly("rare/large");

      time("the cluster", "", ".chart canvas");
      time("50 names", "partitions", "[rel=next]");
      time("50 names of a tenth", "partitions?prefix=p/1", "[rel=next]");
      time("the first progress of a rare prefix", "partitions?prefix=rare/",
          "progress:not([value='0']), [role=status]:only-child");
      time("the whole search for a rare prefix", "partitions?prefix=rare/", ".pager");
      time("the entries beside 1 MiB", part("rare/large", "entries"), "tbody tr");
      time("the value of 1 MiB", entry("rare/large", "value"), ".value");
      time("its middle as hex", entry("rare/large", "value") + "&as=hex&offset=524288", ".value");
      printProcessorTime(cluster);
    }
  }

  private static void fill(DeskCluster cluster) {
    cluster.start();
    Borough client = cluster.forked().client(new BoroughOptions().setRequestTimeoutMs(60_000));
    for (int first = 0; first < PARTITIONS; first += IN_FLIGHT) {
      await(Future.all(IntStream.range(first, first + IN_FLIGHT)
          .mapToObj(i -> client.partition("p/" + i).put(Buffer.buffer("k"), Buffer.buffer("v"))).toList()));
    }
    await(client.stop());
    cluster.put("rare/large", "value", "0123456789abcdef".repeat(65_536));
  }

  private void time(String what, String page, String selector) {
    List<Long> times = IntStream.range(0, CLICKS).mapToObj(i -> {
      user.visit("nowhere");
      return browser.script(CLICK, Long.class, "#/" + page, selector);
    }).toList();
    List<Long> sorted = times.stream().sorted().toList();
    System.out.printf(Locale.ROOT, "figure: %s: median %d ms, first %d ms, slowest %d ms%n",
        what, sorted.get(CLICKS / 2), times.get(0), sorted.get(CLICKS - 1));
  }

  /** Prints the share of a core that each idle node uses, the gateway's first, with the console open and closed. */
  private void printProcessorTime(DeskCluster cluster) throws InterruptedException {
    for (int round = 0; round < ROUNDS; round++) {
      user.open(cluster.gateway(), "", cluster.everything());
      browser.awaitText("#attention", "");
      List<String> open = percentOfACore(cluster.forked().nodes());
      browser.open("about:blank");
      System.out.println("figure: open " + open + ", closed " + percentOfACore(cluster.forked().nodes()));
    }
  }

  private static List<String> percentOfACore(List<ForkedNode> nodes) throws InterruptedException {
    List<Long> before = nodes.stream().map(ConsoleScaleTest::processorMs).toList();
    Thread.sleep(ROUND_MS); // the time that is measured
    return IntStream.range(0, nodes.size()).mapToObj(i ->
        String.format(Locale.ROOT, "%.2f %%", 100.0 * (processorMs(nodes.get(i)) - before.get(i)) / ROUND_MS)).toList();
  }

  private static long processorMs(ForkedNode node) {
    return ProcessHandle.of(node.pid()).orElseThrow().info().totalCpuDuration().orElseThrow().toMillis();
  }
}
