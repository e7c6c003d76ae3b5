import io.borough.BlockingCall;
import io.borough.ServiceCall;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;

/** A function that records a call runs once. It may compute its arguments, choose its call, and ignore the result. */
public final class Program {
  public interface Bank {
    long pay(long cents);

    long refund(long cents);

    Future<String> find();

    default boolean paysAll() {
      return pay(9) == 0;
    }

    default Future<Integer> length() {
      return find().map(String::length);
    }
  }

  public static void run(String folder, BiConsumer<String, String> report) {
    AtomicLong calls = new AtomicLong();
    Iterator<String> amounts = List.of("5", "none").iterator();
    for (boolean pays : new boolean[] {true, false}) {
      report.accept("counter-" + pays, step(bank -> pays ? bank.pay(calls.incrementAndGet())
          : bank.refund(calls.incrementAndGet())));
      report.accept("iterator-" + pays, step(bank -> {
        try {
          return bank.pay(Long.parseLong(amounts.next()));
        } catch (NumberFormatException e) {
          return bank.pay(0);
        }
      }));
    }
    boolean capped = amounts.hasNext();
    report.accept("switched-off", step(bank -> {
      long left = bank.pay(1);
      return capped ? Math.min(left, 100) : left;
    }));
    report.accept("ignored", ServiceCall.ofAny(Bank.class, Bank::paysAll).method());
    report.accept("mapped", ServiceCall.ofAny(Bank.class, Bank::length).method());
    report.accept("emptied", ServiceCall.ofAny(Bank.class, bank -> bank.find().mapEmpty()).method());
  }

  private static String step(BlockingCall<Bank, Long> function) {
    ServiceCall<Long> call = ServiceCall.of(Bank.class, ServiceCall.plain(function));
    return call.method() + call.arguments() + " gives " + call.readResult(Buffer.buffer("5000"));
  }
}
