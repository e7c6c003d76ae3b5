package io.borough.impl.payload;

import static io.borough.testing.Futures.await;
import static io.borough.testing.Futures.failure;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.borough.ItemStream;
import io.borough.Partition;
import io.borough.Payload;
import io.borough.Request;
import io.borough.error.ErrorCode;
import io.borough.error.HandlerException;
import io.borough.impl.error.Failures;
import io.borough.impl.memory.ByteBudget;
import io.borough.testing.ListStream;
import io.borough.testing.Trials;
import io.borough.testing.UnitTest;
import io.borough.testing.Values;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.junit5.VertxExtension;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** The batches and answers of a request that no node serves, as an application's test makes it. */
@UnitTest
@ExtendWith(VertxExtension.class)
class ItemAnswersTest {
  private static final int MAX_WRITTEN_BYTES = 64 << 10;

  private record FakeRequest(Payload payload) implements Request {
    @Override
    public Partition partition() {
      throw new UnsupportedOperationException();
    }

    @Override
    public Partition otherPartition(String name) {
      throw new UnsupportedOperationException();
    }
  }

  private enum Fault { NONE, CUT, BAD_LINE, MISCOUNT, THROW }

  private static Request request(List<String> items) {
    return new FakeRequest(Payload.of(null).items("body", String.class, new ListStream<>(items, null)));
  }

  private static Request request(List<Buffer> chunks, Throwable failure, ByteBudget budget) {
    PayloadValue payload = new PayloadValue(null);
    payload.stream("body", new ListStream<>(chunks, failure));
    payload.setAnswerHost(new AnswerHost(Vertx.currentContext(), MAX_WRITTEN_BYTES, budget.account(1)));
    return new FakeRequest(payload);
  }

  private static Future<Void> read(Future<Payload> reply, List<String> answers) {
    return reply.compose(payload -> Future.future(end -> payload.items("body", String.class)
        .exceptionHandler(end::fail).endHandler(end::complete).handler(answers::add)));
  }

  /** Any cut of the bytes, any pace of the function and any budget give a prefix of the answers, or all. */
  @Test
  void everyItemBeforeAFaultIsAnsweredOnceAndInOrder(Vertx vertx) {
    Trials.run(60, values -> {
      Fault fault = values.oneOf(Fault.values());
      int longest = values.oneOf(1, 100, 100, 20_000);
      List<String> items = IntStream.range(0, values.between(1, longest > 100 ? 40 : 1_500))
          .mapToObj(number -> number + "x".repeat(values.between(0, longest))).toList();
      int faultAt = values.between(0, items.size() - 1);
      List<Buffer> chunks = chunks(values, items, fault, faultAt);
      ByteBudget budget = new ByteBudget(values.oneOf(0, 10_000, 1 << 20));
      List<List<String>> batches = new ArrayList<>();
      List<String> succeeded = new ArrayList<>();
      AtomicBoolean open = new AtomicBoolean();
      Function<List<String>, Future<List<String>>> function = batch -> {
        assertThat(open.getAndSet(true)).as("another call is open").isFalse();
        batches.add(batch);
        boolean isFaulty = batch.contains(items.get(faultAt));
        if (isFaulty && fault == Fault.THROW) {
          throw new HandlerException(409, "REFUSED", "no");
        }
        List<String> given = isFaulty && fault == Fault.MISCOUNT ? batch.subList(1, batch.size()) : batch;
        succeeded.addAll(given.size() == batch.size() ? batch : List.of());
        Future<Void> pace = values.bool() ? Future.succeededFuture()
            : Future.fromCompletionStage(CompletableFuture.runAsync(() -> { }));
        return pace.map(done -> {
          open.set(false);
          return given;
        });
      };

      List<String> answers = new ArrayList<>();
      Promise<Void> end = Promise.promise();
      Throwable cut = fault == Fault.CUT ? ErrorCode.STREAM_BROKEN.failure("cut") : null;
      vertx.runOnContext(now -> read(request(chunks, cut, budget).answerBatches(String.class, String.class, function),
          answers).onComplete(end));
      ErrorCode code = await(end.future().map((ErrorCode) null).otherwise(cause -> Failures.of(cause).code()));

      assertThat(code).isEqualTo(switch (fault) {
        case NONE -> null;
        case CUT -> ErrorCode.STREAM_BROKEN;
        case MISCOUNT -> ErrorCode.ANSWER_MISMATCH;
        case BAD_LINE, THROW -> ErrorCode.HANDLER_REFUSED;
      });
      List<String> given = batches.stream().flatMap(List::stream).toList();
      assertThat(given).isEqualTo(items.subList(0, switch (fault) {
        case NONE -> items.size();
        case CUT, BAD_LINE -> faultAt;
        case MISCOUNT, THROW -> succeeded.size() + batches.get(batches.size() - 1).size();
      }));
      assertThat(answers).isEqualTo(succeeded);
      assertThat(batches).allSatisfy(batch -> assertThat(batch).hasSizeBetween(1, ItemBatch.MAX_ITEMS))
          .allMatch(batch -> batch.size() == 1 || bytesOf(batch) <= MAX_WRITTEN_BYTES / 4)
          .allMatch(batch -> bytesOf(batch.subList(0, batch.size() - 1)) <= ItemBatch.FREE_BYTES + budget.maxBytes());
      assertThat(budget.reserved()).isZero();
    });
  }

  private static int bytesOf(List<String> batch) {
    return batch.stream().mapToInt(item -> item.length() + 2 + ItemBatch.ITEM_BYTES).sum();
  }

  private static List<Buffer> chunks(Values values, List<String> items, Fault fault, int faultAt) {
    Buffer all = Buffer.buffer();
    for (int i = 0; i < items.size(); i++) {
      if (i == faultAt && fault == Fault.CUT) {
        all.appendString('"' + items.get(i) + '"'); // it would pass for a last line
        break;
      }
      all.appendString(i == faultAt && fault == Fault.BAD_LINE ? "null\n" : '"' + items.get(i) + "\"\n");
    }
    List<Buffer> chunks = new ArrayList<>();
    int longest = values.oneOf(200, 70_000);
    int from = 0;
    while (from < all.length()) {
      int to = Math.min(all.length(), from + values.between(1, longest));
      chunks.add(all.slice(from, to));
      from = to;
    }
    return chunks;
  }

  @Test
  void anOpenCallHoldsItsBatchInTheBudgetUntilItsReaderLeaves() {
    ByteBudget budget = new ByteBudget(1 << 20);
    List<Buffer> lines = Collections.nCopies(100, Buffer.buffer('"' + "x".repeat(1_000) + "\"\n"));
    List<List<String>> batches = new ArrayList<>();
    Promise<Void> stored = Promise.promise();
    Payload reply = await(request(lines, null, budget).answerBatches(String.class, String.class, batch -> {
      batches.add(batch);
      return stored.future().map(batch);
    }));
    assertThat(budget.reserved()).isGreaterThan(bytesOf(batches.get(0)) - ItemBatch.FREE_BYTES).isPositive();

    ItemStream.of(reply.stream("body")).close();
    assertThat(budget.reserved()).isZero();
    stored.complete();
    assertThat(batches).hasSize(1);
  }

  @Test
  void aRequestWithoutAContextAnswersManyItemsOneAtATime() {
    List<String> items = IntStream.range(0, 10_000).mapToObj(Integer::toString).toList();
    Payload reply = await(request(items).answerEach(String.class, String.class, Future::succeededFuture));
    assertThat(await(reply.items("body", String.class).collect(Collectors.toList()))).isEqualTo(items);
  }

  @Test
  void anAnswerThatCannotBeSentFailsAfterThoseBeforeIt() {
    List<String> answers = new ArrayList<>();
    Future<Payload> reply = request(List.of("a", "b", "c")).answerBatches(String.class, String.class, batch ->
        Future.succeededFuture(batch.stream().map(item -> item.repeat(item.equals("b") ? 1 << 20 : 1)).toList()));
    assertThat(((HandlerException) failure(read(reply, answers))).reason()).isEqualTo("UNSENDABLE_ITEM");
    assertThat(answers).containsExactly("a");
  }

  @Test
  void misuseIsRefusedAtOnce() {
    Request request = request(List.of("a"));
    assertThatIllegalArgumentException().isThrownBy(() -> request.answerEach(Buffer.class, String.class, item -> null));
    assertThatIllegalArgumentException().isThrownBy(() -> request.answerEach(String.class, Buffer.class, item -> null));
    request.answerEach(String.class, String.class, Future::succeededFuture);
    assertThatIllegalStateException().isThrownBy(() -> request.answerEach(String.class, String.class, item -> null));
    assertThatIllegalStateException().isThrownBy(() -> request.payload().items("body", String.class));

    Request read = request(List.of("a"));
    read.payload().items("body", String.class);
    assertThatIllegalStateException().isThrownBy(() -> read.answerEach(String.class, String.class, item -> null));

    Future<Payload> reply = new FakeRequest(Payload.of("a")).answerEach(String.class, String.class, item -> null);
    assertThat(((HandlerException) failure(reply)).reason()).isEqualTo("MISSING_STREAM");
  }
}
