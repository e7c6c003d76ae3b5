package io.borough.impl.recording;

import static io.borough.impl.recording.DescribedCall.plain;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.borough.BlockingCall;
import io.borough.Internal;
import io.borough.error.HandlerException;
import io.borough.impl.spi.TypedTasks.Callback;
import io.borough.testing.UnitTest;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.lang.ref.WeakReference;
import java.net.URL;
import java.net.URLClassLoader;
import java.time.DayOfWeek;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A function that records a call has its plain meaning, or is refused. */
@UnitTest
class RecordingFunctionsTest {
  private static final String ADVICE = "Logic belongs in the called method";
  private static final HandlerException DECLINED = new HandlerException(402, "DECLINED", "no");
  private static final System.Logger LOG = System.getLogger("recording");

  record Receipt(long cents) {}

  interface Bank {
    boolean tryPay(long cents);

    Boolean isOpen();

    long owed();

    int count();

    double rate();

    Long limit();

    String name();

    DayOfWeek day();

    Optional<String> note();

    List<String> names();

    Receipt receipt();

    @Internal
    void pay(long cents);

    @Internal
    void noted(String text, boolean urgent);

    String print() throws IOException;

    Future<String> find();

    @Internal
    Future<Void> reverse(String id);

    default boolean owes() {
      return owed() > 0;
    }

    default long debt() {
      return owed();
    }

    default Future<Integer> length() {
      return find().map(String::length);
    }
  }

  private final Thread thread = Thread.currentThread();
  private final List<String> warnings = new ArrayList<>();
  private final Runnable unwatch = RecordingWarnings.watch(warning -> {
    if (Thread.currentThread() == thread) {
      warnings.add(warning);
    }
  });
  private final List<String> unrefused = new ArrayList<>();
  private long stored;
  private Bank other; // only handlers that never run use it

  @AfterEach
  void allWereRefusedAndNoWarningIsLeft() {
    unwatch.run();
    assertThat(unrefused).isEmpty();
    assertThat(warnings).isEmpty();
  }

  private static <R> DescribedCall<R> step(BlockingCall<Bank, R> function) {
    return DescribedCall.of(Bank.class, plain(function));
  }

  private static DescribedCall<?> message(Consumer<Bank> function) {
    return DescribedCall.ofAny(Bank.class, function);
  }

  private static <O> Callback callback(Class<O> outcome, BiConsumer<Bank, O> function) {
    return RecordedTask.taking(outcome, Bank.class, function);
  }

  private <R> void refusesStep(BlockingCall<Bank, R> function) {
    refuses(() -> step(function));
  }

  private void refusesMessage(Consumer<Bank> function) {
    refuses(() -> message(function));
  }

  private <O> void refusesCallback(Class<O> outcome, BiConsumer<Bank, O> function) {
    refuses(() -> callback(outcome, function));
  }

  /** Tries twice, since the second verdict is a remembered one. */
  private void refuses(Runnable recording) {
    for (int i = 0; i < 2; i++) {
      Throwable thrown = catchThrowable(recording::run);
      if (!String.valueOf(thrown).contains(ADVICE)) {
        unrefused.add("line " + new Throwable().getStackTrace()[2].getLineNumber() + ": " + thrown);
        return;
      }
    }
  }

  @Test
  void aDecisionByTheResultIsRefused() {
    refusesStep(bank -> {
      boolean paid = bank.tryPay(5);
      if (!paid) {
        throw DECLINED;
      }
      return paid;
    });
    refusesStep(bank -> {
      long owed = bank.owed();
      return owed == 42 ? 0 : owed;
    });
    refusesStep(bank -> {
      Long limit = bank.limit();
      return limit == null ? 0L : limit;
    });
    refusesStep(bank -> {
      DayOfWeek day = bank.day();
      return day == DayOfWeek.SUNDAY ? DayOfWeek.MONDAY : day;
    });
    refusesStep(bank -> {
      String name = bank.name();
      return "".equals(name) ? null : name;
    });
    refusesStep(bank -> {
      int count = bank.count();
      return switch (count) {
        case 1, 2, 3 -> 0;
        default -> count;
      };
    });
    refusesMessage(bank -> {
      if (bank.tryPay(2)) {
        bank.pay(2);
      }
    });
    refusesMessage(bank -> {
      while (bank.owed() > 1000) {
        bank.pay(1);
      }
    });
    refusesMessage(bank -> {
      if (bank.owes()) {
        stored++;
      }
    });
  }

  @Test
  void aComputationWithTheResultIsRefused() {
    refusesStep(bank -> Math.min(bank.owed(), 100));
    refusesStep(bank -> Math.max(bank.rate(), -1));
    refusesStep(bank -> -Math.abs(bank.count()));
    refusesStep(bank -> bank.count() | 1);
    refusesStep(bank -> Optional.ofNullable(bank.name()).map(String::trim).orElse(null));
    refusesStep(bank -> bank.note().orElse(null));
    refusesStep(bank -> bank.receipt().cents());
    refusesMessage(bank -> bank.names().forEach(bank::reverse));
    refusesMessage(bank -> bank.name().length());
    refusesMessage(bank -> bank.pay(bank.owed()));
  }

  @Test
  void aResultIsNotStored() {
    List<String> names = new ArrayList<>();
    long[] owed = {7};
    refusesStep(bank -> owed[0] = bank.owed());
    refusesStep(bank -> stored = bank.owed());
    refusesMessage(bank -> names.add("is " + bank.name()));
    assertThat(names).isEmpty();
    assertThat(owed).containsExactly(7);
  }

  private static long capped(Bank bank) {
    return Math.min(bank.owed(), 100);
  }

  private static long checked(long cents) {
    if (cents > 1000) {
      throw DECLINED;
    }
    return cents;
  }

  private static <T> T same(T value) {
    return value;
  }

  private static BlockingCall<Bank, Long> wrapped(Function<Bank, Long> inner) {
    return bank -> inner.apply(bank);
  }

  private static BlockingCall<Bank, Long> referenced(Function<Bank, Long> inner) {
    return inner::apply;
  }

  @Test
  void helpersAndWrappersAreFollowed() {
    refusesStep(RecordingFunctionsTest::capped);
    refusesStep(bank -> same(capped(bank)));
    refusesStep(bank -> checked(bank.debt()));
    step(bank -> same(bank.debt()));
    for (Function<Bank, Long> right : List.<Function<Bank, Long>>of(Bank::owed, bank -> bank.owed())) {
      step(wrapped(right));
      step(referenced(right));
      refusesStep(wrapped(right.andThen(owed -> Math.min(owed, 100))));
      refusesStep(referenced(RecordingFunctionsTest::capped));
    }
    refusesStep(new BlockingCall<Bank, Long>() {
      @Override
      public Long call(Bank bank) {
        return capped(bank);
      }
    });
  }

  @Test
  void eachPathOfALambdaHasItsOwnVerdict() {
    for (boolean strict : new boolean[] {false, true, false}) {
      String mode = strict ? "strict" : "";
      List<BlockingCall<Bank, Long>> functions = List.of(
          bank -> mode.isEmpty() ? bank.owed() : Math.min(bank.owed(), 100),
          bank -> mode.isEmpty() ? bank.owed() : capped(bank),
          bank -> {
            long owed = bank.owed();
            return strict && owed > 100 ? 100 : owed;
          });
      functions.forEach(strict ? this::refusesStep : RecordingFunctionsTest::step);
    }
  }

  @Test
  void aCatchOfTheCallsFailureIsRefused() {
    Receipt receipt = new Receipt(5);
    refusesStep(bank -> {
      try {
        return bank.tryPay(checked(5));
      } catch (HandlerException e) {
        return false;
      }
    });
    refusesStep(bank -> {
      try {
        return bank.print();
      } catch (IOException e) {
        throw DECLINED;
      }
    });
    refusesMessage(bank -> {
      try {
        bank.pay(receipt.cents());
      } catch (IllegalStateException e) {
        bank.pay(1);
      }
    });
    refusesMessage(bank -> {
      try {
        bank.pay(1);
      } catch (HandlerException e) {
        stored++;
        throw e;
      }
    });
  }

  private static long quantity(String text) {
    try {
      return Long.parseLong(text);
    } catch (NumberFormatException e) {
      throw new HandlerException(400, "NO_NUMBER", "no number: " + text);
    }
  }

  private static long present(String text) {
    return Optional.ofNullable(text).map(Long::valueOf).orElseThrow(() -> DECLINED);
  }

  private static long notNegative(long cents) {
    if (cents < 0) {
      throw new IllegalArgumentException("the amount is " + cents);
    }
    return cents;
  }

  @Test
  void aCatchMayChooseAnotherCallWhenAnArgumentThrows() {
    for (String text : new String[] {"7", null, "7"}) {
      List<BlockingCall<Bank, Boolean>> functions = List.of(bank -> {
        try {
          return bank.tryPay(quantity(text));
        } catch (HandlerException e) {
          return bank.tryPay(1);
        }
      }, bank -> {
        try {
          return bank.tryPay(present(text));
        } catch (HandlerException e) {
          return bank.tryPay(1);
        }
      });
      for (BlockingCall<Bank, Boolean> function : functions) {
        assertThat(step(function).arguments()).hasToString(text == null ? "[1]" : "[7]");
        assertThat(step(function).readResult(Buffer.buffer("false"))).isFalse();
      }
    }
  }

  @Test
  void aCatchWithAnotherCallIsRefusedWhenOnlyTheCallCanThrow() {
    refusesStep(bank -> {
      try {
        return bank.tryPay(notNegative(Long.parseLong("7")));
      } catch (HandlerException e) {
        return bank.tryPay(1);
      }
    });
    refusesMessage(bank -> {
      try {
        bank.pay(7);
        stored = quantity("7");
      } catch (HandlerException e) {
        bank.pay(1);
      }
    });
  }

  @Test
  void aComparisonWithTrueGivesTheResultAndFalseForNull() {
    for (int i = 0; i < 2; i++) { // the second verdict is a remembered one
      DescribedCall<Boolean> boxed = step(bank -> Boolean.TRUE.equals(bank.isOpen()));
      assertThat(boxed.readResult(Buffer.buffer("true"))).isTrue();
      assertThat(boxed.readResult(Buffer.buffer("false"))).isFalse();
      assertThat(boxed.asCalled().readResult(Buffer.buffer("null"))).isFalse();
      assertThat(step(bank -> Boolean.TRUE.equals(bank.tryPay(1))).readResult(Buffer.buffer("false"))).isFalse();
    }
    for (String mode : List.of("", "compare", "")) {
      assertThat(step(bank -> {
        if (mode.isEmpty()) {
          return bank.isOpen();
        }
        return Boolean.TRUE.equals(bank.isOpen());
      }).readResult(Buffer.buffer("null"))).isEqualTo(mode.isEmpty() ? null : false);
    }
  }

  @Test
  void logicAroundAComparisonWithTrueIsRefused() {
    refusesStep(bank -> !Boolean.FALSE.equals(bank.isOpen()));
    refusesStep(bank -> Boolean.TRUE.equals(bank.isOpen()) || stored > 0);
    refusesStep(bank -> Boolean.TRUE.equals(bank.name()));
    refusesStep(bank -> {
      Boolean open = bank.isOpen();
      return stored == 0 || Boolean.TRUE.equals(open);
    });
    refusesStep(bank -> {
      Boolean open = bank.isOpen();
      return stored == 0 ? open : (Boolean) Boolean.TRUE.equals(open);
    });
    refusesMessage(bank -> {
      if (Boolean.TRUE.equals(bank.isOpen())) {
        stored++;
      }
    });
  }

  @Test
  void aTryThatDropsNothingIsAccepted() {
    message(bank -> {
      try {
        bank.print();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    });
    step(bank -> {
      try (StringReader in = new StringReader("a")) {
        return bank.tryPay(in.read());
      } finally {
        stored++;
      }
    });
    message(bank -> {
      try {
        bank.pay(new StringReader("a").read());
      } catch (IOException e) {
        bank.pay(0);
      }
    });
    step(bank -> {
      synchronized (this) {
        return bank.owed();
      }
    });
  }

  @Test
  void aHandlerWithAnEffectAndALookAtTheFutureAreRefused() {
    List<String> ids = new ArrayList<>();
    List<Consumer<Future<String>>> uses = List.of(f -> f.onSuccess(ids::add), f -> f.onFailure(e -> stored++),
        f -> f.onComplete(end -> ids.add(end.result())), f -> f.andThen((id, e) -> ids.add(id)),
        f -> f.map(id -> stored = id.length()), f -> f.recover(e -> other.find()), f -> f.onSuccess(this::store),
        f -> f.compose(id -> other.reverse(id)), f -> f.onComplete(Promise.<String>promise()),
        f -> f.await(), Future::result, Future::succeeded,
        Future::toCompletionStage, f -> Future.all(f, f), f -> f.mapEmpty().onSuccess(none -> store("")),
        f -> catchThrowable(() -> f.await()));
    for (Consumer<Future<String>> use : uses) {
      refusesMessage(bank -> use.accept(bank.find()));
      refuses(() -> DescribedCall.of(Bank.class, bank -> {
        Future<String> found = bank.find();
        use.accept(found);
        return found;
      }));
    }
    refusesMessage(bank -> bank.find().compose(bank::reverse));
    refusesMessage(bank -> bank.find().onFailure(same(e -> bank.pay(1))));
    assertThat(stored).isZero();
  }

  private void store(String id) {
    stored = id.length();
  }

  private static void report(Object what) {
    LOG.log(System.Logger.Level.TRACE, "{0}", what);
  }

  @Test
  void aHandlerWhoseCodeIsNotWrittenAtTheCallIsRefused() {
    Handler<String> keeper = this::store;
    refuses(() -> message(bank -> bank.find().onSuccess(keeper)));
    refuses(() -> message(bank -> bank.find().onSuccess(new Handler<>() {
      @Override
      public void handle(String id) {
        store(id);
      }
    })));
  }

  @Test
  void aRequestWhoseFunctionReplacesItsFailureIsRefused() {
    Consumer<Bank> function = bank -> bank.find().otherwiseEmpty();
    refuses(() -> ResultCalls.run(null, Bank.class, "bank/1", null, function).await());
  }

  @Test
  void aHandlerThatOnlyLogsOrComputesWarns() {
    List<Consumer<Future<String>>> uses = List.of(f -> f.onSuccess(id -> { }), f -> f.map(String::length),
        f -> f.onFailure(e -> report(e.getMessage())), f -> f.onComplete(RecordingFunctionsTest::report),
        f -> f.andThen(end -> stored++), f -> f.recover(Future::failedFuture), f -> f.otherwise(Throwable::getMessage),
        f -> f.expecting(id -> true), f -> f.eventually(Future::succeededFuture),
        f -> f.transform(end -> Future.succeededFuture()), f -> f.timeout(Duration.ofDays(1)),
        f -> f.map(id -> {
          List<String> ids = new ArrayList<>();
          ids.add(id);
          return ids;
        }));
    for (Consumer<Future<String>> use : uses) {
      assertThat(message(bank -> use.accept(bank.find())).method()).isEqualTo("find");
      takeWarning("on the future");
    }
    assertThat(stored).isOne();
    assertThatThrownBy(() -> DescribedCall.of(Bank.class, bank -> bank.find().map(String::trim)))
        .hasMessageContaining("as it is");
    takeWarning("calls map");
  }

  @Test
  void aCatchThatMayServeOtherCodeIsAccepted() {
    message(bank -> {
      try {
        bank.pay(1);
      } catch (Exception e) {
        stored++;
      }
    });
    step(bank -> {
      try {
        return bank.print();
      } catch (Exception e) {
        return null;
      }
    });
  }

  @Test
  void theRefusalOfAWrongKindOfCallNamesTheRightOnes() {
    assertThatThrownBy(() -> step(Bank::find)).hasMessageContaining("takes call, ask or callTask");
    assertThatThrownBy(() -> DescribedCall.of(Bank.class, DescribedCall.plainVoid(Bank::count)))
        .hasMessageContaining("takes callPlain, askPlain or callBlockingTask");
  }

  @Test
  void aRefusalFitsTheMethodsResult() {
    assertThatThrownBy(() -> step(bank -> (int) bank.owed())).hasMessageContaining("as it is. The function only");
    assertThatThrownBy(() -> DescribedCall.of(Bank.class, DescribedCall.plainVoid(bank -> {
      try {
        bank.pay(1);
      } catch (HandlerException e) {
        stored++;
      }
    }))).hasMessageContaining("must only call Bank.pay, but it catches");
  }

  record Positive(long cents) {
    Positive {
      checked(cents);
    }
  }

  @Test
  void aCheckForNullOrInAConstructorIsAccepted() {
    step(bank -> Objects.requireNonNull(bank.limit()));
    assertThat(callback(Long.class, (bank, cents) -> bank.pay(Objects.requireNonNull(cents))).takesOutcome()).isTrue();
    message(bank -> new Positive(bank.owed()));
  }

  @Test
  void aDecisionLastsInWhatItHasChosen() {
    boolean[] paid = {false};
    refusesStep(bank -> bank.tryPay(1) ? true : stored > 0);
    refusesMessage(bank -> stored = bank.tryPay(1) ? 1 : 2);
    refusesMessage(bank -> {
      if (bank.tryPay(1)) {
        paid[0] = true;
      }
    });
    refusesStep(bank -> {
      long owed = bank.owed();
      long least = 100;
      if (owed < least) {
        least = owed;
      }
      return least;
    });
  }

  /** A function that is loaded a second time, as an application's would be. */
  public static final class Deployed implements Consumer<Till> {
    @Override
    public void accept(Till till) {
      till.open();
    }
  }

  /** A service that the classes of another loader can call. */
  public interface Till {
    void open();
  }

  @SuppressWarnings("unchecked") // the class is Deployed
  private static WeakReference<ClassLoader> recordInOwnLoader() throws Exception {
    URL[] classes = {Deployed.class.getProtectionDomain().getCodeSource().getLocation()};
    try (URLClassLoader loader = new URLClassLoader(classes, Deployed.class.getClassLoader()) {
      @Override
      public Class<?> loadClass(String name) throws ClassNotFoundException {
        return name.equals(Deployed.class.getName()) ? findClass(name) : super.loadClass(name);
      }
    }) {
      Consumer<Till> inner = (Consumer<Till>) loader.loadClass(Deployed.class.getName()).getConstructor().newInstance();
      DescribedCall.ofAny(Till.class, till -> inner.accept(till));
      return new WeakReference<>(loader);
    }
  }

  @Test
  void aWrappersVerdictDoesNotKeepAnApplicationLoaded() throws Exception {
    WeakReference<ClassLoader> loader = recordInOwnLoader();
    for (int i = 0; i < 10 && !loader.refersTo(null); i++) {
      System.gc();
    }
    assertThat(loader.get()).isNull();
  }

  @Test
  void aKeptFutureOrRecorderIsNotSilent() {
    List<Future<String>> futures = new ArrayList<>();
    List<Bank> banks = new ArrayList<>();
    message(bank -> {
      futures.add(bank.find());
      banks.add(bank);
    });
    refuses(() -> banks.get(0).pay(1));
    refuses(() -> futures.get(0).onSuccess(this::store));
    assertThat(futures.get(0).cause()).hasMessageContaining(ADVICE);
    takeWarning("stores the future");
  }

  @Test
  void aCallbackOnlyPassesItsOutcomeOn() {
    refusesCallback(Long.class, (bank, cents) -> bank.pay(Math.min(cents, 100)));
    refusesCallback(Long.class, (bank, cents) -> bank.pay(checked(cents)));
    refusesCallback(String.class, (bank, text) -> bank.noted(text, text != null));
    refusesCallback(Long.class, (bank, cents) -> {
      if (cents != 42) {
        bank.pay(cents);
      }
    });
    refusesCallback(String.class, (bank, text) -> {
      if (text == null) {
        throw new IllegalStateException();
      }
      bank.reverse(text);
    });
    refusesCallback(Long.class, (bank, cents) -> {
      bank.pay(cents);
      stored = cents;
    });
    assertThatThrownBy(() -> callback(String.class, (bank, text) -> bank.noted(text, checked(5000) > 0)))
        .isSameAs(DECLINED);
    for (BiConsumer<Bank, Long> right : List.<BiConsumer<Bank, Long>>of(Bank::pay, (bank, n) -> bank.pay(same(n)))) {
      assertThat(callback(Long.class, right).takesOutcome()).isTrue();
      assertThat(callback(Long.class, (bank, cents) -> right.accept(bank, cents)).takesOutcome()).isTrue();
    }
    assertThat(callback(String.class, (bank, text) -> bank.noted(text, stored++ > 0)).takesOutcome()).isTrue();
  }

  @Test
  void aValueOfTheFunctionsOwnIsNotTakenForThePlaceholder() {
    DescribedCall<Boolean> call = step(bank -> {
      bank.tryPay(5);
      return true;
    });
    assertThat(call.readResult(Buffer.buffer("false"))).isTrue();
    assertThat(step(bank -> bank.tryPay(5)).readResult(Buffer.buffer("false"))).isFalse();
    assertThat(callback(String.class, (bank, text) -> bank.reverse(null)).takesOutcome()).isFalse();
  }

  @Test
  void aFunctionRunsOnceAndMayChooseItsCallOrIgnoreTheResult() {
    Iterator<Long> amounts = List.of(1L, 2L).iterator();
    for (long round = 1; round <= 2; round++) {
      boolean first = round == 1;
      DescribedCall<Boolean> call = step(bank -> {
        boolean paid = bank.tryPay(amounts.next());
        stored++;
        return paid;
      });
      assertThat(call.arguments().toString()).contains("" + round);
      assertThat(stored).isEqualTo(round);
      assertThat(step(bank -> first ? bank.name() : bank.print()).method()).isEqualTo(first ? "name" : "print");
    }
    message(bank -> bank.tryPay(1));
    message(Bank::owes);
    message(bank -> new Receipt(bank.owed() + 1));
    message(bank -> bank.find().mapEmpty());
    message(bank -> List.of(1L).forEach(bank::tryPay));
    message(bank -> Optional.of(1L).ifPresent(cents -> bank.pay(cents)));
    message(bank -> {
      for (long cents : List.of(1L)) {
        bank.tryPay(cents);
      }
    });
    step(bank -> {
      bank.pay(1);
      return null;
    });
    step(bank -> Objects.requireNonNull(bank.owed()));
    DescribedCall.of(Bank.class, bank -> Objects.requireNonNull(bank.find()));
    DescribedCall.of(Bank.class, bank -> Future.succeededFuture(bank.owed()));
  }

  @Test
  void whatMayBeRightIsAccepted() {
    message(bank -> LOG.log(System.Logger.Level.TRACE, "owes {0}", bank.owed()));
    message(Bank::length);
    takeWarning("calls map on the future");
    message(bank -> {
      try {
        bank.pay(Long.parseLong("one"));
      } catch (NumberFormatException e) {
        bank.pay(0);
      }
    });
    message(bank -> {
      try {
        bank.pay(Long.parseLong("1"));
      } catch (NumberFormatException e) {
        bank.pay(0);
      }
    });
  }

  private static long log(long cents) {
    return cents;
  }

  @Test
  void aFunctionThatMayReplaceTheResultWarnsAndGivesTheResult() {
    assertThat(step(bank -> Optional.of(1L).map(bank::tryPay).get()).readResult(Buffer.buffer("false"))).isFalse();
    takeWarning("cannot be checked: it may replace the result");
    assertThat(step(bank -> log(bank.owed())).readResult(Buffer.buffer("5"))).isEqualTo(5);
    takeWarning("cannot be checked: it may replace the result");
    step(bank -> {
      boolean paid = bank.tryPay(1);
      return stored == 0 || paid;
    });
    takeWarning("cannot be checked: it may replace the result");
  }

  private record Noted(long cents, List<Long> all) {
    Noted {
      all.add(cents);
    }
  }

  @Test
  void aResultThatAConstructorHandsOnIsNotTakenForAValueOfTheFunction() {
    assertThat(step(bank -> {
      List<Long> all = new ArrayList<>();
      new Noted(bank.owed(), all);
      return all.get(0);
    }).readResult(Buffer.buffer("5"))).isEqualTo(5);
    takeWarning("cannot be checked: it may replace the result");
  }

  private void takeWarning(String text) {
    assertThat(warnings).singleElement().asString().contains(text, ADVICE);
    warnings.clear();
  }
}
