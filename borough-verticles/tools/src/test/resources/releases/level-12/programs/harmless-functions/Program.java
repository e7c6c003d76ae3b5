import io.borough.BlockingCall;
import io.borough.ServiceCall;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.logging.Logger;

/** A function that records a call keeps its result if it also logs, counts, converts or checks for null. */
public final class Program {
  private static final Logger LOG = Logger.getLogger("program");

  public interface Bank {
    boolean pay(long cents);

    Long owed();

    Long print() throws IOException;

    Future<String> find();
  }

  public static void run(String folder, BiConsumer<String, String> report) {
    AtomicLong count = new AtomicLong();
    report.accept("logged-failure", message(bank -> bank.find().onFailure(e -> LOG.fine(e.getMessage()))));
    report.accept("returned-future", outcome(() ->
        ServiceCall.of(Bank.class, bank -> bank.find().onSuccess(LOG::fine)).method()));
    report.accept("mapped", message(bank -> bank.find().map(id -> id.length() + 1).mapEmpty()));
    report.accept("completed", message(bank -> bank.find().onComplete(end -> count.incrementAndGet())));
    report.accept("swallowed", message(bank -> {
      try {
        bank.pay(1);
      } catch (Exception e) {
        count.incrementAndGet();
      }
    }));
    report.accept("parsed", message(bank -> {
      try {
        bank.pay(Long.parseLong("1"));
      } catch (RuntimeException e) {
        bank.pay(0);
      }
    }));
    report.accept("declared", step("7", bank -> {
      try {
        return bank.print();
      } catch (Exception e) {
        return null;
      }
    }));
    report.accept("cast", step("7", bank -> (long) (Long) (Object) bank.owed()));
    report.accept("required", step("7", bank -> Objects.requireNonNull(bank.owed(), "owed")));
    report.accept("checked", step("7", bank -> {
      Long owed = bank.owed();
      if (owed == null) {
        throw new NullPointerException("owed");
      }
      return owed;
    }));
    report.accept("locked", step("7", bank -> {
      synchronized (count) {
        try {
          return bank.owed();
        } finally {
          count.incrementAndGet();
        }
      }
    }));
    report.accept("spelled-out", step("false", bank -> bank.pay(1) ? true : false));
    report.accept("logged-and-counted", step("false", bank -> {
      boolean paid = bank.pay(1);
      if (!paid) {
        LOG.fine(new StringBuilder("paid: ").append(paid).toString());
      }
      count.incrementAndGet();
      return paid;
    }));
    report.accept("count", count.toString());
  }

  private static String message(Consumer<Bank> function) {
    return outcome(() -> ServiceCall.ofAny(Bank.class, function).method());
  }

  private static <R> String step(String result, BlockingCall<Bank, R> function) {
    return outcome(() -> ServiceCall.of(Bank.class, ServiceCall.plain(function)).readResult(Buffer.buffer(result)));
  }

  private static String outcome(Supplier<?> recording) {
    try {
      return String.valueOf(recording.get());
    } catch (RuntimeException e) {
      return e.getClass().getSimpleName();
    }
  }
}
