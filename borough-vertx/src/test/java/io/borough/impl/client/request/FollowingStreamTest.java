package io.borough.impl.client.request;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Listing;
import io.borough.Subscribers;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.error.HandlerException;
import io.borough.impl.async.Ticker;
import io.borough.testing.UnitTest;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Promise;
import io.vertx.core.VerticleBase;
import io.vertx.core.Vertx;
import io.vertx.core.internal.ContextInternal;
import io.vertx.core.internal.VertxInternal;
import io.vertx.core.streams.ReadStream;
import io.vertx.junit5.VertxExtension;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Function;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A reader of the numbers from 1, whose streams break; everything happens within one task of an event loop. */
@UnitTest
@ExtendWith(VertxExtension.class)
class FollowingStreamTest {
  private static final long ITEMS = 40;
  private static final int RUNS = 400;

  private final List<Runnable> later = new ArrayList<>(); // pauses, and answers that are on their way
  private final List<Long> pausesMs = new ArrayList<>();
  private final List<Source> sources = new ArrayList<>();
  private final List<Long> heard = new ArrayList<>();
  private final List<Object> ends = new ArrayList<>(); // "end" or the failure
  private ContextInternal context;
  private boolean nodeRuns = true;

  /** Gives numbers as far as there is demand, when the test says so or at once. */
  private static final class Source implements ReadStream<Long> {
    private final boolean eager;
    private long next;
    private long demand = Long.MAX_VALUE;
    private boolean over;
    private boolean giving;
    private Handler<Long> handler;
    private Handler<Throwable> exceptionHandler;
    private Handler<Void> endHandler;

    Source(long first, boolean eager) {
      this.next = first;
      this.eager = eager;
    }

    boolean isOpen() {
      return !over && !(handler == null && endHandler == null && exceptionHandler == null && demand > 0);
    }

    void give() {
      if (!over && !giving && handler != null && demand > 0 && next <= ITEMS) {
        demand -= demand == Long.MAX_VALUE ? 0 : 1;
        giving = true;
        handler.handle(next++);
        giving = false;
      }
    }

    private void giveAll() {
      while (eager && !giving && !over && handler != null && demand > 0 && next <= ITEMS) {
        give();
      }
    }

    void fail(Throwable cause) {
      if (!over && exceptionHandler != null) {
        over = true;
        exceptionHandler.handle(cause);
      }
    }

    void endIfRead() {
      if (!over && next > ITEMS && demand > 0 && endHandler != null) {
        over = true;
        endHandler.handle(null);
      }
    }

    @Override
    public ReadStream<Long> exceptionHandler(Handler<Throwable> next) {
      exceptionHandler = next;
      return this;
    }

    @Override
    public ReadStream<Long> handler(Handler<Long> next) {
      handler = next;
      giveAll();
      return this;
    }

    @Override
    public ReadStream<Long> pause() {
      demand = 0;
      return this;
    }

    @Override
    public ReadStream<Long> resume() {
      return fetch(Long.MAX_VALUE);
    }

    @Override
    public ReadStream<Long> fetch(long amount) {
      demand = demand + amount < 0 ? Long.MAX_VALUE : demand + amount;
      giveAll();
      return this;
    }

    @Override
    public ReadStream<Long> endHandler(Handler<Void> next) {
      endHandler = next;
      return this;
    }
  }

  @BeforeEach
  void makeContext(Vertx vertx) {
    context = ((VertxInternal) vertx).createEventLoopContext();
  }

  private FollowingStream<Long, Long> follow(Function<Long, Future<ReadStream<Long>>> subscribe) {
    FollowingStream<Long, Long> stream = new FollowingStream<>(context, (delayMs, task) -> {
      pausesMs.add(delayMs);
      later.add(task);
    }, () -> nodeRuns, 0L, subscribe, number -> number, Ticker.SYSTEM);
    stream.exceptionHandler(ends::add).endHandler(end -> ends.add("end"));
    return stream;
  }

  private void onContext(Runnable test) {
    await(Future.future(done -> context.runOnContext(now -> {
      try {
        test.run();
        done.complete();
      } catch (Throwable thrown) { // an assertion
        done.fail(thrown);
      }
    })));
  }

  private static BoroughException loss(Random random) {
    ErrorCode[] codes = {ErrorCode.STREAM_RESET, ErrorCode.STREAM_BROKEN, ErrorCode.OVERLOADED, ErrorCode.NO_QUORUM,
        ErrorCode.TIMEOUT, ErrorCode.CONNECTION_LOST, ErrorCode.STOPPED};
    return codes[random.nextInt(codes.length)].failure("by chance");
  }

  /** Answers at once or later, with a failure or a stream that may begin with what was heard before. */
  private Future<ReadStream<Long>> answer(Random random, long after) {
    assertThat(sources.stream().filter(Source::isOpen)).as("open streams").isEmpty();
    Promise<ReadStream<Long>> answer = Promise.promise();
    Runnable answering = () -> {
      if (random.nextInt(3) == 0) {
        answer.fail(loss(random));
        return;
      }
      Source source = new Source(Math.max(1, after + 1 - random.nextInt(4)), random.nextInt(4) == 0);
      sources.add(source);
      answer.complete(source);
    };
    if (random.nextBoolean()) {
      answering.run();
    } else {
      later.add(answering);
    }
    return answer.future();
  }

  private void step(Random random, FollowingStream<Long, Long> stream) {
    Source source = sources.isEmpty() ? null : sources.get(random.nextInt(sources.size()));
    switch (random.nextInt(10)) {
      case 0, 1 -> {
        if (!later.isEmpty()) {
          later.remove(random.nextInt(later.size())).run();
        }
      }
      case 2 -> stream.pause();
      case 3 -> stream.fetch(random.nextInt(4));
      case 4 -> stream.resume();
      case 5 -> {
        if (source != null) {
          source.fail(loss(random));
        }
      }
      case 6 -> {
        if (source != null) {
          source.endIfRead();
        }
      }
      default -> List.copyOf(sources).forEach(Source::give);
    }
  }

  private void clear() {
    List.of(later, pausesMs, sources, heard, ends).forEach(List::clear);
  }

  private Handler<Long> reader(Random random, FollowingStream<Long, Long> stream) {
    return number -> {
      heard.add(number);
      if (random.nextInt(8) == 0) {
        stream.pause();
      }
      while (random.nextInt(4) != 0) { // as when it waits on a virtual thread
        step(random, stream);
      }
    };
  }

  @Test
  void everythingComesOnceAndInOrderHoweverOftenItBreaks() {
    long first = System.nanoTime();
    onContext(() -> {
      for (long seed = first; seed < first + RUNS; seed++) {
        clear();
        Random random = new Random(seed);
        FollowingStream<Long, Long> stream = follow(after -> answer(random, after));
        stream.handler(reader(random, stream));
        for (int i = 0; i < 100_000 && ends.isEmpty(); i++) {
          step(random, stream);
        }
        assertThat(heard).as("seed %d", seed)
            .containsExactlyElementsOf(LongStream.rangeClosed(1, ITEMS).boxed().toList());
        assertThat(ends).as("seed %d", seed).containsExactly("end");
        assertThat(pausesMs).as("seed %d", seed).allMatch(pause -> pause >= 1 && pause <= 10_000);
      }
    });
  }

  /** Also while a stream is asked for: it comes when nobody wants it any more, and would stay open on its node. */
  @Test
  void whoClosesHearsNothingMoreAndLeavesNoStreamOpen() {
    long first = System.nanoTime();
    onContext(() -> {
      for (long seed = first; seed < first + RUNS; seed++) {
        clear();
        Random random = new Random(seed);
        FollowingStream<Long, Long> stream = follow(after -> answer(random, after));
        stream.handler(reader(random, stream));
        for (int i = random.nextInt(60); i > 0; i--) {
          step(random, stream);
        }
        assertThat(stream.close().succeeded()).isTrue();
        int before = heard.size();
        int asked = sources.size() + later.size();
        while (!later.isEmpty()) {
          later.remove(0).run();
        }
        stream.resume();
        sources.forEach(Source::give);
        assertThat(heard).as("seed %d", seed).hasSize(before);
        assertThat(sources).as("seed %d", seed).hasSizeLessThanOrEqualTo(asked).noneMatch(Source::isOpen);
      }
    });
  }

  private static Future<ReadStream<Long>> failed(ErrorCode code) {
    return Future.failedFuture(code.failure("on purpose"));
  }

  /** What the caller has to change is not asked for again; a cluster that is being upgraded has worked before. */
  @ParameterizedTest
  @EnumSource(value = ErrorCode.class, names = {"NO_HANDLER", "TURN_FAILED", "ACTIVATION_FAILED", "HANDLER_FAILED"})
  void whatHasNeverWorkedFailsAndWhatHasWorkedIsTriedAgain(ErrorCode code) {
    onContext(() -> {
      follow(after -> failed(code)).handler(heard::add);
      assertThat(ends).hasSize(1);
      assertThat(later).isEmpty();
      Source source = new Source(1, false);
      follow(after -> after == 0 ? Future.succeededFuture(source) : failed(code)).handler(heard::add);
      source.give();
      source.fail(ErrorCode.STREAM_RESET.failure("on purpose"));
      for (int i = 0; i < 20; i++) {
        later.remove(0).run();
      }
      assertThat(ends).hasSize(1);
      assertThat(pausesMs).hasSize(21).allMatch(pause -> pause <= 10_000).anyMatch(pause -> pause > 100);
    });
  }

  /** Thousands of readers would otherwise keep a node busy that has just started. */
  @Test
  void thePausesGrowUntilSomethingNewComes() {
    onContext(() -> {
      List<Source> none = new ArrayList<>();
      follow(after -> {
        none.add(new Source(1, false));
        return none.size() > 20 && none.size() % 2 == 0 ? Future.succeededFuture(none.get(none.size() - 1))
            : failed(ErrorCode.NO_QUORUM);
      }).handler(heard::add);
      for (int i = 0; i < 40; i++) {
        later.remove(0).run();
        none.get(none.size() - 1).fail(ErrorCode.STREAM_RESET.failure("on purpose"));
      }
      assertThat(pausesMs.subList(0, 2)).allMatch(pause -> pause <= 200);
      assertThat(pausesMs).allMatch(pause -> pause <= 10_000);
      assertThat(pausesMs.subList(0, 20)).anyMatch(pause -> pause > 2_000); // nobody has answered yet
      assertThat(pausesMs.subList(20, 40)).anyMatch(pause -> pause > 2_000);
      later.remove(0).run();
      none.get(none.size() - 1).give();
      none.get(none.size() - 1).fail(ErrorCode.STREAM_RESET.failure("on purpose"));
      assertThat(heard).containsExactly(1L);
      assertThat(pausesMs.get(pausesMs.size() - 1)).isLessThanOrEqualTo(100);
    });
  }

  /** A long history comes in many parts. A service that only says that there is more must not be asked without end. */
  @Test
  void theNextPartIsAskedForAtOnceUnlessThereWasNothingNew() {
    onContext(() -> {
      HandlerException more = new HandlerException(503, Subscribers.MORE, "on purpose");
      List<Source> parts = new ArrayList<>();
      follow(after -> {
        parts.add(new Source(Math.min(after + 1, 20), false));
        return Future.succeededFuture(parts.get(parts.size() - 1));
      }).handler(heard::add);
      for (int i = 0; i < 40; i++) {
        parts.get(i).give();
        parts.get(i).fail(more);
        later.remove(0).run();
      }
      assertThat(heard).hasSize(20);
      assertThat(pausesMs.subList(0, 20)).containsOnly(1L);
      assertThat(pausesMs).allMatch(pause -> pause <= 10_000).anyMatch(pause -> pause > 2_000);
    });
  }

  /** In a busy partition there is always another one before the reader has read the last. */
  @Test
  void itemsLargerThanAReadersRoomComeWhileOthersArePublished() {
    onContext(() -> {
      Subscribers<Long> readers = new Subscribers<>(10); // bytes, of which each number takes more
      List<Long> all = new ArrayList<>(List.of(1L));
      follow(after -> {
        ReadStream<Long> next = readers.add(new Listing<>(all.subList(after.intValue(), all.size()), false), 100);
        all.add(all.size() + 1L);
        readers.publish(all.get(all.size() - 1));
        return Future.succeededFuture(next);
      }).handler(heard::add);
      for (int i = 0; i < ITEMS; i++) {
        later.remove(0).run();
      }
      assertThat(heard).startsWith(1L, 2L, 3L).hasSizeGreaterThan(20).isSorted().doesNotHaveDuplicates();
    });
  }

  @ParameterizedTest
  @ValueSource(strings = {"refusal", "stopped", "throws", "null", "no future"})
  void aFailureThatStaysEndsItOnce(String how) {
    onContext(() -> {
      nodeRuns = false;
      follow(after -> switch (how) {
        case "refusal" -> Future.failedFuture(new HandlerException(404, "NO_ROOM", "there is no such room"));
        case "stopped" -> failed(ErrorCode.STOPPED);
        case "throws" -> throw new IllegalStateException("on purpose");
        case "null" -> Future.succeededFuture();
        default -> null;
      }).handler(heard::add);
      assertThat(ends).hasSize(1).allMatch(BoroughException.class::isInstance);
      assertThat(later).isEmpty();
    });
  }

  /** Otherwise the reader would miss an item that nobody sends again. */
  @Test
  void aFailureComesAfterTheItemThatWaits() {
    onContext(() -> {
      Source source = new Source(1, true);
      FollowingStream<Long, Long> stream = follow(after -> Future.succeededFuture(source));
      stream.pause().handler(heard::add);
      source.fail(new HandlerException(410, "ROOM_CLOSED", "on purpose"));
      assertThat(ends).isEmpty();
      stream.fetch(1);
      assertThat(heard).containsExactly(1L);
      assertThat(ends).hasSize(1);
    });
  }

  /** As on a virtual thread, where other tasks run while the handler waits. */
  @Test
  void aStreamThatIsReplacedWhileAnItemIsHandledLosesNone() {
    onContext(() -> {
      follow(after -> {
        sources.add(new Source(after + 1, true));
        return Future.succeededFuture(sources.get(sources.size() - 1));
      }).handler(number -> {
        heard.add(number);
        if (number == 3) {
          sources.get(0).fail(ErrorCode.STREAM_RESET.failure("on purpose"));
          later.remove(0).run();
        }
      });
      assertThat(heard).containsExactlyElementsOf(LongStream.rangeClosed(1, ITEMS).boxed().toList());
    });
  }

  /** So do Vert.x's pipes when they cannot write, for example to a socket that was closed. */
  @Test
  void itEndsWhenItsHandlerIsRemovedUnlessItWaits() {
    Source source = new Source(1, false);
    FollowingStream<Long, Long> stream = follow(after -> Future.succeededFuture(source));
    stream.handler(heard::add).pause().handler(null);
    onContext(() -> assertThat(source.isOpen()).isTrue());
    onContext(() -> stream.handler(null).resume().handler(heard::add));
    onContext(() -> assertThat(source.isOpen()).isTrue());
    stream.handler(null);
    onContext(() -> { }); // what was decided comes after this
    onContext(() -> assertThat(source.isOpen()).isFalse());
  }

  /** Its context takes no calls any more, and the stream would stay open for a reader that is gone. */
  @Test
  void itEndsWithItsVerticle(Vertx vertx) {
    Source source = new Source(1, false);
    String id = await(vertx.deployVerticle(new VerticleBase() {
      @Override
      public Future<?> start() {
        FollowingStreamTest.this.context = (ContextInternal) context;
        follow(after -> Future.succeededFuture(source)).handler(heard::add);
        return Future.succeededFuture();
      }
    }));
    assertThat(source.isOpen()).isTrue();
    await(vertx.undeploy(id));
    assertThat(source.isOpen()).isFalse();
  }
}
