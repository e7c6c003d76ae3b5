package io.borough.examples.bus;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.borough.Borough;
import io.borough.ServiceActor;
import io.borough.impl.command.Command;
import io.borough.impl.encoding.JsonText;
import io.borough.impl.encoding.WrittenRecord;
import io.borough.junit5.BoroughTest;
import io.borough.junit5.Deploy;
import io.borough.options.ActorOptions;
import io.borough.testing.NodeTest;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.eventbus.DeliveryOptions;
import io.vertx.core.eventbus.EventBus;
import io.vertx.core.eventbus.Message;
import io.vertx.core.eventbus.ReplyException;
import io.vertx.core.json.JsonObject;
import java.math.BigDecimal;
import java.time.YearMonth;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Runs the code of the section on records in docs/guide/event-bus.md. */
@NodeTest
@BoroughTest(nodes = 1, strict = true)
class RecordsOnTheBusTest {
  record Bill(YearMonth month, Optional<String> note) {}

  sealed interface Receipt {
    record Paid(YearMonth month, BigDecimal total) implements Receipt {}

    record Waived(String note) implements Receipt {}
  }

  interface Billing {
    Receipt settle(Bill bill);

    Receipt confirm(Receipt receipt);
  }

  static final class BillingActor extends ServiceActor implements Billing {
    @Override
    public Receipt settle(Bill bill) {
      return new Receipt.Paid(bill.month(), new BigDecimal("12.30"));
    }

    @Override
    public Receipt confirm(Receipt receipt) {
      return receipt;
    }
  }

  @Deploy
  static Future<?> deploy(Borough node) {
    return node.deployService("billing/*", Billing.class, BillingActor::new, new ActorOptions());
  }

  private static Future<Receipt> settle(EventBus bus) {
    // snippet: bus-record
    DeliveryOptions settle = new DeliveryOptions().addHeader("action", "settle");
    return bus.<Receipt>request("bills", new Bill(YearMonth.of(2031, 3), Optional.empty()), settle).map(Message::body);
    // end
  }

  @Test
  void aVerticleSendsARecordAndGetsTheCaseOfASealedResult(Borough borough) {
    Vertx vertx = Vertx.vertx();
    try {
      vertx.deployVerticle(_ -> borough.expose("bills", "billing/1")).await();
      Receipt waived = new Receipt.Waived("a gift");

      assertThat(settle(vertx.eventBus()).await())
          .isEqualTo(new Receipt.Paid(YearMonth.of(2031, 3), new BigDecimal("12.30")));
      assertThat(vertx.eventBus().request("bills", waived, new DeliveryOptions().addHeader("action", "confirm"))
          .await().body()).isEqualTo(waived);
    } finally {
      vertx.close().await();
    }
  }

  record Storage(long megabytes) {}

  record Unwritable(Object part) {}

  @Test
  void aRecordWithoutAJsonFormIsRefusedAtItsSender(Borough borough) {
    Vertx vertx = Vertx.vertx();
    try {
      vertx.deployVerticle(_ -> borough.expose("bills", "billing/1")).await();
      assertThatThrownBy(() -> vertx.eventBus().send("bills", new Unwritable(new Object())))
          .isInstanceOf(IllegalArgumentException.class);
    } finally {
      vertx.close().await();
    }
  }

  /** Returns the reply to a record, which a consumer gives as another process would. */
  private static Future<Object> replied(Borough borough, Class<?> named, String json) {
    Vertx vertx = Vertx.vertx();
    vertx.deployVerticle(_ -> borough.expose("bills", "billing/1")).await();
    vertx.eventBus().consumer("other", message -> message.reply(
        new WrittenRecord(named.getName(), JsonText.of(Buffer.buffer(json))),
        new DeliveryOptions().setCodecName("borough-record")));
    try {
      DeliveryOptions soon = new DeliveryOptions().setSendTimeout(10_000);
      return Future.succeededFuture(vertx.eventBus().request("other", new Storage(1), soon).await().body());
    } catch (ReplyException e) {
      return Future.failedFuture(e);
    } finally {
      vertx.close().await();
    }
  }

  @Test
  void aNameIsResolvedOnlyBesideRecordsThatTheBusHasSent(Borough borough) {
    assertThat(replied(borough, Receipt.Waived.class, "{\"note\":\"a\"}").result()).isEqualTo(new Receipt.Waived("a"));
    assertThat(replied(borough, Command.Mutation.Drop.class, "{}").result()).isEqualTo(new JsonObject());
  }

  @Test
  void aReplyWithARenamedFieldFailsItsRequest(Borough borough) {
    assertThat(replied(borough, Storage.class, "{\"size\":500}").cause()).hasMessageContaining("megabytes");
  }
}
