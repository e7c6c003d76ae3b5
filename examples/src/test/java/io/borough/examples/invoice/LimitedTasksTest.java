package io.borough.examples.invoice;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.borough.Borough;
import io.borough.Cron;
import io.borough.error.RetryLater;
import io.borough.junit5.BoroughCluster;
import io.borough.junit5.BoroughTest;
import io.borough.junit5.Configure;
import io.borough.junit5.Deploy;
import io.borough.junit5.TestClock;
import io.borough.options.ActorOptions;
import io.borough.options.BoroughOptions;
import io.borough.options.TaskOptions;
import io.borough.testing.NodeTest;
import io.borough.testing.SmokeTest;
import io.borough.workflows.Workflow;
import io.borough.workflows.WorkflowActor;
import io.borough.workflows.WorkflowDeclaration;
import io.borough.workflows.WorkflowState;
import io.vertx.core.Future;
import java.net.http.HttpHeaders;
import java.time.Duration;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The code of the guide to limited tasks, and how limits follow the test kit's clock. */
@NodeTest
@BoroughTest(strict = true, callSeconds = 60)
class LimitedTasksTest {
  private static final Duration HOUR = Duration.ofHours(1);
  private static final Queue<Response> RESPONSES = new ConcurrentLinkedQueue<>(); // then the bank accepts
  private static final AtomicInteger LETTERS = new AtomicInteger();
  private static final AtomicInteger REPORTS = new AtomicInteger();
  private static final AtomicBoolean POST_IS_BUSY = new AtomicBoolean();
  private static final AtomicBoolean ARCHIVE_IS_BUSY = new AtomicBoolean();
  private static final WorkflowDeclaration<String, String> MAILING = WorkflowDeclaration.named(String.class,
      String.class, (flow, address) -> address.isEmpty()
          ? flow.callBlockingTask("print", Printer.class, Printer::print).await()
          : flow.callTask("send", Post.class, post -> post.send(address)).await());

  private record Response(int statusCode, String... retryAfter) {
    HttpHeaders headers() {
      return HttpHeaders.of(Map.of("Retry-After", List.of(retryAfter)), (name, value) -> true);
    }
  }

  interface Post {
    Future<String> send(String address);
  }

  interface Printer {
    String print();
  }

  interface Mailing extends Workflow<String, String> {}

  private static final class MailingActor extends WorkflowActor<String, String> implements Mailing {
    MailingActor() {
      super(MAILING);
    }
  }

  @Configure
  static void configure(BoroughOptions options) {
    options.getRaft().setPollMs(50); // each jump of the clock waits for a poll
  }

  @Deploy
  static Future<?> deploy(Borough borough) {
    Payments bank = (key, cents) -> receiptOf(RESPONSES.isEmpty() ? new Response(200) : RESPONSES.remove());
    // snippet: task-limits
    borough.tasks(Billing.class, task -> cents -> bank.charge(task.id(), cents),
        new TaskOptions().setClusterRate(100, Duration.ofSeconds(1)).setClusterRunning(20));
    // end
    borough.tasks(Post.class, task -> address -> Future.fromCompletionStage(CompletableFuture.completedFuture(address)
        .thenApply(same -> {
          refuseOnce(POST_IS_BUSY, Duration.ofHours(5));
          return "letter " + LETTERS.incrementAndGet();
        })), new TaskOptions().setClusterRate(1, HOUR));
    borough.tasks(Printer.class, task -> () -> {
      refuseOnce(POST_IS_BUSY, Duration.ofHours(5));
      return "printed";
    }, new TaskOptions());
    borough.schedule("report", Cron.parse("0 * * * *", ZoneOffset.UTC), task -> {
      refuseOnce(ARCHIVE_IS_BUSY, Duration.ofDays(400));
      return Future.succeededFuture(REPORTS.incrementAndGet());
    });
    return Future.all(borough.deployService("invoice/*", Invoice.class, InvoiceActor::new, new ActorOptions()),
        borough.deployService("mailing/*", Mailing.class, MailingActor::new, new ActorOptions()));
  }

  private static String receiptOf(Response response) {
    // snippet: task-retry-later
    if (response.statusCode() == 429 || response.statusCode() == 503) {
      throw RetryLater.fromHeader(response.headers().firstValue("Retry-After").orElse(null), "the bank is busy");
    }
    // end
    return "receipt";
  }

  private static void refuseOnce(AtomicBoolean busy, Duration delay) {
    if (busy.getAndSet(false)) {
      throw new RetryLater(delay, "busy");
    }
  }

  @Test
  void retryLaterHoldsItsNameForTenMinutesAndItsTaskForItsDelay(Borough borough, BoroughCluster cluster,
      TestClock clock) {
    Invoice refused = borough.service(Invoice.class, "invoice/refused");
    Invoice next = borough.service(Invoice.class, "invoice/next");
    clock.advance(Duration.ofSeconds(1));
    RESPONSES.add(new Response(429, "3600"));
    refused.pay(70);
    clock.advance(Duration.ofSeconds(1));
    next.pay(70);

    clock.advance(Duration.ofMinutes(5));
    assertThat(next.status()).isEqualTo("paying");
    assertThatThrownBy(() -> cluster.awaitDrained(Duration.ofSeconds(2))).hasMessageContaining("RetryLater holds");

    clock.advance(Duration.ofMinutes(5));
    assertThat(next.status()).isEqualTo("paid: receipt");
    clock.advance(Duration.ofMinutes(40));
    assertThat(refused.status()).isEqualTo("paying");
    clock.advance(Duration.ofMinutes(11));
    assertThat(refused.status()).isEqualTo("paid: receipt");
  }

  @Test
  @SmokeTest
  void anUnavailableBankIsAskedAgainWithoutAHeaderAndAtItsDate(Borough borough, TestClock clock) {
    Invoice invoice = borough.service(Invoice.class, "invoice/unavailable");
    String date = DateTimeFormatter.RFC_1123_DATE_TIME.format(ZonedDateTime.now(ZoneOffset.UTC).plus(HOUR));
    RESPONSES.addAll(List.of(new Response(503), new Response(503, date)));
    invoice.pay(70);

    clock.advance(Duration.ofMinutes(30), Duration.ofMinutes(10));
    assertThat(RESPONSES).isEmpty();
    assertThat(invoice.status()).isEqualTo("paying");
    clock.advance(HOUR);
    assertThat(invoice.status()).isEqualTo("paid: receipt");
  }

  @Test
  void eachJumpLetsOneStepOfASlowRateRun(Borough borough, BoroughCluster cluster, TestClock clock) {
    clock.advance(Duration.ofHours(10));
    int before = LETTERS.get();
    IntStream.range(0, 3).forEach(each -> borough.service(Mailing.class, "mailing/" + each).start("ada").await());

    clock.advance(Duration.ofMinutes(1));
    assertThat(LETTERS).hasValue(before + 1);
    assertThatThrownBy(() -> cluster.awaitDrained(Duration.ofSeconds(2))).hasMessageContaining("the cluster's rate");

    clock.advance(Duration.ofHours(10));
    assertThat(LETTERS).hasValue(before + 2);
    clock.advance(HOUR);
    assertThat(LETTERS).hasValue(before + 3);
  }

  /** The post wraps its failure in a CompletionException. A letter without an address is printed, which blocks. */
  @ParameterizedTest
  @ValueSource(strings = {"ada", ""})
  void aStepOfAWorkflowWaitsForARetryLater(String address, Borough borough, TestClock clock) {
    Mailing mailing = borough.service(Mailing.class, "mailing/busy" + address);
    clock.advance(HOUR);
    POST_IS_BUSY.set(true);
    mailing.start(address).await();

    clock.advance(Duration.ofHours(4));
    assertThat(mailing.status().await().state()).isNotEqualTo(WorkflowState.SUCCEEDED);
    clock.advance(Duration.ofHours(2));
    assertThat(mailing.status().await().state()).isEqualTo(WorkflowState.SUCCEEDED);
  }

  @Test
  void aJumpDoesNotAwaitAPausedTask(Borough borough, BoroughCluster cluster, TestClock clock) {
    Invoice invoice = borough.service(Invoice.class, "invoice/paused");
    borough.admin().pauseTasks("Billing.charge").await();
    invoice.pay(70);
    clock.advance(HOUR);
    assertThatThrownBy(() -> cluster.awaitDrained(Duration.ofSeconds(2))).hasMessageContaining("its name is paused");

    borough.admin().resumeTasks("Billing.charge").await();
    cluster.awaitDrained();
    assertThat(invoice.status()).isEqualTo("paid: receipt");
  }

  @Test
  void aScheduleWaitsForADayAtMost(TestClock clock) {
    ARCHIVE_IS_BUSY.set(true);
    clock.advance(HOUR);
    int before = REPORTS.get();

    clock.advance(Duration.ofHours(22));
    assertThat(REPORTS).hasValue(before);
    clock.advance(Duration.ofHours(3));
    assertThat(REPORTS).hasValueGreaterThan(before);
  }

  @Test
  void aLimitOutOfItsRangeIsRefusedByName() {
    TaskOptions options = new TaskOptions();
    assertThatThrownBy(() -> options.setClusterRunning(0)).hasMessageContaining("clusterRunning: 0");
    assertThatThrownBy(() -> options.setClusterRate(0, HOUR)).hasMessageContaining("clusterRate: 0");
    for (Duration period : List.of(Duration.ZERO, Duration.ofHours(25), Duration.ofSeconds(Long.MAX_VALUE))) {
      assertThatThrownBy(() -> options.setClusterRate(1, period)).hasMessageContaining("clusterRate: the period");
    }
    assertThat(options.getClusterRate()).isZero();
  }
}
