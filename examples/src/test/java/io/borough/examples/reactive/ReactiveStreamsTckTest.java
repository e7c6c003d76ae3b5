package io.borough.examples.reactive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import io.borough.Channel;
import io.borough.ItemStream;
import io.borough.examples.reactive.StreamsNode.Kind;
import io.borough.testing.Futures;
import io.borough.testing.NodeTest;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Flow;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.reactivestreams.tck.TestEnvironment;
import org.reactivestreams.tck.flow.FlowPublisherVerification;
import org.reactivestreams.tck.flow.FlowSubscriberBlackboxVerification;
import org.testng.SkipException;

/**
 * The Reactive Streams TCK on each kind of stream of a node. Its rules mostly wait for signals that must not come, so
 * they run side by side. A rule that the TCK skips fails here, unless it needs an end and the stream is a feed.
 */
@NodeTest
class ReactiveStreamsTckTest {
  @RegisterExtension
  static final StreamsNode NODE = new StreamsNode();

  private static final long SILENCE_MS = 40;
  private static final ExecutorService THREADS = Executors.newFixedThreadPool(8);

  @AfterAll
  static void stopThreads() {
    THREADS.shutdownNow();
  }

  @TestFactory
  List<DynamicTest> everyKindOfStreamIsAPublisher() {
    List<DynamicTest> tests = new ArrayList<>();
    for (Kind kind : Kind.values()) {
      for (Method rule : rulesOf(FlowPublisherVerification.class)) {
        tests.add(begin(kind + " " + rule.getName(), () -> new Publishers(kind).verify(rule)));
      }
    }
    return tests;
  }

  @TestFactory
  List<DynamicTest> aStreamOfAPublisherIsASubscriber() {
    return rulesOf(FlowSubscriberBlackboxVerification.class).stream()
        .map(rule -> begin(rule.getName(), () -> new Subscribers().verify(rule))).toList();
  }

  /** Returns all rules that the TCK tests, except the optional ones for several subscribers. */
  private static List<Method> rulesOf(Class<?> verification) {
    List<Method> rules = Arrays.stream(verification.getMethods())
        .filter(method -> method.getName().matches("(required|stochastic|optional)_(?!spec111).*"))
        .sorted(Comparator.comparing(Method::getName)).toList();
    assertThat(rules).hasSizeGreaterThan(10);
    return rules;
  }

  private static DynamicTest begin(String name, Callable<Void> rule) {
    Future<Void> verified = THREADS.submit(rule);
    return dynamicTest(name, verified::get);
  }

  /** Waits long for a signal that must come, and briefly for one that must not. */
  private static TestEnvironment environment() {
    return new TestEnvironment(Futures.PATIENCE.toMillis(), SILENCE_MS, 5) {
      @Override
      public void verifyNoAsyncErrors(long delayMs) {
        super.verifyNoAsyncErrors(Math.min(delayMs, SILENCE_MS));
      }
    };
  }

  private static final class Publishers extends FlowPublisherVerification<Object> {
    private final Kind kind;
    private final List<ItemStream<?>> opened = new ArrayList<>();
    private boolean collectsGarbage;

    Publishers(Kind kind) {
      super(environment(), SILENCE_MS);
      this.kind = kind;
    }

    Void verify(Method rule) throws ReflectiveOperationException {
      collectsGarbage = rule.getName().contains("spec313");
      try {
        rule.invoke(this);
      } catch (InvocationTargetException e) {
        if (!(kind == Kind.FEED && e.getCause() instanceof SkipException skip
            && skip.getMessage().contains("onComplete"))) {
          throw new AssertionError(kind + " " + rule.getName(), e.getCause());
        }
      } finally {
        opened.forEach(stream -> Futures.await(stream.close()));
      }
      return null;
    }

    @Override
    public long maxElementsFromPublisher() {
      return kind == Kind.FEED ? publisherUnableToSignalOnComplete() : super.maxElementsFromPublisher();
    }

    @Override
    public Flow.Publisher<Object> createFlowPublisher(long count) {
      ItemStream<?> stream = NODE.open(kind, Math.toIntExact(count));
      opened.add(stream);
      Flow.Publisher<?> publisher = stream.toPublisher();
      return subscriber -> publisher.subscribe(collectsGarbage ? new Settling(subscriber, stream) : subscriber);
    }

    @Override
    public Flow.Publisher<Object> createFailedFlowPublisher() {
      Channel<Object> failed = Channel.create();
      failed.fail(new IllegalStateException("on purpose"));
      ItemStream<?> stream = switch (kind) {
        case SCAN -> NODE.borough().partition("entries").scan(null);
        case FEED -> NODE.borough().partition("entries").changes(null);
        case PUBLISHER -> ItemStream.of(failed.reader().toPublisher());
        default -> failed.reader();
      };
      return stream.toPublisher()::subscribe;
    }
  }

  /**
   * A subscriber whose cancellation waits for the stream's thread. The TCK collects garbage a fixed time after it has
   * cancelled, when a stalled thread could still be within {@code onNext}.
   */
  private record Settling(Flow.Subscriber<Object> subscriber, ItemStream<?> stream) implements Flow.Subscriber<Object> {
    @Override
    public void onSubscribe(Flow.Subscription subscription) {
      subscriber.onSubscribe(new SettlingSubscription(subscription, stream));
    }

    @Override
    public void onNext(Object item) {
      subscriber.onNext(item);
    }

    @Override
    public void onError(Throwable cause) {
      subscriber.onError(cause);
    }

    @Override
    public void onComplete() {
      subscriber.onComplete();
    }
  }

  private record SettlingSubscription(Flow.Subscription given, ItemStream<?> stream) implements Flow.Subscription {
    @Override
    public void request(long amount) {
      given.request(amount);
    }

    @Override
    public void cancel() {
      given.cancel();
      Futures.await(stream.close());
    }
  }

  private static final class Subscribers extends FlowSubscriberBlackboxVerification<Integer> {
    Subscribers() {
      super(environment());
    }

    Void verify(Method rule) throws ReflectiveOperationException {
      rule.invoke(this);
      return null;
    }

    @Override
    public ExecutorService publisherExecutorService() {
      return ForkJoinPool.commonPool();
    }

    @Override
    public Integer createElement(int number) {
      return number;
    }

    @Override
    @SuppressWarnings("unchecked") // it takes integers
    public Flow.Subscriber<Integer> createFlowSubscriber() {
      AtomicReference<Flow.Subscriber<? super Integer>> subscriber = new AtomicReference<>();
      Flow.Publisher<Integer> publisher = subscriber::set;
      ItemStream.of(publisher).collect(Collectors.counting());
      return (Flow.Subscriber<Integer>) subscriber.get();
    }
  }
}
