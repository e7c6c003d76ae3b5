package io.borough.examples.tickets;

import static io.borough.examples.tickets.SecondShop.WELCOME_POINTS;

import io.borough.Borough;
import io.borough.Migration;
import io.borough.Value;
import io.borough.codec.Codec;
import io.borough.examples.tickets.SecondShop.Funds;
import io.borough.options.ActorOptions;
import io.vertx.core.Future;

/**
 * The way back from {@link SecondShop}: the code of {@link FirstShop} with higher versions. It sets the points aside,
 * and still takes the rewards that are on their way.
 */
public record RevertedShop(Payments payments) implements Shop {
  @Override
  public Future<?> deploy(Borough node) {
    new FirstShop(payments).registerPayouts(node);
    FirstShop.declareView(node, 3);
    return Future.all(
        node.deployService("order/*", FirstShop.Order.class, OrderActor::new, new ActorOptions().setVersion(2)),
        node.deployService("wallet/*", SecondShop.Wallet.class, WalletActor::new, new ActorOptions().setVersion(2)));
  }

  static final class OrderActor extends FirstShop.OrderActor {
    private final Value<Long> points = declareValue("points", Long.class, 0L);

    @Override
    protected Future<Boolean> migrateState(Migration migration) {
      if (migration.from() == 0) {
        return Future.succeededFuture(true);
      }
      return migration.takeValue("ticket", SecondShop.Ticket.class, was -> {
        ticket.set(new FirstShop.Ticket(was.buyer(), was.seat(), was.priceCents(), was.status()));
        points.set(was.points());
      });
    }
  }

  static final class WalletActor extends FirstShop.WalletActor implements SecondShop.Wallet {
    private final Value<Long> points = declareValue("points", Long.class, 0L);

    // snippet: evolve-back
    @Override
    protected Future<Boolean> migrateState(Migration migration) {
      if (migration.from() == 0) { // a wallet that version 1 has never seen takes both steps
        return migration.takeValue("balance", Long.class,
            cents -> migration.setValue("balance", Codec.of(Funds.class), new Funds(cents, WELCOME_POINTS)));
      }
      return migration.takeValue("balance", Funds.class, funds -> {
        balance.set(funds.cents());
        points.set(funds.points()); // kept for the next attempt
      });
    }
    // end

    @Override
    public void reward(long earned) {
      points.update(was -> was + earned);
    }

    @Override
    public long points() {
      return points.get();
    }
  }
}
