package io.borough.examples.typescript;

import io.borough.Page;
import io.borough.Shared;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import io.vertx.core.streams.ReadStream;
import java.math.BigDecimal;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Flow;

/** A counter, with a method for each form of arguments and results. */
public interface Probe {
  Future<Long> add(long amount);

  /** Adds the product. */
  Future<Long> add(long amount, int times);

  Future<Long> addAll(Map<String, Long> amounts);

  @Shared
  Future<Long> count();

  Future<Void> reset();

  Future<String> name();

  /** Refuses the call, with the number in the refusal's body. */
  Future<Void> refuse(long number);

  @Shared
  Future<List<String>> list(List<String> same);

  @Shared
  Future<Map<String, Long>> map(Map<String, Long> same);

  @Shared
  Future<Tree> tree(Tree same);

  @Shared
  Future<Standing> standing(Standing same);

  @Shared
  Future<String> text(String same);

  @Shared
  Future<Double> real(double same);

  @Shared
  Future<BigDecimal> decimal(BigDecimal same);

  @Shared
  Future<String> digits(long number);

  /** Returns an object whose field "n" is a JSON number with these digits. */
  @Shared
  Future<JsonObject> number(String digits);

  /** Returns finite doubles of all sizes. */
  @Shared
  Future<List<Double>> reals(long seed);

  /** Returns the counter's values from now on, until it is reset. */
  @Shared
  Future<ReadStream<Long>> watch();

  @Shared
  Future<Integer> watchers();

  /** Adds one, and then watches. */
  Future<ReadStream<Long>> addAndWatch();

  /** Returns a stream that fails behind these items. */
  @Shared
  Future<ReadStream<Long>> cut(List<Long> items);

  @Shared
  Future<ReadStream<String>> lines(List<String> same);

  @Shared
  Future<ReadStream<Buffer>> bytes(List<String> pieces);

  /** Stores texts under their places, and returns a scan of them. */
  Flow.Publisher<Page.Row<Long, String>> stored(List<String> texts);

  /** A recursive record. */
  record Tree(String label, List<Tree> children) {}

  /** A sealed type without annotations. */
  sealed interface Standing {
    record Trial() implements Standing {}

    record Active(long cents) implements Standing {}
  }
}
