package io.borough.verticles.cluster.values;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.borough.Borough;
import io.borough.Payload;
import io.borough.ServiceActor;
import io.borough.error.HandlerException;
import io.borough.error.RejectedException;
import io.borough.impl.node.AbstractNode;
import io.borough.impl.recording.DescribedCall;
import io.borough.options.ActorOptions;
import io.borough.testing.NodeTest;
import io.borough.verticles.cluster.HiddenResults;
import io.borough.verticles.kit.LocalCluster;
import io.vertx.core.Future;
import io.vertx.core.eventbus.DeliveryOptions;
import io.vertx.core.eventbus.EventBus;
import io.vertx.core.json.JsonObject;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.time.YearMonth;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Records without a codec on the event bus, and records that are less public than their interface. */
@NodeTest
class PlainRecordsTest {
  private static final Bill BILL =
      new Bill(YearMonth.of(2031, 3), Optional.of("late"), new BigDecimal("12345678901234567890.10"));

  @TempDir
  private static Path folder;
  private static LocalCluster cluster;
  private static Borough node;
  private static Borough client;

  record Bill(YearMonth month, Optional<String> note, BigDecimal total) {}

  private record Month(YearMonth month) {}

  static final class Overdue extends Exception {
    private static final long serialVersionUID = 1L;
  }

  public interface Billing {
    Bill echo(Bill bill);

    Bill[] twice(Bill bill);

    Future<Month> monthOf(Bill bill);

    int check(int days) throws Overdue;

    default Bill again(Bill bill) {
      return echo(bill);
    }
  }

  /** Inherits a method whose result is hidden in another package. */
  public interface Archive extends HiddenResults, Billing {}

  static final class BillingActor extends ServiceActor implements Billing {
    @Override
    public Bill echo(Bill bill) {
      return bill;
    }

    @Override
    public Bill[] twice(Bill bill) {
      return new Bill[] {bill, bill};
    }

    @Override
    public Future<Month> monthOf(Bill bill) {
      return Future.succeededFuture(new Month(bill.month()));
    }

    @Override
    public int check(int days) {
      if (days > 30) {
        throw new HandlerException(409, "OVERDUE", "too late");
      }
      return days;
    }
  }

  @BeforeAll
  static void start() {
    cluster = new LocalCluster(folder).onDefaultTransport().withoutFailOver().withShards(1).start(1);
    node = cluster.node(0);
    await(node.deployService("billing/*", Billing.class, BillingActor::new, new ActorOptions()));
    node.turns("echo/*", turn -> Future.succeededFuture(Payload.of(turn.payload().body(Bill.class))));
    await(node.expose("bills", "billing/1"));
    await(node.expose("echo", "echo/1"));
    client = cluster.client();
    await(client.start());
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  private static EventBus busOf(Borough member) {
    return ((AbstractNode) member).messenger().context().owner().eventBus();
  }

  private static Object request(Borough member, String method, Object body) {
    return await(busOf(member).request("bills", body, new DeliveryOptions().addHeader("action", method))).body();
  }

  @Test
  void aRecordGoesThereAndBackOnTheLocalAndOnTheClusteredBus() {
    assertThat(busOf(client)).isNotSameAs(busOf(node));
    for (Borough member : List.of(node, client)) {
      assertThat(request(member, "echo", BILL)).isEqualTo(BILL);
      assertThat(request(member, "monthOf", BILL)).isEqualTo(new Month(BILL.month()));
      assertThat(await(busOf(member).request("echo", BILL)).body()).isEqualTo(BILL);
    }
  }

  @Test
  void aRequestOfJsonIsAnsweredWithJson() {
    JsonObject json = JsonObject.of("month", "2031-03", "note", null, "total", "12.30");

    assertThat(request(client, "echo", json)).isEqualTo(json);
  }

  @Test
  void anotherConsumerGetsTheRecordItself() {
    await(busOf(node).<Bill>consumer("plain", message -> message.reply(new Month(message.body().month())))
        .completion());

    for (Borough member : List.of(node, client)) {
      assertThat(await(busOf(member).request("plain", BILL)).body()).isEqualTo(new Month(BILL.month()));
    }
  }

  @Test
  void aPublicInterfaceReturnsAndThrowsClassesThatAreNotPublic() throws Overdue {
    Billing billing = client.service(Billing.class, "billing/2");

    assertThat(billing.echo(BILL)).isEqualTo(BILL);
    assertThat(billing.again(BILL)).isEqualTo(BILL);
    assertThat(billing.twice(BILL)).containsExactly(BILL, BILL);
    assertThat(await(billing.monthOf(BILL))).isEqualTo(new Month(BILL.month()));
    assertThat(billing.check(3)).isEqualTo(3);
    assertThatThrownBy(() -> billing.check(31)).hasMessageContaining("too late");
  }

  @Test
  void hiddenClassesOfTwoPackagesAreRefusedBeforeAnyCall() {
    assertThatThrownBy(() -> client.service(Archive.class, "billing/2")).isInstanceOf(RejectedException.class)
        .hasMessageContaining("which is not public").hasMessageFindingMatch("make \\w+ public");
  }

  /** Tasks, the steps of workflows, messages and timers record their calls in this way. */
  @Test
  void theCallOfSuchAMethodIsRecorded() {
    assertThat(DescribedCall.of(Billing.class, DescribedCall.plain(billing -> billing.echo(BILL))).method())
        .isEqualTo("echo");
    assertThat(DescribedCall.of(Billing.class, DescribedCall.plain(billing -> billing.twice(BILL))).method())
        .isEqualTo("twice");
  }
}
